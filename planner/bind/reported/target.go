package reported

import (
	"cmp"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Target is a column to which a statement assigns, with the companions that follow the assignment.
type Target struct {
	Type             schema.Type
	Comparator, Text bool
}

// Patterns for assigned text. What resembles a value is never a word, so that '4,1' and '2025-02-30' remain errors.
const (
	atMost  = `<=|≤|=<|less than or equal to`
	atLeast = `>=|≥|=>|greater than or equal to`
	below   = `<|less than`
	above   = `>|greater than|more than`
	signs   = atMost + "|" + atLeast + "|" + below + "|" + above + "|="

	signPattern       = `(?i)^\s*(` + signs + `)\s*`
	digitPattern      = `\s*[-+]?[0-9.]+(e[-+]?[0-9]+)?\s*$`
	numberLikePattern = `(?i)^\s*(` + signs + `)?[-+<>=≤≥\s]*[0-9.,'\s]*(e[-+]?[0-9]+)?\s*$`
	dateLikePattern   = `[0-9]|^\s*$`
)

// Value returns the part of e that belongs in the column itself. The caller converts it.
func (t Target) Value(e expr.Expr) (expr.Expr, error) {
	if !e.Type().IsText() {
		return e, nil
	}
	var b builder
	out := b.splitNumber(e, t)
	return out, b.err
}

// Companion returns the part of e that belongs in a companion. fallback, which may be nil for NULL, applies where e is
// computed in a way that loses the companion.
func (t Target) Companion(e expr.Expr, role schema.Role, fallback expr.Expr) (expr.Expr, error) {
	var b builder
	out := b.splitCompanion(e, t, role, cmp.Or(fallback, nullText()))
	if role == schema.ComparatorRole {
		out = b.storedSign(out, e, t)
	}
	return whole(out), b.err
}

func (b *builder) splitCompanion(e expr.Expr, t Target, role schema.Role, fallback expr.Expr) expr.Expr {
	if !e.Type().IsText() {
		return newMarker(e, role, fallback)
	}

	// IF(id = 7, '<0.5', crp) is text, but its last branch is a whole value.
	switch e := e.(type) {
	case *expr.Cast:
		if e.Operand.Type().TakesCompanions() {
			return newMarker(e.Operand, role, fallback)
		}
	case *expr.Case:
		return mapBranches(e, func(x expr.Expr) expr.Expr { return b.splitCompanion(x, t, role, fallback) })
	}

	switch {
	case role == schema.TextRole:
		return b.call("if", b.isWord(e, t.Type), b.check(expr.NewCast(e, schema.TypeVarchar, false)), nullText())
	case t.Type.IsNumeric():
		return b.splitSign(e)
	}
	return nullText()
}

// IsLimit reports whether e is a constant such as '<0.5'.
func IsLimit(e expr.Expr) bool {
	if !e.Type().IsText() || !isConstant(e) {
		return false
	}
	l, ok := expr.Fold(new(builder).splitSign(e), nil).(*expr.Literal)
	return ok && !l.Value.Null
}

// IsWord reports whether e is a constant such as 'pending', which a column of type t leaves to its text companion.
func IsWord(e expr.Expr, t schema.Type, env *expr.Env) bool {
	if !e.Type().IsText() || !isConstant(e) {
		return false
	}
	l, ok := expr.Fold(new(builder).isWord(e, t), env).(*expr.Literal)
	return ok && !l.Value.Null && l.Value.I != 0
}

func (b *builder) matches(text expr.Expr, pattern string) expr.Expr {
	return b.call("regexp_like", text, literal.Text(pattern))
}

func (b *builder) splitNumber(text expr.Expr, t Target) expr.Expr {
	switch e := text.(type) {
	case *expr.Cast:
		if e.Operand.Type().TakesCompanions() {
			return e
		}
	case *expr.Case:
		if e.Typ == schema.TypeVarchar {
			return mapBranches(e, func(x expr.Expr) expr.Expr { return b.splitNumber(x, t) })
		}
	}

	out := text
	if t.Comparator && t.Type.IsNumeric() {
		bare := b.call("regexp_replace", text, literal.Text(signPattern), literal.Text(""))
		out = b.call("if", b.matches(text, signPattern+digitPattern), bare, text)
	}
	if t.Text {
		out = b.call("if", b.isWord(text, t.Type), nullText(), out)
	}
	return out
}

// splitSign returns the sign as loads store it. "= 2" is a measurement and has none.
func (b *builder) splitSign(text expr.Expr) expr.Expr {
	var whens, thens []expr.Expr
	for _, s := range [][2]string{{"<=", atMost}, {">=", atLeast}, {"<", below}, {">", above}} {
		whens = append(whens, b.matches(text, `(?i)^\s*(`+s[1]+")"+digitPattern))
		thens = append(thens, literal.Text(s[0]))
	}
	return b.check(expr.NewCase(whens, thens, nil))
}

func (b *builder) isWord(text expr.Expr, t schema.Type) expr.Expr {
	pattern := numberLikePattern
	if t.IsTemporal() {
		pattern = dateLikePattern
	}
	unreadable := b.call("is null", b.check(expr.NewCast(text, t, true)))
	return b.logic(expr.And, unreadable, b.logic(expr.Not, b.matches(text, pattern)))
}
