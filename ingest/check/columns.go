package check

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

const (
	maxNewCodes      = 5   // codes listed per difference
	mixedTestsWidths = 100 // by how many widths of their old range the values of all tests together may leave it
)

// compareColumns compares the number of rows, and each column as a whole.
func (f *File) compareColumns(
	ctx context.Context, checks Checks, prev *pastPeriod, r *receipt.Receipt,
) (*receipt.Comparison, error) {
	table := f.Table
	before, err := prev.receipt(ctx, f.Receipts)
	if err != nil {
		return nil, err
	}

	was, is := before.Accepted, r.Accepted
	if is < was { // the source has sent the rows of erased patients, though none is stored
		is = min(is+r.Excluded, was)
	}
	if f.Rolling && is > 0 { // an export may begin or end on any day, and the rows that it lacks stay
		is = was
	} else if !f.Replaces && r.Period != "" { // a part of a period: what counts is the total
		was = prev.rows
		is += stored.AcceptedRows(f.Snapshot.Slot(table.ID, r.Source, r.Period))
	}

	differences := &comparer{
		checks: checks, table: table, before: before, now: r, roles: f.Roles,
		codes: f.Totals.Profile.Values(), sample: f.Sample, older: f.receiptsBefore(ctx, r, prev),
		tests: f.Tests, testsBefore: func() *drift.Summary { return f.testsOf(ctx, prev) },
	}
	differences.measure, _ = measure.Of(f.Snapshot, table)
	return &receipt.Comparison{
		Delivery: prev.id(), Period: prev.name, Rows: was, Differences: differences.all(was, is),
	}, nil
}

// comparer collects the differences between two receipts.
type comparer struct {
	checks      Checks
	before, now *receipt.Receipt
	codes       [][]string
	measure     measure.Columns
	table       *schema.Table
	sample      *Sample
	roles       *Roles
	out         []receipt.Difference

	tests       *drift.Summary
	testsBefore func() *drift.Summary

	older iter.Seq[*receipt.Receipt] // of the periods before the previous one, latest first
}

func (c *comparer) add(d receipt.Difference) {
	if len(c.out) < maxDifferences {
		c.out = append(c.out, d)
	}
}

func (c *comparer) all(rowsBefore, rowsNow int64) []receipt.Difference {
	c.out = []receipt.Difference{}
	c.rows(rowsBefore, rowsNow)
	earlier := map[string]*receipt.Column{}
	for i := range c.before.Columns {
		earlier[strings.ToLower(c.before.Columns[i].Name)] = &c.before.Columns[i]
	}

	for i := range c.now.Columns {
		col := &c.now.Columns[i]
		old := earlier[strings.ToLower(col.Name)]
		base, role := c.table.Base(c.table.Columns[i])
		if old == nil || base >= 0 && role == schema.TextRole {
			continue // new columns have their own warning, and words count as the NULLs of their result
		}
		c.nulls(old, col)
		if c.table.Columns[i].ID == c.table.Subject.Column {
			c.lostZeros(col.Name)
		} else if base < 0 {
			c.newCodes(old, col, c.codes[i])
			c.ranges(old, col, c.sample.of(i))
		}
	}
	return c.out
}

func (c *comparer) rows(was, is int64) {
	if c.checks.RowsChange == 0 || was == 0 {
		return
	}
	change := float64(is-was) / float64(was)
	if math.Abs(change) > c.checks.RowsChange && !c.chanceExplains(was, is) && !c.usualRows(is) {
		c.add(receipt.Difference{
			Check: "rows", Before: strconv.FormatInt(was, 10), Now: strconv.FormatInt(is, 10),
			Text: fmt.Sprintf("%s, %d before (%+.0f %%)", plural.Count(is, "row"), was, 100*change),
		})
	}
}

func (c *comparer) nulls(old, col *receipt.Column) {
	if c.checks.NullsChange == 0 || c.before.Accepted == 0 || c.now.Accepted == 0 {
		return
	}
	was, is := float64(old.Nulls)/float64(c.before.Accepted), float64(col.Nulls)/float64(c.now.Accepted)
	if math.Abs(is-was) > c.checks.NullsChange && !c.usualNulls(col.Name, is) {
		c.add(receipt.Difference{
			Check: "nulls", Column: col.Name, Before: percent(was), Now: percent(is),
			Text: fmt.Sprintf("column %q is NULL in %s of the rows, %s before", col.Name, percent(is), percent(was)),
		})
	}
}

func percent(share float64) string { return strconv.FormatFloat(100*share, 'f', 1, 64) + " %" }

// newCodes flags the values of a text column that no earlier period had. seen has the column's distinct values, or is
// nil if they are too many.
func (c *comparer) newCodes(old, col *receipt.Column, seen []string) {
	// Where the table names its test column, only that column has codes. Units are checked per test.
	isOther := c.measure.Test != "" && col.Name != c.measure.Test || col.Name == c.measure.Unit
	if !c.checks.NewCodes || len(old.Codes) == 0 || seen == nil || isOther {
		return
	}

	var fresh []string
	for _, text := range seen {
		if !old.Codes.Contains(text) {
			fresh = append(fresh, text)
		}
	}

	if len(fresh) == 0 || uuid.MatchString(fresh[0]) {
		return
	}
	if c.holdsIdentifiers(old, col) || c.isSporadic() && !namesUnit(col.Name) {
		return
	}

	// A rare code, such as the flag of a critical value, skips months.
	for r := range c.older {
		if codes := codesOf(r.Columns, old.Name); len(codes) > 0 {
			fresh = slices.DeleteFunc(fresh, codes.Contains)
			if len(fresh) == 0 {
				return
			}
		}
	}

	slices.Sort(fresh)
	named := make([]string, 0, maxNewCodes)
	for _, f := range fresh[:min(len(fresh), maxNewCodes)] {
		named = append(named, strconv.Quote(f))
	}

	text := strings.Join(named, ", ")
	if more := len(fresh) - len(named); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}

	if col.Name == c.measure.Test && c.checks.Holds() && c.areFurtherTests(fresh, old, col) {
		c.now.Notes = append(c.now.Notes, fmt.Sprintf("column %q has new tests: %s", col.Name, text))
		return
	}
	c.add(receipt.Difference{
		Check: "codes", Column: col.Name, Before: fmt.Sprintf("%d distinct", old.Codes.Len()), Now: text,
		Text: fmt.Sprintf("column %q has values that it did not have before: %s", col.Name, text),
	})
}

// ranges flags a numeric column that has left its earlier range by more than the range's width, or whose values have
// changed their size as under another unit. After 3 to 7, anything from -1 to 11 passes.
func (c *comparer) ranges(old, col *receipt.Column, sample []float64) {
	if !c.checks.Ranges || old.Min == "" || col.Min == "" {
		return
	}

	lo, hi, ok := bounds(old)
	from, to, fine := bounds(col)
	width := hi - lo
	if !ok || !fine || width <= 0 || c.isRunningNumber(old, col) {
		return
	}
	values := min(c.before.Accepted-old.Nulls, c.now.Accepted-col.Nulls)
	rescaled := shrank(lo, hi, from, to, values) || shrank(-hi, -lo, -to, -from, values)
	shift := c.shift(col.Name)
	if rescaled && shift == 0 && from == 0 && c.isSporadic() { // no factor gives 0, but another mix of tests does
		rescaled = false
	}
	if col.Name == c.measure.Value {
		// The ends belong to whichever tests happen to have them, and each test has checks of its own. What is left to
		// find here is a placeholder such as 999999.
		rescaled = false
		width *= mixedTestsWidths
	}
	staysNear := from >= lo-width && to <= hi+width
	if !rescaled && (staysNear || shift == 0 && c.onlyOutliers(old, col, sample)) {
		if shift != 0 {
			c.add(describeShift(col.Name, shift))
		}
		return
	}

	c.add(receipt.Difference{
		Check: "range", Column: col.Name, Before: old.Min + " to " + old.Max, Now: col.Min + " to " + col.Max,
		Text: fmt.Sprintf("column %q ranges from %s to %s, %s to %s before",
			col.Name, col.Min, col.Max, old.Min, old.Max),
	})
}

// shrank reports whether both ends of a positive range fell by a ratio that suggests another unit. Such a fall stays
// within one width of the old range, whereas the same rise does not. The ends of few values vary too much to tell,
// unless the ranges do not even overlap.
func shrank(lo, hi, from, to float64, values int64) bool {
	const ratio, fewValues, manyValues = 3, 3, 20
	bothFell := lo > 0 && from*ratio <= lo && to*ratio <= hi
	return bothFell && (values >= manyValues || values >= fewValues && to < lo)
}

func bounds(c *receipt.Column) (lo, hi float64, ok bool) {
	lo, err := strconv.ParseFloat(c.Min, 64)
	if err != nil {
		return 0, 0, false
	}
	hi, err = strconv.ParseFloat(c.Max, 64)
	return lo, hi, err == nil
}
