package grouping

import (
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
)

// logTables holds one table per partition, into which all workers flush their logs. Sharing the tables avoids a final
// merge and stores each key once.
type logTables struct {
	agg    *aggNode
	layout *groupkey.RowLayout
	bits   int // hash bits that select the partition
	parts  []sharedPart
}

type sharedPart struct {
	mu    sync.Mutex
	table *aggTable // nil until the first flush
}

func (a *aggNode) newLogTables(keyRange *groupkey.DenseRange, spans []int, bits int) *logTables {
	layout, _ := a.rowLayout(keyRange, spans)
	parts := 1 << bits
	if keyRange != nil {
		parts = keyRange.Partitions()
	}
	return &logTables{agg: a, layout: layout, bits: bits, parts: make([]sharedPart, parts)}
}

// newTable returns an empty table for partition p.
func (s *logTables) newTable(p int) (*aggTable, error) {
	t := &aggTable{
		part:        p,
		agg:         s.agg,
		merge:       s.agg.isFinal(),
		keyOrdinals: s.agg.node.Keys,
		inputs:      s.agg.inputs,
		specs:       s.agg.specs,
		layout:      s.layout,
	}
	return t, t.reset()
}

// spillTables spills the tables of all partitions.
func (s *logTables) spillTables(scratch *logScratch) error {
	for p := range s.parts {
		if err := s.spillPart(&s.parts[p], scratch); err != nil {
			return err
		}
	}
	return nil
}

func (s *logTables) spillPart(part *sharedPart, scratch *logScratch) error {
	part.mu.Lock()
	defer part.mu.Unlock()
	if part.table == nil || part.table.numGroups() == 0 {
		return nil
	}
	wayHashLogSpilled.HitIf(s.layout.Dense == nil)
	wayDenseLogSpilled.HitIf(s.layout.Dense != nil)
	part.table.frameBuf = &scratch.frame
	return part.table.spillGroups()
}

func (s *logTables) memBytes() int64 {
	n := int64(0)
	for p := range s.parts {
		if t := s.parts[p].table; t != nil {
			n += t.memBytes()
		}
	}
	return n
}

// rowLayout returns the layout for logging the aggregation's input, or false if it cannot be logged.
func (a *aggNode) rowLayout(keyRange *groupkey.DenseRange, spans []int) (*groupkey.RowLayout, bool) {
	var args []int
	for _, in := range a.inputs {
		for _, c := range append([]int{in.filter}, in.args...) {
			if c >= 0 && !slices.Contains(args, c) {
				args = append(args, c)
			}
		}
	}
	return groupkey.NewRowLayout(a.in.Fields, a.node.Keys, args, spans, keyRange)
}

// logScratch holds one goroutine's buffers for turning logged rows back into columns.
type logScratch struct {
	frame    spill.Buffer
	gids     []int32
	unpacker groupkey.RowUnpacker
}

func (h *logScratch) memBytes() int64 {
	return int64(4*cap(h.gids)) + h.frame.Bytes() + h.unpacker.Bytes()
}
