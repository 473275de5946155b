package bind

import (
	"errors"
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// clause says what names mean and what is allowed where an expression stands.
type clause struct {
	name       string // for messages
	scope      *scope
	aliases    func(name string) (expr.Expr, bool) // of the select list, nil for none
	aliasFirst bool                                // look among the aliases before the columns
	prefer     func(column expr.Expr) bool         // columns that win over aliases all the same
	aggs       *aggregates                         // where aggregates go, nil when none may stand here
	windows    *windows                            // where window functions go, nil when none may stand here
	inside     bool                                // within an aggregate
	subs       *subqueries                         // where subqueries go, nil when none may stand here
}

// expr binds an expression: resolves names, chooses overloads, types everything.
func (b *Binder) expr(c clause, e sqlparse.Expr) (expr.Expr, error) {
	out, err := b.bindExpr(c, e)
	if err != nil {
		return nil, b.at(err, e.Position())
	}
	return out, nil
}

func (b *Binder) bindExpr(c clause, e sqlparse.Expr) (expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Column:
		return b.name(c, e)
	case *sqlparse.Literal:
		return b.literal(c, e)
	case *sqlparse.Param:
		v, err := b.param(e)
		return &expr.Literal{Value: v}, err
	case *sqlparse.Variable:
		return b.variable(e)
	case *sqlparse.Logic:
		args, err := b.exprs(c, e.Operands)
		if err != nil {
			return nil, err
		}
		if e.Or {
			return expr.NewLogic(expr.Or, args...)
		}
		return expr.NewLogic(expr.And, args...)
	case *sqlparse.Not:
		return b.not(c, e)
	case *sqlparse.Call:
		return b.call(c, e)
	case *sqlparse.In:
		return b.in(c, e)
	case *sqlparse.Case:
		return b.caseExpr(c, e)
	case *sqlparse.Cast:
		return b.cast(c, e)
	case *sqlparse.Tuple:
		return nil, b.errorf(e.Pos, errs.Meaning, "bad-row", 1241, "a row (a, b) stands where one value belongs").
			WithHint("rows can be compared: (a, b) = (c, d), (a, b) IN (...)")
	case *sqlparse.Subquery:
		return b.scalar(c, e)
	case *sqlparse.Quantified:
		return b.quantified(c, e)
	}
	return nil, fmt.Errorf("BUG: no binding for %T", e)
}

func (b *Binder) exprs(c clause, list []sqlparse.Expr) ([]expr.Expr, error) {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		var err error
		if out[i], err = b.expr(c, e); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// name resolves a name to a column or an alias, by the clause's order of preference.
func (b *Binder) name(c clause, e *sqlparse.Column) (expr.Expr, error) {
	if c.aliases == nil || e.Table != "" {
		return b.column(c.scope, e)
	}
	found := c.scope.find("", e.Name)
	alias, ok := c.aliases(e.Name)
	if ok && c.aliasFirst && c.prefer != nil && len(found) == 1 {
		if col, err := b.column(c.scope, e); err == nil && c.prefer(col) {
			return col, nil
		}
	}
	if ok && (c.aliasFirst || len(found) == 0) {
		if c.windows == nil && hasWindow(alias) {
			return nil, b.errorf(e.Pos, errs.Meaning, "misplaced-window", 3594, "%q holds a window function and cannot be used %s", e.Name, misplaced(c))
		}
		if c.inside && hasAggregate(alias) {
			return nil, b.errorf(e.Pos, errs.Meaning, "misplaced-aggregate", 1111, "%q is an aggregate and cannot be used inside another", e.Name)
		}
		return alias, nil
	}
	return b.column(c.scope, e)
}

func (b *Binder) not(c clause, e *sqlparse.Not) (expr.Expr, error) {
	// The negated tests have names of their own in the function table.
	if call, ok := e.Operand.(*sqlparse.Call); ok && call.Operator && len(call.Args) == 1 {
		switch call.Name {
		case "is null", "is true", "is false":
			args, err := b.exprs(c, call.Args)
			if err != nil {
				return nil, err
			}
			return expr.NewCall("is not "+call.Name[len("is "):], args...)
		}
	}
	x, err := b.expr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	return expr.NewLogic(expr.Not, x)
}

func (b *Binder) in(c clause, e *sqlparse.In) (expr.Expr, error) {
	if e.Query != nil {
		return b.inQuery(c, e)
	}
	if isRow(e.Operand) || isRow(e.List...) {
		return b.inRows(c, e)
	}
	x, err := b.expr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	list, err := b.exprs(c, e.List)
	if err != nil {
		return nil, err
	}
	for i := range list {
		list[i] = b.fold(list[i])
	}
	b.checkJSONComparison(e.Pos, "=", append([]expr.Expr{x}, list...))
	return expr.NewIn(x, list, e.Negate)
}

func (b *Binder) caseExpr(c clause, e *sqlparse.Case) (expr.Expr, error) {
	whens, err := b.exprs(c, e.Whens)
	if err != nil {
		return nil, err
	}
	thens, err := b.exprs(c, e.Thens)
	if err != nil {
		return nil, err
	}
	var els expr.Expr
	if e.Else != nil {
		if els, err = b.expr(c, e.Else); err != nil {
			return nil, err
		}
	}
	if e.Operand == nil {
		return expr.NewCase(whens, thens, els)
	}
	x, err := b.expr(c, e.Operand)
	if err != nil {
		return nil, err
	}
	return expr.NewSimpleCase(x, whens, thens, els)
}

func (b *Binder) call(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if out, err := b.modifiedCall(c, e); out != nil || err != nil {
		return out, err
	}
	e = unitWords(e)
	if long, err := b.written(e); err != nil || long != sqlparse.Expr(e) {
		if err != nil {
			return nil, err
		}
		return b.expr(c, long)
	}
	if e.Over != nil {
		return b.windowCall(c, e)
	}
	if e.Operator && e.Name == "||" {
		return b.joinText(c, e)
	}
	if e.Operator && e.Name == "at time zone" {
		return b.timeZone(c, e)
	}
	if !e.Operator {
		if def, ok := aggregate.Lookup(e.Name); ok {
			return b.aggregateCall(c, e, def)
		}
		if v, ok := b.session(e); ok {
			return &expr.Literal{Value: v}, nil
		}
	}
	if !e.Operator && e.Name == "grouping" {
		return b.grouping(c, e)
	}
	if !e.Operator && refusedFunction(e.Name) != "" {
		return nil, b.errorf(e.Pos, errs.Meaning, "unsupported-function", 1235, "not supported: the function %s", strings.ToUpper(e.Name)).
			WithHint("%s", refusedFunction(e.Name))
	}
	if e.Operator && isRow(e.Args...) {
		return b.rowComparison(c, e)
	}
	args, err := b.exprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	if e.Unit != "" {
		args = unitArgs(e, args)
	}
	if e.Operator && e.Name == "xor" {
		return exclusiveOr(args)
	}
	out, err := b.newCall(e, args)
	if err != nil {
		return nil, b.callError(e, err)
	}
	return out, nil
}

// exclusiveOr is inequality of truth values, NULL when either is.
func exclusiveOr(args []expr.Expr) (expr.Expr, error) {
	for i := range args {
		var err error
		if args[i], err = expr.Truth(args[i]); err != nil {
			return nil, err
		}
	}
	return expr.NewCall("<>", args...)
}

// callError names functions that an unknown one may be, and points at the argument that is to blame.
func (b *Binder) callError(e *sqlparse.Call, err error) error {
	if k := errs.As(err); k != nil && k.Code == "unknown-function" {
		if form := otherForms[e.Name]; form != "" {
			k.WithHint("%s", form)
		} else {
			near := sqlparse.Nearest(e.Name, function.FunctionNames())
			k.Suggest(near[:min(1, len(near))]...)
		}
	}
	if m, ok := errors.AsType[*expr.Misfit](err); ok {
		at := m.At
		if e.Unit != "" && e.Name != "date_add" && e.Name != "date_sub" {
			at-- // the unit went before the arguments
		}
		if at >= 0 && at < len(e.Args) {
			return b.at(err, e.Args[at].Position())
		}
	}
	return b.at(err, e.Pos)
}
