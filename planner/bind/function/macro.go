package function

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

//go:embed macros.txt
var macroText string

// macro is a function of another engine, defined in SQL. Rules, pruning and other nodes see only its expansion.
type macro struct {
	engine, signature, body string
	params                  []string
}

// macros returns the overloads by lower-case name.
var macros = sync.OnceValue(func() map[string][]macro { return parseMacros(macroText) })

func parseMacros(text string) map[string][]macro {
	out := map[string][]macro{}
	engine := ""
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(line, "[") {
			engine = strings.Trim(line, "[]")
		} else if signature, body, ok := strings.Cut(line, " = "); ok {
			words := strings.FieldsFunc(strings.ToLower(signature),
				func(r rune) bool { return strings.ContainsRune("(, )", r) })
			out[words[0]] = append(out[words[0]], macro{engine, signature, body, words[1:]})
		}
	}
	return out
}

// fits reports whether the arguments suit the parameters, some of whose names stand for a type.
func (m macro) fits(args []expr.Expr) bool {
	return slices.EqualFunc(m.params, args, func(param string, arg expr.Expr) bool {
		switch t := arg.Type(); param {
		case "number":
			return t.IsNumeric()
		case "inexact":
			return t.Kind == schema.Double
		case "dated":
			return t.Kind == schema.Date
		case "doc":
			return t.Kind == schema.JSON
		}
		return true
	})
}

// callByName binds a call to a macro or, if no overload matches, to a built-in function.
func (b *Binder) callByName(name string, args []expr.Expr) (expr.Expr, error) {
	var signatures []string
	for _, m := range macros()[name] {
		if m.fits(args) {
			return b.expandSQL(m.body, m.params, args...)
		}
		signatures = append(signatures, m.signature)
	}
	if signatures == nil || expr.IsFunction(name) {
		out, err := expr.NewCall(name, args...)
		if err == nil && len(args) <= 1 && expr.ReadsClock(out) { // such as NOW(6) and AGE(born)
			b.onClock()
		}
		return out, err
	}
	return nil, wrongArity(name, strings.Join(signatures, " or "))
}

// expandSQL parses an SQL expression and binds it with args substituted for params.
func (b *Binder) expandSQL(body string, params []string, args ...expr.Expr) (expr.Expr, error) {
	stmt, err := sqlparse.Parse("SELECT " + body)
	if err != nil {
		return nil, fmt.Errorf("BUG: macro %s: %w", body, err)
	}
	out, err := b.bindMacroBody(stmt.(*sqlparse.Select).Items[0].Expr, params, args)
	if e := errs.As(err); e != nil {
		e.Cause = nil // its argument index refers to the macro body, not the statement
	}
	return out, err
}

func (b *Binder) bindMacroBody(e sqlparse.Expr, params []string, args []expr.Expr) (expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Column:
		return args[slices.Index(params, e.Name)], nil
	case *sqlparse.Literal:
		return literal.Bind(b.report, b.env, e)
	case *sqlparse.Cast:
		x, err := b.bindMacroBody(e.Operand, params, args)
		if err != nil {
			return nil, err
		}
		return b.BindCast(x, e)
	case *sqlparse.Call:
		operands := make([]expr.Expr, len(e.Args))
		for i, a := range e.Args {
			var err error
			if operands[i], err = b.bindMacroBody(a, params, args); err != nil {
				return nil, err
			}
		}
		if e.Name == "try" { // an invalid constant would warn if it were folded later
			operands[0] = expr.Fold(operands[0], b.env.InTry())
		}
		if e.Unit != "" {
			operands = withUnitArg(e, operands)
		}
		return b.callByName(e.Name, operands)
	}
	return nil, fmt.Errorf("BUG: a macro holds a %T", e)
}
