package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// defaultIncrement is MySQL's default of div_precision_increment.
const defaultIncrement = 4

// increment is how many digits a quotient shows beyond those of its dividend.
func (b *Binder) increment() int {
	if v, ok := b.Settings["div_precision_increment"]; ok {
		return int(v.I)
	}
	return defaultIncrement
}

// newCall binds a call with the rules for numbers that depend on the statement.
func (b *Binder) newCall(e *sqlparse.Call, args []expr.Expr) (expr.Expr, error) {
	switch {
	case e.Name == "least" || e.Name == "greatest":
		b.checkExtreme(e, args)
	case e.Name == "^":
		b.warnOnce(e.Pos, "caret-is-xor", "^ is the exclusive OR of bits, as in MySQL; write POWER(a, b) for a power")
	case e.Name == "try" && len(args) == 1: // folding goes bottom-up and would not know of TRY
		args[0] = expr.Fold(args[0], b.Env.InTry())
	}
	b.checkJSONComparison(e.Pos, e.Name, args)
	out, err := b.function(e, args)
	if err != nil {
		return nil, err
	}
	if e.Name == "try_strptime" { // NULL is intended, so it must not warn
		return expr.NewCall("try", expr.Fold(out, b.Env.InTry()))
	}
	return expr.KeepDigits(out, b.increment()), nil
}

// checkExtreme warns when LEAST or GREATEST compares numbers as text. A parameter takes the type of its place.
func (b *Binder) checkExtreme(e *sqlparse.Call, args []expr.Expr) {
	if !slices.ContainsFunc(types(args), schema.Type.IsNumeric) {
		return
	}
	for i := range args {
		if _, param := e.Args[i].(*sqlparse.Param); param {
			args[i] = expr.NumberIfPossible(args[i])
		}
	}
	if slices.ContainsFunc(types(args), func(t schema.Type) bool { return t.IsText() || t.IsTemporal() }) {
		b.warnOnce(e.Pos, "compared-as-text", strings.ToUpper(e.Name)+" compares text and numbers as text, "+
			"so '2' is above '10'; write TRY_CAST(x AS DOUBLE) to compare numbers")
	}
}

// aggregateType marks the results that have more digits than they show: AVG, and aggregates of quotients.
func (b *Binder) aggregateType(spec aggregate.Spec) schema.Type {
	t := spec.Result
	if t.Kind != schema.Decimal {
		return t
	}
	if arg := spec.Args[0]; spec.Name == "avg" && b.increment() != defaultIncrement {
		return expr.QuotientType(int(t.Precision-arg.Scale), int(arg.Scale)+b.increment())
	}
	t.Unrounded = spec.Name == "avg" || spec.Args[0].Unrounded
	return t
}

// foldFully is fold for places that need a literal: a quotient is rounded to nine digits or more, as MySQL keeps it.
func (b *Binder) foldFully(e expr.Expr) expr.Expr {
	if e = b.fold(e); len(e.Args()) > 0 {
		e = withGuardDigits(e)
	}
	return b.fold(expr.Rounded(e))
}

// withGuardDigits gives a quotient the scale that it has inside MySQL: the next multiple of nine.
func withGuardDigits(e expr.Expr) expr.Expr {
	if t := e.Type(); t.Unrounded {
		return &expr.Cast{Operand: e, To: expr.Finer(t, (int(t.Scale)+8)/9*9)}
	}
	return e
}

// BindForVariables is Bind for a query whose values become variables, which keep more digits of a quotient.
func (b *Binder) BindForVariables(q sqlparse.Query) (logical.Node, error) {
	n, err := b.bindUnrounded(q)
	if err != nil {
		return nil, err
	}
	p := logical.Identity(n)
	if top, ok := n.(*logical.Project); ok {
		p.Input, p.Exprs = top.Input, slices.Clone(top.Exprs)
	}
	for i, e := range p.Exprs {
		p.Exprs[i] = withGuardDigits(e)
	}
	return lowerQuotients(p), nil
}

// exactOrder is ORDER BY with a further key after each quotient, for those that show the same digits.
func (s *selection) exactOrder() []orderKey {
	var out []orderKey
	for _, o := range s.order {
		out = append(out, o)
		if o.expr.Type().Unrounded && len(expr.Columns(o.expr)) > 0 {
			o.expr = &expr.Cast{Operand: o.expr, To: schema.TypeDouble}
			out = append(out, o)
		}
	}
	return out
}
