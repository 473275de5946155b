package encode

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// SignSuffix ends the name of a column that has the sign of another, as median__sign has that of median. A table shows
// both in one cell.
const SignSuffix = "__sign"

// tableColumn is a column that a table shows, and that of its sign or -1.
type tableColumn struct{ value, sign int }

func tableColumns(fields []batch.Field) []tableColumn {
	signs := map[string]int{}
	for i, f := range fields {
		if f.Type.IsText() {
			signs[f.Name] = i
		}
	}

	var columns []tableColumn
	isSign := map[int]bool{}
	for i, f := range fields {
		sign, ok := signs[f.Name+SignSuffix]
		if !ok || !f.Type.IsNumeric() {
			sign = -1
		}
		columns, isSign[sign] = append(columns, tableColumn{i, sign}), true
	}
	return slices.DeleteFunc(columns, func(c tableColumn) bool { return isSign[c.value] })
}

func (t *tableWriter) signedText(c tableColumn, b *batch.Batch, row int) string {
	value := t.cellText(b.Cols[c.value], row)
	if c.sign < 0 || b.Cols[c.sign].IsNull(row) || b.Cols[c.value].IsNull(row) {
		return value
	}
	if sign := t.cellText(b.Cols[c.sign], row); sign != "=" {
		return sign + value
	}
	return value
}
