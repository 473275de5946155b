package check

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/measure"
)

// Compare compares the file, whose receipt is r, with its source's other periods. It returns nil if there are none. A
// period that cannot be read causes a warning on r.
func (f *File) Compare(ctx context.Context, checks Checks, r *receipt.Receipt) *receipt.Comparison {
	var comparison *receipt.Comparison
	if prev := f.baseline(r, checks); prev != nil {
		var err error
		if comparison, err = f.compareWith(ctx, checks, prev, r); err != nil {
			f.Logger.Warn("cannot compare delivery with the previous period",
				"delivery", r.DeliveryID, "with", prev.id(), "error", err)
			r.Warn("the delivery was not compared with the previous period, whose receipt could not be read")
		}
	}

	ofTests, nearest := f.compareTests(ctx, r)
	comparison = cmp.Or(comparison, nearest)
	if comparison != nil {
		comparison.Differences = append(append([]receipt.Difference{}, ofTests...), comparison.Differences...)
	}
	return comparison
}

// ReportDifferences makes findings and notes of the differences in a receipt's Comparison. A hospital that changes its
// system changes the units of all its tests at once, so only the first few of each check are spelled out.
func ReportDifferences(r *receipt.Receipt) {
	if r.Comparison == nil {
		return
	}

	const maxOfCheck = 3
	type group struct {
		check string
		kind  finding.Kind
	}
	total, reported := map[group]int{}, map[group]int{}
	for _, d := range r.Comparison.Differences {
		total[group{d.Check, d.Kind}]++
	}

	for _, d := range r.Comparison.Differences {
		alike := group{d.Check, d.Kind}
		if reported[alike]++; reported[alike] > maxOfCheck {
			continue
		}

		text := d.Text
		if period := cmp.Or(d.Period, r.Comparison.Period); d.Check != "tests" && (d.Test == "" || d.Period != "") {
			text += fmt.Sprintf(" (compared with period %s)", period)
		}
		if more := total[alike] - maxOfCheck; reported[alike] == maxOfCheck && more > 0 {
			text += fmt.Sprintf("; the receipt's comparison lists %d more of this kind", more)
		}
		switch {
		case d.Kind != "":
			r.Find(d.Kind, "%s", text)
		case d.Check == "range":
			r.Warn("%s; its unit may have changed", text)
		default:
			r.Notes = append(r.Notes, text)
		}
	}
}

// comparer collects the differences between two receipts.
type comparer struct {
	file        *File
	checks      Checks
	measure     measure.Columns
	before, now *receipt.Receipt
	older       iter.Seq[*receipt.Receipt] // of the periods before the previous one, latest first
	out         []receipt.Difference
}

func (c *comparer) add(d receipt.Difference) {
	const maxDifferences = 100
	isKnown := func(o receipt.Difference) bool { return o.Text == d.Text }
	if len(c.out) < maxDifferences && !slices.ContainsFunc(c.out, isKnown) {
		c.out = append(c.out, d)
	}
}

// compareWith compares the number of rows, and each column as a whole.
func (f *File) compareWith(
	ctx context.Context, checks Checks, prev *pastPeriod, r *receipt.Receipt,
) (*receipt.Comparison, error) {
	before, err := prev.receipt(ctx, f.Receipts)
	if err != nil {
		return nil, err
	}

	was, is := prev.rows, r.Accepted
	if is < was { // the source has sent the rows of erased patients, though none is stored
		is = min(is+r.Excluded, was)
	}
	if f.Rolling && is > 0 { // an export may begin or end on any day, and the rows that it lacks stay
		is = was
	} else if !f.Replaces && r.Period != "" { // a part of a period: what counts is the total
		is += stored.AcceptedRows(f.Snapshot.Slot(f.Table.ID, r.Source, r.Period))
	}

	c := &comparer{file: f, checks: checks, before: before, now: r, older: f.receiptsBefore(ctx, r, prev)}
	c.measure, _ = measure.Of(f.Snapshot, f.Table)
	c.rows(was, is)
	c.sameRows()
	for i := range r.Columns {
		col := &r.Columns[i]
		if col.Name != c.measure.Value && c.measure.Value != "" && !checks.areDeclared() {
			continue
		}
		// New columns have their own warning, and words count as the NULLs of their result.
		old := columnOf(before, col.Name)
		if old == nil || f.Table.IsCompanion(f.Table.Columns[i]) {
			continue
		}
		if col.Name == c.measure.Value {
			c.values(old, col)
		} else if c.measure.Value == "" && !checks.Ranges {
			c.scale(old, col)
		}
		c.declared(i, old, col)
	}
	return &receipt.Comparison{Delivery: prev.id(), Period: prev.name, Rows: was, Differences: c.out}, nil
}

// columnOf returns nil if the receipt has no such column.
func columnOf(r *receipt.Receipt, name string) *receipt.Column {
	for i := range r.Columns {
		if strings.EqualFold(r.Columns[i].Name, name) {
			return &r.Columns[i]
		}
	}
	return nil
}
