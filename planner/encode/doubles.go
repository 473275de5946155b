package encode

import (
	"io"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// doublesWriter converts decimals to the nearest doubles. pandas reads decimals as Python objects, and finds that the
// decimal 5.7 is less than the 5.7 that its user has typed.
type doublesWriter struct{ Writer }

func newDoubles(f Format, w io.Writer, fields []batch.Field, opts Options) (Writer, error) {
	fields = slices.Clone(fields)
	for i := range fields {
		if fields[i].Type.Kind == schema.Decimal {
			fields[i].Type = schema.TypeDouble
		}
	}
	opts.Doubles = false
	inner, err := New(f, w, fields, opts)
	return doublesWriter{inner}, err
}

func (d doublesWriter) Batch(b *batch.Batch) error {
	out := &batch.Batch{Len: b.Len, Sel: b.Sel, Cols: slices.Clone(b.Cols)}
	for i, v := range b.Cols {
		if v.Type.Kind == schema.Decimal {
			out.Cols[i] = asDoubles(v)
		}
	}
	return d.Writer.Batch(out)
}

func asDoubles(v *batch.Vector) *batch.Vector {
	b := batch.NewBuilder(schema.TypeDouble, v.Len)
	for row := range v.Len {
		if v.IsNull(row) {
			b.Null()
			continue
		}
		b.Float64(v.Value(row).Wide().ScaledFloat64(int(v.Type.Scale)))
	}
	return b.Finish()
}
