package exclude

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/subject"
)

// Screen recognizes listed people among one source's records. It is not safe for concurrent use. A nil Screen
// recognizes nobody.
type Screen struct {
	// Positions collects erasure.Entry.Position of those who were recognized.
	Positions map[int]bool
	// Removed has the rows that were taken from the latest batch.
	Removed []int32

	list    *erasure.List
	table   *schema.Table
	source  string
	columns []int                   // ordinals of the subject column and its companion
	carried []schema.CarriedPatient // beside the subject
	text    []byte
}

// New returns nil if the list cannot name anybody in a delivery from this source.
func New(list *erasure.List, t *schema.Table, source string) *Screen {
	source = strings.TrimSpace(source) // as in the key of a person
	if !Concerns(list, t, source) {
		return nil
	}
	s := &Screen{Positions: map[int]bool{}, list: list, table: t, source: source}
	s.columns = []int{t.ColumnByID(t.Subject.Column)}
	if text := t.Companion(s.columns[0], schema.TextRole); text >= 0 {
		s.columns = append(s.columns, text)
	}
	s.carried = carriedBesideSubject(t)
	return s
}

// Concerns reports whether a delivery from a source can hold somebody on the list.
func Concerns(list *erasure.List, t *schema.Table, source string) bool {
	return t.HasSubject() && list.Len() > 0 && (source == "" || t.Subject.SourceColumn != 0 ||
		list.HasSource(source) || !t.Subject.PerSource && list.HasSource("") || len(t.CarriedPatients()) > 0)
}

// applies reports whether an entry means the person who has its identifier at a source.
func (s *Screen) applies(e *erasure.Entry, source string) bool {
	switch {
	case e.Keyed:
	case e.Source != "":
		if e.Source != source && source != subject.SeveralSources {
			return false
		}
	case s.table.Subject.PerSource, e.Confined && source != "":
		return false
	case e.Widened && s.table.Reference: // it may be the opt-out of another hospital's patient
		return false
	}
	s.Positions[e.Position] = true
	return true
}

func (s *Screen) anyApplies(entries []*erasure.Entry, source string) (found bool) {
	for _, e := range entries { // all of them, since a request may name somebody twice
		found = s.applies(e, source) || found
	}
	return found
}

// find returns the entries for the identifier in a row.
func (s *Screen) find(v *batch.Vector, row int) []*erasure.Entry {
	switch {
	case v.IsNull(row):
		return nil
	case v.Type.Class() == schema.ClassBytes:
		return s.list.Find(v.Bytes(row), false)
	}
	s.text = v.Value(row).AppendText(s.text[:0])
	return s.list.Find(s.text, true)
}

// sourceIn returns a row's source from a column, which may be nil.
func sourceIn(v *batch.Vector, row int, otherwise string) string {
	if v == nil || v.IsNull(row) {
		return otherwise
	}
	return strings.TrimSpace(v.Value(row).String())
}

// remove returns a batch with the table's columns without the listed people, and the number of their rows.
func (s *Screen) remove(b *batch.Batch) (*batch.Batch, int64) {
	if s == nil {
		return b, 0
	}
	s.Removed = nil
	b = b.Compact()
	rest := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols), Sel: make([]int32, 0, b.Len)}
	for row := range b.Len {
		if s.isListed(b.Cols, nil, row) {
			s.Removed = append(s.Removed, int32(row))
		} else {
			rest.Sel = append(rest.Sel, int32(row))
		}
	}

	if s.Removed == nil {
		return b, 0
	}
	return rest.Compact(), int64(len(s.Removed))
}

// isListed tests a row of the table's columns. senders has its _source, or is nil if that is the Screen's own. It tries
// all identifiers of the row, so that Positions has everybody.
func (s *Screen) isListed(columns []*batch.Vector, senders *batch.Vector, row int) (listed bool) {
	for _, column := range s.columns {
		found := s.find(columns[column], row)
		if found == nil {
			continue
		}

		source := sourceIn(senders, row, s.source)
		if id := s.table.Subject.SourceColumn; id != 0 {
			source = sourceIn(columns[s.table.ColumnByID(id)], row, source)
		}
		listed = s.anyApplies(found, source) || listed
	}
	return s.carriesListed(columns, row) || listed
}

// Converted removes the listed people's rows from a converted chunk, and returns their number.
func (s *Screen) Converted(r *convert.Result) (removed int64) {
	if r.Batch, removed = s.remove(r.Batch); removed > 0 {
		for i, v := range r.Batch.Cols {
			r.Hashes[i], r.Nulls[i] = segment.Hash(v)
		}
	}
	return removed
}

// Stream returns rows without the listed people, and adds the number of theirs to *removed.
func (s *Screen) Stream(rows storage.Stream, removed *int64) storage.Stream {
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		b, n := s.remove(b)
		*removed += n
		return b, nil
	}
}

// Scrub replaces the listed identifiers that a text mentions.
func (s *Screen) Scrub(text string) string {
	if s == nil {
		return text
	}
	return s.list.Scrub(text, func(e *erasure.Entry) bool { return s.applies(e, s.source) })
}

// Names reports whether a whole cell is a listed identifier.
func (s *Screen) Names(cell string) bool { return s.NamesAt(cell, s.source) }

// NamesAt is Names for a row of a given source.
func (s *Screen) NamesAt(cell, source string) bool {
	return s.anyApplies(s.list.Find([]byte(cell), s.table.Columns[s.columns[0]].Type.IsNumeric()), source)
}
