package consensus

import (
	"cmp"
	"slices"
)

// serverState is one node as planVoters sees it.
type serverState struct {
	id       string
	zone     string
	member   bool // in the catalog
	voter    bool
	self     bool // the leader
	eligible bool // may vote: stores data and is staying
	leaving  bool // must be demoted, even without a replacement
	up       bool // reachable
	lost     bool // unreachable for too long
	ready    bool // reachable and caught up
}

// step is one configuration change.
type step struct {
	action action
	id     string
}

type action uint8

const (
	noAction action = iota
	promote
	demote
	transferLeadership // because the leader must be demoted
	removeServer       // it is no longer a member
)

// targetVoters returns the desired number of voters. It is odd because one more would tolerate no more failures.
func targetVoters(eligible int) int {
	switch {
	case eligible <= 2:
		return 1
	case eligible <= 4:
		return 3
	}
	return 5
}

// planVoters returns the next step towards the desired voters. It promotes before it demotes, to preserve fault
// tolerance, and grows only with two candidates at hand, because two voters are less available than one.
//
// With voters a, b and c, of which c is lost, and a caught-up non-voter d, successive calls return "promote d", "demote
// c" and nothing. Without d, c remains a voter.
func planVoters(servers []serverState) step {
	var eligible, good, voters int
	var candidates, unfit []serverState
	for _, s := range servers {
		if s.eligible {
			eligible++
		}

		switch {
		case s.isGoodVoter():
			good++
		case s.voter:
			unfit = append(unfit, s)
		case s.eligible && s.ready:
			candidates = append(candidates, s)
		case !s.member:
			return step{removeServer, s.id}
		}

		if s.voter {
			voters++
		}
	}

	want := targetVoters(eligible)
	if want == 5 && !canSpread(servers, 5) && canSpread(servers, 3) {
		want = 3 // in the zones a, a, a, b and c, three voters outlive any zone, and five do not
	}

	grows := len(unfit) > 0 || voters%2 == 0 || len(candidates) >= 2
	next := step{}
	switch {
	case good < want && len(candidates) > 0 && grows:
		return step{promote, bestCandidate(servers, candidates).id}
	case len(unfit) > 0:
		next = demoteUnfit(servers, unfit, good, want)
	case voters > want:
		next = demoteExtra(servers)
	case voters == want:
		next = spreadVoters(servers, candidates)
	}

	if next.action == demote && !hasQuorumWithout(servers, next.id) {
		return step{}
	}
	return next
}

// hasQuorumWithout reports whether a quorum is reachable after demoting a node. If not, neither the demotion nor any
// later entry could commit.
func hasQuorumWithout(servers []serverState, without string) bool {
	voters, up := 0, 0
	for _, s := range servers {
		if s.voter && s.id != without {
			voters++
			if s.up {
				up++
			}
		}
	}
	return up > voters/2
}

// demoteUnfit demotes an ineligible or lost voter once enough good ones exist. A leaving node does not wait for that.
func demoteUnfit(servers, unfit []serverState, good, want int) step {
	slices.SortStableFunc(unfit, func(a, b serverState) int { return demotionRank(a) - demotionRank(b) })
	for _, s := range unfit {
		switch {
		case good == 0 || good < want && !s.leaving:
		case !s.self:
			return step{demote, s.id}
		default:
			return chooseSuccessor(servers)
		}
	}
	return step{}
}

// chooseSuccessor transfers leadership to a voter that is staying.
func chooseSuccessor(servers []serverState) step {
	for _, s := range servers {
		if s.voter && s.eligible && s.up && !s.self {
			return step{transferLeadership, s.id}
		}
	}
	return step{}
}

// demotionRank orders voters for demotion: unreachable first, then leaving, and the leader last.
func demotionRank(s serverState) int {
	switch {
	case s.self:
		return 3
	case !s.up:
		return 0
	case s.leaving:
		return 1
	}
	return 2
}

// demoteExtra demotes an unreachable voter, or else the follower with the highest ID in the zone with the most votes.
func demoteExtra(servers []serverState) step {
	followers := slices.DeleteFunc(slices.Clone(servers), func(s serverState) bool { return !s.voter || s.self })
	if len(followers) == 0 {
		return step{}
	}

	votes := countByDomain(servers, serverState.isVoter)
	first := slices.MinFunc(followers, func(a, b serverState) int {
		return cmp.Or(demotionRank(a)-demotionRank(b), votes[b.domain()]-votes[a.domain()], cmp.Compare(b.id, a.id))
	})
	return step{demote, first.id}
}
