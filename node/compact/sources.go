package compact

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// minSourceRows is the size from which a source keeps its own segments in a partition. It is low because merging cannot
// be undone: a hospital must count as large from its first files on.
const minSourceRows = 4096

// splitBySource divides the groups of a partition into sets that are merged apart: one for each large source, and one
// for the rest. Queries about patients work on a few sources at a time, and keep their partial aggregates by source.
// Sources that share a segment count as one for both.
func splitBySource(
	groups []catalog.SegmentGroup,
) (large map[string][]catalog.SegmentGroup, rest []catalog.SegmentGroup) {
	rows := map[string]int64{}
	for _, g := range groups {
		if len(g.Sources) == 1 {
			rows[g.Sources[0]] += g.Live.Rows
		}
	}

	large = map[string][]catalog.SegmentGroup{}
	for _, g := range groups {
		if len(g.Sources) == 1 && rows[g.Sources[0]] >= minSourceRows {
			large[g.Sources[0]] = append(large[g.Sources[0]], g)
		} else {
			rest = append(rest, g)
		}
	}
	return large, rest
}

// maxMixedRows bounds a segment that several sources share. Each amendment of one of them reads that whole segment, and
// the mirror rewrites it, so without a bound a month would cost the square of the number of small hospitals.
const maxMixedRows = 8 * minSourceRows

// splitSmall divides the groups of small sources into sets that are merged apart. Each has neighboring sources, so that
// the bounds of _source still exclude the other segments.
func splitSmall(groups []catalog.SegmentGroup) (sets [][]catalog.SegmentGroup) {
	var open []catalog.SegmentGroup
	for _, g := range groups {
		if g.Live.Rows > maxMixedRows/2 {
			sets = append(sets, []catalog.SegmentGroup{g}) // only its retired rows are still removed
		} else {
			open = append(open, g)
		}
	}
	slices.SortStableFunc(open, func(a, b catalog.SegmentGroup) int { return slices.Compare(a.Sources, b.Sources) })

	var rows int64
	first := 0
	for i, g := range open {
		if rows += g.Live.Rows; rows > maxMixedRows {
			sets = append(sets, open[first:i:i])
			first, rows = i, g.Live.Rows
		}
	}
	return append(sets, open[first:])
}

// withoutNextAmended leaves out the latest file of a source if that has amended an earlier one. The next file will
// probably amend it in turn, and would have to read the merged segment, which would then be rewritten too.
func withoutNextAmended(snap *catalog.Snapshot, table uint32, groups []catalog.SegmentGroup) []catalog.SegmentGroup {
	var source string
	for _, g := range groups {
		if len(g.Sources) > 1 || len(g.Sources) == 1 && source != "" && g.Sources[0] != source {
			return groups // small sources, which must not each keep a segment
		}
		if len(g.Sources) == 1 {
			source = g.Sources[0]
		}
	}

	// A file and the versions that it has moved rows in share one commit.
	var commit uint64
	var latest schema.ID
	amends := false
	for d := range snap.DeliveriesOf(table, source) {
		if commit = cmp.Or(commit, d.Added); d.Added != commit {
			break
		}
		if d.Moved {
			amends = true
		} else {
			latest = d.ID
		}
	}
	return slices.DeleteFunc(groups, func(g catalog.SegmentGroup) bool {
		return amends && g.Entry == latest && g.Stale == 0 && !g.HasPurged
	})
}
