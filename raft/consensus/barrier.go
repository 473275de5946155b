package consensus

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// Barrier returns once everything committed before the call has been applied locally. It works on any node.
func (l *Log) Barrier(ctx context.Context) error {
	if err := l.Err(); err != nil {
		return err
	}

	ctx, cancel := l.withDeadline(ctx)
	defer cancel()
	if l.conf.Network == nil {
		_, err := l.leaderBarrier(ctx)
		return err
	}

	for {
		index, err := l.readIndex(ctx)
		if err == nil {
			return l.waitApplied(ctx, index)
		}
		if !errs.Is(err, errs.Unavailable) && !errs.Is(err, errs.Busy) || !l.backoff(ctx) {
			return err
		}
	}
}

// readIndex returns the Raft index that this node must apply to see everything committed so far.
func (l *Log) readIndex(ctx context.Context) (uint64, error) {
	to, err := l.awaitLeader(ctx)
	if err != nil {
		return 0, err
	}
	if to.id == l.conf.NodeID {
		return l.leaderBarrier(ctx)
	}

	response, err := l.conf.Forward(ctx, to.id, kindBarrier, nil)
	if err != nil {
		return 0, err
	}
	if len(response) != 8 {
		return 0, errs.New(errs.Internal, "bad-answer", "node %s sent a barrier response of length %d",
			to.id, len(response))
	}
	return binary.BigEndian.Uint64(response), nil
}

// leaderBarrier proves that this node is the leader and is fully applied. It costs a log entry because the cheaper
// VerifyLeader is not linearizable: it counts heartbeats that a follower acknowledged before electing another leader.
func (l *Log) leaderBarrier(ctx context.Context) (uint64, error) {
	err := wait(ctx, l.raft.Barrier(remaining(ctx)))
	switch {
	case err == nil:
		index, _, _ := l.fsm.progress()
		return index, context.Cause(l.ctx) // Raft does not know whether the catalog has halted
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipLost),
		errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return 0, l.errNoLeader()
	}
	return 0, errNoBarrier(err)
}

// waitApplied waits until the state machine has applied a Raft index.
func (l *Log) waitApplied(ctx context.Context, index uint64) error {
	for {
		at, _, advanced := l.fsm.progress()
		if at >= index {
			return nil
		}
		select {
		case <-advanced:
		case <-l.done:
			return l.Err()
		case <-ctx.Done():
			return errNoBarrier(ctx.Err())
		}
	}
}
