package expr

import (
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// byDayNode evaluates an expression that depends only on the day of one TIMESTAMP column, such as
// CONCAT(YEAR(t), '-Q', QUARTER(t)). It passes the days on as a dictionary, so that each is computed once.
type byDayNode struct {
	day   node
	used  usedEntries
	inner node // over a batch whose only column is the day
	days  batch.Batch
}

// compileByDay returns nil unless e is such an expression. Conditions other than LIKE are left to select by
// the codes of date parts.
func compileByDay(e Expr, env *Env) (node, error) {
	c, isCall := e.(*Call)
	byCodes := e.Type().Kind == schema.Boolean && (!isCall || c.Name != "like")
	if byCodes || hasDayNode(e) || !takesDay(e) || len(Columns(e)) != 1 {
		return nil, nil
	}

	var timestamp *Column
	ofDay := Rewrite(e, func(x Expr) Expr {
		c := dayOperand(x)
		if c == nil {
			return x
		}
		timestamp = c
		day := &Column{Index: c.Index + 1, Name: c.Name, Typ: schema.TypeDate} // told apart by its index
		if call, ok := x.(*Call); ok {
			return &Call{Name: call.Name, Operands: append([]Expr{day}, call.Operands[1:]...), Typ: call.Typ}
		}
		day.Name = Format(x)
		return day
	})
	if slices.Contains(Columns(ofDay), timestamp.Index) {
		return nil, nil
	}

	inner, err := compile(Remap(ofDay, func(int) int { return 0 }), env)
	day := newDatePartNode("date", schema.TypeDate, func(day int64) int64 { return day }, nil,
		columnNode(timestamp.Index), env)
	return &byDayNode{day: day, inner: inner, days: batch.Batch{Cols: make([]*batch.Vector, 1)}}, err
}

// withDateText replaces the text of a TIMESTAMP by that of its DATE, if e reads no further, like LEFT(t, 7).
func withDateText(e Expr) Expr {
	c, ok := e.(*Call)
	if !ok || len(c.Operands) < 2 || !readsDateOnly(c) {
		return e
	}
	text, ok := c.Operands[0].(*Cast)
	if !ok || text.To != schema.TypeVarchar {
		return e
	}
	if column, ok := text.Operand.(*Column); !ok || column.Typ.Kind != schema.Timestamp {
		return e
	}
	date := &Cast{Operand: &Cast{Operand: text.Operand, To: schema.TypeDate}, To: text.To}
	return &Call{Name: c.Name, Operands: append([]Expr{date}, c.Operands[1:]...), Typ: c.Typ}
}

func readsDateOnly(c *Call) bool {
	const dateLength = int64(len(time.DateOnly))
	first, ok := isLiteral(c.Operands[1])
	switch {
	case !ok || first.Null:
	case c.Name == "left":
		return 0 <= first.I && first.I <= dateLength
	case c.Name == "substring" && len(c.Operands) == 3:
		n, ok := isLiteral(c.Operands[2])
		return ok && 1 <= first.I && first.I <= dateLength && 0 <= n.I && n.I <= dateLength+1-first.I
	case c.Name == "like" && len(c.Operands) == 2:
		start, open := strings.CutSuffix(first.S, "%")
		return open && int64(len(start)) <= dateLength && !strings.ContainsAny(start, `%\`)
	}
	return false
}

func takesDay(e Expr) bool { return dayOperand(e) != nil || slices.ContainsFunc(e.Args(), takesDay) }

// hasDayNode reports whether e is a function of the day with a node that computes each day once.
func hasDayNode(e Expr) bool {
	c, isCall := e.(*Call)
	return dayOperand(e) != nil && (!isCall || dayPartOfCall(c) != nil || formatsDay(c))
}

func formatsDay(c *Call) bool {
	format, ok := dayFormat(c)
	return ok && !timefmt.HasTime(format)
}

// dayOperand returns the TIMESTAMP column of which e takes only the day, or nil.
func dayOperand(e Expr) *Column {
	switch x := e.(type) {
	case *Cast:
		if x.To.Kind != schema.Date {
			return nil
		}
	case *Call:
		if dayPartOf(x.Name) == nil && !formatsDay(x) {
			return nil
		}
	default:
		return nil
	}
	if c, ok := e.Args()[0].(*Column); ok && c.Typ.Kind == schema.Timestamp {
		return c
	}
	return nil
}

func (n *byDayNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	wayByDay.Hit()
	days, err := n.day.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if days.Enc == batch.Dict {
		days = n.used.narrow(days, rows)
	}
	n.days.Cols[0], n.days.Len = days, b.Len
	return n.inner.eval(&n.days, rows)
}
