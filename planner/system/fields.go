package system

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func textFields(names ...string) []batch.Field { return typedFields(schema.TypeVarchar, names) }

func intFields(names ...string) []batch.Field { return typedFields(schema.TypeInt64, names) }

func timeFields(names ...string) []batch.Field { return typedFields(schema.TypeTimestamp, names) }

func typedFields(t schema.Type, names []string) []batch.Field {
	out := make([]batch.Field, len(names))
	for i, n := range names {
		out[i] = batch.Field{Name: n, Type: t}
	}
	return out
}

func textRow(values ...string) []schema.Value {
	out := make([]schema.Value, len(values))
	for i, v := range values {
		out[i] = schema.TextValue(v)
	}
	return out
}

func number(n int64) schema.Value { return schema.IntValue(schema.TypeInt64, n) }
