package consensus

import (
	"cmp"
	"slices"
)

// failureDomain is a zone, or a single node that has none. Replicas are placed by the same rule.
type failureDomain struct{ zone, node string }

func (s serverState) domain() failureDomain {
	if s.zone == "" {
		return failureDomain{node: s.id}
	}
	return failureDomain{zone: s.zone}
}

func (s serverState) isVoter() bool     { return s.voter }
func (s serverState) isEligible() bool  { return s.eligible }
func (s serverState) isGoodVoter() bool { return s.voter && s.eligible && !s.lost }

func countByDomain(servers []serverState, matches func(serverState) bool) map[failureDomain]int {
	counts := map[failureDomain]int{}
	for _, s := range servers {
		if matches(s) {
			counts[s.domain()]++
		}
	}
	return counts
}

// canSpread reports whether that many voters can be chosen so that no zone has a majority.
func canSpread(servers []serverState, voters int) bool {
	places := 0
	for _, eligible := range countByDomain(servers, serverState.isEligible) {
		places += min(eligible, voters/2)
	}
	return places >= voters
}

// bestCandidate returns the first candidate of the zone with the fewest voters. Voters that are about to be demoted
// only break ties.
func bestCandidate(servers, candidates []serverState) serverState {
	good := countByDomain(servers, serverState.isGoodVoter)
	all := countByDomain(servers, serverState.isVoter)
	return slices.MinFunc(candidates, func(a, b serverState) int {
		return cmp.Or(good[a.domain()]-good[b.domain()], all[a.domain()]-all[b.domain()])
	})
}

// spreadVoters begins to move a vote to a zone that has at least two fewer than another. It only promotes, and
// demoteExtra completes the move: the votes by zone go from 3-1-1 through 3-2-1 to 2-2-1.
//
// Nothing moves while a voter is down. It may only be restarting, and demoteExtra would choose it.
func spreadVoters(servers, candidates []serverState) step {
	isDownVoter := func(s serverState) bool { return s.voter && !s.up }
	if len(candidates) == 0 || slices.ContainsFunc(servers, isDownVoter) {
		return step{}
	}

	best := bestCandidate(servers, candidates)
	votes := countByDomain(servers, serverState.isVoter)
	for _, n := range votes {
		if n >= votes[best.domain()]+2 {
			return step{promote, best.id}
		}
	}
	return step{}
}
