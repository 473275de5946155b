package compact

import (
	"iter"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// scope is the part of a table among whose groups a job is chosen. One partition can hold thousands of sources, and
// listing all their groups for each job would take longer than the job.
type scope struct {
	table     uint32
	partition []schema.Value
	sources   []string // nil means all
}

func (s scope) groups(snap *catalog.Snapshot) []catalog.SegmentGroup {
	if s.sources == nil {
		return snap.SegmentGroupsOf(s.table, s.partition)
	}
	return snap.SegmentGroupsOfSources(s.table, s.partition, s.sources)
}

// split yields the sets of groups that may be merged with each other, each with the least scope that contains it.
func (s scope) split(
	snap *catalog.Snapshot, groups []catalog.SegmentGroup,
) iter.Seq2[scope, []catalog.SegmentGroup] {
	return func(yield func(scope, []catalog.SegmentGroup) bool) {
		if t, ok := snap.TableByID(s.table); !ok || !t.Subject.PerSource {
			yield(s, groups)
			return
		}
		large, rest := splitBySource(groups)
		for _, source := range slices.Sorted(maps.Keys(large)) {
			if !yield(scope{s.table, s.partition, []string{source}}, large[source]) {
				return
			}
		}
		for _, set := range splitSmall(rest) {
			if !yield(s, set) {
				return
			}
		}
	}
}

// narrowedTo returns the scope of the sources in one set of split, so that its jobs do not each list all small sources.
// What then remains to be merged with a neighboring set is found by the next pass.
func (s scope) narrowedTo(snap *catalog.Snapshot, set []catalog.SegmentGroup) scope {
	if t, ok := snap.TableByID(s.table); !ok || !t.Subject.PerSource {
		return s
	}
	var sources []string
	for _, g := range set {
		if len(g.Sources) == 0 { // it has no live rows by which it could be found
			return s
		}
		sources = append(sources, g.Sources...)
	}
	slices.Sort(sources)
	return scope{s.table, s.partition, slices.Compact(sources)}
}

// changedScopes yields what has changed in a table after a catalog index, with its groups.
func changedScopes(snap *catalog.Snapshot, table uint32, after uint64) iter.Seq2[scope, []catalog.SegmentGroup] {
	return func(yield func(scope, []catalog.SegmentGroup) bool) {
		t, ok := snap.TableByID(table)
		if !ok || snap.TableChanged(table) <= after {
			return
		}
		if after > 0 && t.Subject.PerSource && len(t.PartitionBy) == 0 {
			// Without any source, a purge or an erasure has changed the table, and may have done so anywhere.
			if s := (scope{table: table, sources: changedSources(snap, table, after)}); s.sources != nil {
				yield(s, s.groups(snap))
				return
			}
		}
		for partition, groups := range snap.SegmentGroups(table, after) {
			if !yield(scope{table: table, partition: partition}, groups) {
				return
			}
		}
	}
}

// changedSources lists the sources with new, retired or newly merged rows. If one of them is small, it adds the other
// small ones, with which that is merged.
func changedSources(snap *catalog.Snapshot, table uint32, after uint64) []string {
	changed := map[string]bool{}
	for _, source := range snap.ChangedSources(table, after) {
		changed[source] = true
	}
	for c := range snap.Compactions(table) {
		if c.Added <= after {
			break
		}
		for seg := range snap.SegmentsOf(c.ID) { // the next job may belong to another node than this one did
			for _, p := range seg.Parts {
				changed[p.Source] = true
			}
		}
	}

	var small []string
	anySmall := false
	for source, tally := range snap.Sources(table) {
		if tally.Live.Rows < minSourceRows {
			small = append(small, source)
			anySmall = anySmall || changed[source]
		}
	}
	sources := slices.Collect(maps.Keys(changed))
	if anySmall {
		sources = append(sources, small...)
	}
	return sources
}
