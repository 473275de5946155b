package summary

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Lag is what has changed since a materialized view was refreshed.
type Lag struct {
	Parts map[catalog.Slot]bool // these are out of date
	All   bool                  // any part may be

	// Urgent means that even a snapshot must be refreshed: a rule or a policy's list has changed or
	// people were erased, so it may show what it should not, or a restore has lost some of its rows.
	Urgent bool
}

// Behind reports whether the view may differ from its query.
func (l Lag) Behind() bool { return l.All || len(l.Parts) > 0 }

// Covers reports whether l includes every part of other.
func (l Lag) Covers(other Lag) bool {
	if l.All || other.All {
		return l.All
	}
	for part := range other.Parts {
		if !l.Parts[part] {
			return false
		}
	}
	return true
}

// LagOf compares a materialized view with its inputs in snap, which may be historical. policy is today's.
func LagOf(snap *catalog.Snapshot, policy *access.Policy, view *schema.Table, s State) Lag {
	last := snap.LastRefresh(view.ID)
	lag := Lag{Parts: map[catalog.Slot]bool{}, All: s.Lossy}
	for _, in := range s.Inputs {
		t, ok := in.find(snap)
		if !ok {
			return Lag{All: true, Urgent: slices.ContainsFunc(s.Inputs, func(in Input) bool { return in.List })}
		}

		changed := snap.SlotsChanged(in.ID, last.Read)
		erased := snap.SlotsErased(in.ID, last.Read)
		maps.Copy(changed, erased)
		lag.Urgent = lag.Urgent || len(erased) > 0 || len(changed) > 0 && snap.TableHorizon(in.ID) > last.Read
		if !in.matches(t) || len(changed) > 0 && in.ID != s.Base {
			lag.All = true
			lag.Urgent = lag.Urgent || in.List
			continue
		}
		for slot := range changed {
			lag.Parts[s.Grain.partOf(slot)] = true
		}
	}

	for _, f := range s.Functions {
		lag.All = lag.All || !f.isCurrent(snap)
	}
	if s.Rules != RulesDigest(snap, policy, view, s.Inputs) || len(snap.SlotsChanged(view.ID, last.Committed)) > 0 {
		lag.All, lag.Urgent = true, true
	}
	return lag
}

// UpstreamBehind reports whether the state's query reads another materialized view that is behind. A snapshot is never
// behind, whatever it was made from.
func UpstreamBehind(snap *catalog.Snapshot, policy *access.Policy, s State) bool {
	seen := map[uint32]bool{}
	for queue := slices.Clone(s.Inputs); len(queue) > 0; queue = queue[1:] {
		t, ok := snap.TableByID(queue[0].ID)
		if !ok || !t.Summary || queue[0].List || seen[t.ID] {
			continue
		}
		seen[t.ID] = true

		state, err := Load(snap, t)
		if err != nil || !state.Automatic {
			continue
		}
		if LagOf(snap, policy, t, state).Behind() {
			return true
		}
		queue = append(queue, state.Inputs...)
	}
	return false
}
