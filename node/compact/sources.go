package compact

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// minSourceRows is the size from which a source keeps its own segments in a partition. It is low because merging cannot
// be undone: a hospital must count as large from its first files on.
const minSourceRows = 4096

// splitBySource divides the groups of a partition into sets that are merged apart: one for each large source, and one
// for the rest. Queries about patients work on a few sources at a time, and keep their partial aggregates by source.
// Sources that share a segment count as one for both.
func splitBySource(groups []catalog.SegmentGroup) (sets [][]catalog.SegmentGroup) {
	rows := map[string]int64{}
	for _, g := range groups {
		if len(g.Sources) == 1 {
			rows[g.Sources[0]] += g.Live.Rows
		}
	}

	var rest []catalog.SegmentGroup
	large := map[string][]catalog.SegmentGroup{}
	for _, g := range groups {
		if len(g.Sources) == 1 && rows[g.Sources[0]] >= minSourceRows {
			large[g.Sources[0]] = append(large[g.Sources[0]], g)
		} else {
			rest = append(rest, g)
		}
	}
	for _, source := range slices.Sorted(maps.Keys(large)) {
		sets = append(sets, large[source])
	}
	return append(sets, rest)
}
