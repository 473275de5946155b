package operator

import (
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

var (
	waySpillByValue   = ways.Taken("aggregation spill: large group by value")
	waySpillSelection = ways.Taken("aggregation spill: percentile in passes")
	waySpillBoth      = ways.Merged("aggregation spill: percentile in passes", "large group by value")
)

// finishLarge computes a spilled partition of few groups whose states do not fit in memory. Small states are merged as
// usual. Those that grow with the rows are diverted to a file each and finished one after another.
func (a *aggregation) finishLarge(partition *spillFile) (*aggTable, error) {
	t, err := a.newStateTable()
	if err != nil {
		return nil, err
	}
	t.scratch = &frameBuffer{}
	for i, st := range t.states {
		if isDivisible(st) {
			if t.states[i], err = t.newStateFile(t.specs[i]); err != nil {
				return nil, err
			}
		}
	}

	err = a.eachFrame(partition, func(b *batch.Batch) error {
		if err := t.fold(b); err != nil {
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

func isDivisible(st aggregate.State) bool {
	_, ok := st.(aggregate.Divisible)
	return ok
}

// requireAll reserves what the table holds, or names its largest aggregate in the error.
func (t *aggTable) requireAll() error {
	need, run := t.bytes(), t.agg.run
	if t.mayLoad(need) {
		return nil
	}
	if run.require(t.agg.stats, need-t.reserved, t.reserved) {
		t.reserved = need
		return nil
	}
	what, largest := "the key of a group", need/int64(len(t.states)+1)
	for i, st := range t.states {
		if st.Bytes() >= largest {
			what, largest = strings.ToUpper(t.specs[i].Name)+" of a large group", st.Bytes()
		}
	}
	return run.memoryExceeded(what, need, "aggregate fewer or shorter values")
}

// stateFile stands in for a Divisible state of a table. It writes the partial states that it is given to a spill file,
// as rows of group number and state.
type stateFile struct {
	aggregate.State // stays empty
	spec            aggregate.Spec
	table           *aggTable
	file            *spillFile
}

func (t *aggTable) newStateFile(spec aggregate.Spec) (f *stateFile, err error) {
	f = &stateFile{spec: spec, table: t}
	if f.State, err = f.newState(); err != nil {
		return nil, err
	}
	t.agg.stats.files.Add(1)
	f.file, err = t.agg.run.spill.create("aggregate-" + spec.Name)
	return f, err
}

func (f *stateFile) newState() (aggregate.State, error) {
	st, err := f.table.agg.newState(f.spec)
	if err == nil {
		st.Grow(f.table.len())
	}
	return st, err
}

// Merge writes partial states. Spilled frames have no selection.
func (f *stateFile) Merge(r *aggregate.Rows, state []*batch.Vector) error {
	groups, run := batch.NewBuilder(schema.TypeInt64, r.Len), 0
	for k := range r.Len {
		groups.Int64(int64(r.Group(k, &run)))
	}
	n, err := f.file.write(&batch.Batch{Len: r.Len, Cols: []*batch.Vector{groups.Finish(), state[0]}}, f.table.scratch)
	f.table.agg.stats.spilled.Add(n)
	return err
}

// writePart writes part p of n of every group of a state.
func (f *stateFile) writePart(st aggregate.State, p, n int) error {
	groups, out := allGroups(f.table.len()), []*batch.Builder{batch.NewBuilder(schema.TypeBinary, 0)}
	st.(aggregate.Divisible).AppendPart(out, groups, p, n)
	return f.Merge(&aggregate.Rows{Len: len(groups), Groups: groups}, finishAll(out))
}

// read merges the file into states. Whenever consume reports that it has used one up, the next frame starts another.
// It returns the last state.
func (f *stateFile) read(consume func(aggregate.State) (bool, error)) (aggregate.State, error) {
	st, err := f.newState()
	if err != nil {
		return nil, err
	}
	err = f.table.agg.eachFrame(f.file, func(b *batch.Batch) error {
		rows := aggregate.Rows{Len: b.Len}
		for i := range b.Len {
			rows.Groups = append(rows.Groups, int32(b.Cols[0].Int64(i)))
		}
		if err := st.Merge(&rows, b.Cols[1:]); err != nil {
			return err
		}
		used, err := consume(st)
		if used && err == nil {
			st, err = f.newState()
		}
		return err
	})
	return st, err
}

// finish replaces a state of the table by one that gives the results of the file.
func (f *stateFile) finish(result *aggregate.State) (err error) {
	if selector, ok := f.State.(aggregate.Selector); ok {
		waySpillSelection.Hit()
		defer f.file.discard()
		*result, err = selector.Select(f.replay)
		return err
	}
	if aggregate.KeepsValues(f.spec) {
		return f.finishDistinctPercentile(result)
	}

	groups, first := allGroups(f.table.len()), true
	return f.collapse(0, 1, func(part aggregate.State) error {
		if first {
			*result, first = part, false
		} else if err := (*result).Absorb(part, groups, groups); err != nil {
			return err
		}
		return f.table.requireAll()
	})
}

func (f *stateFile) replay(visit func(aggregate.State)) error {
	_, err := f.read(func(st aggregate.State) (bool, error) {
		visit(st)
		return true, nil
	})
	return err
}

// finishDistinctPercentile removes the duplicates into another file and selects from that.
func (f *stateFile) finishDistinctPercentile(result *aggregate.State) error {
	waySpillBoth.Hit()
	plain := f.spec
	plain.Distinct = false
	values, err := f.table.newStateFile(plain)
	if err != nil {
		return err
	}
	err = f.collapse(0, 1, func(part aggregate.State) (err error) {
		for p, n := 0, statePieces(part.Bytes()); p < n && err == nil; p++ {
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

// collapse hands the sets in the file, which are part p of n by the hash of the values, to emit as collapsed states of
// disjoint values. What does not fit is divided further.
func (f *stateFile) collapse(p, n int, emit func(aggregate.State) error) error {
	var parts []*stateFile
	divide := func(st aggregate.State) error {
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

	last, err := f.read(func(st aggregate.State) (bool, error) {
		if f.table.mayLoad(st.Bytes()) || n >= maxValueParts {
			return false, nil
		}
		return true, divide(st)
	})
	if f.file.discard(); err != nil {
		return err
	}
	if parts == nil {
		if last, err = last.(aggregate.Splitter).Collapse(); err != nil {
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
