package lineage

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/subject"
)

// A group of many patients can have a cell that stems from one. So each aggregate is judged by the rows that feed it:
//
//	COUNT(*)                                all rows of the group
//	AVG(CASE WHEN test = 'ZN' THEN x END)   the rows whose argument is neither NULL nor a constant of the CASE
//	MAX(x), ARG_MAX(note, x)                the row that is picked, and those that are equal to it
//	MODE(x), PERCENTILE_DISC(x, 0.9)        the rows that have the result

// feeding selects the rows that feed an aggregate. The zero value selects all.
type feeding struct {
	condition expr.Expr     // holds in those rows
	pick      *logical.Call // returns the value of one of them; its ties are aligned with its neighbours'
}

// addedCall names the calls that this package adds to a plan.
const addedCall = "carried"

// nobodyPicked stands for NULL in the argument of ARG_MIN and ARG_MAX, which would pass on to the next best row.
const nobodyPicked = "\x00"

// returnsCell reports whether an aggregate returns one of its arguments' values.
func returnsCell(spec aggregate.Spec) bool {
	picks := []string{"min", "max", "any_value", "arg_min", "arg_max", "mode", "percentile_disc"}
	return slices.Contains(picks, spec.Name)
}

// picksByCount reports whether an aggregate returns a cell that it chooses by counting the others, so that one pass
// cannot tell whose that is. The percentiles at either end are the least and the greatest value.
func picksByCount(spec aggregate.Spec) bool {
	if spec.Name == "percentile_cont" {
		isAt := func(end string) bool { return trimFraction(spec.Params[0].String()) == end }
		return isAt("0") || isAt("1")
	}
	return spec.Name == "mode" || spec.Name == "percentile_disc"
}

// trimFraction turns 1.00 into 1.
func trimFraction(number string) string {
	if whole, fraction, _ := strings.Cut(number, "."); strings.Trim(fraction, "0") == "" {
		return whole
	}
	return number
}

// listsCells reports whether an aggregate keeps every value. JSON_ARRAYAGG and its like are built on GROUP_CONCAT.
func listsCells(spec aggregate.Spec) bool {
	return spec.Name == "group_concat" || spec.Name == "histogram"
}

// keepsCells reports whether the result of an aggregate has single values of its arguments.
func keepsCells(spec aggregate.Spec) bool {
	return returnsCell(spec) || picksByCount(spec) || listsCells(spec)
}

// valueArgs returns the arguments of a call without its sort keys.
func valueArgs(call logical.Call) []expr.Expr { return call.Args[:len(call.Args)-len(call.Spec.Order)] }

func columnsOf(list []expr.Expr) (columns []int) {
	for _, e := range list {
		columns = append(columns, expr.Columns(e)...)
	}
	return columns
}

// nonBlankRows selects the rows of a plan in which no argument of a call is NULL or a filler.
func (w *weaver) nonBlankRows(input logical.Node, call logical.Call) feeding {
	var terms []expr.Expr
	for _, arg := range valueArgs(call) {
		if len(expr.Columns(arg)) == 0 {
			continue
		}
		terms = append(terms, compare("is not null", arg))
		for _, filler := range w.fillers(input, arg) {
			areComparable := filler.Type == arg.Type() || filler.Type.IsNumeric() && arg.Type().IsNumeric()
			differs, err := expr.NewCall("<>", arg, &expr.Literal{Value: filler})
			if areComparable && err == nil {
				terms = append(terms, differs)
			}
		}
	}
	return feeding{condition: logical.And(terms...)}
}

// rowsWithResult returns a plan that gains the result of a call for each row's partition, and selects the rows whose
// argument equals it.
func rowsWithResult(rows logical.Node, partition []expr.Expr, call logical.Call) (logical.Node, feeding) {
	below := logical.Identity(rows)
	width := len(below.Exprs)
	whole := window.Frame{
		Unit:  window.ByRows,
		Start: window.Bound{Kind: window.UnboundedPreceding}, End: window.Bound{Kind: window.UnboundedFollowing},
	}
	total := &logical.Window{Input: below, Partition: asColumns(below, partition)}
	total.Calls = []logical.WindowCall{windowCall(below, call, whole)}

	wider := logical.SelectColumns(total, append(logical.Ordinals(0, width), len(below.Exprs)))
	isResult, err := expr.NewCall("=", call.Args[0], lastColumn(wider))
	if err != nil {
		panic("BUG: lineage: " + err.Error())
	}
	return wider, feeding{condition: isResult}
}

// asColumns returns the ordinals of some expressions in a projection that begins with its input's columns. It appends
// those that are computed.
func asColumns(p *logical.Project, list []expr.Expr) (ordinals []int) {
	for _, e := range list {
		if column, ok := e.(*expr.Column); ok {
			ordinals = append(ordinals, column.Index)
			continue
		}
		ordinals = append(ordinals, len(p.Exprs))
		p.AddColumn(e, "carried")
	}
	return ordinals
}

// windowCall returns an aggregate as a window function over a projection, which gains its arguments.
func windowCall(input *logical.Project, call logical.Call, frame window.Frame) logical.WindowCall {
	spec := window.Spec{Name: call.Spec.Name, Aggregate: &call.Spec, Frame: frame, Result: call.Spec.Result}
	return logical.WindowCall{Spec: spec, Args: asColumns(input, call.Args), Name: addedCall}
}

// extremes returns the calls for the least and the greatest identifier of the selected rows, and then for their least
// and greatest source.
func (f feeding) extremes(p patient) (calls []logical.Call) {
	for _, text := range []expr.Expr{p.identifier, p.source} {
		if f.pick != nil {
			calls = append(calls, pickAgain(*f.pick, text, false), pickAgain(*f.pick, text, true))
			continue
		}
		if f.condition != nil {
			text = choose(f.condition, text, nil)
		}
		calls = append(calls, extreme("min", text), extreme("max", text))
	}
	return calls
}

// sole is soleOf for the results of extremes, which have some ordinals.
func (f feeding) sole(s strand, ordinals []int, byPatient bool) patient {
	var ends []expr.Expr
	for _, ordinal := range ordinals {
		end := textColumn(ordinal)
		if f.pick != nil {
			end = choose(compare("<>", end, person.Constant(nobodyPicked)), end, nil)
		}
		ends = append(ends, end)
	}
	return soleOf(s, ends, byPatient)
}

// pickAgain returns the call that takes a text from the row that another call picks. Among the rows that would give
// that call the same result, it takes the least or the greatest text:
//
//	ARG_MAX(note, value)  becomes  ARG_MAX(text, value ORDER BY note, text)
func pickAgain(call logical.Call, text expr.Expr, greatest bool) logical.Call {
	value := call.Args[0]
	text = person.Coalesce(text, person.Constant(nobodyPicked))
	name, keys, order := call.Spec.Name, slices.Concat(call.Args[1:], []expr.Expr{value}), slices.Clip(call.Spec.Order)
	switch name {
	case "max":
		name = "arg_max"
	case "min", "any_value":
		name = "arg_min"
	default:
		order = append(order, false)
	}

	args := slices.Concat([]expr.Expr{choose(compare("is not null", value), text, nil)}, keys, []expr.Expr{text})
	spec, err := aggregate.Resolve(name, logical.ExprTypes(args), false, nil, append(order, greatest))
	if err != nil {
		panic("BUG: lineage: " + err.Error())
	}
	return logical.Call{Spec: spec, Args: args, Name: addedCall}
}

func extreme(name string, text expr.Expr) logical.Call {
	call, err := logical.ResolveCall(name, text)
	if err != nil {
		panic("BUG: lineage: " + err.Error())
	}
	call.Name = addedCall
	return call
}

// soleOf returns the only patient of some rows, or subject.Total. ends has the results of feeding.extremes. byPatient
// says that the rows are grouped by the number, and so are one patient's even if their sources differ.
func soleOf(s strand, ends []expr.Expr, byPatient bool) patient {
	identifier, source := ends[0], ends[2]
	sourcesDiffer := compare("<>", source, ends[3])

	// A pick may have NULL at one end, if a patient's row ties with nobody's.
	several := []expr.Expr{not(compare("<=>", identifier, ends[1])), isTotal(identifier)}
	if s.shared || byPatient {
		several = append(several, logical.And(sourcesDiffer, compare("is null", identifier)))
	} else {
		several = append(several, sourcesDiffer)
	}
	return patient{
		identifier: choose(anyHolds(several...), person.Constant(subject.Total), identifier),
		source: choose(anyHolds(several...), person.Unknown(),
			choose(sourcesDiffer, person.Constant(subject.SeveralSources), source)),
	}
}
