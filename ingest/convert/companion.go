package convert

import (
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Companion is a VARCHAR column that holds what the type of its base column cannot:
//
//	cell      crp    crp__comparator   crp__text
//	4.2       4.2    NULL              NULL
//	≤0.5      0.5    <=                NULL
//	pending   NULL   NULL              pending
type Companion struct {
	Column, Base int
	Role         schema.Role
}

// GainsCompanions reports whether a load may add companions to a table. One that widens its types makes room for limits
// and words too, unless its policy says something else about columns.
func GainsCompanions(t *schema.Table) bool {
	return t.EffectivePolicy().Columns == schema.ColumnsAdd || t.Policy == schema.Policy{Widen: schema.WidenYes}
}

// companion builds a companion column from its converted base column.
func (c *Converter) companion(ch *csvscan.Chunk, rows []rowRef, k Companion, base *batch.Vector) *batch.Vector {
	v := &batch.Vector{Type: schema.TypeVarchar, Enc: batch.Flat, Len: len(rows)}
	v.Off = reuse(c, len(rows)+1, func(o *batch.Vector) []uint32 { return o.Off })
	v.Valid = reuse(c, len(rows), func(o *batch.Vector) []byte { return o.Valid })
	v.Off[0] = 0

	data, cells := c.check.column(ch, rows, c.plan.Fields[k.Base])
	for i, f := range cells {
		switch isText, null := k.Role == schema.TextRole, base.IsNull(i); {
		case isText && null:
			v.Data = c.readers[k.Base].appendOddText(v.Data, data[f.Start:f.End()], f.Escaped())
		case !isText && !null:
			comparator, _ := cutComparator(trim(data[f.Start:f.End()]))
			v.Data = append(v.Data, comparator...)
		}
		v.Off[i+1] = uint32(len(v.Data))
		v.Valid[i] = byte(min(v.Off[i+1]-v.Off[i], 1))
	}
	return v
}

// appendOddText appends a cell that was stored as NULL, unless it means NULL.
func (r *cellReader) appendOddText(dst, cell []byte, escaped bool) []byte {
	switch word := trim(cell); {
	case len(word) == 0, r.rules.isNull(word), r.rules.isNull(cell), r.form.NullWords && IsNullWord(word):
		return dst
	case escaped:
		return csvscan.Unescape(dst, cell, r.rules.Escape)
	}
	return append(dst, cell...)
}
