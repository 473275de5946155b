package consensus

import (
	"context"
	"encoding/json"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// membership is the leader's side of adding, removing, promoting and demoting nodes. It keeps the catalog's members and
// Raft's configuration in step.
type membership struct {
	conf       *Config
	raft       *raft.Raft
	leader     leaderOps
	peers      *peerTracker
	heartbeats *heartbeatTracker

	mu sync.Mutex // serializes configuration changes
}

// leaderOps is the part of Log that membership changes use.
type leaderOps interface {
	Snapshot() *catalog.Snapshot
	Propose(context.Context, catalog.Command) (catalog.Result, error)
	transfer(ctx context.Context, id string) error
	errNoLeader() error
	proposeError(error) error
}

// admit adds a node as a non-voter. The leader loop may promote it once it has caught up.
func (ms *membership) admit(ctx context.Context, own *clusterID, body []byte) ([]byte, error) {
	j, err := readJoin(body)
	if err != nil {
		return nil, err
	}

	switch {
	case own == nil:
		return nil, ms.leader.errNoLeader()
	case j.cluster != *own && j.cluster != clusterID{}:
		return nil, errs.New(errs.Conflict, "other-cluster", "the directory of node %q belongs to another cluster",
			j.member.ID).
			WithHint("join with a new data directory; the old data can be reloaded or restored from a backup")
	}

	ms.mu.Lock()
	defer ms.mu.Unlock()
	old, known := ms.leader.Snapshot().Member(j.member.ID)
	server := serverOf(ms.raft, j.member.ID)
	moved := server != nil && known && old.Address != j.member.Address
	if j.blank && moved && !ms.peers.isDown(j.member.ID) {
		return nil,
			errs.New(errs.Conflict, "node-id-taken", "node %q is already running at %s", j.member.ID, old.Address).
				WithHint("give the new node another id, or stop the old one first")
	}

	j.member.State = old.State
	if !known || old != j.member {
		if _, err := ms.leader.Propose(ctx, &catalog.PutMember{Member: j.member}); err != nil {
			return nil, err
		}
	}
	if err := ms.addServer(ctx, j, server); err != nil {
		return nil, ms.leader.proposeError(err)
	}
	ms.heartbeats.markReachable(raft.ServerID(j.member.ID))
	return own[:], nil
}

// addServer adds a node to Raft's configuration. A node that returns blank has lost its votes and acknowledged entries,
// so it is removed first.
//
// The configuration retains the address that a node first joined with, because changing it races with Raft's
// replication. The current address is in the catalog.
func (ms *membership) addServer(ctx context.Context, j *joinRequest, server *raft.Server) error {
	id, address := raft.ServerID(j.member.ID), raft.ServerAddress(j.member.Address)
	if server != nil && j.blank && j.member.ID != ms.conf.NodeID {
		ms.conf.Logger.Info("a node came back without its data", "node", j.member.ID)
		if err := wait(ctx, ms.raft.RemoveServer(id, 0, remaining(ctx))); err != nil {
			return err
		}
		ms.peers.reset(j.member.ID)
		server = nil
	}
	if server != nil {
		return nil
	}
	ms.conf.Logger.Info("adding node", "node", j.member.ID, "address", j.member.Address)
	return wait(ctx, ms.raft.AddNonvoter(id, address, 0, remaining(ctx)))
}

func (ms *membership) serveRemove(ctx context.Context, body []byte) error {
	var r removeRequest
	if err := json.Unmarshal(body, &r); err != nil {
		return errs.New(errs.Invalid, "bad-request", "malformed remove request: %w", err)
	}

	m, known := ms.leader.Snapshot().Member(r.Node)
	if !known && serverOf(ms.raft, r.Node) == nil {
		return errs.New(errs.NotFound, "unknown-member", "there is no member %q", r.Node)
	}
	if known && !r.Force && m.Role != catalog.RoleQuery && m.State != catalog.MemberDrained {
		return errs.New(errs.Conflict, "not-drained", "node %q may hold the only copies of some segments", r.Node).
			WithHint("drain it first, or force the removal if it is permanently lost")
	}

	ms.mu.Lock()
	defer ms.mu.Unlock()
	if err := ms.revokeVote(ctx, r.Node); err != nil {
		return err
	}
	if serverOf(ms.raft, r.Node) != nil {
		if err := wait(ctx, ms.raft.RemoveServer(raft.ServerID(r.Node), 0, remaining(ctx))); err != nil {
			return ms.leader.proposeError(err)
		}
		ms.peers.reset(r.Node)
	}

	if !known {
		return nil
	}

	ms.conf.Logger.Info("a node was removed", "node", r.Node, "forced", r.Force)
	_, err := ms.leader.Propose(ctx, &catalog.RemoveMember{ID: r.Node})
	return err
}

// revokeVote demotes a node by the same steps as reconcile. A departing leader transfers leadership, and its successor
// continues.
func (ms *membership) revokeVote(ctx context.Context, id string) error {
	for {
		server := serverOf(ms.raft, id)
		if server == nil || server.Suffrage != raft.Voter {
			return nil
		}

		s := planVoters(ms.serverStates(id))
		if s.action == noAction {
			return errs.New(errs.Conflict, "last-voter",
				"node %q cannot leave yet: its vote must go to a node that has caught up, and a quorum must be up", id).
				WithHint("start the others, or add a node, and try again")
		}
		if err := ms.execute(ctx, s); err != nil {
			return err
		}
		if s.action == transferLeadership {
			return ms.leader.errNoLeader()
		}
	}
}

// reconcile takes at most one step towards the desired set of voters.
func (ms *membership) reconcile(ctx context.Context) {
	if !ms.mu.TryLock() {
		return
	}
	defer ms.mu.Unlock()

	s := planVoters(ms.serverStates(""))
	if s.action == noAction || ms.raft.State() != raft.Leader {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, ms.conf.ApplyTimeout)
	defer cancel()
	if err := ms.execute(ctx, s); err != nil {
		ms.conf.Logger.Info("cannot change voters yet", "node", s.id, "error", err)
	}
}

// execute performs one step. Raft rejects it if the configuration changes concurrently.
func (ms *membership) execute(ctx context.Context, s step) error {
	conf := ms.raft.GetConfiguration()
	server := serverOf(ms.raft, s.id)
	if server == nil {
		return nil
	}

	var f raft.Future
	switch s.action {
	case promote:
		ms.conf.Logger.Info("promoting node to voter", "node", s.id)
		f = ms.raft.AddVoter(server.ID, server.Address, conf.Index(), remaining(ctx))
		// Raft sends the promotion before it counts the new voter, and drops an acknowledgement that comes in between.
		// If a lost voter is being replaced, the quorum needs that one, so the promotion would not commit until the
		// next entry. The barrier is that entry, and nothing needs its outcome.
		ms.raft.Barrier(remaining(ctx))
	case demote:
		ms.conf.Logger.Info("demoting voter", "node", s.id)
		f = ms.raft.DemoteVoter(server.ID, conf.Index(), remaining(ctx))
	case removeServer:
		ms.conf.Logger.Info("removing server that is no longer a member", "node", s.id)
		f = ms.raft.RemoveServer(server.ID, conf.Index(), remaining(ctx))
	case transferLeadership:
		return ms.leader.transfer(ctx, s.id)
	}

	if err := wait(ctx, f); err != nil {
		return ms.leader.proposeError(err)
	}
	return nil
}

// serverStates builds the input of planVoters. leaving names a node that is being removed, if any.
func (ms *membership) serverStates(leaving string) []serverState {
	view := ms.leader.Snapshot()
	staying := 0
	for _, m := range view.Members() {
		if m.Role != catalog.RoleQuery && m.State == catalog.MemberActive && m.ID != leaving {
			staying++
		}
	}

	var servers []serverState
	for _, server := range ms.raft.GetConfiguration().Configuration().Servers {
		id := string(server.ID)
		m, member := view.Member(id)
		self := id == ms.conf.NodeID
		member = member || self
		up := self || !ms.peers.isDown(id)

		// A draining node remains eligible while the cluster needs its vote to tolerate a failure.
		mayVote := m.Role != catalog.RoleQuery && (m.State == catalog.MemberActive || staying < 3)
		servers = append(servers, serverState{
			id:       id,
			zone:     m.Zone,
			voter:    server.Suffrage == raft.Voter,
			self:     self,
			member:   member,
			eligible: member && mayVote && id != leaving,
			leaving:  id == leaving || !member,
			up:       up,
			lost:     !self && ms.peers.downFor(id) > ms.conf.VoterTimeout,
			ready:    self || up && ms.peers.caughtUp(id, ms.raft.LastIndex(), 3*ms.conf.StateInterval),
		})
	}
	return servers
}
