package physical

import (
	"iter"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// planLazyScan plans a scan of a large table from partition summaries, without decoding its segments. They are listed
// and pruned further while the scan runs. It returns nil if few segments remain, so that an exact estimate is cheap, or
// if the query depends on their order.
func (b *builder) planLazyScan(n *logical.Scan, rows int64) *subplan {
	threshold, total := b.opts.lazySegments(), b.snap.Totals(n.Table.ID).Segments
	if rows >= 0 || total < threshold || readsPosition(n) || b.hasFewSegments(n) {
		return nil
	}

	found, summaries := b.prunePartitions(n)
	var segments, live int64
	for _, x := range summaries {
		segments, live = segments+x.Segments, live+x.Rows
	}

	if 0 < segments && segments < threshold {
		return nil
	}

	b.plan.Segments, b.plan.Total = b.plan.Segments+segments, b.plan.Total+total
	b.recordPolicy(n)
	if segments == 0 {
		return &subplan{node: valuesNode(&logical.Values{Columns: n.Fields()})}
	}

	for _, f := range b.indexFiles() { // they also have rows of the partitions that were ruled out
		found = append(found, candidate{Segment: f.Segment})
	}
	s := b.residualScan(n, found)
	s.Source = &segmentSource{b: b, n: n, count: segments + int64(len(b.indexFiles()))}
	cost := scanCost{sumBytes(summaries, s.Columns), segments, total}
	if b.opts.ExactBytes {
		cost.bytes = b.boundBytesIn(n, s.Columns, anyGroup)
	}
	b.plan.scans[s] = cost
	b.plan.Bytes += cost.bytes
	return &subplan{node: s, distributed: true, rows: guessFiltered(live, s.Filter), baseRows: live}
}

// lazySegments returns the segment count from which a scan is planned from partition summaries.
func (o *Options) lazySegments() int64 {
	if o.LazySegments != 0 {
		return o.LazySegments
	}
	return int64(o.maxLookups())
}

func readsPosition(n *logical.Scan) bool {
	for _, id := range n.Columns {
		if id == schema.RowPositionID {
			return true
		}
	}
	return false
}

// prunePartitions returns the partitions that may match, each in the form of one segment. Virtual columns have no
// bounds at this level.
func (b *builder) prunePartitions(n *logical.Scan) (found []candidate, summaries []*catalog.Summary) {
	prune := b.pruner(n, scanPredicate(n))
	keep := func(first []schema.Value) bool { return prune(&schema.Segment{Partition: first, Rows: 1}) != expr.None }
	for x := range b.snap.Summaries(n.Table.ID, keep) {
		seg := &schema.Segment{Partition: x.Partition, Bounds: x.Bounds, Rows: x.Stored}
		if verdict := prune(seg); verdict != expr.None {
			found = append(found, candidate{seg, verdict == expr.All})
			summaries = append(summaries, x)
		}
	}
	return found, summaries
}

// sumBytes estimates the size of the columns.
func sumBytes(list []*catalog.Summary, columns []uint32) int64 {
	total := int64(0)
	for _, x := range list {
		total += x.Other
		for _, c := range x.Columns {
			for _, id := range columns {
				if c.Column == id {
					total += c.Bytes
				}
			}
		}
	}
	return total
}

// segmentSource walks the segments of a scan that the filter does not rule out.
type segmentSource struct {
	b     *builder
	n     *logical.Scan
	count int64
}

var _ fragment.Source = (*segmentSource)(nil)

// Count returns an upper bound on the number of segments.
func (s *segmentSource) Count() int64 { return s.count }

// All yields the segments by partition and age.
func (s *segmentSource) All() iter.Seq[*schema.Segment] {
	wayLazySegments.Hit()
	return func(yield func(*schema.Segment) bool) {
		for found := range s.b.candidates(s.n) {
			if !yield(found.Segment) {
				return
			}
		}
	}
}
