package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// frameBinder binds ROWS, RANGE and GROUPS frames.
type frameBinder struct {
	*statement
	scope *scope
}

// attachFrame validates the frame of a call and attaches it if the function uses one.
func (b *frameBinder) attachFrame(c *windowCall) error {
	frame, values, err := b.resolveFrame(c.over)
	if err != nil {
		return err
	}
	if c.agg != nil {
		c.spec = window.Spec{Name: c.agg.Name, Aggregate: c.agg, Result: c.agg.Result}
	} else if d, _ := window.Lookup(c.spec.Name); !d.Framed {
		return nil
	}
	c.spec.Frame, c.frameValues = frame, values
	return nil
}

// resolveFrame binds the frame of a window. For RANGE with an offset it also returns expressions for the row's value
// and the bounds: ORDER BY d RANGE INTERVAL 7 DAY PRECEDING yields d and DATE_SUB(d, INTERVAL 7 DAY). The operator then
// only compares columns.
func (b *frameBinder) resolveFrame(w *boundWindow) (window.Frame, []expr.Expr, error) {
	if w.frame == nil {
		return window.DefaultFrame(), nil, nil
	}

	f := window.Frame{Unit: window.Unit(w.frame.Unit), Exclude: window.Exclusion(w.frame.Exclude)}
	key, single := w.rangeKey()
	f.Descending = f.Unit == window.ByRange && single && key.desc
	var err error
	for _, bound := range []struct {
		from *sqlparse.FrameBound
		to   *window.Bound
	}{{&w.frame.Start, &f.Start}, {&w.frame.End, &f.End}} {
		bound.to.Kind = window.BoundKind(bound.from.Kind)
		if f.Unit != window.ByRange && bound.from.Distance != nil {
			if bound.to.Rows, err = b.rowOffset(bound.from); err != nil {
				return f, nil, err
			}
		}
	}

	if err := f.Check(); err != nil {
		return f, nil, b.report.Locate(err, w.pos)
	}
	values, err := b.rangeValues(f, w)
	return f, values, err
}

// rangeKey returns the window's only sort key, not counting a synthetic key for NULLS FIRST or LAST.
func (w *boundWindow) rangeKey() (key orderKey, single bool) {
	if len(w.order) == 2 {
		c, ok := w.order[0].expr.(*expr.Call)
		return w.order[1], ok && c.Name == "is null" && expr.Equal(c.Operands[0], w.order[1].expr)
	}
	if len(w.order) == 1 {
		return w.order[0], true
	}
	return orderKey{}, false
}

func (b *frameBinder) badFrame(p sqlparse.Pos, errno int, text string) error {
	return b.report.Errorf(p, errs.Meaning, "bad-frame", errno, "%s", text)
}

// frameOffset evaluates the n of n PRECEDING or n FOLLOWING.
func (b *frameBinder) frameOffset(bound *sqlparse.FrameBound) (*expr.Literal, error) {
	e, err := b.bindExpr(clause{name: "a frame", scope: b.scope}, bound.Distance)
	if err != nil {
		return nil, err
	}

	p := bound.Distance.Position()
	l, ok := b.foldToLiteral(e).(*expr.Literal)
	if !ok {
		return nil, b.badFrame(p, 3590, "a frame offset must be constant")
	}
	if l.Value.Null || isNegative(l.Value) {
		return nil, b.badFrame(p, 3586, "a frame offset cannot be negative or NULL")
	}
	return l, nil
}

func isNegative(v schema.Value) bool {
	if !v.Type.IsNumeric() {
		return len(v.S) > 0 && v.S[0] == '-'
	}
	switch v.Type.Class() {
	case schema.ClassFloat64:
		return v.F < 0 || v.F != v.F
	case schema.ClassInt128:
		return v.W.Cmp(decimal.Int128{}) < 0
	}
	return v.Type.Kind != schema.Uint64 && v.I < 0
}

func (b *frameBinder) rowOffset(bound *sqlparse.FrameBound) (int64, error) {
	p := bound.Distance.Position()
	if bound.Unit != "" {
		return 0, b.badFrame(p, 3596, "INTERVAL is only allowed in RANGE frames")
	}
	l, err := b.frameOffset(bound)
	if err != nil {
		return 0, err
	}
	if !l.Value.Type.IsInteger() || l.Value.I < 0 {
		return 0, b.badFrame(p, 3586, "a ROWS or GROUPS frame offset must be an integer")
	}
	return l.Value.I, nil
}

// rangeValues returns the row's value and the values of the bounds, cast to a common type.
func (b *frameBinder) rangeValues(f window.Frame, w *boundWindow) ([]expr.Expr, error) {
	if f.Values() == 0 {
		return nil, nil
	}

	key, single := w.rangeKey()
	if !single || !supportsRange(key.expr.Type()) {
		return nil, b.badFrame(w.pos, 3587, "RANGE with an offset needs one ORDER BY expression, a number or a time")
	}

	var err error
	if key.expr, err = widenInteger(key.expr); err != nil {
		return nil, b.report.Locate(err, key.pos)
	}

	list := []expr.Expr{key.expr}
	for _, bound := range []*sqlparse.FrameBound{&w.frame.Start, &w.frame.End} {
		if bound.Distance == nil {
			continue
		}
		e, err := b.rangeBound(bound, key)
		if err != nil {
			return nil, b.report.Locate(err, bound.Distance.Position())
		}
		list = append(list, e)
	}

	if list, _, err = expr.Unify(list); err != nil {
		return nil, b.report.Locate(err, w.pos)
	}

	for i := range list {
		list[i] = b.fold(list[i])
	}
	return list, nil
}

// rangeBound returns the row's value plus or minus the bound's offset.
func (b *frameBinder) rangeBound(bound *sqlparse.FrameBound, key orderKey) (expr.Expr, error) {
	p := bound.Distance.Position()
	switch temporal := key.expr.Type().IsTemporal(); {
	case temporal && bound.Unit == "":
		return nil, b.badFrame(p, 3588, "a RANGE over times needs an INTERVAL offset")
	case !temporal && bound.Unit != "":
		return nil, b.badFrame(p, 3589, "a RANGE over numbers cannot have an INTERVAL offset")
	}

	l, err := b.frameOffset(bound)
	if err != nil {
		return nil, err
	}

	back := (bound.Kind == sqlparse.Preceding) != key.desc
	switch {
	case bound.Unit != "" && back:
		return b.functions.AddInterval("date_sub", key.expr, l, &expr.Literal{Value: schema.TextValue(bound.Unit)})
	case bound.Unit != "":
		return b.functions.AddInterval("date_add", key.expr, l, &expr.Literal{Value: schema.TextValue(bound.Unit)})
	case !l.Value.Type.IsNumeric():
		return nil, b.badFrame(p, 3586, "a frame offset must be a number")
	case back:
		return expr.NewCall("-", key.expr, l)
	}
	return expr.NewCall("+", key.expr, l)
}

func supportsRange(t schema.Type) bool {
	return t.IsNumeric() || t.IsTemporal() || t.Kind == schema.Boolean
}

// widenInteger casts integers to DECIMAL so that adding an offset cannot overflow.
func widenInteger(e expr.Expr) (expr.Expr, error) {
	if t := e.Type(); !t.IsInteger() && t.Kind != schema.Boolean {
		return e, nil
	}
	return expr.NewCast(e, schema.DecimalType(20, 0), false)
}
