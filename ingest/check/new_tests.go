package check

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
)

// A laboratory has hundreds of rare tests, so most months bring one that is new. That must not hold the file. What must
// is a known test under another code, because its results would drop out of every answer.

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

// describeNewTests judges the tests that no other period has. The previous period tells whether they were renamed.
func (f *File) describeNewTests(ctx context.Context, r *receipt.Receipt, fresh []string) receipt.Difference {
	column := f.Table.Columns[f.Table.ColumnByID(f.Tests.Columns.Test)].Name
	d := receipt.Difference{Check: "tests", Column: column, Now: listCodes(fresh)}
	d.Text = fmt.Sprintf("column %q has new tests: %s", column, d.Now)

	prev := f.periodBefore(r, r.Period)
	if prev == nil {
		return d
	}
	summary := prev.rehearsedTests
	if prev.stored != nil {
		past := &pastTests{receipts: f.Receipts, snap: f.Snapshot, columns: f.Tests.Columns}
		summary, _ = past.summary(ctx, prev.stored) // compareTests reports a period that cannot be read
	}
	if renamed := renamedTests(fresh, summary, f.Tests); len(renamed) > 0 {
		d.Kind, d.Before = finding.DamagedIdentifiers, listCodes(renamed)
		d.Text += "; they seem to be other codes for " + d.Before
	}
	return d
}

// renamedTests returns the earlier tests that seem to have one of the fresh codes now: that code is spelled nearly
// alike, or the earlier test has gone and the fresh one has results like its own. before may be nil.
func renamedTests(fresh []string, before, now *drift.Summary) (renamed []string) {
	if before == nil {
		return nil
	}
	spellings, remaining := map[string]bool{}, resultsByTest(now)
	for _, code := range fresh {
		spellings[bareCode(code)] = true
	}
	freshSeries := slices.DeleteFunc(slices.Clone(now.Series), func(s drift.Series) bool {
		_, isFresh := slices.BinarySearch(fresh, s.Test)
		return !isFresh
	})

	for _, old := range before.Series {
		succeeds := func(s drift.Series) bool {
			was, is := float64(old.Quartiles[1]), float64(s.Quartiles[1])
			asMany := old.Count >= manyCodes && old.Count <= 2*s.Count && s.Count <= 2*old.Count
			return s.Unit == old.Unit && asMany && was != 0 && math.Abs(is/was-1) < 0.25
		}
		if spellings[bareCode(old.Test)] || remaining[old.Test] == 0 && slices.ContainsFunc(freshSeries, succeeds) {
			renamed = append(renamed, old.Test)
		}
	}
	return slices.Compact(renamed)
}

// bareCode returns a code in upper case, without spaces, separators, leading zeros and a spreadsheet's ".0". Other
// signs stay, because they tell NEUT# from NEUT%.
func bareCode(code string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || strings.ContainsRune("_-.", r) {
			return -1
		}
		return unicode.ToUpper(r)
	}, strings.TrimLeft(strings.TrimSuffix(code, ".0"), "0 "))
}
