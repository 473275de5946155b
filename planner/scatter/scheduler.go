package scatter

import (
	"encoding/binary"
	"sync"

	"github.com/assaydb/assay/storage/schema"
)

// startupCostBytes is the cost of involving another node in a query, expressed as bytes read.
const startupCostBytes = 4 << 20

// scheduler assigns each segment to the least loaded node that stores it.
//
// Suppose that the coordinator and one peer both store a table of 1 MiB segments. The peer starts with a handicap of
// startupCostBytes, so the first four or five segments stay local. After that the peer catches up and the two
// alternate.
type scheduler struct {
	view View

	mu      sync.Mutex
	load    []int64
	used    []bool
	holders []int
}

func (s *scheduler) storesSegment(seg *schema.Segment, node int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holders = s.view.Holders(seg, s.holders[:0])
	for _, n := range s.holders {
		if n == node {
			return true
		}
	}
	return false
}

func (s *scheduler) assignSegment(seg *schema.Segment, bytes int64) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holders = s.view.Holders(seg, s.holders[:0])
	if len(s.holders) == 0 {
		// No node has it. Choose by segment ID, so that the next query finds it cached.
		h := binary.LittleEndian.Uint64(seg.ID[8:])
		n := uint64(len(s.load))
		s.holders = append(s.holders, int(h%n), int(h/n%n))
	}

	best := s.holders[0]
	for _, n := range s.holders[1:] {
		if s.cost(n) < s.cost(best) {
			best = n
		}
	}

	s.used[best] = true
	s.load[best] += bytes
	return best
}

func (s *scheduler) cost(n int) int64 {
	if n == 0 || s.used[n] {
		return s.load[n]
	}
	return s.load[n] + startupCostBytes
}

// release subtracts a finished task from a node's load. A slow node thus gets less of the remaining work.
func (s *scheduler) release(n int, bytes int64) { s.charge(n, -bytes) }

func (s *scheduler) charge(n int, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.load[n] += bytes
}

// assignAnywhere assigns work without locality to the least loaded node.
func (s *scheduler) assignAnywhere(bytes int64) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	best := 0
	for n := range s.load {
		if s.load[n] < s.load[best] {
			best = n
		}
	}
	s.load[best] += bytes
	return best
}
