package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// A leader whose pings go unanswered asks Raft meanwhile: afterwards, a refusal would wait for its lease to end.
const (
	verifyDelay = 50 * time.Millisecond
	verifyGrace = 100 * time.Millisecond // after the pings have failed
	refusalTime = 900 * time.Millisecond
)

// checkQuorum fails, normally within a second, if this node is cut off from a majority of voters. An election among
// voters that respond is worth waiting for, and is no error.
func (p *peers) checkQuorum(ctx context.Context) error {
	if err := p.checkRemoved(); err != nil {
		return err
	}

	log := p.catalog.Load()
	voters := raftMembership{log}.Voters()
	need := len(voters)/2 + 1
	if i := slices.Index(voters, p.self); i >= 0 {
		voters, need = slices.Delete(voters, i, i+1), need-1
	}

	// Raft has the last word. Pings can be slow on a busy node, and a follower needs to reach only the leader.
	began := time.Now()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	confirmed := make(chan bool, 1)
	defer time.AfterFunc(verifyDelay, func() { confirmed <- log.IsLeader() && log.VerifyLeader(ctx) == nil }).Stop()

	silent, ok := p.liveness.Reach(ctx, voters, need)
	if ok || len(voters) == 0 {
		return nil
	}
	if st := log.Status(); st.LeaderID != "" && st.LastContact.After(began) {
		return nil
	}

	select {
	case ok := <-confirmed:
		if ok {
			return nil
		}
	case <-time.After(max(verifyGrace, time.Until(began.Add(refusalTime)))):
	}
	return errs.New(errs.Unavailable, "no-leader", "node %s cannot reach a quorum: no response from %s",
		p.self, strings.Join(silent, ", ")).
		WithHint("send the file to another node, or start the missing ones; it is never loaded twice")
}
