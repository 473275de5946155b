package consensus

import (
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// peerTracker is the leader's view of the other nodes: whether they respond to heartbeats, and their latest reports.
type peerTracker struct {
	log         *slog.Logger
	mu          sync.Mutex
	failed      map[string]time.Time // last contact with each unreachable node
	reports     map[string]peerReport
	leaderSince time.Time            // when this node became the leader
	resetAt     map[string]time.Time // when a node was removed or rejoined blank
}

type peerReport struct {
	state nodeState
	at    time.Time
}

func newPeerTracker(log *slog.Logger) *peerTracker {
	return &peerTracker{
		log:     log,
		failed:  map[string]time.Time{},
		reports: map[string]peerReport{},
		resetAt: map[string]time.Time{},
	}
}

// observe is a Raft observer filter. It runs on Raft's goroutines.
func (p *peerTracker) observe(o *raft.Observation) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := o.Data.(type) {
	case raft.RaftState:
		if e == raft.Leader {
			clear(p.failed)
			clear(p.reports)
			clear(p.resetAt)
			p.leaderSince = time.Now()
		}
	case raft.FailedHeartbeatObservation:
		p.markFailedLocked(string(e.PeerID), e.LastContact)
	case raft.ResumedHeartbeatObservation:
		delete(p.failed, string(e.PeerID))
		p.log.Info("node is responding to the leader again", "node", string(e.PeerID))
	}
	return false // the observer has no channel
}

// markFailedLocked records an unreachable node. It ignores late failures from an earlier term or incarnation of the
// node, which no later observation would clear.
func (p *peerTracker) markFailedLocked(node string, last time.Time) {
	if last.Before(p.leaderSince) || last.Before(p.resetAt[node]) {
		return
	}
	if _, known := p.failed[node]; !known {
		p.log.Warn("node is not responding to the leader", "node", node, "last_contact", last)
	}
	p.failed[node] = last
}

// reset discards the state of a node that was removed or rejoined blank.
func (p *peerTracker) reset(node string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.failed, node)
	delete(p.reports, node)
	p.resetAt[node] = time.Now()
}

func (p *peerTracker) isDown(node string) bool { return p.downFor(node) > 0 }

// downFor returns how long a node has been unreachable, or 0 if it is reachable.
func (p *peerTracker) downFor(node string) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, failed := p.failed[node]
	if !failed {
		return 0
	}
	return max(time.Since(last), 1)
}

func (p *peerTracker) recordReport(s nodeState) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reports[s.Node] = peerReport{s, time.Now()}
}

// maxPromotionLag is how many entries a node may lag when promoted: few enough that commits do not wait for it.
const maxPromotionLag = 256

// caughtUp reports whether a recent report puts the node within maxPromotionLag of last.
func (p *peerTracker) caughtUp(node string, last uint64, within time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	h, ok := p.reports[node]
	return ok && time.Since(h.at) < within && h.state.Applied > 0 && h.state.LastLog+maxPromotionLag >= last &&
		h.state.Applied+maxPromotionLag >= last
}

func (p *peerTracker) lastReport(node string) (peerReport, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	h, ok := p.reports[node]
	return h, ok
}
