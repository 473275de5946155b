package ingest

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

const (
	maxPeriodsBack = 12  // how many periods to search for a previous delivery
	maxDifferences = 100 // warnings, and differences of whole columns
	maxNewCodes    = 5   // codes listed per difference

	mixedTestsWidths = 100 // by how many widths the values of all tests together may leave their range
)

// judge adds the comparisons to a receipt and returns the reason to hold the delivery, if any.
func (c *conversion) judge(ctx context.Context, r *Receipt) (hold string) {
	snap := c.ld.snapshot()
	checks, _, err := ChecksOf(snap, c.target.Table.ID)
	if err != nil {
		r.Warn("the table's checks could not be read, so the default ones were used; set them again")
	}
	c.compareWithPrevious(ctx, snap, checks, r)
	if p := c.ld.req.part; p != nil && r.Rehearsal {
		p.rehearsed = c.asRehearsed(r)
	}
	c.warnOfLosses(ctx, snap, r, checks.holds())
	c.proposeKey(ctx, snap, r)
	reused := c.describeResults(r)

	var reasons []string
	switch {
	case !c.ld.req.Amends.IsZero(): // if held, it would leave its lines open, and a second one could double them
	case checks.HoldWarnings:
		for _, warning := range r.Warnings {
			reasons = append(reasons, r.WithoutCells(warning)) // more people see the reason than the file's lines
		}
	case checks.OnBreach == "hold":
		if c.ld.wide.unmapped != "" && c.measured.Value != 0 { // it would fill its slot without one result
			reasons = append(reasons, c.ld.wide.unmapped)
		}
		for _, d := range r.Breaches() {
			isNewer := d.Check == scaleCheck || d.Check == zerosCheck && !c.target.Table.Protected
			if !isNewer { // than the table's choice
				reasons = append(reasons, d.Text)
			}
		}
	}
	if reused != "" && !slices.Contains(reasons, reused) {
		reasons = slices.Insert(reasons, 0, reused)
	}
	if len(reasons) == 0 && c.ld.req.isRolling() {
		return c.ld.req.part.heldFor
	}
	return source.Truncate(strings.Join(reasons, "; "), catalog.MaxReasonBytes)
}

// compareWithPrevious compares a delivery with its source's other periods. A failure to do so is only a warning.
func (c *conversion) compareWithPrevious(ctx context.Context, snap *catalog.Snapshot, checks Checks, r *Receipt) {
	if prev := c.baseline(snap, r, checks); prev != nil {
		var err error
		if r.Comparison, err = c.compareColumns(ctx, snap, checks, prev, r); err != nil {
			c.ld.loader.cfg.Logger.Warn("cannot compare delivery with the previous period",
				"delivery", c.ld.id, "with", prev.id(), "error", err)
			r.Warn("the delivery was not compared with the previous period, whose receipt could not be read")
		}
	}

	found, nearest := c.compareTests(ctx, snap, r)
	if r.Comparison = cmp.Or(r.Comparison, nearest); r.Comparison != nil {
		r.Comparison.Differences = append(append([]receipt.Difference{}, found...), r.Comparison.Differences...)
	}
	if p := c.ld.req.part; c.ld.req.isRolling() {
		// When its months are loaded again to be held together, they no longer see one another.
		if p.heldFor == "" {
			p.compared = r.Comparison
		}
		r.Comparison = p.compared
	}
	if r.Comparison == nil {
		return
	}

	all := r.Comparison.Differences
	for _, d := range all[:min(len(all), maxDifferences)] {
		if period := cmp.Or(d.Period, r.Comparison.Period); d.Test != "" && d.Period == "" {
			r.Warn("%s", d.Text)
		} else {
			r.Warn("%s (compared with period %s)", d.Text, period)
		}
	}
	if more := len(all) - maxDifferences; more > 0 {
		r.Warn("the receipt's comparison lists %s", plural.Count(more, "further difference"))
	}
}

// compareColumns compares the number of rows, and each column as a whole.
func (c *conversion) compareColumns(
	ctx context.Context, snap *catalog.Snapshot, checks Checks, prev *pastPeriod, r *Receipt,
) (*receipt.Comparison, error) {
	ld, table := c.ld, c.target.Table
	before, err := prev.receipt(ctx, ld.loader)
	if err != nil {
		return nil, err
	}

	was, is := before.Accepted, r.Accepted
	if ld.req.isRolling() && is > 0 { // it may begin or end on any day, and what it lacks stays
		is = was
	} else if !ld.req.replaces() && r.Period != "" { // a part of a period: what counts is the total
		was = prev.rows
		is += stored.AcceptedRows(snap.Slot(table.ID, r.Source, r.Period))
	}

	differences := &comparer{checks: checks, before: before, now: r, codes: c.totals.Profile.Values()}
	differences.measure, _ = measure.Of(snap, table)
	differences.table, differences.sample = table, &c.sample
	differences.older = c.receiptsBefore(ctx, snap, r, prev)
	return &receipt.Comparison{Delivery: prev.id(), Period: prev.name, Rows: was, Differences: differences.all(was, is)}, nil
}

// comparer collects the differences between two receipts.
type comparer struct {
	checks      Checks
	before, now *Receipt
	codes       [][]string
	measure     measure.Columns
	table       *schema.Table
	sample      *valueSample
	out         []receipt.Difference

	older iter.Seq[*Receipt] // of the periods before the previous one, latest first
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
	if change := float64(is-was) / float64(was); math.Abs(change) > c.checks.RowsChange && !c.usualRows(is) {
		c.add(receipt.Difference{
			Check: "rows", Before: strconv.FormatInt(was, 10), Now: strconv.FormatInt(is, 10),
			Text: fmt.Sprintf("%d rows, %d before (%+.0f %%)", is, was, 100*change),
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

func (c *comparer) newCodes(old, col *receipt.Column, seen []string) {
	// Where the table names its test column, only that has codes. Units are checked per test.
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
			if fresh = slices.DeleteFunc(fresh, codes.Contains); len(fresh) == 0 {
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

	c.add(receipt.Difference{
		Check: "codes", Column: col.Name, Before: fmt.Sprintf("%d distinct", old.Codes.Len()), Now: text,
		Text: fmt.Sprintf("column %q has values that it did not have before: %s", col.Name, text),
	})
}

func (c *comparer) ranges(old, col *receipt.Column, sample []float64) {
	if !c.checks.Ranges || old.Min == "" || col.Min == "" {
		return
	}

	lo, hi, ok := bounds(old)
	from, to, fine := bounds(col)
	width := hi - lo
	if !ok || !fine || width <= 0 || c.countsOn(old, col) {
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
	if !rescaled && (from >= lo-width && to <= hi+width || shift == 0 && c.onlyOutliers(old, col, sample)) {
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
