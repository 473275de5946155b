package check

import (
	"context"
	"strings"
	"unicode"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
)

// A laboratory has hundreds of rare tests, so most months bring one that is new. That must not hold the file. What must
// is a known test under another code, because its results would drop out of every answer.

// minRegularResults is how many results a test needs in one period before its absence from the next means something.
const minRegularResults = 4

// resultsByTest counts the values of each test. s may be nil.
func resultsByTest(s *drift.Summary) map[string]int64 {
	if s == nil {
		return nil
	}
	counts := map[string]int64{}
	for _, series := range s.Series {
		counts[series.Test] += series.Count
	}
	return counts
}

// testsOf returns the summary of an earlier period, or nil if it cannot be read. compareTests reports that.
func (f *File) testsOf(ctx context.Context, p *pastPeriod) *drift.Summary {
	if p.stored == nil || f.Tests == nil {
		return p.rehearsedTests
	}
	past := &pastTests{receipts: f.Receipts, snap: f.Snapshot, columns: f.Tests.Columns}
	summary, _ := past.summary(ctx, p.stored)
	return summary
}

// areFurtherTests reports whether new codes only add to a source's tests: they have few results, none is spelled like
// an earlier code, and no test with about as many results has gone.
func (c *comparer) areFurtherTests(fresh []string, old, col *receipt.Column) bool {
	before, now := resultsByTest(c.testsBefore()), resultsByTest(c.tests)
	if len(before) == 0 || 2*old.Codes.CountMissingFrom(col.Codes) > old.Codes.Len() {
		return false
	}
	for _, code := range fresh {
		isFrequent := now[code] >= minRegularResults && 10*now[code] > c.now.Accepted
		if isFrequent || old.Codes.Contains(bareCode(code)) {
			return false
		}
		for known, results := range before {
			hasGone := results >= minRegularResults && !col.Codes.Contains(known)
			if hasGone && 3*now[code] >= results || isRespelled(bareCode(code), bareCode(known)) {
				return false
			}
		}
	}
	return true
}

// bareCode returns a code in upper case, without punctuation, leading zeros and a spreadsheet's ".0".
func bareCode(code string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToUpper(r)
		}
		return -1
	}, strings.TrimLeft(strings.TrimSuffix(code, ".0"), "0 "))
}

// isRespelled reports whether two bare codes are equal but for a last letter, as GLU and GLUC are.
func isRespelled(a, b string) bool {
	if len(a) < len(b) {
		a, b = b, a
	}
	rest, extends := strings.CutPrefix(a, b)
	return a == b || extends && len(b) > 2 && len(rest) == 1 && unicode.IsLetter(rune(rest[0]))
}
