package consensus

import (
	"context"
	"encoding/binary"

	"github.com/assaydb/assay/storage/errs"
)

// Request kinds of Config.Forward.
const (
	kindPropose  = "propose"  // a tag and a command, to the leader
	kindBarrier  = "barrier"  // returns a Raft index, 8 bytes big-endian
	kindState    = "state"    // a clusterState; returns a nodeState, both JSON
	kindJoin     = "join"     // a joinRequest, to any member
	kindAdmit    = "take-in"  // a joinRequest, to the leader
	kindRemove   = "remove"   // a removeRequest as JSON, to the leader
	kindTransfer = "transfer" // the next leader's ID or nothing, to the leader
)

// Serve handles a request sent with Config.Forward. The caller must ensure that the sender is a member or, for "join",
// the node that JoiningNode returns.
func (l *Log) Serve(ctx context.Context, kind string, body []byte) ([]byte, error) {
	if l.Err() != nil { // whatever the cause, the sender should try another node
		return nil, errClosing()
	}
	if l.conf.Network == nil {
		return nil, errs.New(errs.Unavailable, "alone", "node %s runs standalone and does not accept peers",
			l.conf.NodeID).WithHint("start it with certificates and a peer address")
	}

	ctx, cancel := l.withDeadline(ctx)
	defer cancel()
	switch kind {
	case kindPropose:
		return nil, l.servePropose(ctx, body)
	case kindBarrier:
		index, err := l.leaderBarrier(ctx)
		return binary.BigEndian.AppendUint64(nil, index), err
	case kindState:
		return l.monitor.serveState(body)
	case kindJoin:
		return l.callLeader(ctx, kindAdmit, body)
	}
	return l.serveLeader(ctx, kind, body)
}

// serveLeader handles the leader-only requests.
func (l *Log) serveLeader(ctx context.Context, kind string, body []byte) ([]byte, error) {
	if !l.IsLeader() {
		return nil, l.errNoLeader()
	}
	if kind == kindAdmit || kind == kindRemove {
		// Both decide by a member's state. The leader's catalog can lag behind a command that its proposer has
		// already seen applied: after an election, and whenever the proposer's node applies it sooner.
		if _, err := l.leaderBarrier(ctx); err != nil {
			return nil, err
		}
	}

	switch kind {
	case kindAdmit:
		return l.membership.admit(ctx, l.streams.cluster.Load(), body)
	case kindRemove:
		return nil, l.membership.serveRemove(ctx, body)
	case kindTransfer:
		return nil, l.transfer(ctx, string(body))
	}
	return nil, errs.New(errs.Invalid, "bad-request", "unknown request kind %q", kind).WithHint("upgrade this node")
}
