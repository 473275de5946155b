package physical

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/schema"
)

// planScan plans a scan. If rows >= 0, only the first rows in (segment, row) order are needed.
func (b *builder) planScan(n *logical.Scan, rows int64) subplan {
	b = b.forScan(n)
	if found := b.rollupScans[n]; found != nil {
		own := *found
		own.b = new(*b)
		own.b.index = found.b.index // the rollups were chosen among what that one lacks
		own.b.noteIndex(n)
		return own.plan()
	}
	b = b.withIndex(n)
	b.noteIndex(n)
	if p := b.planLazyScan(n, rows); p != nil {
		return *p
	}

	found, total := b.pruneSegments(n)
	if rows >= 0 {
		found = leadingSegments(found, rows)
	}

	b.plan.Total += total
	b.plan.Segments += int64(len(found))
	b.recordPolicy(n)
	if len(found) == 0 {
		return subplan{node: valuesNode(&logical.Values{Columns: n.Fields()})}
	}

	s := b.residualScan(n, found)
	s.Segments, s.Ordinal = make([]schema.Segment, 0, len(found)), make([]int32, 0, len(found))
	for i, seg := range found {
		s.Segments = append(s.Segments, *seg.Segment)
		s.Ordinal = append(s.Ordinal, int32(i))
	}

	cost := scanCost{b.estimateBytes(s.Columns, found), int64(len(found)), total}
	s.Bytes = cost.bytes
	b.plan.scans[s] = cost
	b.plan.Bytes += cost.bytes
	return subplan{node: s, distributed: true, rows: scanRows(s, found), baseRows: allRows(found)}
}

// leadingSegments returns the shortest prefix of list that is certain to contain that many matching rows.
func leadingSegments(list []candidate, rows int64) []candidate {
	for i, s := range list {
		if rows <= 0 {
			return list[:i]
		}
		if s.allMatch {
			rows -= s.LiveRows()
		}
	}
	return list
}

// scanRows estimates the output rows of a scan.
func scanRows(s *fragment.Scan, found []candidate) int64 {
	return guessFiltered(allRows(found), s.Filter)
}

func allRows(found []candidate) int64 {
	var rows int64
	for _, f := range found {
		rows += f.LiveRows()
	}
	return rows
}
