package expr

import (
	"math/rand/v2"
	"regexp"
	"testing"

	"github.com/assaydb/assay/storage/expr/dfa"
)

func randomPattern(r *rand.Rand, depth int) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	if depth == 0 {
		return one("a", "b", "ab", "ba", "abb", "ü", "A", ".", "^", "$", "[ab]", "", `\b`, "\uFFFD", `\x{D800}`)
	}
	a, b := randomPattern(r, depth-1), randomPattern(r, r.IntN(depth))
	return one(a+b, a+"|"+b, a+"|"+b, "("+a+")"+one("", "+", "*", "?", "{2}", "{0,2}")+b, "(?i:"+a+")")
}

func TestLiteralFilterChangesNoMatch(t *testing.T) {
	r, filtered, exact := rand.New(rand.NewPCG(7, 7)), 0, 0
	for range 5000 {
		re := regexp.MustCompile(randomPattern(r, 1+r.IntN(3)))
		f, m := newLiteralFilter(re), dfa.New(re)
		filtered, exact = filtered+min(len(f.literals), 1), exact+boolInt(f.exact)
		for range 30 {
			var text []byte
			for range r.IntN(6) {
				text = append(text, []string{"a", "b", "A", "ü", "Ü", " ", "\xff", "\xc3", "\uFFFD"}[r.IntN(9)]...)
			}
			if f.match(m, text) != m.Match(text) {
				t.Fatalf("%q on %q is %v", re, text, m.Match(text))
			}
		}
	}
	if filtered < 1000 || exact < 150 {
		t.Errorf("only %d patterns have literals, and %d need nothing else", filtered, exact)
	}
}
