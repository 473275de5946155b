package dialect

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/assaydb/assay/ingest/loadoption"
)

// maxDeclaredHeaderRows bounds header_rows= and header_join=.
const maxDeclaredHeaderRows = 20

// applyLayout applies the options that say which rows and columns are data.
func (o *Options) applyLayout(d *Dialect) error {
	if o.Trailer != "" {
		d.Trailer = new(int)
	}
	err := cmp.Or(
		applyCount("skip", o.Skip, "a number of lines", 0, MaxPreamble, &d.Skip),
		applyCount("trailer", o.Trailer, "a number of records", 0, MaxTrailer, d.Trailer),
		applyCount("header_rows", o.HeaderRows, "a number", 1, maxDeclaredHeaderRows, &d.HeaderRows),
		applyCount("header_join", o.HeaderJoin, "a number", 1, maxDeclaredHeaderRows, &d.HeaderJoin))
	if o.HeaderRows != "" || d.HeaderJoin > 1 {
		d.Header = new(true)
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

// applyCount applies an option whose value is a number from least to most. what describes it, for the refusal.
func applyCount(name, value, what string, least, most int, count *int) error {
	if value == "" {
		return nil
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < least || n > most {
		return loadoption.BadValue(name, value, fmt.Sprintf("%s from %d to %d", what, least, most))
	}
	*count = n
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
	if value != "" {
		*flag = new(value == "1" || value == "true")
	}
	return loadoption.Check(name, value)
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
