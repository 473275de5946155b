package bootstrap

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// State is what a node reports to the others.
type State struct {
	Formed bool   `json:"formed,omitempty"` // it belongs to a cluster
	Expect int    `json:"expect,omitempty"` // 0 if it takes no part in the election
	Vote   string `json:"vote,omitempty"`   // the node it waits for; its own ID while it is a candidate

	Level catalog.Level `json:"level,omitempty"` // the highest format level that it supports
}

// Config configures an Election. Every function is required.
type Config struct {
	Self   string
	Expect int
	Vote   string // the last value passed to SaveVote

	SaveVote func(node string) error
	// Peers lists the other nodes that seem alive.
	Peers func() []string
	// Ask returns the State of a peer, after requesting its vote if vote is set.
	Ask func(ctx context.Context, node string, vote bool) (State, error)
	// CheckUnused fails if a cluster may exist although all live nodes are empty.
	CheckUnused func(ctx context.Context) error
}

// Election is one empty node's part in the election. Only one goroutine may call Round.
type Election struct {
	cfg Config

	mu     sync.Mutex
	vote   string
	grants int // tells whether the vote was granted again during a poll
}

// New returns an Election. A candidacy does not survive a restart.
func New(cfg Config) *Election {
	if cfg.Vote == cfg.Self {
		cfg.Vote = ""
	}
	return &Election{cfg: cfg, vote: cfg.Vote}
}

// State returns this node's state.
func (e *Election) State() State {
	e.mu.Lock()
	defer e.mu.Unlock()
	return State{Expect: e.cfg.Expect, Vote: e.vote}
}

// Vote votes for a node, unless another holds the vote, and returns the resulting state.
func (e *Election) Vote(node string) (state State, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.vote == "" || e.vote == node {
		e.grants++
		err = e.setVoteLocked(node)
	}
	return State{Expect: e.cfg.Expect, Vote: e.vote}, err
}

func (e *Election) setVote(node string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.setVoteLocked(node)
}

func (e *Election) setVoteLocked(node string) error {
	if node == e.vote {
		return nil
	}
	if err := e.cfg.SaveVote(node); err != nil {
		return err
	}
	e.vote = node
	return nil
}

// Round reports whether this node must create the cluster (true) or join an existing one (false). An Unavailable error
// says what it is waiting for; call Round again later.
func (e *Election) Round(ctx context.Context) (elected bool, err error) {
	peers := e.cfg.Peers()
	voters, member, err := e.poll(ctx, peers)
	if member != "" {
		return false, e.setVote(member) // remember the cluster, in case it goes down before admitting this node
	}
	if err != nil {
		return false, err
	}

	if len(voters) < e.cfg.Expect {
		return false, errWaiting("found %d of %d expected nodes (%s) and no cluster: start the others, or check "+
			"join, expect and gossip.key", len(voters), e.cfg.Expect, strings.Join(voters, ", "))
	}
	if err := e.cfg.CheckUnused(ctx); err != nil {
		return false, errWaiting("not creating a cluster: %w", err)
	}
	for _, node := range e.cfg.Peers() { // the check may have relied on a node that was not polled
		if !slices.Contains(peers, node) {
			return false, errWaiting("node %s has just appeared", node)
		}
	}
	if voters[0] != e.cfg.Self {
		return false, errWaiting("node %s is to create the cluster", voters[0])
	}

	err = e.campaign(ctx, voters[1:])
	return err == nil, err
}

// poll returns a member of an existing cluster, or else the sorted IDs of the voters, including this node.
func (e *Election) poll(ctx context.Context, peers []string) (voters []string, member string, obstacle error) {
	voters = []string{e.cfg.Self}
	for _, node := range peers {
		switch state, err := e.observe(ctx, node); {
		case err != nil:
			obstacle = errWaiting("node %s may belong to a cluster: %w", node, err)
		case state.Formed:
			return nil, node, nil
		case state.Expect == e.cfg.Expect:
			voters = append(voters, node)
		case state.Expect != 0:
			obstacle = errWaiting("expect is %d here but %d on node %s: use the same value everywhere",
				e.cfg.Expect, state.Expect, node)
		}
	}
	slices.Sort(voters)
	return voters, "", obstacle
}

// observe fetches a peer's state and withdraws a vote that the peer can no longer use.
func (e *Election) observe(ctx context.Context, node string) (State, error) {
	e.mu.Lock()
	grants := e.grants
	e.mu.Unlock()

	state, err := e.cfg.Ask(ctx, node, false)

	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil && e.vote == node && e.grants == grants && !state.Formed && state.Vote != node {
		err = e.setVoteLocked("")
	}
	return state, err
}

// campaign returns nil if this node and all the others vote for it.
func (e *Election) campaign(ctx context.Context, others []string) error {
	state, err := e.Vote(e.cfg.Self)
	if err != nil {
		return err
	}
	if state.Vote != e.cfg.Self {
		return errVoted(state.Vote)
	}

	for _, node := range others {
		state, err := e.cfg.Ask(ctx, node, true)
		if err == nil && state.Vote == e.cfg.Self {
			continue
		}

		if err := e.setVote(""); err != nil {
			return err
		}
		if err != nil || state.Vote == "" {
			return errWaiting("node %s did not vote", node)
		}
		return errVoted(state.Vote)
	}
	return nil
}

func errVoted(node string) error {
	return errWaiting("node %s may already have a cluster: start it, with an empty disk if its data is lost", node)
}

func errWaiting(format string, args ...any) error {
	return errs.New(errs.Unavailable, "no-cluster", format, args...)
}
