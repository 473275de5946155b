package dialect

import (
	"cmp"
	"strconv"
)

// maxDeclaredHeaderRows bounds header_rows=.
const maxDeclaredHeaderRows = 20

// applyLayout applies header=, header_rows=, row_names=, ragged=, trim= and filler=.
func (o *Options) applyLayout(d *Dialect) error {
	if o.HeaderRows != "" {
		n, err := strconv.Atoi(o.HeaderRows)
		if err != nil || n < 1 || n > maxDeclaredHeaderRows {
			return BadOption("header_rows", o.HeaderRows, "a number from 1 to "+strconv.Itoa(maxDeclaredHeaderRows))
		}
		d.HeaderRows, d.Header = n, enabled()
	}

	switch o.Filler {
	case "", "skip":
	case "keep":
		d.KeepFiller = true
	default:
		return BadOption("filler", o.Filler, "skip or keep")
	}

	return cmp.Or(
		applyFlag("header", o.Header, &d.Header), applyFlag("row_names", o.RowNames, &d.RowNames),
		applyFlag("ragged", o.Ragged, &d.Ragged), applyFlag("trim", o.Trim, &d.Trim))
}

// InheritLayout declares the undeclared options that are needed to read the rejects of a file in dialect d.
func (o *Options) InheritLayout(d *Dialect) {
	o.FillFrom(&Options{RowNames: flagValue(d.RowNames), Ragged: flagValue(d.Ragged), Trim: flagValue(d.Trim)})
}

func applyFlag(name, value string, flag **bool) error {
	switch value {
	case "":
	case "1", "true":
		*flag = enabled()
	case "0", "false":
		*flag = new(bool)
	default:
		return BadOption(name, value, "1 or 0")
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
func (d *Dialect) headerRecords() int {
	if !isSet(d.Header) {
		return 0
	}
	return max(1, d.HeaderRows)
}
