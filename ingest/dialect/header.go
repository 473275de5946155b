package dialect

import (
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// readHeader derives the width and field names from the first record, and decides whether it is a header.
func (f *File) readHeader(head []byte, whole bool, opts *Options, table *schema.Table) error {
	d := f.Dialect.CSV()
	var ch csvscan.Chunk
	s := csvscan.New(headReader(head, whole), d, f.Limits.LineBytes)
	for len(ch.Records) == 0 {
		if err := s.Next(&ch); err != nil {
			return f.noFirstRecord(whole)
		}
	}

	first := &ch.Records[0]
	line := first.Line + f.BaseLine
	if first.Fault != csvscan.NoFault {
		return errs.New(errs.Meaning, "bad-header", "line %d: the first record cannot be read: %s", line, first.Fault).
			WithHint("mend the first line and send the file again")
	}
	if int64(first.Fields) > int64(f.Limits.Columns) {
		return errs.New(errs.Limit, "too-many-columns", "line %d has %d columns, at most %d are allowed (max-columns)",
			line, first.Fields, f.Limits.Columns).
			WithHint("split the file by columns; the node's setting --max-columns can be at most %d", schema.MaxColumns)
	}

	f.Width = int(first.Fields)
	names := cells(&ch, first, d.Escape)
	if f.Dialect.Header != nil {
		f.HasHeader = *f.Dialect.Header
	} else {
		rules, err := f.Rules()
		if err != nil {
			return err
		}
		f.HasHeader = namesColumns(f.rename(names), table) || !looksLikeData(&ch, rules)
		f.mapped = false // the rename above was only a probe
		f.Dialect.Header = &f.HasHeader
	}

	f.explainHeader(opts, names, table, line)
	f.detectTrailingDelimiter(&ch)
	if f.HasHeader {
		f.HeaderLine = string(ch.Raw(first))
	}
	if !f.HasHeader {
		for i := range names {
			names[i] = ""
		}
	}

	if f.Corrections {
		f.ignoreErrorColumn(names, table)
	}
	f.Names = f.uniqueNames(f.rename(names))
	return nil
}

// explainHeader records why the first record is or is not a header.
func (f *File) explainHeader(opts *Options, names []string, table *schema.Table, line int64) {
	e := Evidence{What: "header", Value: "1", Confidence: certain, Line: line, Why: "declared"}
	if !f.HasHeader {
		e.Value = "0"
	}

	switch {
	case opts.Header != "":
	case f.HasHeader && namesColumns(names, table):
		e.Why = "the line names columns of the table"
	case f.HasHeader && headerLike(names):
		e.Confidence, e.Why = 0.8,
			"the cells are all different, and the lines behind are typed otherwise or text as well"
	case f.HasHeader:
		e.Confidence, e.Why = 0.6,
			"the cells are typed otherwise than those behind, though some are empty, repeated or numbers"
	default:
		e.Confidence, e.Why = 0.9, "the cells have the types of those behind"
	}
	f.Evidence = append(f.Evidence, e)
}

// detectTrailingDelimiter detects files whose records end with a delimiter that the header lacks. The resulting empty
// field is then ignored. If only a few records have one, they are rejected.
func (f *File) detectTrailingDelimiter(ch *csvscan.Chunk) {
	if !f.HasHeader || len(ch.Records) < 2 {
		return
	}

	ends := 0
	for i := range ch.Records[1:] {
		rec := &ch.Records[i+1]
		if row := ch.Row(rec); rec.Fault == csvscan.NoFault && len(row) == f.Width+1 &&
			ch.Row(rec)[f.Width].End() == row[f.Width].Start {
			ends++
		}
	}

	if f.TrailingDelimiter = 10*ends >= 9*(len(ch.Records)-1); f.TrailingDelimiter {
		f.Evidence = append(f.Evidence, Evidence{
			What: "record_end", Value: f.Dialect.Delimiter, Confidence: 0.9, Line: ch.Records[1].Line + f.BaseLine,
			Why: fmt.Sprintf("%d of %d records end with a delimiter, and the header does not", ends, len(ch.Records)-1),
		})
	}
}

func (f *File) noFirstRecord(whole bool) error {
	if whole {
		return errs.New(errs.Invalid, "empty-file", "the file holds only blank lines")
	}
	return errs.New(errs.Limit, "line-too-long", "the first line is longer than %d bytes (max-line)",
		min(f.Limits.LineBytes, headBytes)).
		WithHint("the line that holds the header must end within the first %d bytes", headBytes)
}

// namesColumns reports whether at least half of the cells are names of the table's columns.
func namesColumns(names []string, table *schema.Table) bool {
	if table == nil {
		return false
	}
	hits := 0
	for _, n := range names {
		if table.Column(cleanName(n)) >= 0 {
			hits++
		}
	}
	return hits > 0 && 2*hits >= len(names)
}

// looksLikeData reports whether the first record is typed like the rest: there is at least one non-text column, and in
// each of them the first cell is typed or empty. A lone record is data if any of its cells is typed.
func looksLikeData(ch *csvscan.Chunk, rules convert.Rules) bool {
	width := int(ch.Records[0].Fields)
	first := inferOver(ch, rules, width, 0, 1)
	rest := inferOver(ch, rules, width, 1, len(ch.Records))
	typed := false
	for j := range first {
		f, r := &first[j], &rest[j]
		if r.Values == 0 && len(ch.Records) > 1 || f.Values == 0 {
			continue
		}
		if len(ch.Records) > 1 && r.Type == schema.TypeVarchar {
			continue
		}
		if f.Type == schema.TypeVarchar {
			if len(ch.Records) > 1 && !ambiguous(f.Hint) {
				return false
			}
			continue
		}
		typed = true
	}
	return typed
}

// ambiguous reports whether a hint describes a date or number with two possible readings.
func ambiguous(h convert.Hint) bool {
	return h == convert.LooksDate || h == convert.LooksEither || h == convert.LooksGrouped || h == convert.LooksMark
}

func inferOver(ch *csvscan.Chunk, rules convert.Rules, width, lo, hi int) []convert.Decision {
	inf := convert.NewInference(rules, width)
	part := *ch
	part.Records = ch.Records[lo:hi]
	inf.Observe(&part)
	return inf.Columns()
}
