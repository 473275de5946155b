package graft

import (
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// isList reports whether the rows of a table are decisions, such as opt-outs or codes, rather than results. snap is the
// state that has the table; what reads it is always the newest.
func (p *plan) isList(snap *catalog.Snapshot, t *schema.Table) bool {
	return t.Reference || p.isNamedAsList(t) || !catalog.IsComputed(t) && !hasPeriods(snap, t) && p.filtersAQuery(t)
}

func (p *plan) isNamedAsList(t *schema.Table) bool {
	return p.namedLists[t.ID] || p.rights.Policy().IsList(t)
}

// namedLists returns the tables that releases obey, and those that map local codes.
func namedLists(snap *catalog.Snapshot) map[uint32]bool {
	lists := map[uint32]bool{}
	for _, t := range snap.Tables() {
		if standard, ok := measure.StandardOf(snap, t); ok {
			mapping, _ := snap.Table(standard.Mapping)
			lists[mapping.ID] = true
		}
		if t.Release {
			release, _ := summary.LoadRelease(snap, t) // one that cannot be read counts nothing more
			for _, list := range release.Lists {
				lists[list.ID] = true
			}
		}
	}
	return lists
}

func hasPeriods(snap *catalog.Snapshot, t *schema.Table) bool {
	for d := range snap.Deliveries(t.ID) {
		if d.Period != "" {
			return true
		}
	}
	return false
}

// filtersAQuery finds the lists that nobody has declared: a query with its owner's rights uses the table only to choose
// the rows of another, by IN or EXISTS, or by a join with its only column.
func (p *plan) filtersAQuery(t *schema.Table) bool {
	list := tableKey(t.Name)
	return slices.ContainsFunc(p.now.delegatesOf(list), func(k key) bool {
		reached := p.now.reach(k)
		for other, shown := range reached {
			filtered, isTable := p.newest.Table(other.name)
			if !isTable || !shown || other.kind != "" || other == list || other == k {
				continue
			}
			if !reached[list] || len(t.Columns) == 1 && len(filtered.Columns) > 1 {
				return true
			}
		}
		return false
	})
}
