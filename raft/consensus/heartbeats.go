package consensus

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// heartbeatTracker tracks which followers are unreachable in the current term.
//
// Raft's replication backs off exponentially after failures, up to ten seconds, and sleeps that long even if the
// follower has returned. Heartbeats retry faster. Delaying entries until a heartbeat succeeds keeps the failure count,
// and so the backoff, low for outages of up to about two minutes.
type heartbeatTracker struct {
	mu      sync.Mutex
	outages map[raft.ServerID]outage
}

// outage marks a follower whose last request failed.
type outage struct {
	term  uint64
	ended chan struct{} // closed when it responds
}

// record notes whether a follower responded.
func (h *heartbeatTracker) record(node raft.ServerID, term uint64, responded bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	down, lost := h.outages[node]
	if lost && (responded || down.term != term) {
		close(down.ended)
		delete(h.outages, node)
		lost = false
	}
	if !responded && !lost {
		if h.outages == nil {
			h.outages = map[raft.ServerID]outage{}
		}
		h.outages[node] = outage{term, make(chan struct{})}
	}
}

// markReachable ends the outage of a node that has announced itself. The next heartbeat could be two seconds away.
func (h *heartbeatTracker) markReachable(node raft.ServerID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if down, lost := h.outages[node]; lost {
		close(down.ended)
		delete(h.outages, node)
	}
}

// outageEnd returns a channel that is closed when the node responds again, or nil if it is reachable.
func (h *heartbeatTracker) outageEnd(node raft.ServerID, term uint64) <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	if down, lost := h.outages[node]; lost && down.term == term {
		return down.ended
	}
	return nil
}

const (
	maxAppendDelay  = 10 * time.Second       // Raft's longest backoff
	appendDelayPoll = 100 * time.Millisecond // how often a delayed request checks that it is still needed
)

// AppendEntries sends heartbeats immediately and delays entries while the follower is unreachable. The delay ends early
// if this node loses leadership or the follower is removed.
func (t *clusterTransport) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, r *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse,
) error {
	if r.PrevLogEntry == 0 && r.LeaderCommitIndex == 0 && len(r.Entries) == 0 { // Raft's own test for a heartbeat
		err := t.NetworkTransport.AppendEntries(id, target, r, resp)
		t.log.heartbeats.record(id, r.Term, err == nil)
		return err
	}
	if recovered := t.log.heartbeats.outageEnd(id, r.Term); recovered != nil {
		t.awaitReachable(id, r.Term, recovered)
	}

	fenced := *r
	fenced.RPCHeader = t.fence(r.RPCHeader)
	err := t.NetworkTransport.AppendEntries(id, target, &fenced, resp)
	if err == nil || errors.Is(err, errUnreachable) { // a pooled stream can break although the node is up
		t.log.heartbeats.record(id, r.Term, err == nil)
	}
	if err == nil && resp.Success {
		t.notifier.onAck(t, id, target, r)
	}
	return err
}

func (t *clusterTransport) awaitReachable(id raft.ServerID, term uint64, recovered <-chan struct{}) {
	ticker := time.NewTicker(appendDelayPoll)
	defer ticker.Stop()
	for started := time.Now(); time.Since(started) < maxAppendDelay; {
		select {
		case <-recovered:
			return
		case <-t.log.done:
			return
		case <-ticker.C:
			local := t.log.streams.raft.Load()
			leads := local != nil && local.State() == raft.Leader && local.CurrentTerm() == term
			if !leads || serverOf(local, string(id)) == nil {
				return
			}
		}
	}
}
