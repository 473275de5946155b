package unpack

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/schema"
)

// A load has one notation for each column. If the parts prove different ones, their numbers and dates are therefore
// rewritten in the joined file, which keeps its lines:
//
//	a.csv   1.5   1.234   03/17/2025   ->   1.5   1.234   2025-03-17
//	b.csv   2,5   1.234   01.02.2025   ->   2.5   1234    2025-02-01

// joinedPart is what the joiner remembers of a part.
type joinedPart struct {
	line      int64                       // its first in the joined file
	spellings map[string]convert.Spelling // by lower-case column name, except for columns that stay text
}

func (j *joiner) recordPart(file *dialect.File, evidence *infer.Evidence) {
	part := joinedPart{line: j.out.lines + 1, spellings: map[string]convert.Spelling{}}
	alone := evidence.Columns()
	for field, s := range evidence.Spellings() {
		typ, exists := j.typeOf(file.Names[field])
		staysText := !exists && j.cfg.Verbatim || typ.IsText() && (j.cfg.Verbatim || !j.cfg.Table.Inferred)
		if file.IsJSON() && !typ.TakesCompanions() { // it is never rewritten, so nothing else would tell
			staysText = staysText || alone[field].Type.IsText()
		}
		if s != (convert.Spelling{}) && !staysText && !file.Ignores(field) {
			part.spellings[strings.ToLower(file.Names[field])] = s
		}
	}
	j.parts = append(j.parts, part)
}

func (j *joiner) typeOf(column string) (_ schema.Type, exists bool) {
	if t := j.cfg.Table; t != nil && t.Column(column) >= 0 {
		return t.Columns[t.Column(column)].Type, true
	}
	return schema.Type{}, false
}

// notationsDiffer reports whether the joined file would be read otherwise than some part alone.
func (j *joiner) notationsDiffer() bool {
	byColumn, points := map[string]string{}, map[byte]bool{}
	assumed := false
	for _, part := range j.parts {
		for name, s := range part.spellings {
			if s.Doubtful {
				continue
			}
			if earlier, ok := byColumn[name]; ok && earlier != s.Notation() {
				return true
			}
			byColumn[name], points[s.Point] = s.Notation(), true
			assumed = assumed || s.Assumed && s.Point != 0
		}
	}
	return assumed && points['.'] && points[',']
}

// unify returns the joined file in one notation.
func (j *joiner) unify(ctx context.Context, joined *tempfile.File) (*tempfile.File, error) {
	for j.notationsDiffer() {
		if j.first.IsJSON() {
			return nil, j.errNotation("JSON Lines must share one")
		}
		if err := j.respell(ctx, joined); err != nil {
			return nil, err
		}

		// Only now does it show which new columns are text. Those must keep their cells.
		file, evidence, err := j.examine(ctx, j.input)
		if err != nil {
			return nil, err
		}
		if !j.forgetTextColumns(file, evidence) {
			return j.scratch, j.acceptRespelling(file)
		}
	}
	return joined, nil
}

func (j *joiner) forgetTextColumns(file *dialect.File, evidence *infer.Evidence) (forgot bool) {
	for field, d := range evidence.Columns() {
		name := strings.ToLower(file.Names[field])
		if typ, _ := j.typeOf(name); !d.Type.IsText() || typ.TakesCompanions() || j.hasDoubtfulValues(name, d) {
			continue
		}
		for _, part := range j.parts {
			if _, ok := part.spellings[name]; ok {
				delete(part.spellings, name)
				forgot = true
			}
		}
	}
	return forgot
}

// hasDoubtfulValues reports whether a column is text only because of a part that proves no notation.
func (j *joiner) hasDoubtfulValues(name string, d convert.Decision) bool {
	return d.Hint != convert.NoHint &&
		slices.ContainsFunc(j.parts, func(p joinedPart) bool { return p.spellings[name].Doubtful })
}

// acceptRespelling fails if some cells could not be given the common notation, or should not have been.
func (j *joiner) acceptRespelling(file *dialect.File) error {
	for _, name := range file.Names {
		typ, _ := j.typeOf(name)
		for _, part := range j.parts {
			s, ok := part.spellings[strings.ToLower(name)]
			switch {
			case s.Doubtful:
				return j.errNotation(fmt.Sprintf("one of them proves none for column %q", name))
			case ok && typ.IsText() && !s.ISO:
				return j.errNotation(fmt.Sprintf("column %q is text so far", name))
			}
			j.body.respelled = j.body.respelled || s.Point != 0
		}
	}

	j.note("the %ss differ in notation, and each was read with its own; rejected lines are shown with decimal "+
		"points and ISO dates", j.option)
	return nil
}

func (j *joiner) errNotation(why string) error {
	return j.errPartsDiffer("the %ss differ in the notation of numbers or dates, and %s", j.option, why)
}

// respell writes the joined file to the scratch file, in the common notation.
func (j *joiner) respell(ctx context.Context, joined *tempfile.File) error {
	j.clearScratch()
	file, err := dialect.Open(source.NewReadAhead(ctx, joined.Reader(), io.Discard), j.input)
	if err != nil {
		return err
	}
	defer file.Close()
	reader := rows.Scan(ctx, file)
	defer reader.Close()

	out := &patcher{from: bufio.NewReader(joined.Reader()), to: bufio.NewWriter(j.scratch)}
	spellings, later := make([]convert.Spelling, file.Width), j.parts
	for {
		chunk, err := reader.Next()
		if err != nil {
			return err
		} else if chunk == nil {
			return out.finish()
		}

		for i := range chunk.Records {
			record := &chunk.Records[i]
			for ; len(later) > 0 && later[0].line <= file.BaseLine+record.Line; later = later[1:] {
				for field, name := range file.Names {
					spellings[field] = later[0].spellings[strings.ToLower(name)]
				}
			}
			if err := out.respell(&chunk.Chunk, record, file.BaseOffset, spellings); errors.Is(err, errMoved) {
				return j.errNotation(fmt.Sprintf("line %d is irregular", file.BaseLine+record.Line))
			} else if err != nil {
				return err
			}
		}
	}
}
