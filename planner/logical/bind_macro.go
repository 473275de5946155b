package logical

import (
	_ "embed" // of the macros
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

//go:embed macros.txt
var macroText string

// macro is a function of another engine, defined in SQL. Rules, pruning and other nodes see only its expansion.
type macro struct {
	engine, signature, body string
	params                  []string
}

// macros returns the overloads by their name in lower case.
var macros = sync.OnceValue(func() map[string][]macro {
	out, engine := map[string][]macro{}, ""
	for line := range strings.SplitSeq(macroText, "\n") {
		if strings.HasPrefix(line, "[") {
			engine = strings.Trim(line, "[]")
		} else if signature, body, ok := strings.Cut(line, " = "); ok {
			words := strings.FieldsFunc(strings.ToLower(signature), func(r rune) bool { return strings.ContainsRune("(, )", r) })
			out[words[0]] = append(out[words[0]], macro{engine, signature, body, words[1:]})
		}
	}
	return out
})

// callByName binds a call of a macro, or else of the function table.
func (b *Binder) callByName(name string, args []expr.Expr) (expr.Expr, error) {
	var signatures []string
	for _, m := range macros()[name] {
		number := slices.Index(m.params, "number")
		if len(m.params) == len(args) && (number < 0 || args[number].Type().IsNumeric()) {
			return b.expand(m.body, m.params, args...)
		}
		signatures = append(signatures, m.signature)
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

// dialectFunctions describes the functions of other engines whose names the function table does not have.
func dialectFunctions() []Function {
	entry := func(engine, name, doc string, signatures ...string) Function {
		kind := "with the meaning of " + engine
		return Function{Name: name, Kind: kind, Signatures: signatures, Nulls: "as described", Doc: doc}
	}
	out := []Function{
		entry("ClickHouse", "multiif", "The value after the first true condition.", multiIfSignature),
		entry("SQL Server", "datename", "A part of a date as text; months and weekdays by name.", "DATENAME(part, t)"),
		entry("SQL Server", "try_convert", "CONVERT(type, x, style), or NULL where that fails.", "TRY_"+convertSignature),
	}
	for name, overloads := range macros() {
		if expr.IsFunction(name) {
			continue
		}
		var signatures, bodies []string
		for _, m := range overloads {
			signatures, bodies = append(signatures, m.signature), append(bodies, m.body)
		}
		out = append(out, entry(overloads[0].engine, name, strings.Join(bodies, "; ")+".", signatures...))
	}
	return out
}
