package repair

import (
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage/schema"
)

// ruleHistory is the current placement rule and its predecessors, which lagging peers may still follow.
type ruleHistory struct {
	members    []catalog.Member
	replicas   int
	generation uint64 // increases on every rule change, even back to an earlier rule
	known      []rule // newest first
}

// rule is a placement rule with the fingerprint that identifies it in reports.
type rule struct {
	*placement.Rule
	fingerprint uint64
}

// maxRuleHistory covers a third of 100 nodes joining or leaving one by one while a peer makes one full reconciliation.
// A peer with an older rule is taken to follow the current one, which costs only a fetch from the wrong node.
const maxRuleHistory = 64

func (r *ruleHistory) current() rule { return r.known[0] }

func (r *ruleHistory) byFingerprint(fingerprint uint64) (rule, bool) {
	for _, k := range r.known {
		if k.fingerprint == fingerprint {
			return k, true
		}
	}
	return rule{}, false
}

// updateMembers adopts a snapshot's membership and reports whether the rule changed.
func (r *Repair) updateMembers(view *catalog.Snapshot) bool {
	old := r.rules.Load()
	members, replicas := view.Members(), view.Replicas()
	if old != nil && old.replicas == replicas && slices.Equal(old.members, members) {
		return false
	}

	fresh := rule{Rule: placement.New(members, replicas)}
	fresh.fingerprint = fresh.Fingerprint()
	next := &ruleHistory{members: members, replicas: replicas, known: []rule{fresh}}
	if old != nil {
		next.generation = old.generation
		if old.current().fingerprint == fresh.fingerprint {
			next.known = old.known // an address or the like changed
			r.rules.Store(next)
			notify(r.membersChanged)
			return false
		}
		next.generation++
		next.known = append(next.known, old.known[:min(len(old.known), maxRuleHistory-1)]...)
	}

	r.replicas.setRule(fresh, next.generation)
	r.rules.Store(next)
	notify(r.membersChanged)
	return true
}

// Holders returns the members assigned a segment (or, for a delivery ID, its side files), best first.
func (r *Repair) Holders(id schema.ID) []string { return r.rules.Load().current().Holders(id, nil) }
