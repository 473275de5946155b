package erase

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// A result may have versions under another patient number. Only the rows with the erased number lead to them, so they
// go first, and all in one command: after a crash, the next leader finds either all of them or none. The list
// keeps their hashes, by which they are found in a restored state that has no row with the erased number yet.

// earlierSearch asks for those versions in the deliveries of one source.
type earlierSearch struct {
	List   *erasure.List `json:"list"`
	Table  uint32        `json:"table"`
	Source string        `json:"source"`
}

type earlierFound struct {
	Positions map[schema.ID][]int64 `json:"positions,omitempty"` // by segment
	Unpaired  int64                 `json:"unpaired,omitempty"`
	Results   []erasure.Entry       `json:"results,omitempty"` // that the list lacks
}

// lookForEarlier searches the sources in which somebody was found.
func (s *survey) lookForEarlier(ctx context.Context, snap *catalog.Snapshot, f *findings) error {
	near := map[string]schema.ID{}
	for id := range f.hits {
		if d, ok := snap.Delivery(id); ok {
			near[d.Source] = id
		}
	}
	sources := s.list.SourcesOfResults(f.table.ID)
	if len(near)+len(sources) == 0 {
		return nil
	}

	var all []pieces.Piece[earlierSearch]
	finder := s.eraser.cfg.Writer.Lists(snap).Finder(f.table)
	for source := range finder.Histories(func(source string) bool { return !near[source].IsZero() }) {
		sources[source] = true
	}
	for source := range sources {
		input := earlierSearch{List: s.list, Table: f.table.ID, Source: source}
		all = append(all, pieces.Piece[earlierSearch]{Input: input, Fresh: true, Near: near[source]})
	}
	if len(all) == 0 {
		return nil
	}
	answers, err := s.eraser.searchEarlier.Map(ctx, "searching earlier numbers", all)
	if err != nil {
		return err
	}

	f.earlierRows = map[schema.ID][]int64{}
	for _, found := range answers {
		f.unpaired += found.Unpaired
		f.results = append(f.results, found.Results...)
		for id, positions := range found.Positions {
			f.earlierRows[id] = append(f.earlierRows[id], positions...)
		}
	}
	known := 0
	for seg := range storedSegments(snap, f.table.ID) {
		if f.earlierRows[seg.ID] == nil {
			continue
		}
		known++
		if seg.Removed == 0 && seg.IsShelved() {
			f.countRows(seg, int64(len(slices.Compact(slices.Sorted(slices.Values(f.earlierRows[seg.ID]))))))
		}
		if s.damaged[seg.ID] != nil {
			f.unreadable = errUnreadable(f.table, seg)
		} else {
			f.earlier = append(f.earlier, *seg)
		}
	}
	if known < len(f.earlierRows) { // the nodes have read a later catalog, in which those rows were copied
		return errs.New(errs.Conflict, errcode.RowsChanged, "table %q has changed during the search", f.table.Name)
	}
	return nil
}

func (e *Eraser) searchEarlierHere(ctx context.Context, req earlierSearch) (found earlierFound, err error) {
	snap := e.cfg.Catalog.Snapshot()
	t, ok := snap.LastDefinition(req.Table)
	if !ok || !t.HasSubject() {
		return found, nil
	}
	screen := exclude.New(req.List, t, "")
	finder := e.cfg.Writer.Lists(snap).Finder(t)
	finder.Wanted = func(p renumber.Patient) bool { return screen.NamesAt(p.Identifier, p.Source) }
	earlier := &renumber.Earlier{}
	history := finder.Histories(func(source string) bool { return source == req.Source })[req.Source]
	if history != nil {
		if earlier, err = finder.Earlier(ctx, history); err != nil {
			return found, err
		}
	}

	found = earlierFound{Positions: map[schema.ID][]int64{}, Unpaired: earlier.Unpaired}
	hasResults := req.List.SourcesOfResults(t.ID)[req.Source]
	if len(earlier.Numbers) == 0 && !hasResults {
		return found, nil
	}
	isListed := func(fingerprint string) bool { return req.List.HasResult(t.ID, fingerprint) }
	var unlisted []string
	for seg := range storedSegments(snap, t.ID) {
		positions, fingerprints, err := finder.Locate(ctx, earlier, *seg)
		if err != nil {
			return found, err
		}
		unlisted = append(unlisted, slices.DeleteFunc(fingerprints, isListed)...)
		if hasResults {
			listed, err := finder.Recognize(ctx, req.Source, *seg, isListed)
			if err != nil {
				return found, err
			}
			positions = append(positions, listed...)
		}
		if len(positions) > 0 {
			found.Positions[seg.ID] = positions
		}
	}

	slices.Sort(unlisted)
	for _, fingerprint := range slices.Compact(unlisted) {
		found.Results = append(found.Results, req.List.ResultEntry(t.ID, req.Source, fingerprint))
	}
	return found, nil
}

// copiesOf names the tables that may have rows of some others. Materialized views are refreshed instead, and a
// study's cohort has no results.
func copiesOf(snap *catalog.Snapshot, originals []uint32) (names []string) {
	for _, t := range snap.Tables() {
		isCopyOf := func(id uint32) bool {
			original, ok := snap.LastDefinition(id)
			return ok && protection.MayHaveRowsOf(t, original)
		}
		isCohort := t.Reference && access.IsKeptByStudy(t) && strings.HasPrefix(t.Database, access.StudyPrefix)
		if t.HasSubject() && !isCohort && !catalog.IsComputed(t) && slices.ContainsFunc(originals, isCopyOf) {
			names = append(names, t.Name)
		}
	}
	return names
}
