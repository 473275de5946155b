package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

const (
	fanout = 16
	// treeRows is the mean frame length above which a partition gets a segment tree.
	treeRows = 4 * fanout
	// chainTreeRows is treeRows for chains, in which up to slideFrames frames share their rows.
	chainTreeRows = 4 * slideFrames
	// slideFrames and slideRows bound the frames, and their rows, in one frameBatch.
	slideFrames = 1024
	slideRows   = 1 << 16
)

// segmentTree holds partial states for a partition. Each state in levels[k] covers fanout^(k+1) rows; leftover rows at
// the end of a level have none.
//
// For example, the frame [10, 70) combines rows 10 to 15, states 1 to 3 of level 0, and rows 64 to 69.
type segmentTree struct {
	lo     int32 // first row
	levels [][]*batch.Vector
}

// evalSliding handles arbitrary frames, each as tree nodes plus single rows at its edges.
func (w *stateEvaluator) evalSliding(lo, hi int) error {
	waySliding.HitIf(lo == 0)
	count, rows := w.f.measure(lo, hi)
	add, longest := w.addFrames, treeRows
	if w.additive && len(w.f) == 1 && rows > minChainRows*count {
		add, longest = w.addChains, chainTreeRows
	}
	if rows <= longest*(hi-lo) {
		return add(&w.pending, lo, hi)
	}

	if err := w.flush(&w.pending); err != nil {
		return err
	}
	levels, err := w.buildLevels(lo, hi)
	if err != nil {
		return err
	}
	p := &frameBatch{tree: &segmentTree{int32(lo), levels}, nodes: make([]levelInputs, len(levels)+1)}
	if err := add(p, lo, hi); err != nil {
		return err
	}
	return w.flush(p)
}

// addFrames adds the distinct frames of a partition to p, which it flushes when full.
func (w *stateEvaluator) addFrames(p *frameBatch, lo, hi int) error {
	for i := lo; i < hi; i++ {
		if w.f.changesAt(i, lo) {
			if err := w.flushIfFull(p); err != nil {
				return err
			}
			w.resultOf[i] = int32(w.out.Len() + len(p.results))
			for _, s := range w.f {
				p.add(p.groups, s.lo[i], s.hi[i])
			}
			p.results = append(p.results, p.groups)
			p.groups++
			continue
		}
		w.resultOf[i] = w.resultOf[i-1]
	}
	return nil
}

// buildLevels builds the segment tree bottom-up.
func (w *stateEvaluator) buildLevels(lo, hi int) (out [][]*batch.Vector, err error) {
	wayTree.Hit()
	types, err := aggregate.StateTypes(*w.spec.Aggregate)
	if err != nil {
		return nil, err
	}

	for n := (hi - lo) / fanout; n > 0; n /= fanout {
		if err := w.stop(); err != nil {
			return nil, err
		}

		st, err := w.newState(n)
		if err != nil {
			return nil, err
		}

		rows := accum.Rows{Len: n * fanout, Runs: make([]accum.Run, n)}
		for i := range rows.Runs {
			rows.Runs[i] = accum.Run{End: int32((i + 1) * fanout), Group: int32(i)}
		}

		if len(out) == 0 {
			err = st.Update(&rows, sliceColumns(w.args, lo, lo+rows.Len))
		} else {
			err = st.Merge(&rows, sliceColumns(out[len(out)-1], 0, rows.Len))
		}
		if err != nil {
			return nil, err
		}

		var cols []*batch.Builder
		for _, t := range types {
			cols = append(cols, batch.NewBuilder(t, n))
		}

		st.AppendState(cols, accum.GroupIDs(n))
		var level []*batch.Vector
		for _, c := range cols {
			level = append(level, c.Finish())
		}
		out = append(out, level)
	}
	return out, nil
}

func sliceColumns(cols []*batch.Vector, lo, hi int) []*batch.Vector {
	out := make([]*batch.Vector, len(cols))
	for i, c := range cols {
		out[i] = c.Slice(lo, hi)
	}
	return out
}

// levelInputs lists the rows or nodes that frames need from one level, as runs by group.
type levelInputs struct {
	indexes []int32
	runs    []accum.Run
	groups  []int32 // scratch
}

// minRunRows is the mean length of runs from which sums are faster by run than by row.
const minRunRows = 16

// rows assigns the inputs to their groups.
func (n *levelInputs) rows(additive bool) *accum.Rows {
	if !additive || len(n.indexes) >= minRunRows*len(n.runs) {
		return &accum.Rows{Len: len(n.indexes), Runs: n.runs}
	}
	n.groups = n.groups[:0]
	for _, run := range n.runs {
		for len(n.groups) < int(run.End) {
			n.groups = append(n.groups, run.Group)
		}
	}
	return &accum.Rows{Len: len(n.indexes), Groups: n.groups}
}

// frameBatch collects the inputs of about slideFrames frames: rows in nodes[0], and nodes of level k in nodes[k+1].
type frameBatch struct {
	tree     *segmentTree
	nodes    []levelInputs
	from, to []int32 // see link
	results  []int32 // the group of each frame
	groups   int32
	rows     int
}

// add adds rows to a group. Each level supplies the unaligned edges, and the level above the rest.
func (p *frameBatch) add(group, lo, hi int32) {
	if lo >= hi {
		return
	}
	if len(p.tree.levels) == 0 {
		p.addRange(0, lo, hi, group)
		return
	}

	lo, hi = lo-p.tree.lo, hi-p.tree.lo
	for k := range p.nodes {
		base := int32(0)
		if k == 0 {
			base = p.tree.lo
		}
		up, down := (lo+fanout-1)/fanout, hi/fanout
		if k == len(p.tree.levels) || up >= down {
			p.addRange(k, base+lo, base+hi, group)
			return
		}
		p.addRange(k, base+lo, base+up*fanout, group)
		p.addRange(k, base+down*fanout, base+hi, group)
		lo, hi = up, down
	}
}

func (p *frameBatch) addRange(level int, lo, hi, group int32) {
	if lo >= hi {
		return
	}
	n := &p.nodes[level]
	for k := lo; k < hi; k++ {
		n.indexes = append(n.indexes, k)
	}
	p.rows += int(hi - lo)
	n.runs = append(n.runs, accum.Run{End: int32(len(n.indexes)), Group: group})
}

func (w *stateEvaluator) flushIfFull(p *frameBatch) error {
	if len(p.results) < slideFrames && p.rows <= slideRows {
		return nil
	}
	return w.flush(p)
}

// flush appends the results of the batched frames and empties p.
func (w *stateEvaluator) flush(p *frameBatch) error {
	if len(p.results) == 0 {
		return nil
	}
	if err := w.stop(); err != nil {
		return err
	}

	st, err := w.newState(int(p.groups))
	if err != nil {
		return err
	}

	for k := range p.nodes {
		n := &p.nodes[k]
		if len(n.indexes) == 0 {
			continue
		}

		if rows := n.rows(w.additive); k == 0 {
			err = st.Update(rows, gather(w.args, n.indexes))
		} else {
			err = st.Merge(rows, gather(p.tree.levels[k-1], n.indexes))
		}
		if err != nil {
			return err
		}
		n.indexes, n.runs = n.indexes[:0], n.runs[:0]
	}

	if len(p.from) > 0 {
		if err := st.Absorb(st, p.from, p.to); err != nil {
			return err
		}
	}
	err = st.Result(w.out, p.results)
	p.from, p.to, p.results, p.groups, p.rows = p.from[:0], p.to[:0], p.results[:0], 0, 0
	return err
}

func gather(cols []*batch.Vector, rows []int32) []*batch.Vector {
	out := make([]*batch.Vector, len(cols))
	for i, c := range cols {
		out[i] = c.Gather(rows)
	}
	return out
}
