package infer

import (
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
)

// addWarnings warns about columns that a person might have read differently.
func (e *Evidence) addWarnings() {
	for i := range e.Columns {
		o := &e.Columns[i]
		if form := FormText(o.Form); form != "" {
			e.Warnings = append(e.Warnings, fmt.Sprintf("column %q was read with %s, which its cells prove (line %d)",
				e.file.Names[i], form, o.Line))
		}
		if o.Hint != convert.NoHint && o.Type() == schema.TypeVarchar {
			e.Warnings = append(e.Warnings,
				fmt.Sprintf("column %q (text, from line %d) %s", e.file.Names[i], o.Line, o.Hint))
		}
		if before := valuesBefore(o); o.Hint == convert.NoHint && before != "" && o.Type() == schema.TypeVarchar {
			e.Warnings = append(e.Warnings, fmt.Sprintf("column %q is text because of line %d; up to there it holds %s",
				e.file.Names[i], o.Line, before))
		}

		if !o.Texts && o.Long && (o.Doubles || o.Decimals) && o.Type() == schema.TypeVarchar {
			e.Warnings = append(e.Warnings, fmt.Sprintf(
				"column %q is text because DOUBLE, which it would be otherwise, would round its whole numbers",
				e.file.Names[i]))
		}
		if o.Decimals && !o.Doubles && o.Type() == schema.TypeDouble {
			e.Warnings = append(e.Warnings, fmt.Sprintf(
				"column %q is DOUBLE because its numbers need more than 38 digits: they are rounded to about 16",
				e.file.Names[i]))
		}

		if o.Words && o.Type() == schema.TypeDouble {
			e.Warnings = append(e.Warnings,
				fmt.Sprintf("column %q is DOUBLE because it holds NaN or infinity", e.file.Names[i]))
		}
	}
}

// lateText is the number of typed lines after which a text cell looks like a mistake.
const lateText = 100

// valuesBefore describes a text column's values before a late first text cell. It returns "" for genuine text.
func valuesBefore(o *convert.Observed) string {
	switch {
	case !o.Texts || o.Line <= lateText:
	case o.Ints || o.Decimals || o.Doubles:
		return "numbers"
	case o.Dates || o.Timestamps:
		return "dates"
	}
	return ""
}
