package grouping

import (
	"math/bits"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
)

// aggSpill is the spilled part of an aggregation: files of keys and partial states, by the hash of the keys.
// Each partition is finished by itself. One that is still too large is divided by further bits, unless it has few
// groups: then its states are the problem, and finishLarge takes over.
type aggSpill struct {
	level      int
	used, bits int // of the hash, from the top: those of the levels above, and those that select a file
	files      []*spill.File
	next       atomic.Int64

	mu   sync.Mutex
	keys [][]uint32 // distinct key hashes in each partition, at most fewGroups+1
}

const (
	maxSpillLevel = 5 // five levels separate any keys that 25 bits of hash can
	maxSpillBits  = 11
	fewGroups     = 8
	// spillPartBytes is about the memory that goes to one partition at a time, and so keeps the frames large.
	spillPartBytes = 256 << 10
)

// spillBits chooses many partitions for a large aggregation, so that each is merged within the processor's cache.
func (t *aggTable) spillBits() int {
	held := t.memBytes() // its groups will go to all partitions
	if t.layout != nil && t.layout.Dense == nil {
		held = t.agg.stats.Reserved.Load() // the tables of a log are partitioned by the same hash already
	}
	return min(max(bits.Len64(uint64(held/spillPartBytes)), spill.FanoutBits), maxSpillBits)
}

// newAggSpill returns a spill of 1<<width partitions, which divide one of parent unless that is nil.
func newAggSpill(dir *spill.Dir, stats *operator.Counters, parent *aggSpill, width int) (_ *aggSpill, err error) {
	wayAggSpill.Hit()
	s := &aggSpill{bits: width, keys: make([][]uint32, 1<<width)}
	if parent != nil {
		wayAggSpillAgain.Hit()
		s.level, s.used = parent.level+1, parent.used+parent.bits
	}
	if s.files, err = dir.CreatePartitions("aggregate", width); err != nil {
		return nil, err
	}
	stats.SpilledFiles.Add(spill.Fanout)
	return s, nil
}

// partition lists groups by their file, given their hashes, which it overwrites. It also counts the files' keys.
func (s *aggSpill) partition(hashes []uint32) [][]int32 {
	s.mu.Lock()
	for g, hash := range hashes {
		p := hash << s.used >> (32 - s.bits)
		if len(s.keys[p]) <= fewGroups && !slices.Contains(s.keys[p], hash) {
			s.keys[p] = append(s.keys[p], hash)
		}
		hashes[g] = p
	}
	s.mu.Unlock()
	return listByPartition(hashes, len(s.files))
}
