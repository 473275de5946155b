package check

import (
	"math"
	"regexp"
	"slices"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/calendar"
)

// A difference from the previous period is no breach if it is what the source has always done.

// sporadicRows is the size below which a period consists of a few patients, who decide what it looks like.
const sporadicRows = 200

// pastRows returns the row counts of the earlier periods, and how many of them differed from the period before by more
// than the limit.
func (c *comparer) pastRows() (rows []int64, jumps int) {
	rows = []int64{c.before.Accepted}
	limit := max(c.checks.RowsChange, Defaults().RowsChange)
	for r := range c.older {
		if math.Abs(float64(rows[len(rows)-1]-r.Accepted)) > limit*float64(r.Accepted) {
			jumps++
		}
		rows = append(rows, r.Accepted)
	}
	return rows, jumps
}

// isSporadic reports whether the source sends few rows, and often skips periods or sends quite another number. One odd
// month does not make it so.
func (c *comparer) isSporadic() bool {
	if max(c.before.Accepted, c.now.Accepted) >= sporadicRows {
		return false
	}
	// With many tests and hardly two results of each, one period is enough to show it.
	const manyTests = 8
	tests := codesOf(c.before.Columns, c.measure.Test).Len()
	if tests >= manyTests && c.before.Accepted < int64(2*tests) {
		return true
	}

	past := append([]*receipt.Receipt{c.before}, slices.Collect(c.older)...)
	rows, _ := c.pastRows()
	median := float64(slices.Sorted(slices.Values(rows))[len(rows)/2])

	odd, later := 0, c.now
	for _, r := range past {
		if p, ok := calendar.Parse(r.Period); ok && !calendar.Same(p.Add(1).String(), later.Period) {
			odd++
		}
		if math.Abs(float64(r.Accepted)-median) > median/3 {
			odd++
		}
		later = r
	}
	return odd > 1 && 4*odd >= len(past)
}

// widestRange extends a column's range by its ranges in the earlier periods.
func (c *comparer) widestRange(column string, lo, hi float64) (_, _ float64) {
	for r := range c.older {
		for i := range r.Columns {
			if r.Columns[i].Name != column {
				continue
			}
			if from, to, ok := bounds(&r.Columns[i]); ok {
				lo, hi = min(lo, from), max(hi, to)
			}
		}
	}
	return lo, hi
}

// usualRows accepts a row count between the sizes among which a source keeps jumping, or a return to its usual size.
func (c *comparer) usualRows(now int64) bool {
	rows, jumps := c.pastRows()
	slices.Sort(rows)
	median := float64(rows[len(rows)/2])
	isBack := len(rows) > 2 && math.Abs(float64(now)-median) <= c.checks.RowsChange*median
	keepsJumping := jumps > 2 && rows[0] <= now && now <= rows[len(rows)-1]
	return isBack || keepsJumping || now > 0 && now < sporadicRows && c.isSporadic()
}

// chanceExplains reports whether two row counts differ as those of a small source do by chance. Patients arrive
// independently, but each brings several rows: 60 rows after 140 are no surprise if they are 6 patients after 14.
//
// It applies to the checks that the set-up gives a table. Any other limit is a steward's choice, and is taken at its
// word.
func (c *comparer) chanceExplains(was, is int64) bool {
	const deviations, maxRowsPerPatient, smallRows = 2.5, 20, 1000
	isDeclared := !c.checks.HoldWarnings || c.checks.RowsChange != Defaults().RowsChange
	if isDeclared || is == 0 || max(was, is) > smallRows {
		return false
	}
	// The difference of two Poisson counts has their sum as its variance.
	variance := min(c.roles.rowsPerPatient(), maxRowsPerPatient) * float64(was+is)
	return math.Abs(float64(is-was)) <= deviations*math.Sqrt(variance)
}

// usualNulls accepts a share of NULLs that two earlier periods have had.
func (c *comparer) usualNulls(column string, share float64) bool {
	alike := 0
	for r := range c.older {
		i := slices.IndexFunc(r.Columns, func(old receipt.Column) bool { return old.Name == column })
		if i >= 0 && math.Abs(float64(r.Columns[i].Nulls)/float64(r.Accepted)-share) <= c.checks.NullsChange/2 {
			alike++
		}
	}
	return alike > 1 || (share < 1 || c.now.Accepted < manyCodes) && c.isSporadic()
}

// nines matches what is typed for a missing value.
var nines = regexp.MustCompile(`^9{3,}(\.[09]*)?$`)

// onlyOutliers reports whether few values have left the old range. Some very ill patients stretch it, whereas another
// unit moves many values. A placeholder such as 999 or -1 is no outlier.
func (c *comparer) onlyOutliers(old, col *receipt.Column, sample []float64) bool {
	lo, hi, _ := bounds(old)
	from, to, _ := bounds(col)
	if len(sample) == 0 || from < 0 && lo >= 0 || nines.MatchString(col.Max) {
		return false
	}
	sporadic := c.isSporadic()
	if sporadic {
		lo, hi = c.widestRange(col.Name, lo, hi)
	}

	width := hi - lo
	beyond := 0
	for _, x := range sample {
		if x < lo-width || x > hi+width {
			beyond++
		}
	}
	if sporadic {
		return 10*beyond <= len(sample)
	}
	isAbsurd := from < lo-mixedTestsWidths*width || to > hi+mixedTestsWidths*width
	bothEndsRose := lo > 0 && from > 3*lo // as under a factor, even if the old range had an outlier itself
	areFew := 100*beyond <= len(sample) || beyond <= 3 && 25*beyond <= len(sample)
	if col.Name == c.measure.RefLow || col.Name == c.measure.RefHigh { // rare tests bring limits of their own
		areFew = 20*beyond <= len(sample)
	}
	return !isAbsurd && !bothEndsRose && areFew
}
