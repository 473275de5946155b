package bind

import (
	_ "embed" // of the macros
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// callByName binds a call of a macro, or else of the function table.
func (b *Binder) callByName(name string, args []expr.Expr) (expr.Expr, error) {
	var signatures []string
	for _, m := range function.Macros()[name] {
		number := slices.Index(m.Params, "number")
		if len(m.Params) == len(args) && (number < 0 || args[number].Type().IsNumeric()) {
			return b.expand(m.Body, m.Params, args...)
		}
		signatures = append(signatures, m.Signature)
	}
	if signatures == nil || expr.IsFunction(name) {
		return expr.NewCall(name, args...)
	}
	return nil, wrongArity(name, strings.Join(signatures, " or "))
}

func wrongArity(name, signature string) error {
	return errs.New(errs.Meaning, "bad-arguments", "%s takes another number of arguments", strings.ToUpper(name)).
		WithHint("write %s", signature)
}

// expand binds an expression in which the parameters stand for arguments that are already bound.
func (b *Binder) expand(body string, params []string, args ...expr.Expr) (expr.Expr, error) {
	stmt, err := sqlparse.Parse("SELECT " + body)
	if err != nil {
		return nil, fmt.Errorf("BUG: macro %s: %w", body, err)
	}
	out, err := b.substitute(stmt.(*sqlparse.Select).Items[0].Expr, params, args)
	if e := errs.As(err); e != nil {
		e.Cause = nil // it counts the arguments of a call that the statement does not have
	}
	return out, err
}

func (b *Binder) substitute(e sqlparse.Expr, params []string, args []expr.Expr) (expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Column:
		return args[slices.Index(params, e.Name)], nil
	case *sqlparse.Literal:
		return b.literal(clause{}, e)
	case *sqlparse.Cast:
		x, err := b.substitute(e.Operand, params, args)
		if err != nil {
			return nil, err
		}
		return b.castTo(x, e)
	case *sqlparse.Call:
		operands := make([]expr.Expr, len(e.Args))
		for i, a := range e.Args {
			var err error
			if operands[i], err = b.substitute(a, params, args); err != nil {
				return nil, err
			}
		}
		if e.Name == "try" { // folded later, an invalid constant would warn
			operands[0] = expr.Fold(operands[0], b.Env.InTry())
		}
		if e.Unit != "" {
			operands = unitArgs(e, operands)
		}
		return b.callByName(e.Name, operands)
	}
	return nil, fmt.Errorf("BUG: a macro holds a %T", e)
}
