package store

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// ComparatorSigns are the texts that have a meaning in a comparator. With any other, the result is neither a
// measurement nor a limit. Earlier releases stored any text, so queries may still meet some.
func ComparatorSigns() []string { return []string{"<", "<=", ">", ">=", "=", ""} }

// IsComparator reports whether a column holds the signs of another.
func IsComparator(t *schema.Table, column int) bool {
	base, role := t.Base(t.Columns[column])
	return base >= 0 && role == schema.ComparatorRole
}

// ErrUnknownSign does not quote the text, which may come from cells that the user cannot read.
func ErrUnknownSign(c *schema.Column) error {
	base, _ := schema.SplitCompanionName(c.Name)
	return errs.New(errs.Meaning, "bad-comparator", "column %q takes only comparison signs", c.Name).
		WithHint("write '<', '<=', '>', '>=' or NULL, or assign the whole result to column %q, such as '<0.5'", base)
}

// CheckSigns fails if a comparator has other text in the rows of an INSERT. rows may be nil.
func CheckSigns(rows *batch.Batch, t *schema.Table) error {
	for i := range t.Columns {
		if rows == nil || !IsComparator(t, i) {
			continue
		}
		signs := (&batch.Batch{Len: rows.Len, Sel: rows.Sel, Cols: rows.Cols[i : i+1]}).Compact()
		for row := range signs.Len {
			if v := signs.Cols[0].Value(row); !v.Null && !slices.Contains(ComparatorSigns(), v.S) {
				return ErrUnknownSign(&t.Columns[i])
			}
		}
	}
	return nil
}
