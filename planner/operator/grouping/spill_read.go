package grouping

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
)

// spillCursor is one worker's position in the spilled partitions.
type spillCursor struct {
	agg     *aggNode
	nested  []*aggSpill // repartitioned spills, innermost last
	loading *partitionLoad
	spare   groupkey.Table // of the previous partition, which has been emitted
}

// nextTable returns the table of the next nonempty partition, or nil when none is left.
func (c *spillCursor) nextTable(ctx context.Context) (*aggTable, error) {
	for {
		if c.loading == nil {
			if err := c.openNext(); err != nil || c.loading == nil {
				return nil, cmp.Or(err, ctx.Err())
			}
		}

		t, err := c.loadTable()
		if err != nil || t.numGroups() > 0 {
			return t, err
		}
		t.release()
	}
}

// openNext sets c.loading to the next partition, if any, starting with the innermost nested spill.
func (c *spillCursor) openNext() error {
	for {
		from := c.agg.spilled
		if n := len(c.nested); n > 0 {
			from = c.nested[n-1]
		}
		if p := int(from.next.Add(1)) - 1; p < len(from.files) {
			frames, err := from.files[p].Rewind()
			c.loading = &partitionLoad{from: from, part: p, frames: frames}
			return err
		}
		if from == c.agg.spilled {
			return nil
		}
		c.nested = c.nested[:len(c.nested)-1]
	}
}

// partitionLoad is a spilled partition that a worker is reading back.
type partitionLoad struct {
	from   *aggSpill
	part   int
	frames *spill.Reader
}

// loadTable returns a table to emit, which is empty when the partition went into a nested spill.
func (c *spillCursor) loadTable() (*aggTable, error) {
	a, l := c.agg, c.loading
	file := l.from.files[l.part]
	t, err := a.newStateTable()
	if err != nil {
		return nil, err
	}
	if len(l.from.keys[l.part]) > fewGroups { // hashing them has chosen their layout
		t.keys = a.keys.ReusedTable(c.spare, nil)
	}
	c.spare = nil
	full, err := l.fill(t)
	if err != nil {
		return nil, err
	}

	keys, divisible := len(l.from.keys[l.part]), slices.ContainsFunc(t.states, isDivisible)
	large := keys <= 1 || keys <= fewGroups && divisible || l.from.level+1 >= maxSpillLevel
	if full && large && divisible && a.maySplitGroups() {
		wayAggSpillForward.Hit()
		return t, nil // the final aggregation merges the rest of these groups
	}

	c.loading = nil
	defer file.Discard()
	switch {
	case !full:
		if t.memBytes() <= a.workerBytes()/4 { // or its memory alone might make the next table full
			c.spare = t.keys
		}
		return t, nil
	case large:
		t.release()
		return a.finishLarge(file)
	}
	deeper, err := l.repartition(t)
	c.nested = append(c.nested, deeper)
	return t, err
}

// repartition moves a full table and the rest of the partition into a nested spill.
func (l *partitionLoad) repartition(t *aggTable) (*aggSpill, error) {
	deeper, err := newAggSpill(t.agg.rt.Spill, t.agg.stats, l.from, spill.FanoutBits)
	for err == nil && t.numGroups() > 0 {
		if err = t.spillTo(deeper); err == nil {
			_, err = l.fill(t)
		}
	}
	return deeper, err
}

// fill merges frames into a table until they end or the table is full.
func (l *partitionLoad) fill(t *aggTable) (full bool, err error) {
	for t.numGroups() == 0 || t.mayLoad(t.memBytes()) || t.shrink() && t.mayLoad(t.memBytes()) {
		if err := t.agg.rt.Err(); err != nil {
			return false, err
		}
		b, err := l.frames.NextEncoded()
		if b == nil || err != nil {
			return false, err
		}
		if err := t.updateDirect(b); err != nil {
			return false, err
		}
	}
	return true, nil
}
