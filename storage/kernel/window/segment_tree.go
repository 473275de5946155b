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
	if w.totalFrameRows(lo, hi) <= treeRows*(hi-lo) {
		return w.addFrames(&w.pending, lo, hi)
	}

	if err := w.flush(&w.pending); err != nil {
		return err
	}
	levels, err := w.buildLevels(lo, hi)
	if err != nil {
		return err
	}
	p := &frameBatch{tree: &segmentTree{int32(lo), levels}, nodes: make([]levelInputs, len(levels)+1)}
	if err := w.addFrames(p, lo, hi); err != nil {
		return err
	}
	return w.flush(p)
}

// addFrames adds the distinct frames of a partition to p, which it flushes when full.
func (w *stateEvaluator) addFrames(p *frameBatch, lo, hi int) error {
	for i := lo; i < hi; i++ {
		if w.f.changesAt(i, lo) {
			if p.frames == slideFrames || p.rows > slideRows {
				if err := w.flush(p); err != nil {
					return err
				}
			}
			w.resultOf[i] = int32(w.out.Len() + p.frames)
			for _, s := range w.f {
				p.add(s.lo[i], s.hi[i])
			}
			p.frames++
			continue
		}
		w.resultOf[i] = w.resultOf[i-1]
	}
	return nil
}

// totalFrameRows returns the combined length of all distinct frames.
func (w *stateEvaluator) totalFrameRows(lo, hi int) (n int) {
	for i := lo; i < hi; i++ {
		if !w.f.changesAt(i, lo) {
			continue
		}
		for _, s := range w.f {
			n += int(s.hi[i] - s.lo[i])
		}
	}
	return n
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

// levelInputs lists the rows or nodes that frames need from one level, as runs by frame.
type levelInputs struct {
	indexes []int32
	runs    []accum.Run
}

// frameBatch collects the inputs of up to slideFrames frames: rows in nodes[0], and nodes of level k in nodes[k+1].
type frameBatch struct {
	tree   *segmentTree
	nodes  []levelInputs
	frames int
	rows   int
}

// add decomposes a span of the next frame. Each level supplies the unaligned edges, and the level above the rest.
func (p *frameBatch) add(lo, hi int32) {
	frame := int32(p.frames)
	if lo >= hi {
		return
	}
	if len(p.tree.levels) == 0 {
		p.addRange(0, lo, hi, frame)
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
			p.addRange(k, base+lo, base+hi, frame)
			return
		}
		p.addRange(k, base+lo, base+up*fanout, frame)
		p.addRange(k, base+down*fanout, base+hi, frame)
		lo, hi = up, down
	}
}

func (p *frameBatch) addRange(level int, lo, hi, frame int32) {
	if lo >= hi {
		return
	}
	n := &p.nodes[level]
	for k := lo; k < hi; k++ {
		n.indexes = append(n.indexes, k)
	}
	p.rows += int(hi - lo)
	n.runs = append(n.runs, accum.Run{End: int32(len(n.indexes)), Group: frame})
}

// flush appends the results of the batched frames and empties p.
func (w *stateEvaluator) flush(p *frameBatch) error {
	if p.frames == 0 {
		return nil
	}
	if err := w.stop(); err != nil {
		return err
	}

	st, err := w.newState(p.frames)
	if err != nil {
		return err
	}

	for k := range p.nodes {
		n := &p.nodes[k]
		if len(n.indexes) == 0 {
			continue
		}

		rows := accum.Rows{Len: len(n.indexes), Runs: n.runs}
		if k == 0 {
			err = st.Update(&rows, gather(w.args, n.indexes))
		} else {
			err = st.Merge(&rows, gather(p.tree.levels[k-1], n.indexes))
		}
		if err != nil {
			return err
		}
		n.indexes, n.runs = n.indexes[:0], n.runs[:0]
	}

	err = st.Result(w.out, accum.GroupIDs(p.frames))
	p.frames, p.rows = 0, 0
	return err
}

func gather(cols []*batch.Vector, rows []int32) []*batch.Vector {
	out := make([]*batch.Vector, len(cols))
	for i, c := range cols {
		out[i] = c.Gather(rows)
	}
	return out
}
