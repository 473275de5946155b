package scatter

import (
	"encoding/binary"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// startupCostBytes is the cost of involving another node in a query, expressed as bytes read.
const startupCostBytes = 4 << 20

// A node that was unreachable gets work only if no other node stores the segments. After avoidFor it is tried again,
// which costs a few failed calls if it is still down.
const (
	avoidFor         = 30 * time.Second
	avoidedCostBytes = 1 << 60
)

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
	avoided map[int]time.Time // until when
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
		return s.load[n] + s.penalty(n)
	}
	return s.load[n] + s.penalty(n) + startupCostBytes
}

func (s *scheduler) penalty(n int) int64 {
	if until, ok := s.avoided[n]; ok && time.Now().Before(until) {
		return avoidedCostBytes
	}
	return 0
}

func (s *scheduler) avoid(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.avoided == nil {
		s.avoided = map[int]time.Time{}
	}
	s.avoided[n] = time.Now().Add(avoidFor)
}

func (s *scheduler) isAvoided(n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.penalty(n) > 0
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
		if s.load[n]+s.penalty(n) < s.load[best]+s.penalty(best) {
			best = n
		}
	}
	s.load[best] += bytes
	return best
}
