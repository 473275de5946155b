package correction

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/storage/plural"
)

// maxNamed is how many tests or units a description lists.
const maxNamed = 3

// Finding is a doubt about a figure that holds.
type Finding struct {
	doubt.Figure
	Code   string
	Counts []Count // empty if the reader may not learn them

	IsCompared bool // the result of HasThreshold
}

// Count is the number of doubtful rows with a test and a unit. Either may be empty.
type Count struct {
	Test, Unit string
	Rows       int64
}

// Describe returns a clause such as "CRP has 12 reported limits", or "" if there are no counts.
func Describe(f Finding) string {
	if len(f.Counts) == 0 {
		return ""
	}
	if f.Code == doubt.MixedUnits {
		return describeUnits(f)
	}

	noun := map[string]string{doubt.Limits: "reported limit", doubt.Words: "word", doubt.Unmapped: "unmapped result"}
	return list(commonestFirst(f.Counts), "test", func(c Count) string {
		text := f.nameOf(c) + " has " + plural.Count(c.Rows, noun[f.Code])
		if f.Code == doubt.Words {
			text += " with digits"
		}
		return text
	})
}

// describeUnits names the commonest test that has several units or, if none has, the commonest tests.
func describeUnits(f Finding) string {
	counts := commonestFirst(f.Counts)
	byTest := map[string][]Count{}
	for _, c := range counts {
		byTest[c.Test] = append(byTest[c.Test], c)
	}
	inUnit := func(c Count) string {
		if c.Unit == "" {
			return plural.Count(c.Rows, "result") + " without a unit"
		}
		return plural.Count(c.Rows, "result") + " in " + label(c.Unit)
	}

	for _, c := range counts {
		if units := byTest[c.Test]; len(units) > 1 {
			return f.nameOf(c) + " has " + list(units, "unit", inUnit)
		}
	}
	return list(counts, "test", func(c Count) string { return f.nameOf(c) + " has " + inUnit(c) })
}

func (f Finding) nameOf(c Count) string { return label(cmp.Or(c.Test, f.Value)) }

// label shortens what a hospital has sent, and quotes it if a terminal would act on it.
func label(text string) string {
	if strings.ContainsFunc(text, unicode.IsControl) {
		return fmt.Sprintf("%.40q", text)
	}
	return fmt.Sprintf("%.40s", text)
}

func (f Finding) hasSeveralTests() bool {
	return slices.ContainsFunc(f.Counts, func(c Count) bool { return c.Test != f.Counts[0].Test })
}

func commonestFirst(counts []Count) []Count {
	return slices.SortedFunc(slices.Values(counts), func(a, b Count) int {
		return cmp.Or(cmp.Compare(b.Rows, a.Rows), cmp.Compare(a.Test, b.Test), cmp.Compare(a.Unit, b.Unit))
	})
}

func list(counts []Count, noun string, describe func(Count) string) string {
	var parts []string
	for _, c := range counts[:min(len(counts), maxNamed)] {
		parts = append(parts, describe(c))
	}
	text := strings.Join(parts, ", ")
	if more := len(counts) - maxNamed; more > 0 {
		text += " (and " + plural.Count(more, "more "+noun) + ")"
	}
	return text
}
