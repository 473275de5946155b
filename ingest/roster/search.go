package roster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// search strikes off the entries that name somebody.
type search struct {
	read    Reader
	snap    *catalog.Snapshot
	missing map[entry]bool
	visible []string // the sources that may be searched; nil for all
	budget  int64    // rows

	twins      *sources.Twins
	ofPlatform bool         // the entries are for the platform's opt-out list
	servers    fhir.Servers // if so
}

// in searches one table, and reports whether it could.
func (s *search) in(ctx context.Context, target protection.Target) bool {
	t := target.Table
	numeric := t.Columns[t.ColumnByID(target.Identifier)].Type.IsExact() || s.ofPlatform && t.LostZeros()
	wanted, named := map[string][]entry{}, map[string]bool{}
	for e := range s.missing {
		if s.ofPlatform {
			for _, other := range s.servers.Spellings(e.Source, e.Identifier) {
				wanted[other.Identifier] = append(wanted[other.Identifier], e)
			}
		}
		wanted[e.Identifier] = append(wanted[e.Identifier], e)
		if number := plainNumber(e.Identifier); numeric && number != e.Identifier {
			wanted[number] = append(wanted[number], e)
		}
		for _, code := range s.twins.With(e.Source) {
			named[code] = true
		}
	}

	perSource := t.Subject.PerSource || !t.HasSubject()
	strikeOff := func(b *batch.Batch) {
		for row := range b.Len {
			for _, e := range wanted[string(renumber.Cell(b.Cols[0], row))] {
				source := cmp.Or(string(renumber.Cell(b.Cols[1], row)), e.Source)
				if !perSource || e.Source == "" || source == e.Source || s.twins.Are(source, e.Source) {
					delete(s.missing, e)
				}
			}
		}
	}

	anySource := named[""] || !perSource || t.Subject.SourceColumn != 0
	for stored := range s.snap.Segments(t.ID) {
		seg := *stored
		seg.Parts = slices.Clone(seg.Parts)
		for i, p := range seg.Parts {
			visible := s.visible == nil || slices.Contains(s.visible, p.Source)
			seg.Parts[i].Live = p.Live && visible && (anySource || p.Source == "" || named[p.Source])
		}
		if len(s.missing) == 0 {
			break
		}
		if seg.LiveRows() == 0 {
			continue
		}

		s.budget -= seg.LiveRows()
		columns := []uint32{target.Identifier, t.Subject.SourceID()}
		if s.budget < 0 || s.read(ctx, t, columns, []schema.Segment{seg}, strikeOff) != nil {
			return false // an opt-out must not wait for a damaged or huge table
		}
	}
	return true
}

// withTimeLimit returns a Reader that fails once its reads of slow segments have together taken the limit.
func (read Reader) withTimeLimit(limit time.Duration, isSlow func(schema.Segment) bool) Reader {
	return func(
		ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment, consume func(*batch.Batch),
	) error {
		if !slices.ContainsFunc(segments, isSlow) {
			return read(ctx, t, columns, segments, consume)
		}

		began := time.Now()
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		err := read(ctx, t, columns, segments, consume)
		limit -= time.Since(began)
		return err
	}
}
