package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// stateEvaluator computes any aggregate with accumulators. Consecutive rows with the same frame share one result.
type stateEvaluator struct {
	spec     *Spec
	args     []*batch.Vector
	f        frames
	stop     func() error
	out      *batch.Builder // a result per distinct frame
	resultOf []int32        // index into out, by row
	pending  frameBatch     // frames without a tree, of several partitions
	one      [1]accum.Run
	additive bool    // see accum.Additive
	chain    []int32 // scratch
}

func evalWithStates(s *Spec, args []*batch.Vector, f frames, b *Block, stop func() error) (*batch.Vector, error) {
	wayStates.Hit()
	w := &stateEvaluator{
		spec:     s,
		args:     args,
		f:        f,
		stop:     stop,
		out:      batch.NewBuilder(s.Result, b.Len),
		resultOf: make([]int32, b.Len),
		pending:  frameBatch{tree: &segmentTree{}, nodes: make([]levelInputs, 1)},
	}
	empty, err := w.newState(0)
	if err != nil {
		return nil, err
	}
	_, additive := empty.(accum.Additive)
	w.additive = additive && !s.StatesOnly

	err = b.eachPartition(func(lo, hi int) error {
		if err := stop(); err != nil {
			return err
		}
		return w.evalPartition(lo, hi)
	})
	if err == nil {
		err = w.flush(&w.pending)
	}
	if err != nil {
		return nil, err
	}
	return w.out.Finish().Gather(w.resultOf), nil
}

func (w *stateEvaluator) evalPartition(lo, hi int) error {
	p, last := w.f[0], hi-1
	grows, shrinks := p.lo[lo] == p.lo[last], p.hi[lo] == p.hi[last]
	if len(w.f) > 1 || hi-lo <= smallPartition || !grows && !shrinks || !p.onlyAdvances(lo, hi) {
		return w.evalSliding(lo, hi)
	}
	if count, _ := w.f.measure(lo, hi); w.additive && count*smallPartition > hi-lo { // a running state costs per call
		return w.evalSliding(lo, hi)
	}

	if err := w.flush(&w.pending); err != nil {
		return err
	}
	if grows {
		return w.evalGrowing(p, lo, hi)
	}
	return w.evalShrinking(p, lo, hi)
}

// smallPartition is the size up to which a running state costs more to set up than it saves.
const smallPartition = 16

func (w *stateEvaluator) newState(groups int) (accum.State, error) {
	st, err := aggregate.New(*w.spec.Aggregate)
	if err == nil {
		st.Grow(groups)
	}
	return st, err
}

// add adds rows lo to hi to group 0.
func (w *stateEvaluator) add(st accum.State, lo, hi int32) error {
	if lo >= hi {
		return nil
	}
	args := make([]*batch.Vector, len(w.args))
	for i, a := range w.args {
		args[i] = a.Slice(int(lo), int(hi))
	}
	w.one[0] = accum.Run{End: hi - lo}
	return st.Update(&accum.Rows{Len: int(hi - lo), Runs: w.one[:]}, args)
}

// evalGrowing handles frames that all start at the same row, with one running state.
func (w *stateEvaluator) evalGrowing(p span, lo, hi int) error {
	wayGrowing.HitIf(lo == 0)
	st, err := w.newState(1)
	if err != nil {
		return err
	}

	seen := p.lo[lo]
	for i := lo; i < hi; i++ {
		if w.f.changesAt(i, lo) {
			if err := w.add(st, seen, p.hi[i]); err != nil {
				return err
			}
			seen = max(seen, p.hi[i])
			if err := w.appendResult(st); err != nil {
				return err
			}
		}
		w.resultOf[i] = int32(w.out.Len() - 1)
	}
	return nil
}

// evalShrinking handles frames that all end at the same row, working backward.
func (w *stateEvaluator) evalShrinking(p span, lo, hi int) error {
	wayShrinking.HitIf(lo == 0)
	st, err := w.newState(1)
	if err != nil {
		return err
	}

	seen := p.hi[lo]
	for i := hi - 1; i >= lo; i-- {
		if i == hi-1 || w.f.changesAt(i+1, lo) {
			if err := w.add(st, p.lo[i], seen); err != nil {
				return err
			}
			seen = min(seen, p.lo[i])
			if err := w.appendResult(st); err != nil {
				return err
			}
		}
		w.resultOf[i] = int32(w.out.Len() - 1)
	}
	return nil
}

func (w *stateEvaluator) appendResult(st accum.State) error {
	if w.out.Len()%1024 == 0 {
		if err := w.stop(); err != nil {
			return err
		}
	}
	return st.Result(w.out, []int32{0})
}
