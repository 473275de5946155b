package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/subject"
)

// windowWeave adds calls to a window, which take a strand from other rows just as the statement's calls take values.
type windowWeave struct {
	*weaver
	node       *logical.Window
	aggregates []logical.Call  // the node's calls, with the tie-breakers that they will get; zero if no aggregate
	resultRows map[int]feeding // for the calls that pick by count from a whole partition

	input *logical.Project // it gains the arguments of the new calls
	calls []logical.WindowCall
	// later computes the value of each new strand, given the ordinal of the window's first call.
	later   []func(firstCall int) patient
	strands []strand
}

func (w *weaver) throughWindow(n *logical.Window, in woven) woven {
	width, patients := in.width(), in.patients(0)
	columns, added := w.Trace(n.Input), w.newWindowWeave(n, in.node)

	for i, s := range in.strands {
		byPatient := slices.ContainsFunc(n.Partition, func(c int) bool { return w.names(columns[c], s.who) })
		in.strands[i].feeds = slices.Concat(s.feeds, make([]bool, len(n.Calls)))
		for j, call := range n.Calls {
			w.Steps.Charge(strandSteps + width) // each of a chain of windows can double the strands
			args := call.Args[:len(call.Args)-call.Spec.Frame.Values()]
			in.strands[i].feeds[width+j] = s.feedsAny(args) || s.feedsAny(n.Partition)
			if byPatient || !s.feedsAny(args) || s.unnamed {
				continue
			}

			other := s
			other.feeds, other.who, other.own = make([]bool, width+len(n.Calls)), nil, false
			other.feeds[width+j], other.id, other.within = true, 0, nil
			if call.Spec.Aggregate == nil {
				added.shift(other, patients[i], call)
			} else {
				added.aggregate(other, patients[i], j)
			}
		}
	}

	out := n.WithInput(added.input)
	out.Calls = added.calls
	firstCall := len(added.input.Exprs)
	for _, value := range added.later {
		patients = append(patients, value(firstCall))
	}
	own := append(logical.Ordinals(0, width), logical.Ordinals(firstCall, len(n.Calls))...)
	return weaveOnto(logical.SelectColumns(out, own), slices.Concat(in.strands, added.strands), patients)
}

func (w *weaver) newWindowWeave(n *logical.Window, rows logical.Node) *windowWeave {
	ww := &windowWeave{weaver: w, node: n, calls: slices.Clone(n.Calls), resultRows: map[int]feeding{}}
	aggregates := make([]logical.Call, len(n.Calls))
	for i, call := range n.Calls {
		spec := call.Spec.Aggregate
		if spec == nil {
			continue
		}
		args := logical.SelectColumns(n.Input, call.Args[:len(spec.Args)]).Exprs
		aggregates[i] = logical.Call{Spec: *spec, Args: args}
		if picksByCount(*spec) && call.Spec.IsTotal(len(n.Order)) {
			partition := logical.SelectColumns(n.Input, n.Partition).Exprs
			rows, ww.resultRows[i] = rowsWithResult(rows, partition, aggregates[i])
		}
	}
	ww.aggregates, ww.input = logical.AlignCalls(aggregates, w.Steps), logical.Identity(rows)
	return ww
}

// aggregate is throughGroups for the frame of one of the window's calls.
func (ww *windowWeave) aggregate(s strand, p patient, at int) {
	like, call := ww.node.Calls[at], ww.aggregates[at]
	hasValues := keepsCells(call.Spec) && !ww.areCodes(ww.node.Input, columnsOf(valueArgs(call)))
	withResult, knowsResult := ww.resultRows[at]
	rows := ww.nonBlankRows(ww.node.Input, call)

	switch {
	case !hasValues:
		// The row has such a strand already. Following it through every plain total would double it with each.
		if s.framed && !omitsCurrentRow(like.Spec.Frame) && !ww.isGuarded(call) {
			return
		}
	case knowsResult:
		rows = withResult
	case listsCells(call.Spec), picksByCount(call.Spec): // nothing tells which row of a moving frame has its mode
		list := s
		list.listed = true
		ww.total(list, p, rows, like)
	default:
		rows = feeding{pick: &call}
	}
	ww.total(s, p, rows, like)
}

// isGuarded reports whether a condition chooses the rows that feed one of the window's calls.
func (ww *windowWeave) isGuarded(call logical.Call) bool {
	below, ok := ww.node.Input.(*logical.Project)
	return ok && slices.ContainsFunc(columnsOf(valueArgs(call)), func(c int) bool {
		guard, _ := logical.SplitGuard(below.Exprs[c])
		return guard != nil || len(ww.fillers(below.Input, below.Exprs[c])) > 0
	})
}

func omitsCurrentRow(f window.Frame) bool {
	isExcluded := f.Exclude != window.ExcludeNone && f.Exclude != window.ExcludeTies
	return f.Start.Kind > window.CurrentRow || f.End.Kind < window.CurrentRow || isExcluded
}

// shift follows LAG, FIRST_VALUE and their like to the row whose value they return.
func (ww *windowWeave) shift(s strand, p patient, like logical.WindowCall) {
	first := len(ww.calls)
	for _, text := range []expr.Expr{p.identifier, p.source} {
		if like.Spec.IgnoreNulls { // it must skip the same rows, and no others
			hasValue := compare("is not null", ww.input.Exprs[like.Args[0]])
			text = choose(hasValue, person.Coalesce(text, person.Constant(subject.Total)), nil)
		}
		ww.input.AddColumn(text, "carried")
		call := logical.WindowCall{Spec: like.Spec, Name: "carried"}
		call.Spec.Result = text.Type()
		call.Args = slices.Repeat([]int{len(ww.input.Exprs) - 1}, len(like.Args)-like.Spec.Frame.Values())
		ww.add(call, like)
	}
	ww.strands = append(ww.strands, s)
	ww.later = append(ww.later, func(firstCall int) patient {
		return patient{textColumn(firstCall + first), textColumn(firstCall + first + 1)}
	})
}

// total adds a strand with the only patient of some rows in the frame of a call.
func (ww *windowWeave) total(s strand, p patient, rows feeding, like logical.WindowCall) {
	first, calls := len(ww.calls), rows.extremes(p)
	for _, call := range calls {
		ww.add(windowCall(ww.input, call, like.Spec.Frame), like)
	}
	s.loose, s.grouped, s.framed = true, true, true
	ww.strands = append(ww.strands, s)
	ww.later = append(ww.later, func(firstCall int) patient {
		return rows.sole(s, logical.Ordinals(firstCall+first, len(calls)), false)
	})
}

// add appends a call, and gives it the bounds of another's frame.
func (ww *windowWeave) add(call, like logical.WindowCall) {
	call.Args = append(call.Args, like.Args[len(like.Args)-like.Spec.Frame.Values():]...)
	ww.calls = append(ww.calls, call)
}
