package consensus

import (
	"context"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/hashicorp/raft"
)

// Transfer hands leadership to the given voter, or to the most up-to-date one if id is empty.
func (l *Log) Transfer(ctx context.Context, id string) error {
	_, err := l.callLeader(ctx, kindTransfer, []byte(id))
	return err
}

func (l *Log) transfer(ctx context.Context, id string) error {
	if id == l.conf.NodeID {
		return nil
	}

	var f raft.Future
	if id == "" {
		f = l.raft.LeadershipTransfer()
	} else {
		server := serverOf(l.raft, id)
		if server == nil || server.Suffrage != raft.Voter {
			return errs.New(errs.Conflict, "no-vote", "node %q has no vote and cannot lead", id).
				WithHint("choose one that GET /cluster shows as a voter")
		}
		if l.peers.isDown(id) { // Raft would reject commands for the whole attempt
			return errs.New(errs.Unavailable, "not-transferred",
				"the leadership stays with node %s: node %s is not responding", l.conf.NodeID, id).
				WithHint("choose another node")
		}
		f = l.raft.LeadershipTransferToServer(server.ID, server.Address)
	}

	if err := wait(ctx, f); err != nil {
		return errs.New(errs.Unavailable, "not-transferred", "the leadership stays with node %s: %w",
			l.conf.NodeID, err).WithHint("try again")
	}
	return l.awaitStepDown(ctx)
}

// awaitStepDown waits until this node is no longer the leader.
func (l *Log) awaitStepDown(ctx context.Context) error {
	for l.IsLeader() {
		if !l.backoff(ctx) {
			return errs.New(errs.Unavailable, "not-transferred", "the leadership stays with node %s", l.conf.NodeID)
		}
	}
	return nil
}

// transferOnClose spares the other nodes an election timeout when the leader shuts down.
func (l *Log) transferOnClose() {
	if l.conf.Network == nil || !l.IsLeader() || len(l.raft.GetConfiguration().Configuration().Servers) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if err := l.transfer(ctx, ""); err != nil {
		l.conf.Logger.Info("leadership transfer failed", "error", err)
	}
}
