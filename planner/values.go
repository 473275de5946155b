package planner

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func intValue(n int64) schema.Value { return schema.IntValue(schema.TypeInt64, n) }

func textValues(list ...string) []schema.Value { return textTable(nil, list).Rows[0] }

func textOrNull(s string) schema.Value {
	if s == "" {
		return schema.NullValue(schema.TypeVarchar)
	}
	return schema.TextValue(s)
}

// idValue is an id as text, NULL when there is none.
func idValue(id schema.ID) schema.Value {
	if id.IsZero() {
		return schema.NullValue(schema.TypeVarchar)
	}
	return schema.TextValue(id.String())
}

func textTable(names []string, rows ...[]string) *logical.Values {
	v := &logical.Values{}
	for _, n := range names {
		v.Columns = append(v.Columns, batch.Field{Name: n, Type: schema.TypeVarchar})
	}
	for _, r := range rows {
		var row []schema.Value
		for _, c := range r {
			row = append(row, schema.TextValue(c))
		}
		v.Rows = append(v.Rows, row)
	}
	return v
}

// rowsBatch converts constant rows to a batch.
func rowsBatch(v *logical.Values) *batch.Batch {
	out := &batch.Batch{Len: len(v.Rows)}
	for i, f := range v.Columns {
		b := batch.NewBuilder(f.Type, len(v.Rows))
		for _, row := range v.Rows {
			b.Value(row[i])
		}
		out.Cols = append(out.Cols, b.Finish())
	}
	return out
}

func countsRow(names []string, counts ...int64) *logical.Values {
	v := &logical.Values{Rows: make([][]schema.Value, 1)}
	for i, name := range names {
		v.Columns = append(v.Columns, batch.Field{Name: name, Type: schema.TypeInt64})
		v.Rows[0] = append(v.Rows[0], intValue(counts[i]))
	}
	return v
}
