package grouping

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// finishLarge computes a spilled partition of few groups whose states do not fit in memory. Small states are merged as
// usual. States that grow with the rows are diverted to a file each and finished one after another.
func (a *aggNode) finishLarge(partition *spill.File) (*aggTable, error) {
	t, err := a.newStateTable()
	if err != nil {
		return nil, err
	}
	t.frameBuf = &spill.Buffer{}
	for i, st := range t.states {
		if isDivisible(st) {
			if t.states[i], err = t.newStateFile(t.specs[i]); err != nil {
				return nil, err
			}
		}
	}

	err = a.eachFrame(partition, func(b *batch.Batch) error {
		if err := t.updateDirect(b); err != nil {
			return err
		}
		return t.requireAll()
	})

	for i, st := range t.states {
		if f, ok := st.(*stateFile); ok && err == nil {
			err = f.finish(&t.states[i])
		}
	}
	return t, err
}

func isDivisible(st accum.State) bool {
	_, ok := st.(accum.Divisible)
	return ok
}

// requireAll reserves the table's memory. On failure the error names the largest aggregate.
func (t *aggTable) requireAll() error {
	need, run := t.memBytes(), t.agg.rt
	if t.mayLoad(need) {
		return nil
	}
	if run.Require(t.agg.stats, need-t.reserved, t.reserved) {
		t.reserved = need
		return nil
	}

	what, largest := "the key of a group", need/int64(len(t.states)+1)
	for i, st := range t.states {
		if st.Bytes() >= largest {
			what, largest = strings.ToUpper(t.specs[i].Name)+" of a large group", st.Bytes()
		}
	}
	return run.MemoryExceeded(what, need, "aggregate fewer or shorter values")
}

// stateFile replaces a Divisible state of a table. Instead of merging partial states it writes them to a spill file, as
// rows of group ID and state.
type stateFile struct {
	accum.State // stays empty
	spec        aggregate.Spec
	table       *aggTable
	file        *spill.File
}

func (t *aggTable) newStateFile(spec aggregate.Spec) (f *stateFile, err error) {
	f = &stateFile{spec: spec, table: t}
	if f.State, err = f.emptyState(); err != nil {
		return nil, err
	}
	t.agg.stats.SpilledFiles.Add(1)
	f.file, err = t.agg.rt.Spill.Create("aggregate-" + spec.Name)
	return f, err
}

func (f *stateFile) emptyState() (accum.State, error) {
	st, err := f.table.agg.newState(f.spec)
	if err == nil {
		st.Grow(f.table.numGroups())
	}
	return st, err
}

// Merge writes partial states. Spilled frames have no selection.
func (f *stateFile) Merge(r *accum.Rows, state []*batch.Vector) error {
	groups, run := batch.NewBuilder(schema.TypeInt64, r.Len), 0
	for k := range r.Len {
		groups.Int64(int64(r.Group(k, &run)))
	}
	n, err := f.file.Write(&batch.Batch{Len: r.Len, Cols: []*batch.Vector{groups.Finish(), state[0]}}, f.table.frameBuf)
	f.table.agg.stats.SpilledBytes.Add(n)
	return err
}

// writePart writes part p of n of every group of a state.
func (f *stateFile) writePart(st accum.State, p, n int) error {
	groups, out := operator.AllRows(f.table.numGroups()), []*batch.Builder{batch.NewBuilder(schema.TypeBinary, 0)}
	st.(accum.Divisible).AppendPart(out, groups, p, n)
	return f.Merge(&accum.Rows{Len: len(groups), Groups: groups}, operator.FinishAll(out))
}

// mergeFrames merges the file into a state and offers it to consume after each frame. If consume returns true, the next
// frame starts a fresh state. read returns the last state.
func (f *stateFile) mergeFrames(consume func(accum.State) (bool, error)) (accum.State, error) {
	st, err := f.emptyState()
	if err != nil {
		return nil, err
	}

	err = f.table.agg.eachFrame(f.file, func(b *batch.Batch) error {
		rows := accum.Rows{Len: b.Len}
		for i := range b.Len {
			rows.Groups = append(rows.Groups, int32(b.Cols[0].Int64(i)))
		}
		if err := st.Merge(&rows, b.Cols[1:]); err != nil {
			return err
		}
		used, err := consume(st)
		if used && err == nil {
			st, err = f.emptyState()
		}
		return err
	})
	return st, err
}

// finish sets *result to a state that yields the results for the whole file.
func (f *stateFile) finish(result *accum.State) (err error) {
	if selector, ok := f.State.(accum.Selector); ok {
		waySpillSelection.Hit()
		defer f.file.Discard()
		*result, err = selector.Select(f.replay)
		return err
	}
	if aggregate.IsPercentile(f.spec) {
		return f.finishDistinctPercentile(result)
	}

	groups, first := operator.AllRows(f.table.numGroups()), true
	return f.collapse(0, 1, func(part accum.State) error {
		if first {
			*result, first = part, false
		} else if err := (*result).Absorb(part, groups, groups); err != nil {
			return err
		}
		return f.table.requireAll()
	})
}

func (f *stateFile) replay(visit func(accum.State)) error {
	_, err := f.mergeFrames(func(st accum.State) (bool, error) {
		visit(st)
		return true, nil
	})
	return err
}

// finishDistinctPercentile removes the duplicates into another file and selects from that.
func (f *stateFile) finishDistinctPercentile(result *accum.State) error {
	waySpillBoth.Hit()
	plain := f.spec
	plain.Distinct = false
	values, err := f.table.newStateFile(plain)
	if err != nil {
		return err
	}

	err = f.collapse(0, 1, func(part accum.State) (err error) {
		for p, n := 0, stateParts(part.Bytes()); p < n && err == nil; p++ {
			err = values.writePart(part, p, n)
		}
		return err
	})
	if err != nil {
		return err
	}
	return values.finish(result)
}

const (
	valueFanout   = 16
	maxValueParts = 1 << 24 // a part that is still too large then is a single value, which is in memory anyway
)

// collapse passes the sets in the file, which holds part p of n by value hash, to emit as collapsed states of disjoint
// values. A part that does not fit in memory is divided further.
func (f *stateFile) collapse(p, n int, emit func(accum.State) error) error {
	var parts []*stateFile
	divide := func(st accum.State) error {
		waySpillByValue.Hit()
		for i := range valueFanout {
			if i == len(parts) {
				part, err := f.table.newStateFile(f.spec)
				if err != nil {
					return err
				}
				parts = append(parts, part)
			}
			if err := parts[i].writePart(st, p*valueFanout+i, n*valueFanout); err != nil {
				return err
			}
		}
		return nil
	}

	last, err := f.mergeFrames(func(st accum.State) (bool, error) {
		if f.table.mayLoad(st.Bytes()) || n >= maxValueParts {
			return false, nil
		}
		return true, divide(st)
	})
	if f.file.Discard(); err != nil {
		return err
	}
	if parts == nil {
		if last, err = last.(accum.Splitter).Collapse(); err != nil {
			return err
		}
		return emit(last)
	}

	err = divide(last)
	for i := 0; i < len(parts) && err == nil; i++ {
		err = parts[i].collapse(p*valueFanout+i, n*valueFanout, emit)
	}
	return err
}

// eachFrame reads a spill file from its start.
func (a *aggNode) eachFrame(file *spill.File, f func(*batch.Batch) error) error {
	frames, err := file.Rewind()
	for err == nil {
		var b *batch.Batch
		if b, err = frames.Next(); b == nil {
			break
		}
		err = cmp.Or(f(b), a.rt.Err())
	}
	return err
}
