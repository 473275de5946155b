package roster

import (
	"cmp"
	"context"
	"slices"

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

	references map[string][]entry // the entries that are FHIR references, by their patient
	partial    map[entry]bool     // those that miss some of their patient's rows
}

// in searches one table, and reports whether it could.
func (s *search) in(ctx context.Context, target protection.Target) bool {
	t := target.Table
	numeric := t.Columns[t.ColumnByID(target.Identifier)].Type.IsExact() || s.ofPlatform && t.LostZeros()
	wanted, named := map[string][]entry{}, map[string]bool{}
	for _, entries := range s.references { // their other spellings may be anywhere, so the search cannot end early
		for _, e := range entries {
			for _, code := range s.twins.With(e.source) {
				named[code] = true
			}
		}
	}
	for e := range s.missing {
		if s.ofPlatform {
			for _, other := range s.servers.Spellings(e.source, e.identifier) {
				wanted[other.Identifier] = append(wanted[other.Identifier], e)
			}
		}
		wanted[e.identifier] = append(wanted[e.identifier], e)
		if number := plainNumber(e.identifier); numeric && number != e.identifier {
			wanted[number] = append(wanted[number], e)
		}
		for _, code := range s.twins.With(e.source) {
			named[code] = true
		}
	}

	perSource := t.Subject.PerSource || !t.HasSubject()
	strikeOff := func(b *batch.Batch) {
		for row := range b.Len {
			if len(s.references) > 0 {
				s.notePartial(string(renumber.Cell(b.Cols[0], row)), string(renumber.Cell(b.Cols[1], row)), perSource)
			}
			for _, e := range wanted[string(renumber.Cell(b.Cols[0], row))] {
				source := cmp.Or(string(renumber.Cell(b.Cols[1], row)), e.source)
				if !perSource || e.source == "" || source == e.source || s.twins.Are(source, e.source) {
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
		if len(s.missing) == 0 && len(s.references) == 0 {
			break
		}
		if seg.LiveRows() == 0 {
			continue
		}

		s.budget -= seg.LiveRows()
		columns := []uint32{target.Identifier, t.Subject.SourceID()}
		if s.budget < 0 || s.read(ctx, t, columns, []schema.Segment{seg}, strikeOff) != nil {
			return len(s.missing) == 0 // an opt-out must not wait for a damaged or huge table
		}
	}
	return true
}

// notePartial notes the entries that mean the patient of a row, but do not hide it: its reference has another version,
// or a server that may be the source's own and is not recorded yet.
func (s *search) notePartial(identifier, source string, perSource bool) {
	stored, ok := fhir.Parse(identifier)
	if !ok {
		return
	}

	var missed []entry
	isStored := func(other fhir.Spelling) bool { return other.Identifier == identifier }
	for _, e := range s.references[stored.Patient] {
		if perSource && e.source != "" && source != "" && source != e.source && !s.twins.Are(source, e.source) {
			continue
		}
		others := s.servers.Spellings(e.source, e.identifier)
		if e.identifier == identifier || slices.ContainsFunc(others, isStored) {
			return
		}

		listed, _ := fhir.Parse(e.identifier)
		own := s.servers[source]
		mayBeOwn := func(server string) bool { return server == "" || len(own) == 0 || slices.Contains(own, server) }
		if listed.Server == stored.Server || mayBeOwn(listed.Server) && mayBeOwn(stored.Server) {
			missed = append(missed, e)
		}
	}
	for _, e := range missed {
		s.partial[e] = true
	}
}
