package grouping

import (
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/operator/groupkey"
)

// logTables holds one table per partition, into which all workers flush their logs. Sharing the tables avoids a final
// merge and stores each key once.
type logTables struct {
	agg     *aggNode
	layout  *groupkey.RowLayout
	columns []int // the input ordinals of the layout's columns
	shift   uint  // turns the first word of a row into its partition
	parts   []sharedPart
}

type sharedPart struct {
	mu    sync.Mutex
	table *aggTable // nil until the first flush
}

// newLogTables partitions by that many bits of the hash, unless the layout is dense.
func (a *aggNode) newLogTables(layout *groupkey.RowLayout, bits int) *logTables {
	s := &logTables{agg: a, layout: layout}
	if r := layout.Dense; r != nil {
		s.columns, s.shift, s.parts = a.arguments, 32+r.Bits, make([]sharedPart, r.Partitions())
	} else {
		s.columns = slices.Concat(a.node.Keys, a.arguments)
		s.shift, s.parts = uint(64-bits), make([]sharedPart, 1<<bits)
	}
	return s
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
