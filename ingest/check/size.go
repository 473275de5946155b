package check

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/plural"
)

// FindEmpty reports a file without records that would stand for its period.
func (f *File) FindEmpty(r *receipt.Receipt) {
	if r.RecordsIn == 0 && f.Replaces && r.Period != "" && !f.Table.Reference {
		r.Find(finding.EmptyMonth, "the file has no rows, so period %s would be empty", r.Period)
	}
}

// rows compares the number of rows with the previous period's. A limit that a steward has declared takes the place of
// the rules for a half and a doubled month.
func (c *comparer) rows(was, is int64) {
	if was == 0 || is == was {
		return
	}
	change := float64(is-was) / float64(was)

	var kind finding.Kind
	switch limit := c.checks.RowsChange; {
	case limit == nil:
		kind = c.judgeSize(was, is)
	case *limit > 0 && math.Abs(change) > *limit:
		kind = finding.DeclaredCheck
	}
	if kind != "" {
		c.add(receipt.Difference{
			Kind: kind, Check: "rows", Before: strconv.FormatInt(was, 10), Now: strconv.FormatInt(is, 10),
			Text: fmt.Sprintf("%s, %d before (%+.0f %%)", plural.Count(is, "row"), was, 100*change),
		})
	}
}

// judgeSize finds a month with at most half, or about twice, the rows that are usual for its source. Any other growth
// is the source's own business.
func (c *comparer) judgeSize(was, is int64) finding.Kind {
	isHalfOf := func(rows int64) bool { return 100*is <= 55*rows }
	isTwice := func(rows int64) bool { return 18*rows <= 10*is && 10*is <= 22*rows }
	isWholePeriod := c.file.Replaces && is > 0 && !c.file.Table.Reference
	if !isWholePeriod || !isHalfOf(was) && !isTwice(was) || c.chanceExplains(was, is) {
		return ""
	}

	sizes := []int64{was}
	for r := range c.older {
		sizes = append(sizes, r.Accepted)
	}
	slices.Sort(sizes)
	lowerQuartile, largest := sizes[(len(sizes)-1)/4], sizes[len(sizes)-1]
	switch {
	case isHalfOf(was) && isHalfOf(lowerQuartile):
		return finding.HalfMonth
	case isTwice(was) && 2*is > 3*largest:
		return finding.DoubledMonth
	}
	return ""
}

// chanceExplains reports whether two row counts differ as those of a small source do by chance. Patients arrive
// independently, but each brings several rows: 60 rows after 140 are no surprise if they are 6 patients after 14.
func (c *comparer) chanceExplains(was, is int64) bool {
	const deviations, maxRowsPerPatient = 3, 20
	// The difference of two Poisson counts has their sum as its variance.
	variance := min(c.file.Roles.rowsPerPatient(), maxRowsPerPatient) * float64(was+is)
	return math.Abs(float64(is-was)) <= deviations*math.Sqrt(variance)
}

// nines matches what is typed for a missing value.
var nines = regexp.MustCompile(`^9{4,}(\.[09]*)?$`)

// values finds results that have lost their values, or that have a placeholder such as 999999 instead.
func (c *comparer) values(old, col *receipt.Column) {
	if was, is := c.nullShares(old, col); is-was > 0.5 && c.now.Accepted >= manyCodes {
		c.add(describeNulls(finding.EmptyMonth, col.Name, was, is))
	}
	_, was, hadValues := bounds(old)
	if _, is, _ := bounds(col); hadValues && nines.MatchString(col.Max) && is > 10*was {
		c.add(describeRange(finding.MisreadNumber, old, col))
	}
}

// scale suspects another unit in a table without a measure. That holds no file, since the column may be no test. A unit
// moves both ends of the range and its width alike, whereas a counter only moves on.
func (c *comparer) scale(old, col *receipt.Column) {
	lo, hi, hadValues := bounds(old)
	from, to, hasValues := bounds(col)
	if lo > from {
		lo, hi, from, to = from, to, lo, hi
	}
	const factor = 3
	hasMany := min(c.before.Accepted-old.Nulls, c.now.Accepted-col.Nulls) >= manyCodes
	isScaled := 0 < lo && lo < hi && hi < from && factor*lo <= from && factor*hi <= to && factor*(hi-lo) <= to-from
	if hadValues && hasValues && hasMany && isScaled && !col.Type.IsText() && !identifierName.MatchString(col.Name) {
		c.add(describeRange("", old, col))
	}
}
