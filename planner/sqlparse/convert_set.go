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
		x.NextTransaction = c.loc.src.TypeAt(1) == vt.TRANSACTION
		if d, ok := e.Expr.(*vt.Default); ok && d.ColName == "" {
			c.loc.visit("default")
		} else {
			x.Value = c.exprs.expr(e.Expr)
		}
		out.Settings = append(out.Settings, x)
	}

	// The grammar drops the collation of SET NAMES x COLLATE y.
	if src := c.loc.src; src.TypeAt(1) == vt.NAMES && src.TypeAt(3) == vt.COLLATE {
		t := src.Tokens[4]
		collation := &Literal{Pos: t.Pos(), Kind: StringLiteral, Text: t.Value}
		out.Settings = append(out.Settings, Setting{Pos: t.Pos(), Name: "collation_connection", Value: collation})
	}
	return out
}
