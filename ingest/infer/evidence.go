package infer

import (
	"context"
	"errors"
	"reflect"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/storage/schema"
)

// Evidence is the outcome of examining a file's cells.
type Evidence struct {
	Columns   []convert.Observed // per field
	Counts    rows.Counts
	Trailer   []dialect.SkippedLine
	Charset   dialect.CharsetEvidence
	Malformed reject.Summary // records that are rejected under any types
	Warnings  []string

	file *dialect.File
}

// TypeOf returns the type of a new column for a field: the format's own type if it has one, else the inferred type.
func (e *Evidence) TypeOf(field int) schema.Type {
	if e.file.Parquet != nil {
		return e.file.Parquet.Columns()[field].Type
	}
	return e.Columns[field].Type()
}

// SameTypes reports whether both suggest the same types and forms.
func (e *Evidence) SameTypes(other *Evidence) bool {
	for i := range e.Columns {
		a, b := &e.Columns[i], &other.Columns[i]
		if a.Type() != b.Type() || !reflect.DeepEqual(a.Form, b.Form) {
			return false
		}
	}
	return true
}

// Partial is the evidence from part of a file, as sent between nodes. It lists only the cells that widened a type.
// Replaying the cells of all parts in file order gives the same types as examining the whole file.
type Partial struct {
	Cells       []convert.Told `json:"told,omitempty"`
	InvalidUTF8 int64          `json:"bad_text,omitempty"` // records

	Charset dialect.CharsetEvidence `json:"-"` // gathered by the node that scans
}

// Examine scans a file to its end, or a File.Head to the end of the head.
func Examine(ctx context.Context, file *dialect.File) (*Evidence, error) {
	c, err := NewCollector(file)
	if err != nil {
		return nil, err
	}
	reader := rows.Scan(ctx, file)
	defer reader.Close()

	switch err := c.Drain(reader, func() {}); {
	case errors.Is(err, dialect.ErrEndOfHead):
		return c.Interim(reader.Counts, nil), nil
	case err != nil:
		return nil, err
	}
	return c.Finish(reader, nil), nil
}
