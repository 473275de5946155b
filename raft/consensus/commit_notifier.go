package consensus

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/assaydb/assay/storage/loop"
)

// commitNotifier sends followers the commit index as soon as it advances.
//
// Raft piggybacks it on the next entry, or else resends it every CommitTimeout. A long timeout delays proposals made on
// followers, and a short one dominates the CPU use of an idle cluster. So the timeout is long, and the leader sends one
// extra empty AppendEntries: after a follower acknowledges entry 42, it polls at intervals of 0.5, 1, 2 ... ms until 42
// is committed, then sends PrevLogEntry = LeaderCommitIndex = 42.
type commitNotifier struct {
	mu     sync.Mutex
	nodes  map[raft.ServerID]*commitNotice
	tasks  sync.WaitGroup
	closed bool
}

// commitNotice is the notification state of one follower.
type commitNotice struct {
	address raft.ServerAddress
	next    *raft.AppendEntriesRequest // the pending request; nil if no goroutine is running
	acked   uint64                     // the last commit index that it acknowledged
}

const (
	minCommitPoll = 500 * time.Microsecond // doubles after each poll
	maxCommitPoll = 256 * time.Millisecond // beyond this, Raft's own interval is as good
)

// onAck records an acknowledged request and schedules a notification for its entries.
func (c *commitNotifier) onAck(
	t *clusterTransport, id raft.ServerID, address raft.ServerAddress, r *raft.AppendEntriesRequest,
) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodes[id]
	if n == nil {
		if c.nodes == nil {
			c.nodes = map[raft.ServerID]*commitNotice{}
		}
		n = &commitNotice{}
		c.nodes[id] = n
	}

	n.address, n.acked = address, r.LeaderCommitIndex
	if len(r.Entries) == 0 || c.closed {
		return
	}

	running, last := n.next != nil, r.Entries[len(r.Entries)-1]
	if !running && n.acked >= last.Index {
		return
	}

	next := *r
	next.PrevLogEntry, next.PrevLogTerm, next.Entries, next.LeaderCommitIndex = last.Index, last.Term, nil, last.Index
	n.next = &next
	if !running {
		c.tasks.Go(func() { c.notify(t, id, n) })
	}
}

// notify waits until the follower's latest entries are committed and sends the commit index, unless Raft already has.
func (c *commitNotifier) notify(t *clusterTransport, id raft.ServerID, n *commitNotice) {
	for pause := minCommitPoll; ; pause *= 2 {
		loop.Sleep(t.log.ctx, pause)
		r, address := c.pending(n, pause > maxCommitPoll)
		if r == nil {
			return
		}
		if !t.isCommitted(r) {
			continue
		}
		if err := t.NetworkTransport.AppendEntries(id, address, r, &raft.AppendEntriesResponse{}); err != nil {
			c.pending(n, true) // Raft resends it once the follower responds
			return
		}
		c.markSent(n, r)
		pause = minCommitPoll / 2
	}
}

// pending returns the request still to be sent, or nil if there is none or it is abandoned to Raft.
func (c *commitNotifier) pending(n *commitNotice, abandon bool) (*raft.AppendEntriesRequest, raft.ServerAddress) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if abandon || c.closed || n.acked >= n.next.LeaderCommitIndex {
		n.next = nil
	}
	return n.next, n.address
}

func (c *commitNotifier) markSent(n *commitNotice, r *raft.AppendEntriesRequest) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n.acked = max(n.acked, r.LeaderCommitIndex)
}

func (c *commitNotifier) close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.tasks.Wait()
}

// isCommitted reports whether the request's commit index has been reached. The term is read last: if it is unchanged,
// no other leader can have overwritten the entry.
func (t *clusterTransport) isCommitted(r *raft.AppendEntriesRequest) bool {
	local := t.log.streams.raft.Load()
	return local != nil && local.CommitIndex() >= r.LeaderCommitIndex && local.CurrentTerm() == r.Term
}
