package graft

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// isList reports whether the rows of a table are decisions, such as opt-outs or codes, rather than results. snap is the
// state that has the table; what reads it is always the newest.
func (p *plan) isList(snap *catalog.Snapshot, t *schema.Table) bool {
	if t.Reference || p.isNamedAsList(t) {
		return true
	}
	// Any other may just as well be a register of patients, whose rows the restore is to bring back.
	tested, joined := p.useAsFilter(snap, t)
	if len(t.Columns) == 1 {
		return tested || joined
	}
	return tested && !p.hasLostRows(t.ID)
}

// mayBeStaleList reports whether a table keeps the backup's rows although their removal may have been a decision, such
// as a withdrawn consent.
func (p *plan) mayBeStaleList(t *schema.Table) bool {
	tested, joined := p.useAsFilter(p.backup, t)
	return (tested || joined) && p.hasLostRows(t.ID)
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

// useAsFilter finds the lists that nobody has declared: tables without periods by which a query with its owner's rights
// chooses the rows of another, either by a test such as IN or by a join.
func (p *plan) useAsFilter(snap *catalog.Snapshot, t *schema.Table) (tested, joined bool) {
	if t.IsView() || catalog.IsComputed(t) || hasPeriods(snap, t) {
		return false, false
	}
	list := tableKey(t.Name)
	for _, k := range p.now.delegatesOf(list) {
		reached := p.now.reach(k)
		for other, shown := range reached {
			filtered, isTable := p.newest.Table(other.name)
			if !isTable || !shown || other.kind != "" || other == list || other == k {
				continue
			}
			holdsResults := hasPeriods(p.newest, filtered) || len(filtered.Columns) > len(t.Columns)
			tested = tested || !reached[list]
			joined = joined || holdsResults && !filtered.Reference
		}
	}
	return tested, joined
}
