package check

import (
	"bytes"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/plural"
)

// required is a column that every row needs: its patient, its test or its time.
type required struct {
	ordinal int
	effect  string // of an empty cell
	missing rowSet
}

// requiredColumns omits a test that the file lacks, since such a file is never approved for good.
func (r *Roles) requiredColumns(fields []int) (all []*required) {
	for _, c := range []*required{
		{ordinal: r.patient, effect: "no opt-out or erasure can reach a row without a patient"},
		{ordinal: r.test, effect: "a result without a test cannot be mapped or compared"},
		{ordinal: r.time, effect: "no condition on the time finds a result without one"},
	} {
		if c.ordinal >= 0 && (fields[c.ordinal] >= 0 || c.ordinal != r.test) {
			all = append(all, c)
		}
	}
	return all
}

func (r *Roles) addMissing(converted *convert.Result) {
	b := converted.Batch
	for _, c := range r.required {
		v := b.Cols[c.ordinal]
		isText := v.Type.IsText()
		if converted.Nulls[c.ordinal] == 0 && (!isText || !mayHaveBlanks(v)) {
			continue
		}
		for row := range b.Len {
			if v.IsNull(row) || isText && isBlank(v.Bytes(row)) {
				c.missing.addRow(r.rows+int64(row), &r.lines)
			}
		}
	}
}

// mayHaveBlanks spares the serial part of a load a look at each row, if a small dictionary has no blank entry.
func mayHaveBlanks(v *batch.Vector) bool {
	if v.Enc != batch.Dict || v.Dict.Values.Len > v.Len {
		return true
	}
	for i := range v.Dict.Values.Len {
		if isBlank(v.Dict.Values.Bytes(i)) {
			return true
		}
	}
	return false
}

// isBlank finds the empty cells that are not NULL, because they were quoted or padded.
func isBlank(cell []byte) bool {
	return len(cell) == 0 || cell[0] <= ' ' && len(bytes.TrimSpace(cell)) == 0
}

// warnOfMissing finds the rows without a patient, a test or a time.
func (f *File) warnOfMissing(r *receipt.Receipt) {
	roles := f.Roles
	for _, c := range roles.required {
		name, nulls := f.Table.Columns[c.ordinal].Name, f.Totals.Nulls[c.ordinal]
		missing := c.missing
		missing.Count = max(missing.Count, nulls)

		hasOwnWarning := c.ordinal == roles.patients().ordinal && f.lacksAllPatients(roles.patients()) ||
			c.ordinal == roles.test && nulls > 0 && roles.cells.emptied.Count >= missing.Count
		if !hasOwnWarning {
			f.findShare(r, finding.MissingIdentifiers, "empty "+name, missing.Count, "column %q is empty in %s; %s",
				name, missing.describe(), c.effect)
		}
	}
	if roles.time >= 0 {
		f.findShare(r, finding.MisreadDate, "ancient", roles.ancient.Count, "column %q has a time before 1901 in %s; "+
			"it probably stands for a missing time", f.Table.Columns[roles.time].Name, roles.ancient.describe())
	}
}

// IsMisplaced reports whether too many dates lie outside a file's period. A laboratory that exports by the day of its
// report has the samples of a few days before, but not a fifth of them.
func IsMisplaced(outside, dated int64) bool {
	return 5*outside > dated && (outside > 2 || outside == dated)
}

// warnOfTimesOutside checks the period against the table's own time. The load has judged the date column that fits
// best, which may be another.
func (f *File) warnOfTimesOutside(r *receipt.Receipt, column string) {
	best := r.Outside
	if best == nil || best.Column == column || IsMisplaced(best.Rows, best.Dated) {
		return
	}
	if outside, dated := f.Totals.Dates.OutsideIn(column); IsMisplaced(outside, dated) {
		f.findShare(r, finding.MisplacedMonth, "outside "+column, outside, "column %q, the time of the results, lies "+
			"outside the period in %d of %s, although column %q fits; check that the right one is the table's time",
			column, outside, plural.Count(dated, "row"), best.Column)
	}
}
