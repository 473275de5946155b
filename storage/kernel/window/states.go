package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// states computes any aggregate by its states. Rows that follow each other and see the same frame share one result.
type states struct {
	spec *Spec
	args []*batch.Vector
	f    frames
	stop func() error
	out  *batch.Builder // a result per distinct frame
	of   []int32        // the distinct frame of every row
	one  [1]aggregate.Run
}

func byStates(s *Spec, args []*batch.Vector, f frames, b *Block, stop func() error) (*batch.Vector, error) {
	wayStates.Hit()
	w := &states{spec: s, args: args, f: f, stop: stop, out: batch.NewBuilder(s.Result, b.Len), of: make([]int32, b.Len)}
	err := b.each(func(lo, hi int) error {
		if err := stop(); err != nil {
			return err
		}
		switch p, last := f[0], hi-1; {
		case len(f) > 1:
			return w.sliding(lo, hi)
		case p.lo[lo] == p.lo[last]:
			return w.growing(p, lo, hi)
		case p.hi[lo] == p.hi[last]:
			return w.shrinking(p, lo, hi)
		}
		return w.sliding(lo, hi)
	})
	if err != nil {
		return nil, err
	}
	return w.out.Finish().Gather(w.of), nil
}

func (w *states) new(groups int) (aggregate.State, error) {
	st, err := aggregate.New(*w.spec.Aggregate)
	if err == nil {
		st.Grow(groups)
	}
	return st, err
}

// add folds rows lo to hi into group 0.
func (w *states) add(st aggregate.State, lo, hi int32) error {
	if lo >= hi {
		return nil
	}
	args := make([]*batch.Vector, len(w.args))
	for i, a := range w.args {
		args[i] = a.Slice(int(lo), int(hi))
	}
	w.one[0] = aggregate.Run{End: hi - lo}
	return st.Update(&aggregate.Rows{Len: int(hi - lo), Runs: w.one[:]}, args)
}

// growing is for frames that all start at the same row: one state takes in what each has more than the one before.
func (w *states) growing(p span, lo, hi int) error {
	wayGrowing.HitIf(lo == 0)
	st, err := w.new(1)
	if err != nil {
		return err
	}
	seen := p.lo[lo]
	for i := lo; i < hi; i++ {
		if w.f.fresh(i, lo) {
			if err := w.add(st, seen, p.hi[i]); err != nil {
				return err
			}
			seen = max(seen, p.hi[i])
			if err := w.result(st); err != nil {
				return err
			}
		}
		w.of[i] = int32(w.out.Len() - 1)
	}
	return nil
}

// shrinking is for frames that all end at the same row: from the last row to the first.
func (w *states) shrinking(p span, lo, hi int) error {
	wayShrinking.HitIf(lo == 0)
	st, err := w.new(1)
	if err != nil {
		return err
	}
	seen := p.hi[lo]
	for i := hi - 1; i >= lo; i-- {
		if i == hi-1 || w.f.fresh(i+1, lo) {
			if err := w.add(st, p.lo[i], seen); err != nil {
				return err
			}
			seen = min(seen, p.lo[i])
			if err := w.result(st); err != nil {
				return err
			}
		}
		w.of[i] = int32(w.out.Len() - 1)
	}
	return nil
}

func (w *states) result(st aggregate.State) error {
	if w.out.Len()%1024 == 0 {
		if err := w.stop(); err != nil {
			return err
		}
	}
	return st.Result(w.out, []int32{0})
}
