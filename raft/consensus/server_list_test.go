package consensus

import (
	"slices"
	"testing"
)

func TestIdleRoundsSendFewListsOfServers(t *testing.T) {
	for nodes, rounds := range map[int]int{3: 1, 16: 1, 17: 2, 100: 7} {
		var schedule listSchedule
		state := clusterState{Term: 1, Servers: make([]Server, nodes)}
		schedule.next(state)

		served := map[int]bool{}
		for range rounds {
			lists := 0
			for i, isDue := range schedule.next(state) {
				if isDue {
					served[i] = true
					lists++
				}
			}
			if lists > listsPerRound {
				t.Errorf("%d nodes: %d lists in one round", nodes, lists)
			}
		}
		if len(served) != nodes {
			t.Errorf("%d of %d nodes got the list in %d rounds", len(served), nodes, rounds)
		}

		state.Servers = slices.Clone(state.Servers)
		state.Servers[1].Reachable = true
		if slices.Contains(schedule.next(state), false) {
			t.Errorf("%d nodes: not all learn at once that a node is back", nodes)
		}
	}
}

func TestStateWithoutServersKeepsTheList(t *testing.T) {
	var view clusterView
	view.set(clusterState{Clock: 1, Servers: []Server{{ID: "n1"}}})
	view.set(clusterState{Clock: 2})
	if state, _ := view.latest(); state.Clock != 2 || len(state.Servers) != 1 {
		t.Errorf("got %+v", state)
	}
}
