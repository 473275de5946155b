package sqlparse

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/testtier"
)

// TestMutations mutates statements from other dialects token by token. Each must parse or fail with a classified error,
// and valid MySQL must keep its meaning.
func TestMutations(t *testing.T) {
	foreign := regexp.MustCompile(`PIVOT|TOP|APPLY|LIMIT.*BY|PREWHERE|DISTINCT ON|MATERIALIZED|SOUNDS|\{\w|--\w`)
	word := regexp.MustCompile(`'[^']*'|"[^"]*"|\[\w+]|(--)?\w+|\n|\S`)
	var seeds [][]string
	for _, sql := range statements(t) {
		if sql, _, _ = strings.Cut(sql, "\nduckdb:"); foreign.MatchString(sql) {
			seeds = append(seeds, word.FindAllString(sql, -1))
		}
	}

	r := rand.New(rand.NewPCG(17, 1))
	for range testtier.Size(t, 2000, 10_000) {
		words, other := slices.Clone(seeds[r.IntN(len(seeds))]), seeds[r.IntN(len(seeds))]
		at, from := r.IntN(len(words)), r.IntN(len(other))
		switch r.IntN(4) {
		case 0:
			words = words[:at]
		case 1:
			words = slices.Delete(words, at, min(len(words), at+1+r.IntN(3)))
		case 2:
			words = slices.Insert(words, at, other[from])
		default:
			words = append(words[:at], other[from:]...)
		}

		text := strings.Join(words, " ")
		if _, err := Parse(text); err != nil && errs.KindOf(err) == errs.Internal {
			t.Fatalf("%s: %v", text, err)
		}
		sameMeaning(t, text)
	}
}
