package physical

import (
	"iter"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// maxIndexedSources is the number of sources up to which a scan finds its segments by the catalog's index.
	maxIndexedSources = 256
	// indexedSegmentsFactor says how many times more segments than Options.lazySegments such a scan lists at once.
	indexedSegmentsFactor = 4
)

// fewSources returns the sources to which a scan's predicate confines it, if they are few and at most half of all.
func fewSources(n *logical.Scan, snap Snapshot, zone *time.Location) (sources []string, few bool) {
	cond := scanPredicate(n)
	if !testsColumn(n, cond, func(id uint32) bool { return id == schema.VirtualSourceID }) {
		return nil, false
	}

	all := snap.SourceNames(n.Table.ID)
	limit := min(maxIndexedSources, len(all)/2)

	// The names are in order, so one test of a range can rule out many of them.
	var search func(names []string)
	search = func(names []string) {
		if len(sources) > limit || excludesRange(cond, zone, n, schema.VirtualSourceID, names[0], names[len(names)-1]) {
			return
		}
		if len(names) == 1 {
			sources = append(sources, names[0])
			return
		}
		search(names[:len(names)/2])
		search(names[len(names)/2:])
	}
	if limit == 0 {
		return nil, false
	}
	search(all)
	return sources, len(sources) <= limit
}

// segmentsWhere is Snapshot.SegmentsWhere, without a look at the deliveries of sources that a scan does not read, or
// that it reads from an index.
func (b *builder) segmentsWhere(n *logical.Scan, keep func(*catalog.GroupStats) bool) iter.Seq[*schema.Segment] {
	if b.index != nil {
		return b.index.OtherSegments(b.snap.(*catalog.Snapshot), n.Table.ID, keep)
	}
	if sources, few := fewSources(n, b.snap, b.zone); few && !b.opts.NoPrune {
		return b.snap.SegmentsOfSources(n.Table.ID, sources, keep)
	}
	return b.snap.SegmentsWhere(n.Table.ID, keep)
}

// hasFewSegments reports whether a scan is confined to sources whose segments are quickly listed, or an index leaves it
// few. A partition's summary would then cost more, since it covers all sources and is computed again after each load.
func (b *builder) hasFewSegments(n *logical.Scan) bool {
	if b.index != nil && !b.index.listsOthers() {
		return false
	} else if b.index == nil {
		if _, few := fewSources(n, b.snap, b.zone); !few || b.opts.NoPrune {
			return false
		}
	}

	left := indexedSegmentsFactor * b.opts.lazySegments()
	count := func(c *catalog.GroupStats) (descend bool) {
		left -= int64(c.Segments)
		return c.Segments == 0 && left >= 0
	}
	b.segmentsWhere(n, count)(nil) // no group is accepted, so nothing is yielded
	return left >= 0
}

// HasFewSegments reports whether a scan is confined to sources with few segments, however large its table is.
func HasFewSegments(n *logical.Scan, snap Snapshot, zone *time.Location) bool {
	return (&builder{snap: snap, zone: zone}).hasFewSegments(n)
}
