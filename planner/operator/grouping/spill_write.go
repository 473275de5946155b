package grouping

import (
	"math/bits"
	"slices"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// spillGroups moves the table into the aggregation's spill partitions and leaves it empty.
func (t *aggTable) spillGroups() error {
	s, err := t.agg.rootSpill(t)
	if err != nil {
		return err
	}
	return t.spillTo(s)
}

func (t *aggTable) spillTo(s *aggSpill) error {
	defer t.release()
	if t.groups == 0 {
		return t.reset()
	}
	if t.frameBuf == nil {
		t.frameBuf = &spill.Buffer{}
	}

	parts := [][]int32{{0}}
	if t.keys != nil {
		parts = s.partition(t.agg.keys.Hashes(t.keys))
	}

	for p, groups := range parts {
		if err := t.spillPart(s, p, groups); err != nil {
			return err
		}
	}
	return t.reset()
}

// stateParts returns the number of frames to divide a state into. Writing a frame copies it several times.
func stateParts(bytes int64) int { return min(1<<bits.Len64(uint64(bytes/(2*frameBytes))), 32) }

func (t *aggTable) spillPart(s *aggSpill, p int, groups []int32) error {
	if len(groups) == 0 {
		return nil
	}
	parts := stateParts(t.memBytes() / int64(t.groups))
	if t.agg.rt.Env.Debug.SpillAlways && len(groups) == 1 { // as if the group were large
		parts = max(parts, 2)
	}
	for chunk := range slices.Chunk(groups, t.groupsPerBatch(len(groups), batch.MaxRows)) {
		for part := range parts {
			if err := t.agg.rt.Err(); err != nil {
				return err
			}
			cols, err := t.stateColumns(chunk, part, parts)
			if err != nil {
				return err
			}
			written, err := s.files[p].Write(&batch.Batch{Cols: cols, Len: len(chunk)}, t.frameBuf)
			if err != nil {
				return err
			}
			t.agg.stats.SpilledBytes.Add(written)
		}
	}
	return nil
}

// stateColumns returns the keys and part p of n of the states. An indivisible state goes entirely into part 0.
func (t *aggTable) stateColumns(groups []int32, p, n int) ([]*batch.Vector, error) {
	wayAggSpillParts.HitIf(n > 1)
	out := t.stateKeys(groups)
	for i := range t.states {
		cols, err := t.callState(i, groups, p, n)
		if err != nil {
			return nil, err
		}
		out = append(out, cols...)
	}
	return out, nil
}

func (t *aggTable) stateKeys(groups []int32) (out []*batch.Vector) {
	for i := range t.agg.keyTypes {
		v := t.keys.Emit(i, groups)
		if v.Enc != batch.Numbered { // identifiers travel as numbers
			v = v.Flatten()
		}
		out = append(out, v)
	}
	return out
}

// callState returns part p of n of one call's states.
func (t *aggTable) callState(call int, groups []int32, p, n int) ([]*batch.Vector, error) {
	types, err := aggregate.StateTypes(t.specs[call])
	if err != nil {
		return nil, err
	}

	var cols []*batch.Builder
	for _, typ := range types {
		cols = append(cols, batch.NewBuilder(typ, len(groups)))
	}

	if sp, ok := t.states[call].(accum.Divisible); ok && n > 1 {
		sp.AppendPart(cols, groups, p, n)
	} else if p == 0 {
		t.states[call].AppendState(cols, groups)
	} else if err := appendEmpty(t.specs[call], cols, len(groups)); err != nil {
		return nil, err
	}
	return operator.FinishAll(cols), nil
}

// appendEmpty appends the state of n empty groups.
func appendEmpty(spec aggregate.Spec, cols []*batch.Builder, n int) error {
	st, err := aggregate.New(spec)
	if err != nil {
		return err
	}
	st.Grow(1)
	st.AppendState(cols, make([]int32, n))
	return nil
}
