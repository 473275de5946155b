package infer

import (
	"context"
	"errors"
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/storage/schema"
)

// Evidence is the outcome of examining a file's cells.
type Evidence struct {
	Counts    rows.Counts
	Trailer   []dialect.SkippedLine
	Findings  dialect.Report
	Malformed reject.Summary // records that are rejected under any types
	Warnings  []string

	file      *dialect.File
	inference *convert.Inference
}

// Columns decides each field as a column of a new table.
func (e *Evidence) Columns() []convert.Decision {
	decisions := e.inference.Decide(e.targets(schema.Type{}))
	for field := range decisions {
		e.applySchema(field, &decisions[field])
	}
	return decisions
}

// Spellings tells how each field writes its numbers or dates.
func (e *Evidence) Spellings() []convert.Spelling { return e.inference.Spellings() }

func (e *Evidence) targets(t schema.Type) []convert.Target {
	targets := make([]convert.Target, len(e.file.Names))
	for field, name := range e.file.Names {
		targets[field] = convert.Target{Name: name, Type: t, Point: e.file.DeclaredPoint(field)}
	}
	return targets
}

// applySchema overrides the decision for a new column if the file's format has types of its own.
func (e *Evidence) applySchema(field int, d *convert.Decision) {
	typ, stated := e.file.StatedType(field)
	note := convert.Note{What: "type", Value: typ.String(), Warn: true}
	switch {
	case !stated:
		return
	case d.Values == 0 && typ.Kind == schema.Int32: // how Parquet stores the type Null, which says nothing
		return
	case e.file.HasSchema():
		d.Notes = nil
	case typ == schema.TypeJSON:
		note.Why = "holds objects or lists and is JSON; a mapping can name paths in it, as in columns=$.KEY.MEMBER:NAME"
		d.Notes = []convert.Note{note}
	default:
		note.Why, note.Warn = "is text, as its cells are formatted", d.Type != typ
		if note.Warn {
			note.Why += fmt.Sprintf("; if it holds values, retype it to %s", d.Type)
		}
		d.Notes = []convert.Note{note}
	}
	d.Type, d.Form = typ, convert.Form{}
	d.Proven, d.Question = convert.Form{}, nil
}

// Examine scans a file to its end, or a File.Head to the end of the head.
func Examine(ctx context.Context, file *dialect.File) (*Evidence, error) {
	c, err := NewCollector(file)
	if err != nil {
		return nil, err
	}
	c.inference.Sieve = false
	reader := rows.Scan(ctx, file)
	defer reader.Close()

	switch err := c.Drain(reader, func() {}); {
	case errors.Is(err, dialect.ErrEndOfHead):
		return c.Interim(reader.Counts), nil
	case err != nil:
		return nil, err
	}
	return c.Finish(reader), nil
}
