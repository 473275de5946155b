package dialect

import (
	"cmp"
	"strconv"

	"github.com/assaydb/assay/ingest/loadoption"
)

// maxDeclaredHeaderRows bounds header_rows= and header_join=.
const maxDeclaredHeaderRows = 20

// applyLayout applies the options that say which rows and columns are data.
func (o *Options) applyLayout(d *Dialect) error {
	err := cmp.Or(
		applyRows("header_rows", o.HeaderRows, &d.HeaderRows), applyRows("header_join", o.HeaderJoin, &d.HeaderJoin))
	if o.HeaderRows != "" || d.HeaderJoin > 1 {
		d.Header = enabled()
	}

	return cmp.Or(err,
		applyChoice("filler", o.Filler, "keep", &d.KeepFiller),
		applyChoice("hidden", o.Hidden, "load", &d.LoadHidden),
		applyChoice("merged", o.Merged, "fill", &d.FillMerged),
		applyFlag("header", o.Header, &d.Header), applyFlag("row_names", o.RowNames, &d.RowNames),
		applyFlag("ragged", o.Ragged, &d.Ragged), applyFlag("trim", o.Trim, &d.Trim),
		applyFlag("backslashes", o.Backslashes, &d.Backslashes))
}

// InheritLayout declares the undeclared options that are needed to read the rejects of a file in dialect d.
func (o *Options) InheritLayout(d *Dialect) {
	o.FillFrom(&Options{
		RowNames: flagValue(d.RowNames), Ragged: flagValue(d.Ragged), Trim: flagValue(d.Trim),
		Backslashes: flagValue(d.Backslashes),
	})
}

func applyRows(name, value string, rows *int) error {
	if value == "" {
		return nil
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > maxDeclaredHeaderRows {
		return loadoption.BadValue(name, value, "a number from 1 to "+strconv.Itoa(maxDeclaredHeaderRows))
	}
	*rows = n
	return nil
}

// applyChoice applies an option with two values, of which one sets chosen.
func applyChoice(name, value, choice string, chosen *bool) error {
	if value != "" {
		*chosen = value == choice
	}
	return loadoption.Check(name, value)
}

func applyFlag(name, value string, flag **bool) error {
	switch value {
	case "":
	case "1", "true":
		*flag = enabled()
	case "0", "false":
		*flag = new(bool)
	default:
		return loadoption.BadValue(name, value, "1 or 0")
	}
	return nil
}

// flagValue is the inverse of applyFlag.
func flagValue(flag *bool) string {
	switch {
	case flag == nil:
		return ""
	case *flag:
		return "1"
	}
	return "0"
}

func enabled() *bool {
	on := true
	return &on
}

func isSet(flag *bool) bool { return flag != nil && *flag }

// headerRecords returns the number of records between the preamble and the data.
func (l *layout) headerRecords() int {
	if !isSet(l.dialect.Header) {
		return 0
	}
	return 1 + l.subheaderRows()
}

// subheaderRows returns the number of header rows below the names.
func (l *layout) subheaderRows() int { return max(0, l.dialect.HeaderRows-max(1, l.joinedRows)) }
