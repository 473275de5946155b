package consensus

import "slices"

// The list of servers takes about 200 bytes for each node, so sending it to all nodes in every round would cost bytes
// by the square. All nodes get it at once only if a node has joined, left, failed or returned, or a vote has moved. The
// progress of the nodes' logs, which changes all the time, goes to listsPerRound nodes in turn. On 100 nodes, a
// follower's figures are thus up to seven rounds old.
const listsPerRound = 16

// listSchedule decides which nodes get the list of servers. Only the leader's loop uses it.
type listSchedule struct {
	round int
	last  clusterState
}

// next returns, for each of the state's servers, whether it gets the list in this round.
func (s *listSchedule) next(state clusterState) []bool {
	sameStanding := func(a, b Server) bool { return a.ID == b.ID && a.Voter == b.Voter && a.Reachable == b.Reachable }
	changed := state.Term != s.last.Term || !slices.EqualFunc(state.Servers, s.last.Servers, sameStanding)
	s.last = state
	s.round++

	rounds := (len(state.Servers) + listsPerRound - 1) / listsPerRound
	isDue := make([]bool, len(state.Servers))
	for i := range isDue {
		isDue[i] = changed || i%rounds == s.round%rounds
	}
	return isDue
}
