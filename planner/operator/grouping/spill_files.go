package grouping

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
)

// aggSpill is the spilled part of an aggregation: Fanout files of keys and partial states, by the hash of the keys.
// Each partition is finished by itself. One that is still too large is divided by further bits, unless it has few
// groups: then its states are the problem, and finishLarge takes over.
type aggSpill struct {
	level int
	files []*spill.File
	next  atomic.Int64

	mu   sync.Mutex
	keys [spill.Fanout][]uint32 // distinct key hashes in each partition, at most fewGroups+1
}

const (
	maxSpillLevel = 5 // five levels of five bits separate any keys that 25 bits of hash can
	fewGroups     = 8
)

func newAggSpill(dir *spill.Dir, stats *operator.Counters, level int) (*aggSpill, error) {
	wayAggSpill.Hit()
	wayAggSpillAgain.HitIf(level > 0)
	s := &aggSpill{level: level}
	for p := range spill.Fanout {
		f, err := dir.Create(fmt.Sprintf("aggregate-%d-%d", level, p))
		if err != nil {
			return nil, err
		}
		s.files = append(s.files, f)
	}
	stats.SpilledFiles.Add(spill.Fanout)
	return s, nil
}

// partition lists groups by their file, given their hashes, which it overwrites. It also counts the files' keys.
func (s *aggSpill) partition(hashes []uint32) [][]int32 {
	s.mu.Lock()
	for g, hash := range hashes {
		p := hash << (spill.FanoutBits * s.level) >> (32 - spill.FanoutBits)
		if len(s.keys[p]) <= fewGroups && !slices.Contains(s.keys[p], hash) {
			s.keys[p] = append(s.keys[p], hash)
		}
		hashes[g] = p
	}
	s.mu.Unlock()
	return listByPartition(hashes, spill.Fanout)
}
