package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// carry returns the companion of an expression over in, or nil if it has none. Where a computation loses it, the result
// is fallback, which may be nil.
func (t *tracer) carry(e expr.Expr, in *inputs, fallback expr.Expr) expr.Expr {
	t.tables.Budget().Charge(1)
	if expr.LetValue(e) != nil {
		return t.carryLet(e, in, fallback)
	}

	switch e := e.(type) {
	case *expr.Column:
		if c := in.companion(t, e.Index); c != nil {
			return c
		}
		return nil
	case *expr.Case:
		return t.carryCase(e, in, fallback)
	}

	if t.role == labelRole {
		return t.computedLabel(e, in)
	}
	if isCall(e, numberMarker) {
		return t.carryNumber(e.Args()[0], in)
	}
	if operand := monotoneOperand(e); operand != nil {
		companion := t.carry(operand, in, fallback)
		if companion != nil && t.role == schema.ComparatorRole && rounds(e) {
			return t.roundedSign(companion, operand, e)
		}
		return companion
	}
	if isCall(e, wholeMarker) || e.Type().Kind == schema.Boolean || !t.lose(e.Args(), in) {
		return nil
	}
	if t.marksLost {
		return t.markLost(e, in)
	}
	if fallback == nil || isConstant(fallback) {
		return nil
	}
	return t.fitting(e, fallback)
}

// carryLet finds the companion of a let binding once, however often an outer one repeats it.
func (t *tracer) carryLet(e expr.Expr, in *inputs, fallback expr.Expr) expr.Expr {
	key := carried{in: in, let: e, fallback: fallback, marksMerged: t.marksMerged}
	out, ok := t.lets[key]
	if ok {
		return out
	}

	value := expr.LetValue(e)
	if out = t.carry(expr.LetBody(e, value), in, fallback); out != nil {
		if expr.Charge(t.tables.Budget(), out); expr.Size(out, expr.MaxNodes) < expr.MaxNodes {
			out = expr.Share(out, value)
		} else {
			t.err, out = errTooDeep(), nullText()
		}
	}
	remember(&t.lets, key, out)
	return out
}

// markLost gives a computation the lostSign in the rows in which it reads a limit or a word.
func (t *tracer) markLost(e expr.Expr, in *inputs) expr.Expr {
	signs := []expr.Expr{nullText()}
	var digits []expr.Expr
	for _, column := range expr.Columns(e) {
		if c := in.companion(t, column); c != nil {
			signs = append(signs, t.call("nullif", t.call("nullif", c, literal.Text("=")), literal.Text("")))
			digits = append(digits, hasDigit(c))
		}
	}

	mark := t.call("if", t.call("is null", t.call("coalesce", signs...)), nullText(), lostSign())
	if t.role == schema.TextRole && len(digits) > 0 {
		mark = t.call("if", anyOf(digits), lostWordWithDigit(), mark)
	}
	return whole(mark)
}

func (t *tracer) carryCase(e *expr.Case, in *inputs, fallback expr.Expr) expr.Expr {
	found := false
	out := mapBranches(e, func(x expr.Expr) expr.Expr {
		c := t.carry(x, in, fallback)
		found = found || c != nil
		return cmp.Or(c, nullText())
	})
	if !found {
		return nil
	}
	return out
}

// mapBranches returns the CASE that gives a part, as text, of whichever branch e chooses.
func mapBranches(e *expr.Case, part func(expr.Expr) expr.Expr) expr.Expr {
	out := &expr.Case{Whens: e.Whens, Typ: schema.TypeVarchar}
	for _, then := range e.Thens {
		out.Thens = append(out.Thens, part(then))
	}
	if e.Else != nil {
		out.Else = part(e.Else)
	}
	return out
}

// lose records and reports whether any operand of a computation has a companion.
func (t *tracer) lose(operands []expr.Expr, in *inputs) bool {
	unused := &inputs{nodes: slices.Clone(in.nodes), first: in.first}
	for _, e := range operands {
		for _, c := range expr.Columns(e) {
			if unused.companion(t, c) != nil {
				t.lost = true
				return true
			}
		}
	}
	return false
}

// fitting keeps a sign only beside a number, and a word only in place of one.
func (t *tracer) fitting(value, companion expr.Expr) expr.Expr {
	test := "is not null"
	if t.role == schema.TextRole {
		test = "is null"
	}
	return t.call("if", t.call(test, value), companion, nullText())
}

// monotoneOperand returns x if e rises with x and depends on nothing else, and otherwise nil. Such a change of type or
// unit leaves a limit a limit: ten times <0.5 is <5.
func monotoneOperand(e expr.Expr) expr.Expr {
	args := e.Args()
	if cast, ok := e.(*expr.Cast); ok {
		from := cast.Operand.Type()
		if from.IsNumeric() && cast.To.IsNumeric() || from.IsTemporal() && cast.To.IsTemporal() {
			return cast.Operand
		}
	}

	switch {
	case isCall(e, "round") && (len(args) == 1 || isConstant(args[1])):
		return args[0]
	case len(args) != 2:
	case isCall(e, "+", "-") && isNumber(args[1]), isCall(e, "*", "/") && isPositive(args[1]):
		return args[0]
	case isCall(e, "+") && isNumber(args[0]), isCall(e, "*") && isPositive(args[0]):
		return args[1]
	}
	return nil
}

// unshifted returns the operand of the innermost addition among the steps of monotoneOperand, or else e.
func unshifted(e expr.Expr) expr.Expr {
	for step := e; monotoneOperand(step) != nil; step = monotoneOperand(step) {
		if isCall(step, "+", "-") {
			e = monotoneOperand(step)
		}
	}
	return e
}

// subtracts reports whether a sum or a difference may be less than the value that it starts from.
func subtracts(e expr.Expr) bool {
	isNegative := func(x expr.Expr) bool {
		number, ok := constantNumber(x)
		return ok && number < 0
	}
	args := e.Args()
	if isCall(e, "-") {
		subtrahend := args[len(args)-1]
		return isPositive(subtrahend) || !isConstant(subtrahend)
	}
	return isCall(e, "+") && slices.ContainsFunc(args, isNegative)
}

func isNumber(e expr.Expr) bool {
	_, ok := constantNumber(e)
	return ok
}

func isPositive(e expr.Expr) bool {
	number, ok := constantNumber(e)
	return ok && number > 0
}

func constantNumber(e expr.Expr) (float64, bool) {
	if !e.Type().IsNumeric() || !isConstant(e) {
		return 0, false
	}
	if l, ok := e.(*expr.Literal); ok && !l.Value.Null && l.Value.Type.Kind == schema.Int64 {
		return float64(l.Value.I), true // without compiling a cast
	}
	l, ok := expr.Fold(new(builder).check(expr.NewCast(e, schema.TypeDouble, false)), nil).(*expr.Literal)
	if !ok || l.Value.Null {
		return 0, false
	}
	return l.Value.F, true
}
