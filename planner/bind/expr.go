package bind

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// exprBinder binds expressions. It handles the simple forms and dispatches the rest.
type exprBinder struct {
	*statement
	aggregates *aggregateBinder
	windows    *windowBinder
	subqueries *subqueryBinder
	rows       *rowBinder
}

func newExprBinder(st *statement) *exprBinder {
	aggregates := &aggregateBinder{statement: st, temporal: map[*sqlparse.Call]schema.Kind{}}
	subqueries := &subqueryBinder{st}
	return &exprBinder{
		statement:  st,
		aggregates: aggregates,
		windows:    &windowBinder{st, aggregates},
		subqueries: subqueries,
		rows:       &rowBinder{st, subqueries},
	}
}

// bindLocated resolves the names, overloads and types of an expression. Errors without a position get the expression's.
func (b *exprBinder) bindLocated(c clause, e sqlparse.Expr) (expr.Expr, error) {
	out, err := b.dispatchExpr(c, e)
	if err == nil {
		err = b.chargeExpr(c, out)
	}
	if err != nil {
		return nil, b.report.Locate(err, e.Position())
	}
	return out, nil
}

// exprSteps is what it costs to resolve the name and the types of one node of an expression.
const exprSteps = 10

// chargeExpr charges a bound expression by its size, since the binder walks it. Only an operand that is repeated, as
// through aliases, can give it more nodes than its text has characters. All later walks rely on that bound.
func (b *exprBinder) chargeExpr(c clause, e expr.Expr) error {
	limit := expr.MaxNodes + len(b.report.SQL)
	size := expr.Size(e, limit)
	if _, isColumn := e.(*expr.Column); isColumn && c.scope != nil {
		b.env.Budget().Charge(len(c.scope.cols) / namesPerStep)
	}
	if b.env.Budget().Charge(exprSteps + size); size >= limit {
		return expr.TooLarge()
	}
	if size > fewNodes {
		b.env.Budget().Charge(textBytes(e) / bytesPerStep)
	}
	return nil
}

// Copies of a long constant or name cost nothing until the plan is formatted or sent. bytesPerStep prices them, in an
// expression of more than fewNodes.
const (
	bytesPerStep = 8
	fewNodes     = 32
)

func textBytes(e expr.Expr) (n int) {
	switch e := e.(type) {
	case *expr.Column:
		return len(e.Name)
	case *expr.Literal:
		return len(e.Value.S)
	case *expr.In:
		n = len(e.List) * bytesPerStep
	}
	for operand := range expr.Operands(e) {
		n += textBytes(operand)
	}
	return n
}

// namesPerStep prices the search for a column among those in scope.
const namesPerStep = 4

func (b *exprBinder) dispatchExpr(c clause, e sqlparse.Expr) (expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Column:
		return b.bindColumn(c, e)
	case *listTest:
		return b.subqueries.bindListTest(c, e)
	case *unpaddedSubject:
		return b.bindUnpaddedSubject(c, e)
	case *StoredValue:
		return b.bindStoredValue(c, e)
	case *defaultValue:
		return b.bindDefault(e.column, e.Pos)
	case *columnCast:
		return b.bindColumnCast(c, e)
	case *assignedPart:
		return b.bindAssignedPart(c, e)
	case *sqlparse.Literal:
		if e.Kind == sqlparse.StringLiteral && e.Quoted {
			b.names.warnQuotedName(c, e)
		}
		return literal.Bind(b.report, b.env, e)
	case *sqlparse.Param:
		v, err := b.session.paramValueOf(e)
		return &expr.Literal{Value: v}, err
	case *sqlparse.Variable:
		if e.System {
			b.totals.markVolatile()
		}
		return b.session.bindVariable(e)
	case *sqlparse.Logic:
		args, err := b.bindExprs(c, e.Operands)
		if err != nil {
			return nil, err
		}
		if e.Or {
			return expr.NewLogic(expr.Or, args...)
		}
		return expr.NewLogic(expr.And, args...)
	case *sqlparse.Not:
		return b.bindNot(c, e)
	case *sqlparse.Call:
		return b.bindCall(c, e)
	case *sqlparse.In:
		return b.bindIn(c, e)
	case *sqlparse.Case:
		return b.bindCase(c, e)
	case *sqlparse.Cast:
		return b.bindCast(c, e)
	case *sqlparse.Tuple:
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "bad-row", 1241,
			"a row (a, b) is used where a single value is expected").
			WithHint("rows can be compared: (a, b) = (c, d), (a, b) IN (...)")
	case *sqlparse.Subquery:
		return b.subqueries.bindScalar(c, e)
	case *sqlparse.Quantified:
		return b.subqueries.bindQuantified(c, e)
	}
	return nil, fmt.Errorf("BUG: no binding for %T", e)
}

func (b *exprBinder) bindNot(c clause, e *sqlparse.Not) (expr.Expr, error) {
	// The function table has separate entries for the negated tests.
	if call, ok := e.Operand.(*sqlparse.Call); ok && call.Operator && len(call.Args) == 1 {
		if b.session.isNullTestOfList(call) {
			return literal.Bool(true), nil
		}
		switch call.Name {
		case "is null", "is true", "is false":
			args, err := b.bindExprs(c, call.Args)
			if err != nil {
				return nil, err
			}
			if call.Name == "is null" {
				b.functions.AllowInvalidDates(args)
			}
			return expr.NewCall("is not "+call.Name[len("is "):], args...)
		}
	}

	x, err := b.bindExpr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	return expr.NewLogic(expr.Not, x)
}

func (b *exprBinder) bindIn(c clause, e *sqlparse.In) (expr.Expr, error) {
	if e.Query != nil {
		return b.subqueries.bindInQuery(c, e)
	}
	if isRow(e.Operand) || isRow(e.List...) {
		return b.rows.bindInList(c, e)
	}

	x, err := b.bindExpr(c, e.Operand)
	if err != nil {
		return nil, err
	}

	list, err := b.bindInItems(c, e.List)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return literal.Bool(e.Negate), nil
	}

	for i := range list {
		list[i] = b.fold(list[i])
	}
	operands := b.collated(append([]expr.Expr{x}, list...)...)
	out, err := expr.NewIn(operands[0], operands[1:], e.Negate)
	if err != nil {
		return nil, b.hintReported(err, operands)
	}
	return b.share(out, operands[0]), nil
}

func (b *exprBinder) bindCase(c clause, e *sqlparse.Case) (expr.Expr, error) {
	whens, err := b.bindExprs(c, e.Whens)
	if err != nil {
		return nil, err
	}

	thens, err := b.bindExprs(c, e.Thens)
	if err != nil {
		return nil, err
	}

	var els expr.Expr
	if e.Else != nil {
		if els, err = b.bindExpr(c, e.Else); err != nil {
			return nil, err
		}
	}
	if e.Operand == nil {
		return expr.NewCase(whens, thens, els)
	}

	x, err := b.bindExpr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	operands := b.collated(append([]expr.Expr{x}, whens...)...)
	return expr.NewSimpleCase(operands[0], operands[1:], thens, els)
}

// bindCall applies the syntactic rewrites to a call, then binds it according to its kind.
func (b *exprBinder) bindCall(c clause, e *sqlparse.Call) (expr.Expr, error) {
	e = function.ReadOffsets(e)
	if rewritten := cmp.Or(function.RewriteAthena(e), b.alignedPick(c, e)); rewritten != nil {
		return b.bindExpr(c, rewritten)
	}

	rewritten, err := b.functions.CheckModifiers(e)
	if rewritten == nil && err == nil {
		e = function.QuoteUnits(e)
		rewritten, err = b.functions.ExpandAggregate(e)
	}

	switch {
	case err != nil:
		return nil, err
	case rewritten != nil:
		return b.bindExpr(c, rewritten)
	case e.Over != nil:
		return b.windows.bindWindowCall(c, e)
	case !e.Operator:
		return b.bindNamedCall(c, e)
	case e.Name == "collate":
		return b.bindCollate(c, e)
	case b.session.isNullTestOfList(e):
		return literal.Bool(false), nil
	case isRow(e.Args...) && e.Name != "||" && e.Name != "at time zone":
		return b.rows.bindComparison(c, e)
	}
	return b.bindScalarCall(c, e)
}

// bindNamedCall binds name(args) without OVER.
func (b *exprBinder) bindNamedCall(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if def, ok := aggregate.Lookup(e.Name); ok {
		return b.aggregates.bindAggregate(c, e, def)
	}
	if v, ok := b.session.evalFunction(e); ok {
		if e.Name == "connection_id" {
			b.totals.markVolatile()
		}
		return &expr.Literal{Value: v}, nil
	}
	if reported.IsFunction(e.Name) {
		return b.bindReported(c, e)
	}
	if returnsRows(e.Name) {
		return b.bindRowsCall(c, e)
	}
	if e.Name == "grouping" {
		return b.aggregates.bindGrouping(c, e)
	}
	if e.Name == "rand" || e.Name == "random" {
		return b.bindRandom(c, e)
	}
	if out, err := b.storedFunctions.bindCall(c, e); out != nil || err != nil {
		return out, err
	}
	if reason := function.UnsupportedReason(e.Name); reason != "" {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "unsupported-function", 1235, "not supported: the function %s",
			strings.ToUpper(e.Name)).WithHint("%s", reason)
	}
	return b.bindScalarCall(c, e)
}

func (b *exprBinder) bindScalarCall(c clause, e *sqlparse.Call) (expr.Expr, error) {
	args, err := b.bindExprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	if corrected := b.functions.WithBoundsAsInstants(e, args); corrected != nil {
		return b.bindScalarCall(c, corrected)
	}
	if out, err := b.collatedChoice(e.Name, args); out != nil || err != nil {
		return out, err
	}
	given := b.totals.collations.of(args...)
	if args, err = b.collateCall(e.Name, args); err != nil {
		return nil, err
	}

	out, err := b.functions.BindCall(e, args)
	if err != nil {
		return nil, b.hintReported(err, args)
	}
	if b.totals.companions && !b.companions.restricts {
		out = reported.KeepThresholds(e.Name, args, out)
	}
	return b.share(b.inherit(out, given), args...), nil
}

func (b *exprBinder) bindCast(c clause, e *sqlparse.Cast) (expr.Expr, error) {
	x, err := b.bindExpr(c, function.CastOperand(e))
	if err != nil {
		return nil, err
	}
	if x, err = b.functions.BindCast(x, e); err == nil && e.Type == "BINARY" {
		x = b.withCollation(x, collation{name: byBytes, explicit: true})
	}
	return x, err
}
