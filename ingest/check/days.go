package check

import (
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/calendar"
)

// minGapDays is longer than the holidays of Easter.
const minGapDays = 5

// warnOfMissingDays finds a month that ends early, as when an export was given a wrong last day. Once the source has
// shown that it has results throughout a month, a week without any counts wherever it lies.
func (f *File) warnOfMissingDays(r *receipt.Receipt, column string) {
	if r.Record == nil {
		return
	}
	usual := f.Record.Gaps
	r.Record.Gaps = usual
	month, dated := calendar.Parse(f.Period)
	days := f.Totals.Dates.Days(column)
	isPastMonth := dated && month.Unit() == calendar.Month && month.End().Before(time.Now())
	isWholeMonth := isPastMonth && (f.Replaces || f.EndsExport)
	if !isWholeMonth || days.Len() == 0 || r.Excluded > r.Accepted {
		return
	}

	length := month.End().AddDate(0, 0, -1).Day()
	first, gap := days.LongestGap(length)
	r.Record.Gaps = append([]int{gap}, usual[:min(len(usual), MaxPeriodsBack-1)]...)
	// A gap is a habit if most of the earlier months had about as long a one.
	alike := len(slices.DeleteFunc(slices.Clone(usual), func(earlier int) bool { return earlier+3 < gap }))
	if min(gap, days.Len()) < minGapDays || 2*alike > len(usual) {
		return
	}

	// The chance that the days with results would all miss the gap, if they fell anywhere in the month.
	chance := 1.0
	for day := range days.Len() {
		chance *= float64(length-gap-day) / float64(length-day)
	}
	date := func(day int) string { return month.First().AddDate(0, 0, day).Format(time.DateOnly) }
	switch {
	case len(usual) == 0 && r.Accepted < int64(max(2*days.Len(), 50)): // too few rows to expect some every day
	case first+gap == length && chance < 2e-3:
		r.Find(finding.HalfMonth, "the month ends early: column %q has no day after %s; check that the export covers "+
			"the whole month", column, date(first-1))
	case f.Rolling: // it may begin in the middle of the month
	case len(usual) > 0 && gap >= 7 && chance < 2e-4:
		r.Find(finding.HalfMonth, "column %q has no day from %s to %s, unlike in the source's other months; check "+
			"that the export covers the whole month", column, date(first), date(first+gap-1))
	}
}
