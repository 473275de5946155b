package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// sealedName is a call whose first operand is an encoded expression over the other operands, followed by the name of
// its time zone unless that is UTC. No rewrite can look into it, so none can apply the query's time zone to it.
const sealedName = "sealed expression"

// Seal protects an expression that runs on rows which the query's author may not see, as in a row policy. The result
// computes in UTC, never warns, and fails without quoting a value; if lenient, it is NULL instead of failing. Parts
// that need no protection stay as they are, so that they still prune files and serve as join keys.
func Seal(e Expr, lenient bool) Expr {
	if Infallible(e) && !contains(e, dependsOnEnv) {
		return e
	}

	seal := func(operand Expr) Expr { return Seal(operand, lenient) }
	switch x := e.(type) {
	case *Logic:
		return &Logic{Op: x.Op, Operands: mapped(x.Operands, seal)}
	case *Call:
		if _, compares := comparison(x.Name); compares && !HasQuotient(x) {
			return &Call{Name: x.Name, Operands: mapped(x.Operands, seal), Typ: x.Typ}
		}
	}

	if lenient {
		e = &Call{Name: "try", Operands: []Expr{e}, Typ: e.Type()}
	}
	if HasQuotient(e) {
		e = Lowering{}.Value(e)
	}

	ordinals := Columns(e)
	operands := make([]Expr, 1+len(ordinals))
	body := Rewrite(e, func(x Expr) Expr {
		c, ok := x.(*Column)
		if !ok {
			return x
		}
		at := slices.Index(ordinals, c.Index)
		operands[1+at] = c
		return &Column{Index: at, Name: c.Name, Typ: c.Typ}
	})
	operands[0] = &Literal{schema.TextValue(string(Append(nil, body)))}
	return &Call{Name: sealedName, Operands: operands, Typ: e.Type()}
}

// InZone returns an expression that computes in a time zone, whatever the query's is. It seals only the calls that read
// the zone, and not their operands, which the planner must still see.
func InZone(e Expr, zone string) Expr {
	if !contains(e, dependsOnEnv) {
		return e
	}
	if e = MapArgs(e, func(operand Expr) Expr { return InZone(operand, zone) }); !dependsOnEnv(e) {
		return e
	}

	operands := []Expr{nil}
	code := Append(nil, MapArgs(e, func(operand Expr) Expr {
		if _, constant := isLiteral(operand); constant { // a unit or a pattern must be one
			return operand
		}
		operands = append(operands, operand)
		return &Column{Index: len(operands) - 2, Name: Format(operand), Typ: operand.Type()}
	}))
	if zone != "UTC" {
		code = append(code, zone...)
	}
	operands[0] = &Literal{schema.TextValue(string(code))}
	return &Call{Name: sealedName, Operands: operands, Typ: e.Type()}
}

// ReadsClock reports whether e depends on the time at which it is evaluated.
func ReadsClock(e Expr) bool {
	return contains(e, func(x Expr) bool {
		c, ok := x.(*Call)
		return ok && dependsOnEnv(c) && lookup(c.Name).min == 0 && c.Name != "unix_timestamp" // that calls NOW
	})
}

// unseal returns the expression in a sealed call and the name of its zone, or nil if c is not a valid one.
func unseal(c *Call) (body Expr, zone string) {
	if c.Name != sealedName || len(c.Operands) == 0 {
		return nil, ""
	}

	code, _ := isLiteral(c.Operands[0])
	body, rest, err := Decode([]byte(code.S))
	misfit := func(x Expr) bool {
		column, ok := x.(*Column)
		return ok && (column.Index >= len(c.Operands)-1 || c.Operands[1+column.Index].Type() != column.Typ)
	}
	if err != nil || body.Type() != c.Typ || contains(body, misfit) {
		return nil, ""
	}
	return body, string(rest)
}

// sealedNode evaluates a sealed expression on a batch of its operands.
type sealedNode struct {
	args []node
	body *Program
	in   batch.Batch
}

func newSealedNode(c *Call, args []node, env *Env) (node, error) {
	body, name := unseal(c)
	if body == nil {
		return nil, errs.New(errs.Invalid, "bad-expression", "a sealed expression does not fit its operands")
	}
	zone, err := Location(name)
	if err != nil {
		return nil, err
	}

	p, err := Compile(body, &Env{Zone: zone, Now: env.Now, Stop: env.Stop, LargeBatches: env.LargeBatches})
	return &sealedNode{args: args[1:], body: p}, err
}

func (n *sealedNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	n.in = batch.Batch{Len: b.Len, Sel: rows, Cols: n.in.Cols[:0]}
	for _, arg := range n.args {
		v, err := arg.eval(b, rows)
		if err != nil {
			return nil, err
		}
		n.in.Cols = append(n.in.Cols, v)
	}

	v, err := n.body.Eval(&n.in)
	if isValueError(err) {
		return nil, errs.New(errs.Meaning, errs.As(err).Code, "an expression of a view fails on one of its rows").
			WithHint("ask the view's owner, who sees the value by running its query")
	}
	return v, err
}
