package grouping

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// aggTable holds the groups of one worker or one partition: their keys and one state per aggregate call. It is not safe
// for concurrent use.
type aggTable struct {
	agg         *aggNode
	keys        groupkey.Table // nil without key columns
	specs       []aggregate.Spec
	states      []accum.State
	layout      *groupkey.RowLayout // set if logged rows are flushed into this table
	part        int                 // the partition of those rows
	merge       bool                // input columns are states
	keyOrdinals []int
	inputs      []callInput
	groups      int
	stateGroups int
	growth      growth // by the rows aggregated without a log

	frameBuf      *spill.Buffer
	reserved      int64 // bytes reserved from the grant
	logBytes      int64 // size of the owning sink's logs, which share the reservation
	gids          []int32
	runs          []accum.Run
	sorter        accum.GroupSorter
	keyRuns       groupkey.Runs
	inRuns        bool // the last batch had runs of equal keys, which are cheaper to aggregate than to log
	repeats       accum.RepeatFilter
	rowsPerLookup int // in the last batch
	keyCols       []*batch.Vector
	argCols       []*batch.Vector
}

func (a *aggNode) newTable() (*aggTable, error) {
	t := &aggTable{agg: a, merge: a.isFinal(), keyOrdinals: a.node.Keys, inputs: a.inputs, specs: a.specs}
	return t, t.reset()
}

// newStateTable returns a table that reads the spill format: keys, then states.
func (a *aggNode) newStateTable() (*aggTable, error) {
	t := &aggTable{agg: a, merge: true, specs: a.specs}
	at := 0
	for range a.keyTypes {
		t.keyOrdinals = append(t.keyOrdinals, at)
		at++
	}

	for _, s := range a.specs {
		types, err := aggregate.StateTypes(s)
		if err != nil {
			return nil, err
		}
		in := callInput{filter: -1}
		for range types {
			in.args = append(in.args, at)
			at++
		}
		t.inputs = append(t.inputs, in)
	}
	return t, t.reset()
}

// reset empties the table.
func (t *aggTable) reset() error {
	t.states = t.states[:0]
	for _, spec := range t.specs {
		st, err := t.agg.newState(spec)
		if err != nil {
			return err
		}
		t.states = append(t.states, st)
	}

	t.groups, t.stateGroups, t.growth = 0, 0, growth{}
	switch {
	case t.layout != nil:
		t.keys = t.agg.keys.NewRowTable(t.layout, t.part)
	case len(t.agg.keyTypes) > 0:
		t.keys = t.agg.keys.NewTable()
	}
	return nil
}

func (t *aggTable) numGroups() int { return t.groups }

func (t *aggTable) growTo(n int) {
	t.groups = n
	t.growStates(n)
}

// growStates may create more groups than the table has keys for. They stay empty and are never emitted.
func (t *aggTable) growStates(n int) {
	if n <= t.stateGroups {
		return
	}
	t.stateGroups = n
	for _, st := range t.states {
		st.Grow(n)
	}
}

// absorb merges the listed groups of another table into this one.
func (t *aggTable) absorb(o *aggTable, from []int32) error {
	to := make([]int32, len(from))
	if t.keys != nil {
		t.keys = t.agg.keys.Absorb(t.keys, to, o.keys, from)
		t.growTo(t.keys.Len())
	} else if len(from) > 0 {
		t.growTo(1)
	}

	for i, st := range t.states {
		if err := st.Absorb(o.states[i], from, to); err != nil {
			return err
		}
	}
	return nil
}

func (t *aggTable) memBytes() int64 {
	n := int64(0)
	if t.keys != nil {
		n = t.keys.Bytes()
	}

	for _, st := range t.states {
		n += st.Bytes()
	}

	return n + t.logBytes
}

// tryFit is tryReserve, after shrinking the states if necessary.
func (t *aggTable) tryFit() bool { return t.tryReserve() || t.shrink() && t.tryReserve() }

// shrink compacts the states and reports whether any of them supports it.
func (t *aggTable) shrink() (supported bool) {
	for _, st := range t.states {
		if s, ok := st.(accum.Shrinker); ok {
			s.Shrink()
			supported = true
		}
	}
	return supported
}

// tryReserve tries to grow the reservation to the table's size. A small ungrouped aggregate always fits: it must not
// fail because the operators below it have exhausted the grant.
func (t *aggTable) tryReserve() bool {
	want := (t.memBytes() + operator.ReserveStep - 1) / operator.ReserveStep * operator.ReserveStep
	if t.keys == nil && want <= operator.ReserveStep {
		return true
	}
	return want <= t.reserved || t.reserve(want-t.reserved)
}

func (t *aggTable) reserve(n int64) bool {
	if !t.agg.rt.Reserve(t.agg.stats, n) {
		return false
	}
	t.reserved += n
	return true
}

// release returns the reservation. The table must have been reset, or not be used again.
func (t *aggTable) release() {
	t.agg.rt.Release(t.agg.stats, t.reserved)
	t.reserved = 0
}

// outputColumns returns the keys of the listed groups and their results or partial states. Unused keys are NULL.
func (t *aggTable) outputColumns(groups []int32) (out []*batch.Vector, err error) {
	if t.agg.node.Mode == fragment.Partial {
		return t.partialColumns(groups)
	}

	out = make([]*batch.Vector, len(t.agg.keyTypes)+len(t.states))
	for c := range out {
		if c < len(t.agg.keyTypes) && !t.agg.demand.needs(c) {
			out[c] = batch.NewConst(schema.NullValue(t.agg.keyTypes[c]), len(groups))
		} else if out[c], err = t.resultColumn(c, groups); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (t *aggTable) partialColumns(groups []int32) (out []*batch.Vector, err error) {
	out = t.stateKeys(groups)
	if t.agg.rt.Regrouped != fragment.Node(t.agg.node) { // joins and expressions need the texts
		for c := range out {
			out[c] = out[c].Flatten()
		}
	}

	for i := range t.states {
		cols := make([]*batch.Vector, 1)
		if t.agg.emitsState(i) {
			cols, err = t.callState(i, groups, 0, 1)
		} else {
			cols[0], err = t.resultColumn(len(t.agg.keyTypes)+i, groups)
		}
		if err != nil {
			return nil, err
		}
		out = append(out, cols...)
	}
	return out, nil
}

// resultColumn returns output column c, a key or a result, as a flat vector or a dictionary.
func (t *aggTable) resultColumn(c int, groups []int32) (*batch.Vector, error) {
	call := c - len(t.agg.keyTypes)
	if call < 0 {
		return t.keyColumn(c, groups), nil
	}
	b := batch.NewBuilder(t.specs[call].Result, len(groups))
	err := t.states[call].Result(b, groups)
	return b.Finish(), err
}

func (t *aggTable) keyColumn(c int, groups []int32) *batch.Vector {
	v := t.keys.Emit(c, groups)
	if v.Enc == batch.Dict && 2*len(groups) >= min(v.Dict.Values.Len, batch.MaxRows) {
		return v
	}
	return v.Flatten() // a few groups must not carry the values of all
}

// frameBytes is the target size of a batch of states.
const frameBytes = 4 << 20

// Large partial states are copied several times on their way, which is cheap while their batch fits the CPU's cache.
const stateBatchBytes, minStateRows = 256 << 10, 256

// groupsPerBatch returns how many of n groups go into one batch: fewer than limit if their states are large.
func (t *aggTable) groupsPerBatch(n, limit int) int {
	groupBytes := t.memBytes()/int64(max(t.groups, 1)) + 1
	if t.agg.node.Mode == fragment.Partial && groupBytes > stateBatchBytes/minStateRows {
		limit = min(limit, int(stateBatchBytes/groupBytes))
	}
	return max(1, min(n, limit, int(frameBytes/groupBytes)))
}

// mayLoad reports whether a table being read back may grow to the given size. A small table is always allowed, like the
// frame buffers; otherwise a worker would keep repartitioning while another holds the grant.
func (t *aggTable) mayLoad(bytes int64) bool {
	return bytes <= t.reserved || t.reserve(bytes-t.reserved) ||
		bytes <= min(max(t.agg.rt.Grant.Limit()/8, 4*operator.ReserveStep), frameBytes)
}
