package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *statementConverter) setVariables(n *vt.Set) Statement {
	out := &Set{}
	for _, e := range n.Exprs {
		v := c.exprs.variable(e.Var)
		x := Setting{Pos: v.Pos, Name: strings.ToLower(v.Name), User: !v.System, Global: v.Global}
		if d, ok := e.Expr.(*vt.Default); ok && d.ColName == "" {
			c.loc.visit("default")
		} else {
			x.Value = c.exprs.expr(e.Expr)
		}
		out.Settings = append(out.Settings, x)
	}
	return out
}
