package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// windowFunc converts the functions that need OVER.
func (c *exprConverter) windowFunc(n vt.WindowFunc) Expr {
	out := &Call{Pos: c.loc.visit(n.WindowFuncName()), Name: strings.ToLower(n.WindowFuncName())}
	out.Args = c.optional(n.GetArgs()...)
	if nulls := nullTreatment(n); nulls != nil {
		out.IgnoreNulls = nulls.Type == vt.IgnoreNullsType
	}
	if nth, ok := n.(*vt.NTHValueExpr); ok && nth.FromFirstLastClause != nil {
		out.FromLast = nth.FromFirstLastClause.Type == vt.FromLastType
	}
	if out.Over = c.over(n.GetOverClause()); out.Over == nil {
		out.Over = &Window{}
	}
	return out
}

func nullTreatment(n vt.WindowFunc) *vt.NullTreatmentClause {
	switch n := n.(type) {
	case *vt.FirstOrLastValueExpr:
		return n.NullTreatmentClause
	case *vt.NTHValueExpr:
		return n.NullTreatmentClause
	case *vt.LagLeadExpr:
		return n.NullTreatmentClause
	}
	return nil
}

func (c *exprConverter) over(n *vt.OverClause) *Window {
	if n == nil {
		return nil
	}
	p := c.loc.visit("over")
	if n.WindowSpec == nil {
		return &Window{Pos: c.loc.visit(n.WindowName.String()), Name: n.WindowName.String(), Whole: true}
	}
	w := c.windowSpec(n.WindowSpec)
	w.Pos = p
	return w
}

func (c *exprConverter) windowSpec(n *vt.WindowSpecification) *Window {
	w := &Window{Name: n.Name.String()}
	if w.Name != "" {
		c.loc.visit(w.Name)
	}

	w.PartitionBy = c.exprList(n.PartitionClause)
	order, marks := frameMarkers(n.OrderClause)
	w.OrderBy = c.orderBy(order)
	if f := n.FrameClause; f != nil {
		w.Frame = &Frame{Start: c.frameBound(f.Start), End: FrameBound{Kind: CurrentRow}}
		if f.End != nil {
			w.Frame.End = c.frameBound(f.End)
		}
		if f.Unit == vt.FrameRowsType {
			w.Frame.Unit = RowsFrame
		}
	}
	c.applyFrameMarkers(w.Frame, marks)
	return w
}

func (c *exprConverter) frameBound(p *vt.FramePoint) FrameBound {
	b := FrameBound{Kind: map[vt.FramePointType]FrameBoundKind{
		vt.CurrentRowType:         CurrentRow,
		vt.UnboundedPrecedingType: UnboundedPreceding,
		vt.UnboundedFollowingType: UnboundedFollowing,
		vt.ExprPrecedingType:      Preceding,
		vt.ExprFollowingType:      Following,
	}[p.Type]}
	if p.Expr != nil {
		b.Distance = c.expr(p.Expr)
	}

	if p.Unit != vt.IntervalNone {
		b.Unit = strings.ToLower(p.Unit.ToString())
	}
	return b
}

// applyFrameMarkers sets the frame's unit and exclusion.
func (c *exprConverter) applyFrameMarkers(f *Frame, marks []string) {
	for _, m := range marks {
		p := c.loc.visit("sql:" + m)
		switch {
		case f == nil:
			c.loc.unsupportedAt(p, "the name sql:"+m, "")
		case m == "groups":
			f.Unit = GroupsFrame
		default:
			f.Exclude = exclusionOf(m)
		}
	}
}
