package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// relevance builds the conditions under which a limit or word of one part can change an expression. Throughout this
// file, a nil condition is false.
type relevance struct {
	tracer
	part    part
	origins [][]origin // of the input columns
	in      *inputs    // gains the companions

	common commonParts
	found  map[usedExpr]expr.Expr // the results of of, from the first let binding on
}

type usedExpr struct {
	expr expr.Expr
	use  Use
}

func newRelevance(f finding, rows logical.Node, origins [][]origin, tables Tables) *relevance {
	return &relevance{
		tracer: tracer{tables: tables, role: f.role, marksLost: true, marksMerged: true},
		part:   f.part, origins: origins, in: &inputs{nodes: []logical.Node{rows}, first: len(origins)},
	}
}

// failed reports whether the conditions may miss a row.
func (r *relevance) failed() bool { return r.err != nil || r.unmarked }

func (r *relevance) isDoubted(o origin) bool { return o.base && o.part == r.part }

func (r *relevance) isOtherSign(o origin) bool {
	return o.base && o.role == schema.ComparatorRole && o.part != r.part
}

func isBase(o origin) bool { return o.base }

// reads reports whether an expression reads a column with a matching origin.
func (r *relevance) reads(e expr.Expr, matches func(origin) bool) bool {
	return expr.AnyColumn(e, func(c int) bool { return slices.ContainsFunc(r.origins[c], matches) })
}

// columns lists the input columns with a matching origin.
func (r *relevance) columns(matches func(origin) bool) []int {
	return slices.DeleteFunc(logical.Ordinals(0, len(r.origins)), func(c int) bool {
		return !slices.ContainsFunc(r.origins[c], matches)
	})
}

func (r *relevance) originsOf(value expr.Expr) []origin {
	expr.Charge(r.tables.Budget(), value)
	scratch := checker{handled: map[part]bool{}}
	return scratch.origins(value, r.origins)
}

// companion returns the sign or word of a value, or nil if the value does not stem from the part.
func (r *relevance) companion(value expr.Expr) expr.Expr {
	if !slices.ContainsFunc(r.originsOf(value), r.isDoubted) {
		return nil
	}
	return cmp.Or(r.carry(value, r.in, nil), nullText()) // a grouping key that loses a word is a site of its own
}

// isSet tests for a companion that makes a result other than a measurement.
func (r *relevance) isSet(companion expr.Expr) expr.Expr { return r.isAmong(companion, true, "", "=") }

// hasDigit is the function of that name, which a probe computes once for a column.
func (r *relevance) hasDigit(word expr.Expr) expr.Expr {
	if _, isColumn := word.(*expr.Column); isColumn {
		return r.common.add(hasDigit(word))
	}
	return hasDigit(word)
}

// isAmong tests a companion against some texts, which are in order.
func (r *relevance) isAmong(companion expr.Expr, negate bool, texts ...string) expr.Expr {
	test := textIn(companion, texts...)
	test.Negate = negate
	if _, isColumn := companion.(*expr.Column); isColumn {
		return r.common.add(test)
	}
	return test
}

// bySign chooses among three expressions: for a result below its number, for one above it, and for any other.
func (r *relevance) bySign(sign, below, above, other expr.Expr) expr.Expr {
	whens := []expr.Expr{r.isAmong(sign, false, "<", "<="), r.isAmong(sign, false, ">", ">=")}
	return r.check(expr.NewCase(whens, []expr.Expr{below, above}, other))
}

// of returns the condition for an expression whose value has a use.
func (r *relevance) of(e expr.Expr, use Use) expr.Expr {
	if isCall(e, wholeMarker) && r.role == schema.ComparatorRole && contains(e, isWrittenComparison) {
		return r.of(e.Args()[0], Deferred)
	}
	if e == nil || isCall(e, wholeMarker) || !r.reads(e, r.isDoubted) {
		return nil
	}
	out, known := r.found[usedExpr{e, use}]
	if known {
		return out
	}

	r.tables.Budget().Charge(traceSteps)
	if expr.LetValue(e) != nil {
		out = r.ofLet(e, use)
	} else {
		out = r.ofNode(e, use)
	}
	if r.found != nil {
		r.found[usedExpr{e, use}] = out
	}
	return out
}

func (r *relevance) ofNode(e expr.Expr, use Use) expr.Expr {
	switch e := e.(type) {
	case *expr.Column:
		if use == Deferred || use == counted && r.role == schema.ComparatorRole {
			return nil
		}
		if r.role == schema.TextRole && use != Returned {
			return r.hasDigit(r.companion(e))
		}
		return r.isSet(r.companion(e))
	case *expr.Logic:
		return r.ofLogic(e, use)
	case *expr.Case:
		return r.ofCase(e, use)
	}

	var terms []expr.Expr
	switch {
	case isCall(e, "is null", "is not null"):
		use = counted
	case isCall(e, numberMarker) && r.role == schema.ComparatorRole:
		use = Deferred
	case isCall(e, numberMarker) && use == Returned:
		use = aggregated
	case r.role == schema.ComparatorRole && (isComparison(e) || isCall(e, signedMarker)):
		comparison, operands := operandsOf(e)
		for side := range operands {
			terms = append(terms, r.isOpen(comparison, operands, side))
		}
		e, use = comparison, Deferred
	case isCall(e, signedMarker):
		return r.of(e.Args()[0], use)
	case e.Type().Kind == schema.Boolean:
		use = compared
	}
	for _, operand := range e.Args() {
		terms = append(terms, r.of(operand, use))
	}
	return anyOf(terms)
}

// ofLet examines the body of a let binding, which repeats the conditions of its value. anyOf merges those.
func (r *relevance) ofLet(e expr.Expr, use Use) expr.Expr {
	if r.found == nil {
		r.found = map[usedExpr]expr.Expr{}
	}
	out := r.of(expr.LetBody(e, expr.LetValue(e)), use)
	if out != nil && expr.Size(out, expr.MaxNodes) >= expr.MaxNodes {
		r.tables.Budget().Abandon()
		r.err, out = errTooDeep(), nil
	}
	return out
}

// maxJudgedNodes bounds an AND or OR whose comparisons are judged together, which repeats each of them.
const maxJudgedNodes = 200

// ofLogic leaves out the rows that another operand decides, as test = 'K' does in test = 'K' AND value > 5, or as
// value >= 10 does for <5 in value >= 10 AND value <> 3.
func (r *relevance) ofLogic(e *expr.Logic, use Use) expr.Expr {
	if use != filtered || e.Op == expr.Not {
		use = compared
	}
	passesAnd := "is not false"
	if use == filtered {
		passesAnd = "is true"
	}
	undecided := passesAnd
	if e.Op == expr.Or {
		undecided = "is not true"
	}

	var guards, terms, comparisons []expr.Expr
	for _, operand := range e.Operands {
		if r.reads(operand, isBase) {
			terms, comparisons = append(terms, r.of(operand, use)), append(comparisons, operand)
		} else {
			guards = append(guards, r.call(undecided, operand))
		}
	}
	some := anyOf(withMergedGuards(terms, passesAnd))
	if some == nil {
		return nil
	}

	if r.role == schema.ComparatorRole && len(terms) > 1 && expr.Size(e, maxJudgedNodes) < maxJudgedNodes {
		for i, operand := range comparisons {
			if !r.reads(operand, r.isOtherSign) { // two open comparisons would each hide the other
				guards = append(guards, anyOf([]expr.Expr{r.call(undecided, operand), terms[i]}))
			}
		}
	}
	return logical.And(append(guards, some)...)
}

// withMergedGuards turns "a IS TRUE AND x" and "b IS TRUE AND x" into "(a OR b) IS TRUE AND x", for that test or for IS
// NOT FALSE. A list of thresholds by test then becomes a few lists of tests.
func withMergedGuards(terms []expr.Expr, test string) (out []expr.Expr) {
	var guarded expr.List
	var guards [][]expr.Expr
	for _, term := range terms {
		parts := expr.Conjuncts(term)
		if len(parts) != 2 || !isCall(parts[0], test) {
			out = append(out, term)
			continue
		}
		at, added := guarded.Add(parts[1])
		if added {
			guards = append(guards, nil)
		}
		guards[at] = append(guards[at], parts[0].Args()[0])
	}

	for i, x := range guarded.Exprs {
		out = append(out, logical.And(predicate(test, anyOf(guards[i])), x))
	}
	return out
}

// withMergedCases turns many terms CASE WHEN a THEN x ELSE FALSE END with the same x into one.
func withMergedCases(terms []expr.Expr) (out []expr.Expr) {
	guards := map[expr.Expr][]expr.Expr{}
	var order []expr.Expr
	for _, term := range terms {
		c, ok := term.(*expr.Case)
		if !ok || len(c.Whens) != 1 || !expr.Equal(c.Else, literal.Bool(false)) {
			out = append(out, term)
			continue
		}
		if guards[c.Thens[0]] == nil {
			order = append(order, c.Thens[0])
		}
		guards[c.Thens[0]] = append(guards[c.Thens[0]], c.Whens[0])
	}

	for _, x := range order {
		whens := []expr.Expr{anyOf(guards[x])}
		out = append(out, &expr.Case{Whens: whens, Thens: []expr.Expr{x}, Else: literal.Bool(false), Typ: x.Type()})
	}
	return out
}

// ofCase follows the branch that a row takes, up to the first condition that may go either way. If the limit or word of
// another part leaves one open, the doubt about that part holds.
func (r *relevance) ofCase(e *expr.Case, use Use) expr.Expr {
	otherwise := r.of(e.Else, use)
	out := &expr.Case{Else: cmp.Or(otherwise, literal.Bool(false)), Typ: schema.TypeBoolean}
	for i, when := range slices.Backward(e.Whens) {
		then := r.of(e.Thens[i], use)
		if matters := then != nil || otherwise != nil || len(out.Whens) > 0; matters {
			out.Whens, out.Thens = append(out.Whens, when), append(out.Thens, cmp.Or(then, literal.Bool(false)))
		}
		if open := r.of(when, filtered); open != nil {
			out.Whens, out.Thens = append(out.Whens, open), append(out.Thens, literal.Bool(true))
		}
	}

	switch {
	case len(out.Whens) == 0:
		return otherwise
	case len(out.Whens) == 1 && otherwise == nil && expr.Equal(out.Thens[0], literal.Bool(true)):
		return out.Whens[0]
	}
	slices.Reverse(out.Whens)
	slices.Reverse(out.Thens)
	return out
}

// isOpen tests whether a comparison could come out otherwise for the true value of one operand. <0.5 is not above 5,
// but it may or may not be above 0.1.
func (r *relevance) isOpen(comparison expr.Expr, operands []signed, side int) expr.Expr {
	value := operands[side]
	sign := r.companion(value.number)
	if sign == nil {
		return nil
	}

	var below, above expr.Expr // the outcome may change for a result below its number, and for one above it
	switch e := comparison.(type) {
	case *expr.In:
		if len(e.List) == 0 {
			return nil
		}
		least, greatest := &expr.Literal{Value: e.List[0]}, &expr.Literal{Value: e.List[len(e.List)-1]}
		below, above = compare(">=", value, signed{number: least}), compare("<=", value, signed{number: greatest})
	case *expr.Call:
		holds := compare(e.Name, operands[0], operands[1])

		// A result below a positive limit is not negative, so <5 is within a range that begins at 0.
		zeroOf := func(x expr.Expr) expr.Expr { return r.check(expr.NewCast(literal.Text("0"), x.Type(), false)) }
		zero, least := zeroOf(value.number), slices.Clone(operands)
		least[side] = signed{number: zero}
		mayBeNegative := predicate("<=", value.number, zero)
		if slices.ContainsFunc(r.originsOf(value.number), func(o origin) bool { return o.lowered }) {
			mayBeNegative = predicate("is not null", value.number)
		} else if operand := unshifted(value.number); operand != value.number { // <5 plus 10 is at least 10
			mayBeNegative = r.call("<=", operand, literal.Int(0))
			least[side].number = logical.ReplaceExpr(value.number, func(x expr.Expr) (expr.Expr, bool) {
				return zeroOf(operand), x == operand
			})
		}
		atZero := compare(e.Name, least[0], least[1])
		switch greater := e.Name[0] == '>'; {
		case isCall(e, "=", "<>", "<=>"):
			other := operands[1-side]
			reaches := anyOf([]expr.Expr{compare("<=", least[side], other), mayBeNegative})
			below, above = logical.And(compare(">=", value, other), reaches), compare("<=", value, other)
		case greater == (side == 0): // great values pass
			below, above = logical.And(holds, anyOf([]expr.Expr{not(atZero), mayBeNegative})), not(holds)
		default:
			below, above = logical.And(not(holds), anyOf([]expr.Expr{atZero, mayBeNegative})), holds
		}
	}
	return r.bySign(sign, below, above, r.isSet(sign))
}

// beyondAll stands for infinity, which interpolation could not use.
const beyondAll = 1e300

// bounds returns the least and the greatest number that a value may stand for.
func (r *relevance) bounds(value expr.Expr) (least, greatest expr.Expr) {
	if c, ok := value.(*expr.Case); ok { // each column of a pivot then has the same bounds under its own condition
		if guard, plain := logical.SplitGuard(c); guard != nil && r.companion(plain) != nil {
			guarded := func(e expr.Expr) expr.Expr {
				return &expr.Case{Whens: []expr.Expr{guard}, Thens: []expr.Expr{e}, Typ: e.Type()}
			}
			least, greatest = r.bounds(plain)
			return guarded(least), guarded(greatest)
		}
	}

	sign, number := r.companion(value), r.check(expr.NewCast(value, schema.TypeDouble, false))
	bound := func(x float64) expr.Expr {
		far := &expr.Literal{Value: schema.Value{Type: schema.TypeDouble, F: x}}
		return r.call("if", r.logic(expr.And, r.isSet(sign), r.call("is not null", number)), far, number)
	}
	low, high := bound(-beyondAll), bound(beyondAll)
	least, greatest = r.bySign(sign, low, number, low), r.bySign(sign, number, high, high)
	if _, isColumn := value.(*expr.Column); isColumn {
		return r.common.add(least), r.common.add(greatest)
	}
	return least, greatest
}
