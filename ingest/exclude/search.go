package exclude

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Hits is what a segment holds of the listed people. It is sent between nodes.
type Hits struct {
	Rows map[schema.ID]int64 `json:"rows,omitempty"` // by delivery
	// Unattributed counts the rows with a listed identifier that lack the source to say whose they are.
	Unattributed map[schema.ID]int64 `json:"unattributed,omitempty"`
	Positions    []int               `json:"positions,omitempty"` // see Screen.Positions
	// Elsewhere counts the rows with a listed identifier in another source than the one that was named.
	Elsewhere map[schema.ID]int64 `json:"elsewhere,omitempty"`
	// Nameless counts the rows without an identifier. It may be in another column.
	Nameless  map[schema.ID]int64         `json:"nameless,omitempty"`
	Spellings map[string][]*erasure.Entry `json:"spellings,omitempty"` // see erasure.Spelling
}

// Search reads the identifiers of a segment's live and retired rows, and adds those on the list to h.
func (h *Hits) Search(
	ctx context.Context, store stored.Scanner, list *erasure.List, t *schema.Table, seg schema.Segment,
) error {
	seg.Parts = slices.Clone(seg.Parts)
	for i := range seg.Parts {
		seg.Parts[i].Live = Concerns(list, t, seg.Parts[i].Source)
	}
	if seg.LiveRows() == 0 {
		return nil
	}

	s := New(list, t, "")
	var failure error
	err := s.readIdentifiers(ctx, store, seg, schema.VirtualDeliveryID, func(b *batch.Batch, columns []*batch.Vector) {
		failure = cmp.Or(failure, h.add(s, b, columns))
	})
	h.Positions = slices.AppendSeq(h.Positions, maps.Keys(s.Positions))
	if err = cmp.Or(err, failure); err != nil {
		return fmt.Errorf("search segment %s: %w", seg.ID, err)
	}
	return nil
}

// add counts the rows of a batch from Screen.readIdentifiers.
func (h *Hits) add(s *Screen, b *batch.Batch, columns []*batch.Vector) error {
	var sources *batch.Vector
	if id := s.table.Subject.SourceColumn; id != 0 {
		sources = columns[s.table.ColumnByID(id)]
	}
	isCarried := s.table.OnlyCarries() // then a row without an identifier is nobody's

	for row := range b.Len {
		v := b.Cols[2]
		if len(s.columns) > 1 && v.IsNull(row) {
			v = b.Cols[3]
		}
		found, carriesListed := s.find(v, row), s.carriesListed(columns, row)
		if found == nil && !carriesListed && (isCarried || !v.IsNull(row)) {
			continue
		}
		delivery, err := schema.ParseID(b.Cols[0].Value(row).S)
		if err != nil {
			return err
		}

		switch source := sourceIn(sources, row, sourceIn(b.Cols[1], row, "")); {
		case s.anyApplies(found, source):
			increment(&h.Rows, delivery)
			h.noteSpelling(v.Value(row).String(), found)
		case carriesListed:
			increment(&h.Rows, delivery)
		case found == nil:
			increment(&h.Nameless, delivery)
		case source == "":
			increment(&h.Unattributed, delivery)
		case !s.table.Subject.PerSource:
			increment(&h.Elsewhere, delivery)
		}
	}
	return nil
}

func (h *Hits) noteSpelling(cell string, found []*erasure.Entry) {
	asNumber := slices.ContainsFunc(found, func(e *erasure.Entry) bool { return e.Number })
	if !asNumber && cell == string(subject.Canonical([]byte(cell))) {
		return
	}
	if h.Spellings == nil {
		h.Spellings = map[string][]*erasure.Entry{}
	}
	h.Spellings[strings.Clone(cell)] = found
}

func increment(counts *map[schema.ID]int64, id schema.ID) {
	if *counts == nil {
		*counts = map[schema.ID]int64{}
	}
	(*counts)[id]++
}
