package rollups

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// A rollup must have at most one row for every minSaving rows. That keeps both files below a tenth of the segments.
	minSaving = 4
	// These bound the memory of a count to about 250 MB.
	maxCombinations = 4 << 20
	maxEntries      = 1 << 19
)

// survey compares one table's rollups with one snapshot.
type survey struct {
	*Builder
	snap   *catalog.Snapshot
	table  *schema.Table
	layout rollup.Layout

	list    *listVersion    // the newest; see currentList
	largeBy map[string]bool // by source; see isLarge
}

// newSurvey returns false if the table should have no rollups.
func (b *Builder) newSurvey(snap *catalog.Snapshot, t *schema.Table) (*survey, bool) {
	layout, has := measure.RollupLayout(snap, t)
	s := &survey{Builder: b, snap: snap, table: t, layout: layout, largeBy: map[string]bool{}}
	return s, has && b.cfg.Mode != Off
}

// group is the live segments of one entry in one partition.
type group struct {
	entry     *catalog.Delivery
	partition []schema.Value
	parts     []schema.Part
	record    *catalog.Rollup // nil if it has none

	// A whole delivery's segments are decoded only when they are needed; see segmentsOf.
	segments []*schema.Segment
	cover    catalog.Cover // without its digest while segments is nil
}

func (g *group) ref() catalog.RollupRef {
	ref := catalog.RollupRef{Entry: g.entry.ID, PartitionTag: schema.PartitionTag(g.partition)}
	if g.record != nil {
		ref.Written = g.record.Written
	}
	return ref
}

func (g *group) rows() (rows int64) {
	for _, p := range g.parts {
		rows += p.Rows
	}
	return rows
}

// segments walks the groups of some sources, or with nil of all.
func (s *survey) segments(sources []string, visit func(*catalog.GroupStats) bool) iter.Seq[*schema.Segment] {
	if sources == nil {
		return s.snap.SegmentsWhere(s.table.ID, visit)
	}
	return s.snap.SegmentsOfSources(s.table.ID, sources, visit)
}

// hasLarge reports whether one of some sources, or with nil of all, is a large hospital. It decodes no delivery. Many
// small hospitals may share a large group, so a mixed group counts only if it has a rollup.
func (s *survey) hasLarge(sources []string) (found bool) {
	visit := func(g *catalog.GroupStats) (descend bool) {
		if !found && g.Segments > 0 && g.Rows >= rollup.MinRows {
			r, isCounted := s.snap.Rollup(s.table.ID, g.Owner(), schema.PartitionTag(g.Partition))
			found = isCounted && !r.IsDeclined() || !isCounted && !g.Mixed
		}
		return !found && g.Segments == 0
	}
	for range s.segments(sources, visit) { //nolint:revive // visit does the work
	}
	return found
}

// isLarge reports whether a part is of a large hospital.
func (s *survey) isLarge(p schema.Part) bool {
	if p.Rows >= rollup.MinRows {
		return true
	}
	large, known := s.largeBy[p.Source]
	if !known {
		large = s.hasLarge([]string{p.Source})
		s.largeBy[p.Source] = large
	}
	return large
}

// groups lists those with rows of large hospitals, of some sources or with nil of all.
func (s *survey) groups(sources []string, wanted func(entry schema.ID) bool) (found []*group) {
	wantsSmall := s.cfg.Mode == Always || s.hasLarge(sources)
	var mixed []*schema.Segment
	add := func(g *group) {
		if s.cfg.Mode == Always || slices.ContainsFunc(g.parts, s.isLarge) {
			g.record, _ = s.snap.Rollup(s.table.ID, g.entry.ID, schema.PartitionTag(g.partition))
			found = append(found, g)
		}
	}
	finishMixed := func() { // the catalog yields the segments of a group right after it has asked about the group
		if cover, parts, isUniform := catalog.CoverOf(mixed); len(mixed) > 0 && isUniform {
			d, _ := s.snap.Delivery(mixed[0].Delivery)
			add(&group{entry: d, partition: mixed[0].Partition, parts: parts, segments: mixed, cover: cover})
		}
		mixed = nil
	}

	visit := func(g *catalog.GroupStats) (descend bool) {
		finishMixed()
		if g.Segments == 0 {
			return true
		}
		if g.Rows < rollup.MinRows && !wantsSmall || !wanted(g.Owner()) {
			return false
		}
		if !g.Mixed {
			d, _ := s.snap.Delivery(g.Owner())
			parts := []schema.Part{{Delivery: d.ID, Source: d.Source, Period: d.Period, Rows: g.Rows, Live: true}}
			cover := catalog.Cover{Segments: g.Segments}
			add(&group{entry: d, partition: slices.Clone(g.Partition), parts: parts, cover: cover})
		}
		return g.Mixed
	}
	for seg := range s.segments(sources, visit) {
		mixed = append(mixed, seg)
	}
	finishMixed()
	return found
}

// segmentsOf returns the segments of a group, and completes its cover.
func (s *survey) segmentsOf(g *group) []*schema.Segment {
	if g.segments == nil {
		tag := schema.PartitionTag(g.partition)
		for seg := range s.snap.SegmentsOf(g.entry.ID) {
			if !seg.IsShelved() && schema.PartitionTag(seg.Partition) == tag {
				g.segments = append(g.segments, seg)
			}
		}
		g.cover, _, _ = catalog.CoverOf(g.segments)
	}
	return g.segments
}

// coversSegments reports whether a group's record is about the segments that it has now.
func (g *group) coversSegments() bool {
	r := g.record
	if r == nil || r.Cover.Segments != g.cover.Segments || g.segments != nil && r.Cover != g.cover {
		return false
	}
	_, listed := g.entry.RollupSegment(r.All, g.partition, nil)
	return listed || r.IsDeclined()
}

// hasColumns reports whether a record has counted by all that the table's measure names now. A declined group is tried
// again only if it has fewer columns to tell its rows apart.
func (s *survey) hasColumns(r *catalog.Rollup) bool {
	if r.IsDeclined() {
		isGone := func(id uint32) bool { return !slices.Contains(s.layout.Columns, id) }
		return s.cfg.Mode != Always && !slices.ContainsFunc(r.Columns, isGone)
	}
	return !slices.ContainsFunc(s.layout.Columns, func(id uint32) bool { return !r.Knows(id, false) }) &&
		!slices.ContainsFunc(s.layout.Words, func(id uint32) bool { return !r.Knows(id, true) })
}

func (s *survey) needsCount(g *group) bool { return !g.coversSegments() || !s.hasColumns(g.record) }

// awaitsRequest reports whether counting a group would read old rows from the store, which costs money and time. Rows
// that were written or changed while the table had rollups are not old, even if they have gone cold at once.
func (s *survey) awaitsRequest(g *group) bool {
	start, started := startOf(s.snap, s.table.ID)
	hasChanged := g.record != nil && !g.coversSegments()
	if hasChanged || g.record == nil && started && g.entry.Added > start {
		return false
	}
	_, marked := s.snap.ColdMark(g.entry.ID)
	return marked && slices.ContainsFunc(s.segmentsOf(g), s.isCold)
}

func (s *survey) isCold(seg *schema.Segment) bool { return s.snap.IsCold(seg.Delivery, seg.ID) }

func startOf(snap *catalog.Snapshot, table uint32) (index uint64, started bool) {
	body, started := snap.Records(catalog.RollupStartKind).Get(strconv.Itoa(int(table)))
	index, _ = strconv.ParseUint(body, 10, 64)
	return index, started
}

// noteStart records from when on a table has rollups, once it has large groups or rows that may go cold.
func (s *survey) noteStart(ctx context.Context, hasGroups bool) error {
	_, started := startOf(s.snap, s.table.ID)
	if started || !hasGroups && lifecycle.Stored(s.snap, s.table.ID) == "" {
		return nil
	}
	none := catalog.Record{Kind: catalog.RollupStartKind, Name: strconv.Itoa(int(s.table.ID))}
	start := none
	start.Body = strconv.FormatUint(s.snap.Index(), 10)
	cmd := &catalog.WriteRecords{Put: []catalog.Record{start}, Expect: []catalog.Record{none}}
	for name := range s.snap.Records(catalog.RollupStartKind).Prefix("") { // those of purged tables go with it
		id, _ := strconv.ParseUint(name, 10, 32)
		if _, known := s.snap.LastDefinition(uint32(id)); !known {
			cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.RollupStartKind, Name: name})
		}
	}
	_, err := s.cfg.Catalog.Propose(ctx, cmd)
	return err
}

// Built counts groups of segments.
type Built struct {
	Counted   int `json:"counted"`
	Declined  int `json:"declined"`            // because a rollup would save too little
	Postponed int `json:"postponed,omitempty"` // because they changed meanwhile
}

func (b *Built) add(other Built) {
	b.Counted += other.Counted
	b.Declined += other.Declined
	b.Postponed += other.Postponed
}

// work brings groups up to date. Opt-outs come first: until then, most readers get no rollup of their hospital.
func (s *survey) work(ctx context.Context, groups []*group, onRequest bool) (built Built, failed error) {
	var uncounted []*group
	var stamps []catalog.RollupChange // those without files share a command
	note := func(err error) {
		if errs.Is(err, errs.Conflict) {
			built.Postponed++
		} else if failed == nil {
			failed = err
		}
	}

	for _, g := range groups {
		if s.needsCount(g) && (onRequest || !s.awaitsRequest(g)) {
			uncounted = append(uncounted, g)
		} else if g.coversSegments() && !g.record.IsDeclined() && ctx.Err() == nil {
			change, err := s.followList(ctx, g)
			if note(err); change != nil {
				stamps = append(stamps, *change)
			}
		}
	}
	note(s.propose(ctx, s.table.ID, stamps))

	for _, g := range slices.Backward(uncounted) { // the newest are asked for most
		r, err := s.count(ctx, g)
		switch note(err); {
		case ctx.Err() != nil:
			return built, errors.Join(failed, ctx.Err())
		case err != nil || r == nil:
		case r.IsDeclined():
			built.Declined++
		default:
			built.Counted++
		}
	}
	return built, failed
}
