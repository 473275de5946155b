package grouping

import (
	"cmp"
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// aggNode is a validated Aggregate node and the resources that all of its tables share.
type aggNode struct {
	rt         *operator.Runtime
	node       *fragment.Aggregate
	in         *operator.Pipe
	keyTypes   []schema.Type
	keys       *groupkey.Keys
	arguments  []int         // the input ordinals that the calls read, each once
	fields     []batch.Field // of the output
	inputs     []callInput
	hasFilters bool // some call has one
	specs      []aggregate.Spec
	stats      *operator.Counters
	demand     *Demand // nil: materialize every group

	firstKeys  []operator.OrderKey // by which firstGroups drops rows
	newLimit   NewLimit
	incomplete bool // it has done so, and demand.having selects the complete groups

	havingRows   int  // demand.having rejects every group with fewer rows
	mostFrequent bool // demand.top asks for the highest counts

	spillMu sync.Mutex
	spilled *aggSpill // set once anything has spilled
}

// callInput holds the input ordinals of a call's arguments (or state columns) and of its filter, -1 for none.
type callInput struct {
	args   []int
	filter int
	bit    int // of the filter
}

var aggregateNames = [...]string{
	fragment.Partial:  "Aggregate partial",
	fragment.Final:    "Aggregate final",
	fragment.Complete: "Aggregate",
}

// resolve checks the ordinals and finds every call's input columns.
func (a *aggNode) resolve(columns int) error {
	check := func(what string, c int) error {
		if c < 0 || c >= columns {
			return operator.ColumnError(what, c, columns)
		}
		return nil
	}
	for _, k := range a.node.Keys {
		if err := check("a group key", k); err != nil {
			return err
		}
		a.keyTypes = append(a.keyTypes, a.in.Fields[k].Type)
	}

	if w := a.node.Weight; w > 0 {
		if err := check("the weight of an aggregate", w-1); err != nil {
			return err
		}
		if err := a.checkWeights(); err != nil {
			return err
		}
	}

	next := len(a.node.Keys)
	for _, c := range a.node.Calls {
		a.specs = append(a.specs, c.Spec)
		in := callInput{args: c.Args, filter: c.Filter, bit: c.FilterBit}
		types, err := aggregate.StateTypes(c.Spec)
		if err != nil {
			return err
		}
		if a.node.Mode == fragment.Final {
			in = callInput{filter: -1}
			for range types {
				in.args = append(in.args, next)
				next++
			}
		} else if len(c.Args) != len(c.Spec.Args) {
			return errs.New(errs.Invalid, "bad-fragment", "aggregate %s takes %d columns, not %d",
				c.Spec.Name, len(c.Spec.Args), len(c.Args))
		}

		for _, arg := range in.args {
			if err := check("an aggregate", arg); err != nil {
				return err
			}
		}

		if in.filter >= columns {
			return operator.ColumnError("an aggregate's filter", in.filter, columns)
		}
		a.inputs, a.hasFilters = append(a.inputs, in), a.hasFilters || in.filter >= 0
		for _, c := range append([]int{in.filter}, in.args...) {
			if c >= 0 && !slices.Contains(a.arguments, c) {
				a.arguments = append(a.arguments, c)
			}
		}
	}
	return nil
}

// checkWeights rejects pre-aggregated rows for a final aggregation and for calls that must see every row.
func (a *aggNode) checkWeights() error {
	if a.node.Mode == fragment.Final || a.in.Fields[a.node.Weight-1].Type != schema.TypeInt64 {
		return errs.New(errs.Invalid, "bad-fragment", "the %s has no weights in column %d",
			aggregateNames[a.node.Mode], a.node.Weight-1)
	}
	for _, c := range a.node.Calls {
		if !aggregate.AcceptsWeights(c.Spec) {
			return errs.New(errs.Invalid, "bad-fragment", "aggregate %s takes no weights", c.Spec.Name)
		}
	}
	return nil
}

// isFinal reports whether the input consists of partial states.
func (a *aggNode) isFinal() bool { return a.node.Mode == fragment.Final }

// emitsState reports whether the output has the partial state of a call instead of its result.
func (a *aggNode) emitsState(call int) bool {
	return a.node.Mode == fragment.Partial && !a.node.Calls[call].Disjoint
}

// maySplitGroups reports whether the output may have several rows for one group.
func (a *aggNode) maySplitGroups() bool {
	isDisjoint := func(c fragment.AggregateCall) bool { return c.Disjoint }
	return a.node.Mode == fragment.Partial && !slices.ContainsFunc(a.node.Calls, isDisjoint)
}

func (a *aggNode) newState(spec aggregate.Spec) (accum.State, error) {
	debug := &a.rt.Env.Debug
	spec.NoEstimates, spec.NoSizeBands, spec.KeepRepeats = debug.NoEstimates, debug.NoSizeBands, debug.KeepRepeats
	st, err := aggregate.New(spec)
	if x, ok := st.(accum.Numberer); ok && a.rt.Env.Debug.NoNumbers {
		x.DisableNumbering()
	}
	return st, err
}

// maxScanRows returns an upper bound on the rows of the scan below n, or 0 if unknown.
func maxScanRows(n fragment.Node) (rows int64) {
	segments := scannedSegments(n)
	for i := range segments {
		rows += segments[i].Rows
	}
	return rows
}

// readsOneSource reports whether all deliveries in the scan below n have the same source.
func readsOneSource(n fragment.Node) bool {
	var first *schema.Part
	segments := scannedSegments(n)
	for i := range segments {
		for k := range segments[i].Parts {
			part := &segments[i].Parts[k]
			if first = cmp.Or(first, part); part.Source != first.Source {
				return false
			}
		}
	}
	return first != nil
}

// scannedSegments returns the segments of the scan below n, or nil if its rows come from another operator.
func scannedSegments(n fragment.Node) []schema.Segment {
	for {
		switch x := n.(type) {
		case *fragment.Filter:
			n = x.Input
		case *fragment.SetAside:
			n = x.Input
		case *fragment.Project:
			n = x.Input
		case *fragment.Scan:
			return x.Segments
		default:
			return nil
		}
	}
}

// rootSpill returns the top-level spill partitions, creating them on first use.
func (a *aggNode) rootSpill(first *aggTable) (_ *aggSpill, err error) {
	a.spillMu.Lock()
	defer a.spillMu.Unlock()
	if a.spilled == nil {
		a.spilled, err = newAggSpill(a.rt.Spill, a.stats, nil, first.spillBits())
	}
	return a.spilled, err
}

// workerBytes returns one worker's share of the grant, or 0 if it is unlimited.
func (a *aggNode) workerBytes() int64 { return a.rt.Grant.Limit() / int64(max(len(a.in.Workers), 1)) }
