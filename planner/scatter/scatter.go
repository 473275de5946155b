package scatter

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// Scatter runs plans. It is safe for concurrent use.
type Scatter struct {
	local      *Local
	cluster    Cluster
	log        *slog.Logger
	hedgeDelay time.Duration
	prefetch   func([]schema.Segment)
	running    atomic.Int64 // queries running entirely on this node

	mu       sync.Mutex
	assigned map[string]int64 // bytes currently assigned to each node by this coordinator
}

// Config configures a Scatter. Local is required.
type Config struct {
	Local   *Local  // runs stage 0; each query gets a child of its memory grant
	Cluster Cluster // runs the other stages; nil means that Local does
	// HedgeDelay is how long a small task may run before it is hedged, while there are no samples to compare it with.
	// The default is 2 s.
	HedgeDelay time.Duration
	// Prefetch receives the segments that this node lacks to run a small query locally. It must not block and may be
	// nil.
	Prefetch func([]schema.Segment)
	Logger   *slog.Logger // nil discards
}

// New returns a Scatter.
func New(c Config) *Scatter {
	if c.Cluster == nil {
		c.Cluster = singleNode{c.Local}
	}
	if c.HedgeDelay <= 0 {
		c.HedgeDelay = 2 * time.Second
	}
	if c.Prefetch == nil {
		c.Prefetch = func([]schema.Segment) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}

	return &Scatter{
		local:      c.Local,
		cluster:    c.Cluster,
		log:        c.Logger,
		hedgeDelay: c.HedgeDelay,
		prefetch:   c.Prefetch,
		assigned:   map[string]int64{},
	}
}

// Nodes returns the number of nodes currently available to a query.
func (s *Scatter) Nodes() int { return len(s.cluster.View().Nodes()) }

// ReadsOwnFiles reports whether tasks can run in this process, and so read files that only this node has.
func (s *Scatter) ReadsOwnFiles() bool {
	nodes := s.cluster.View().Nodes()
	return len(nodes) > 0 && nodes[0] == Transport(s.local)
}

// addLoad adjusts the bytes assigned to a node and returns the new total.
func (s *Scatter) addLoad(node string, bytes int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.assigned[node] += bytes
	now := s.assigned[node]
	if now == 0 {
		delete(s.assigned, node)
	}
	return now
}

// singleNode is the cluster of one node.
type singleNode struct{ local *Local }

func (a singleNode) View() View { return a }

func (a singleNode) Nodes() []Transport { return []Transport{a.local} }

func (singleNode) Holders(_ *schema.Segment, to []int) []int { return append(to, 0) }
