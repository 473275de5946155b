package consensus

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"
)

// apply performs a step and fails the test if that loses the quorum.
func apply(t rapid.TB, servers []serverState, s step) []serverState {
	t.Helper()
	for i := range servers {
		at := &servers[i]
		switch {
		case s.action == transferLeadership:
			at.self = at.id == s.id
		case at.id != s.id:
		case s.action == promote:
			at.voter = true
		case s.action == demote:
			if at.self {
				t.Fatalf("the leader lost its vote: %+v", servers)
			}
			at.voter = false
		case s.action == removeServer:
			return append(servers[:i:i], servers[i+1:]...)
		}
	}

	if !hasQuorumWithout(servers, "") {
		t.Fatalf("%+v leaves too few voters that are up: %+v", s, servers)
	}
	return servers
}

func settleVotes(t rapid.TB, servers []serverState) []serverState {
	t.Helper()
	for range 4 * len(servers) {
		s := planVoters(servers)
		if s.action == noAction {
			return servers
		}
		servers = apply(t, servers, s)
	}
	t.Fatalf("the votes do not come to rest: %+v", servers)
	return nil
}

// From any state with a quorum, every step preserves it and the steps terminate.
func TestVoterPlanConverges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		servers := make([]serverState, rapid.IntRange(1, 9).Draw(t, "nodes"))
		flip := func(name string) bool { return rapid.Bool().Draw(t, name) }
		for i := range servers {
			s := &servers[i]
			s.id, s.member, s.voter, s.up = fmt.Sprintf("n%d", i), flip("member"), flip("voter"), flip("up")
			s.lost, s.ready = !s.up && flip("lost"), s.up && flip("ready")
			s.eligible = s.member && flip("wanted")
			s.leaving = !s.member
			s.zone = rapid.SampledFrom([]string{"", "a", "b", "c"}).Draw(t, "zone")
		}

		servers[0].voter, servers[0].self, servers[0].up, servers[0].ready, servers[0].lost = true, true,
			true, true, false
		if !hasQuorumWithout(servers, "") {
			t.Skip("it has no quorum")
		}
		settleVotes(t, servers)
	})
}

// TestVotesOfHealthyClusters checks the voter counts, and that every step tolerates a failure.
func TestVotesOfHealthyClusters(t *testing.T) {
	for n, want := range map[int]int{1: 1, 2: 1, 3: 3, 4: 3, 5: 5, 6: 5, 50: 5} {
		servers := make([]serverState, n)
		for i := range servers {
			servers[i] = serverState{
				id: fmt.Sprintf("n%02d", i), member: true, eligible: true, up: true, ready: true,
				voter: i == 0, self: i == 0,
			}
		}

		servers = settleVotes(t, servers)
		if got := voters(servers); got != want {
			t.Errorf("%d nodes: %d voters, want %d", n, got, want)
		}
		if n < 4 {
			continue
		}

		servers[0].eligible = false // the leader drains: another gets its vote first
		if s := planVoters(servers); n != 5 && s.action != promote {
			t.Errorf("%d nodes, the leader drains: first %+v", n, s)
		}

		servers = settleVotes(t, servers)
		if servers[0].voter || servers[0].self || voters(servers) != targetVoters(n-1) {
			t.Errorf("%d nodes, the leader drained: %+v", n, servers)
		}
	}
}

// With three zones or more, any one can fail in the end, whichever nodes voted at first. No move gives that up midway.
func TestVotesSpreadOverZones(t *testing.T) {
	outlivesAnyZone := func(servers []serverState) bool {
		for _, n := range countByDomain(servers, serverState.isVoter) {
			if 2*n >= voters(servers) {
				return false
			}
		}
		return true
	}
	rapid.Check(t, func(t *rapid.T) {
		more := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "a", "b", "c", "d", ""}), 0, 9).Draw(t, "zones")
		zones := rapid.Permutation(append(more, "a", "b", "c")).Draw(t, "order")
		var servers []serverState
		for i, zone := range zones {
			servers = append(servers, serverState{
				id: fmt.Sprintf("n%02d", i), zone: zone, member: true, eligible: true, up: true, ready: true,
				voter: i < targetVoters(len(zones)), self: i == 0,
			})
		}

		for range 10 {
			wasSafe := outlivesAnyZone(servers)
			servers = apply(t, servers, planVoters(servers))
			if wasSafe && !outlivesAnyZone(servers) {
				t.Fatalf("a step made the quorum depend on one zone: %+v", servers)
			}
		}
		if !outlivesAnyZone(servers) || planVoters(servers).action != noAction {
			t.Fatalf("the votes are not spread: %+v", servers)
		}
	})
}

// A lost voter is demoted only once it can be replaced.
func TestLostVoter(t *testing.T) {
	servers := []serverState{
		{id: "a", member: true, eligible: true, up: true, ready: true, voter: true, self: true},
		{id: "b", member: true, eligible: true, up: true, ready: true, voter: true},
		{id: "c", member: true, eligible: true, voter: true, lost: true},
	}
	if s := planVoters(servers); s.action != noAction {
		t.Fatalf("%+v", s)
	}

	servers = append(servers, serverState{id: "d", member: true, eligible: true, up: true, ready: true})
	if s := planVoters(servers); s != (step{promote, "d"}) {
		t.Fatalf("%+v", s)
	}

	servers = settleVotes(t, servers)
	if servers[2].voter || voters(servers) != 3 {
		t.Fatalf("%+v", servers)
	}
}

func voters(servers []serverState) (n int) {
	for _, s := range servers {
		if s.voter {
			n++
		}
	}
	return n
}
