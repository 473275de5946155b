package encode

import (
	"fmt"
	"io"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// parquetWriter writes a zstd-compressed Parquet file. Duplicate column names are numbered, since readers look columns
// up by name. Types that a table cannot store become text.
type parquetWriter struct {
	w        *segment.Writer
	columns  []schema.Column
	warnings []byte
}

func newParquet(w io.Writer, fields []batch.Field) *parquetWriter {
	t := &schema.Table{Name: "result", Codec: schema.CodecZstd}
	names := distinctNames(fields)
	for i, f := range fields {
		t.Columns = append(t.Columns, schema.Column{ID: uint32(i + 1), Name: names[i], Type: storable(f.Type)})
	}
	p := &parquetWriter{columns: t.Columns}
	p.w = segment.NewWriter(w, segment.Options{Table: t, Bare: true, Metadata: p.metadata})
	return p
}

func (p *parquetWriter) metadata() [][2]string {
	if p.warnings == nil {
		return nil
	}
	return [][2]string{{warningsKey, string(p.warnings)}}
}

// distinctNames numbers duplicate column names: a, a_2, a_3.
func distinctNames(fields []batch.Field) []string {
	taken := map[string]bool{}
	for _, f := range fields {
		taken[f.Name] = true
	}

	out, seen := make([]string, len(fields)), map[string]bool{}
	for i, f := range fields {
		name := f.Name
		for n := 2; seen[name] || name != f.Name && taken[name]; n++ {
			name = fmt.Sprintf("%s_%d", f.Name, n)
		}
		seen[name], out[i] = true, name
	}
	return out
}

func storable(t schema.Type) schema.Type {
	if t.Kind == schema.Null || t.Kind == schema.Time || t.Kind == schema.Binary {
		return schema.TypeVarchar
	}
	return t
}

func (p *parquetWriter) Batch(b *batch.Batch) error {
	out := &batch.Batch{Len: b.Len, Sel: b.Sel, Cols: make([]*batch.Vector, len(b.Cols))}
	for i, v := range b.Cols {
		if out.Cols[i] = v; v.Type != p.columns[i].Type {
			out.Cols[i] = asText(v)
		}
	}
	return p.w.Write(out)
}

// asText converts a vector to VARCHAR.
func asText(v *batch.Vector) *batch.Vector {
	b := batch.NewBuilder(schema.TypeVarchar, v.Len)
	for row := range v.Len {
		if v.IsNull(row) {
			b.Null()
			continue
		}
		b.Bytes(v.Value(row).AppendText(nil))
	}
	return b.Finish()
}

func (p *parquetWriter) Finish(f Footer) error {
	p.warnings = f.Warnings
	_, err := p.w.Close()
	return err
}
