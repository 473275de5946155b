package encode

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/apache/arrow/go/v17/arrow"
	"github.com/apache/arrow/go/v17/arrow/ipc"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// typeKey is the field metadata key for the SQL type, which the Arrow type does not always determine (JSON, TIME).
const typeKey = "assay.type"

// warningsKey is the metadata key of a Parquet file or an Arrow schema for the warnings, as a JSON array.
const warningsKey = "assay.warnings"

// arrowWriter writes an IPC stream or file. Buffers are uncompressed, which every reader supports.
type arrowWriter struct {
	w interface {
		Write(arrow.Record) error
		Close() error
	}
	schema *arrow.Schema
}

func arrowSchema(fields []batch.Field, warnings []byte) *arrow.Schema {
	list := arrowSchemaOf(fields).Fields()
	for i, f := range fields {
		list[i].Metadata = arrow.NewMetadata([]string{typeKey}, []string{f.Type.String()})
	}
	if warnings == nil {
		return arrow.NewSchema(list, nil)
	}
	return arrow.NewSchema(list, new(arrow.NewMetadata([]string{warningsKey}, []string{string(warnings)})))
}

func newArrow(w io.Writer, fields []batch.Field, warnings []byte) *arrowWriter {
	s := arrowSchema(fields, warnings)
	return &arrowWriter{w: ipc.NewWriter(w, ipc.WithSchema(s)), schema: s}
}

// newFeather writes Feather V2, the IPC file format. Duplicate names are numbered, because data frames refuse them.
func newFeather(w io.Writer, fields []batch.Field, warnings []byte) (Writer, error) {
	fields = slices.Clone(fields)
	for i, name := range distinctNames(fields) {
		fields[i].Name = name
	}

	s := arrowSchema(fields, warnings)
	file, err := ipc.NewFileWriter(&offsetWriter{w: w}, ipc.WithSchema(s))
	return &arrowWriter{w: file, schema: s}, err
}

// offsetWriter adapts a stream for ipc.FileWriter, which seeks only to learn its position.
type offsetWriter struct {
	w      io.Writer
	offset int64
}

func (o *offsetWriter) Write(p []byte) (int, error) {
	n, err := o.w.Write(p)
	o.offset += int64(n)
	return n, err
}

func (o *offsetWriter) Seek(offset int64, whence int) (int64, error) {
	if offset != 0 || whence != io.SeekCurrent {
		return 0, errors.ErrUnsupported
	}
	return o.offset, nil
}

func (a *arrowWriter) Batch(b *batch.Batch) error {
	rec, err := toArrow(a.schema, b)
	if err != nil {
		return err
	}
	defer rec.Release()
	return a.w.Write(rec)
}

func (a *arrowWriter) Finish(Footer) error { return a.w.Close() }

// ArrowRows reads an Arrow stream written by this package. The IPC reader trusts the lengths in its input, so use it
// only on files that this node wrote.
type ArrowRows struct {
	Fields []batch.Field
	r      *ipc.Reader
}

// ReadArrow opens an Arrow stream; see ArrowRows.
func ReadArrow(in io.Reader) (*ArrowRows, error) {
	r, err := ipc.NewReader(in)
	if err != nil {
		return nil, errs.New(errs.Corrupt, "bad-arrow", "this is not an Arrow stream: %w", err)
	}

	rows := &ArrowRows{r: r}
	for _, f := range r.Schema().Fields() {
		t, err := fieldType(f)
		if err != nil {
			r.Release()
			return nil, err
		}
		rows.Fields = append(rows.Fields, batch.Field{Name: f.Name, Type: t})
	}
	return rows, nil
}

func fieldType(f arrow.Field) (schema.Type, error) {
	text, _ := f.Metadata.GetValue(typeKey)
	for _, t := range []schema.Type{schema.TypeNull, schema.TypeTime, schema.TypeBinary} {
		if text == t.String() {
			return t, nil
		}
	}
	t, err := schema.ParseType(text)
	if err != nil {
		return t, errs.New(errs.Corrupt, "bad-arrow", "column %q has no SQL type: %w", f.Name, err)
	}
	return t, nil
}

// Next returns the next batch, or nil at the end.
func (a *ArrowRows) Next(ctx context.Context) (*batch.Batch, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if !a.r.Next() {
		if err := a.r.Err(); err != nil {
			return nil, errs.New(errs.Corrupt, "bad-arrow", "the Arrow stream is damaged: %w", err)
		}
		return nil, nil
	}
	return fromArrow(a.r.Record(), a.Fields)
}

// Close frees the reader.
func (a *ArrowRows) Close() { a.r.Release() }
