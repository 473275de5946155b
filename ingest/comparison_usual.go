package ingest

import (
	"math"
	"math/bits"
	"regexp"
	"slices"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A difference from the previous period is no breach if it is what the source has always done.

// sporadicRows is the size below which a period consists of a few patients, who decide what it looks like.
const sporadicRows = 200

// pastRows returns the sizes of the earlier periods, and how often one was beyond the limit from the one before.
func (c *comparer) pastRows() (rows []int64, jumps int) {
	rows = []int64{c.before.Accepted}
	limit := max(c.checks.RowsChange, DefaultChecks().RowsChange)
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
	past := append([]*Receipt{c.before}, slices.Collect(c.older)...)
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

// widestRange extends a range by those of the earlier periods.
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

// usualRows accepts the sizes between which a source keeps jumping, and the return to its usual one.
func (c *comparer) usualRows(now int64) bool {
	rows, jumps := c.pastRows()
	slices.Sort(rows)
	median := float64(rows[len(rows)/2])
	isBack := len(rows) > 2 && math.Abs(float64(now)-median) <= c.checks.RowsChange*median
	keepsJumping := jumps > 2 && rows[0] <= now && now <= rows[len(rows)-1]
	return isBack || keepsJumping || now > 0 && now < sporadicRows && c.isSporadic()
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

	width, beyond := hi-lo, 0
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
	return !isAbsurd && !bothEndsRose && (100*beyond <= len(sample) || beyond <= 3 && 25*beyond <= len(sample))
}

// valueSample keeps the numbers of some rows, spread over all that this node converts.
type valueSample struct {
	columns [][]float64 // NaN for NULL
	offered int64
	rows    int
	halved  int // so often; every row has a chance of 1 in 2^halved
	next    int // the row to take, counted from the start of the next batch

	identifiers padding
}

func (s *valueSample) add(b *batch.Batch) {
	const maxRows, maxValues = 2048, 1 << 16
	if s.columns == nil {
		s.columns = make([][]float64, len(b.Cols))
	}
	for s.next < b.Len {
		for i, v := range b.Cols {
			if v.Type.IsNumeric() {
				s.columns[i] = append(s.columns[i], approximate(v, s.next))
			}
		}
		// Uneven steps, because the tests of a file often come in a fixed cycle.
		s.next += 1 + int(uint32(s.rows)*2654435761>>8)%(2<<s.halved-1)
		if s.rows++; s.rows >= min(maxRows, maxValues/len(b.Cols)) {
			s.halve()
		}
	}
	s.next -= b.Len
	s.offered += int64(b.Len)
}

// halve keeps one row of each pair.
func (s *valueSample) halve() {
	s.rows /= 2
	s.halved++
	for i, values := range s.columns {
		for row := range len(values) / 2 {
			values[row] = values[2*row+bits.OnesCount(uint(row))%2]
		}
		s.columns[i] = values[:len(values)/2]
	}
}

func (s *valueSample) of(column int) []float64 {
	if s.columns == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.columns[column]), math.IsNaN)
}

func approximate(v *batch.Vector, row int) float64 {
	switch {
	case v.IsNull(row):
		return math.NaN()
	case v.Type.Kind == schema.Double:
		return v.Float64(row)
	}
	return v.Value(row).Wide().ScaledFloat64(int(v.Type.Scale))
}
