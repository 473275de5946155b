package consensus

import (
	"context"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// leadership is a leader and its term.
type leadership struct {
	id   string
	term uint64
}

// Leader returns the ID and address of the known leader, or empty strings.
func (l *Log) Leader() (id, address string) {
	a, i := l.raft.LeaderWithID()
	if m, ok := l.Snapshot().Member(string(i)); ok && m.Address != "" {
		return string(i), m.Address
	}
	_, address = splitAddress(a)
	return string(i), address
}

// IsLeader reports whether this node leads.
func (l *Log) IsLeader() bool { return l.raft.State() == raft.Leader }

// LeaderTerm returns the current term and whether this node believes that it is that term's leader.
func (l *Log) LeaderTerm() (term uint64, leads bool) {
	term = l.raft.CurrentTerm()
	return term, l.IsLeader() && l.raft.CurrentTerm() == term
}

// awaitLeader waits briefly for a leader to be known. A healthy cluster elects one within seconds.
func (l *Log) awaitLeader(ctx context.Context) (leadership, error) {
	ctx, cancel := context.WithTimeout(ctx, l.conf.LeaderWaitTimeout)
	defer cancel()
	for {
		term := l.raft.CurrentTerm()
		_, id := l.raft.LeaderWithID()
		if id != "" && l.raft.CurrentTerm() == term {
			return leadership{string(id), term}, nil
		}
		if !l.backoff(ctx) {
			if err := l.Err(); err != nil {
				return leadership{}, err
			}
			return leadership{}, l.errNoLeader()
		}
	}
}

const retryDelay = 20 * time.Millisecond

// backoff sleeps before a retry. It returns false if ctx is done or the node is closing.
func (l *Log) backoff(ctx context.Context) bool {
	t := time.NewTimer(retryDelay)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
	case <-l.done:
	}
	return false
}

func (l *Log) errNoLeader() error {
	e := errs.New(errs.Unavailable, codeNoLeader, "this node does not lead the catalog")
	if id, addr := l.Leader(); id != "" && id != l.conf.NodeID {
		return e.WithHint("send it to the leader, node %s at %s", id, addr)
	}
	return e.WithHint("no leader is known; try again in a second, or check that a quorum of voters is up")
}

// callLeader sends a request to the leader, local or remote, and retries as long as the request was not started.
func (l *Log) callLeader(ctx context.Context, kind string, body []byte) (response []byte, err error) {
	if err := l.Err(); err != nil {
		return nil, err
	}

	ctx, cancel := l.withDeadline(ctx)
	defer cancel()
	for {
		to, err := l.awaitLeader(ctx)
		if err != nil {
			return nil, err
		}
		if to.id == l.conf.NodeID {
			response, err = l.serveLeader(ctx, kind, body)
		} else {
			response, err = l.conf.Forward(ctx, to.id, kind, body)
		}
		if !isNotStarted(err) || !l.backoff(ctx) {
			return response, err
		}
	}
}

// VerifyLeader returns nil if a quorum acknowledged this node as leader no earlier than one heartbeat before the call.
// Unlike Barrier, it writes no entry and guarantees nothing about the applied state.
func (l *Log) VerifyLeader(ctx context.Context) error {
	if err := l.Err(); err != nil {
		return err
	}
	if err := wait(ctx, l.raft.VerifyLeader()); err != nil {
		return l.errNoLeader()
	}
	return nil
}
