package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Setting is one element of SET.
type Setting struct {
	Pos
	Name   string // lower case
	User   bool   // @name
	Global bool   // server scope rather than session scope
	Value  Expr   // nil for DEFAULT
}

// Set is SET of variables.
type Set struct{ Settings []Setting }

func (*Set) statement() {}

func (c *converter) setVariables(n *vt.Set) Statement {
	out := &Set{}
	for _, e := range n.Exprs {
		v := c.variable(e.Var)
		x := Setting{Pos: v.Pos, Name: strings.ToLower(v.Name), User: !v.System, Global: v.Global}
		if d, ok := e.Expr.(*vt.Default); ok && d.ColName == "" {
			c.visit("default")
		} else {
			x.Value = c.expr(e.Expr)
		}
		out.Settings = append(out.Settings, x)
	}
	return out
}

// variable converts a variable. In SET, a session variable may be written without @@.
func (c *converter) variable(n *vt.Variable) *Variable {
	global, name := variableScope(n.Name.String())
	out := &Variable{Name: name, System: n.Scope != vt.VariableScope, Global: global || n.Scope == vt.GlobalScope}
	keys := []string{"@@" + name, name}
	if !out.System {
		out.Name, out.Global = n.Name.String(), false
		keys = []string{"@" + strings.ToLower(out.Name)}
	}
	for _, key := range keys {
		if t, ok := c.nextToken(key); ok {
			out.Pos = t.pos()
			break
		}
	}
	return out
}

// variableScope splits the scope from a system variable's name and lower-cases the name.
func variableScope(name string) (global bool, plain string) {
	name = strings.ToLower(name)
	scope, plain, ok := strings.Cut(name, ".")
	if !ok {
		return false, name
	}
	return scope == "global" || strings.HasPrefix(scope, "persist"), plain
}

// parseClientShow parses the SHOW statements that clients send on connect and the grammar lacks. It returns nil for any other statement.
func (s *Source) parseClientShow() Statement {
	if s.tokens[0].Type != vt.SHOW {
		return nil
	}
	at := 1
	if strings.EqualFold(s.rawAt(at), "full") {
		at++
	}
	switch what := strings.ToLower(s.rawAt(at)); what {
	case "grants", "processlist", "events", "errors":
		return &Show{Pos: s.tokens[0].pos(), Kind: ShowFixed, Topic: what}
	}
	return nil
}

// showFixed names the forms of SHOW whose result does not depend on any table.
func showFixed(c vt.ShowCommandType) string {
	switch c {
	case vt.Charset:
		return "charset"
	case vt.Collation:
		return "collation"
	case vt.Engines:
		return "engines"
	case vt.Plugins:
		return "plugins"
	case vt.Privilege:
		return "privileges"
	case vt.Procedure:
		return "procedures"
	case vt.StatusGlobal, vt.StatusSession:
		return "status"
	case vt.Trigger:
		return "triggers"
	case vt.OpenTable:
		return "open tables"
	}
	return ""
}
