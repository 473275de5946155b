package rewrite

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/retype"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// notation gathers what a delivery's receipt and the request say about the column's cells.
func (op *retyping) notation(d *catalog.Delivery, r *receipt.Receipt) (n retype.Notation, err error) {
	column := op.receiptColumn(d, r)
	n.Stored = op.storedType(r, column)
	n.Prior = notationOf(r, op.req.Type)
	if n.Declared, err = declaredNotation(r, column.Name); err != nil {
		return n, err
	}

	options := op.req.Options
	switch from := op.result.From; {
	case from.IsText() && n.Stored.Kind == schema.Timestamp:
		options.TimeZone = "UTC" // in which they became text
	case n.Stored.IsTemporal(): // the load's zone played no part in a DATE, so the request may choose the midnight
		options.TimeZone = cmp.Or(options.TimeZone, r.Dialect.TimeZone)
	default:
		options.TimeZone = cmp.Or(r.Dialect.TimeZone, options.TimeZone)
		if asked := op.req.Options.TimeZone; asked != "" && asked != options.TimeZone {
			op.result.warn("delivery %s was read in its own time zone, %s", d.ID, options.TimeZone)
		}
	}

	file := dialect.File{DecimalDeclared: options.Decimal != ""}
	file.Dialect, err = options.Apply(dialect.Dialect{Delimiter: cmp.Or(r.Dialect.Delimiter, ","), Decimal: "."})
	if err == nil {
		n.Requested, err = file.Rules()
	}
	return n, err
}

// receiptColumn finds the column in a receipt, under the name that it had then. It is zero if it did not exist.
func (op *retyping) receiptColumn(d *catalog.Delivery, r *receipt.Receipt) receipt.Column {
	id := op.table.Columns[op.table.Column(op.req.Column)].ID
	i := slices.IndexFunc(d.ColumnBytes, func(c catalog.ColumnBytes) bool { return c.Column == id })
	if i < 0 || len(d.ColumnBytes) != len(r.Columns) {
		return receipt.Column{}
	}
	return r.Columns[i]
}

// storedType returns the latest type other than text that a delivery's values have had, or else the present type. It
// matters because a cell 1,234 that was stored as a number in between is now the text 1.234, whatever its sender
// declared.
func (op *retyping) storedType(r *receipt.Receipt, column receipt.Column) schema.Type {
	now := op.result.From
	if !now.IsText() {
		return now
	}
	if column.Type.TakesCompanions() {
		return column.Type
	}

	for _, change := range slices.Backward(r.Changes) {
		if change.Kind != catalog.RetypeKind || change.StatementNote == nil {
			continue
		}
		types, ok := strings.CutPrefix(change.Text, retypePrefix(column.Name))
		from, _, _ := strings.Cut(types, " to ")
		if typ, err := schema.ParseType(from); ok && err == nil && !typ.IsText() {
			return typ
		}
	}
	return now
}

// retypePrefix begins the recorded statement of a retype. Receipts store it, so it must not be reworded.
func retypePrefix(column string) string { return fmt.Sprintf("retype column %q from ", column) }

// Retypes reports whether a change gave another type to a column, which is named as it was at that time.
func Retypes(change catalog.Change, column string) bool {
	return change.Kind == catalog.RetypeKind && strings.HasPrefix(change.Statement, retypePrefix(column))
}

// declaredNotation returns the options of a load that apply to a column.
func declaredNotation(r *receipt.Receipt, column string) (convert.Form, error) {
	d := r.Dialect
	file := dialect.File{
		Names:           []string{column},
		DecimalDeclared: r.DecimalDeclared || d.Decimal == ",",
		Dialect: dialect.Dialect{
			Delimiter: ",", Decimal: cmp.Or(d.Decimal, "."), Thousands: d.Thousands,
			DateFormat: d.DateFormat, TimestampFormat: d.TimestampFormat, DateFormats: d.DateFormats,
		},
	}
	for pair := range strings.SplitSeq(r.Mapping["columns"], "|") { // date_formats may use the file's own name
		if i := strings.LastIndexByte(pair, ':'); i >= 0 && strings.EqualFold(pair[i+1:], column) {
			file.Names = append(file.Names, pair[:i])
		}
	}

	rules, err := file.Rules()
	form := convert.Form{Point: rules.Point, Thousands: rules.Thousands}
	switch own := cmp.Or(rules.FieldFormats[0], rules.FieldFormats[1]); {
	case own == nil:
		form.Date, form.Stamp = rules.DateFormat, rules.TimestampFormat
	case own.HasTime():
		form.Stamp = own
	default:
		form.Date = own
	}
	return form, err
}

// notationOf returns the notation that a delivery proved or declared for its columns of the same kind as typ.
func notationOf(r *receipt.Receipt, typ schema.Type) convert.Form {
	priors := r.Priors()
	for _, c := range r.Columns {
		switch f := priors[c.Name].Form; {
		case typ.IsNumeric() && f.Point != 0, typ.IsTemporal() && cmp.Or(f.Date, f.Stamp) != nil:
			return f
		case typ.IsNumeric() && c.ProofOfPoint() != nil:
			return convert.Form{Point: '.'}
		}
	}
	return convert.Form{}
}

// keepSendersNotation returns form with the notation under which a column was loaded. The source's next file inherits
// the notation from the receipt, and must not inherit the notation of cells that were rebuilt from stored values.
func keepSendersNotation(form convert.Form, column receipt.Column) (convert.Form, error) {
	was, err := column.Form.Parse()
	form.Point, form.Thousands = was.Point, was.Thousands
	if was.Date != nil || was.Stamp != nil {
		form.Date, form.Stamp = was.Date, was.Stamp
	}
	return form, err
}
