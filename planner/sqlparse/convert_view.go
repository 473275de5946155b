package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *statementConverter) createView(n *vt.CreateView) Statement {
	out := &CreateView{Replace: n.IsReplace}
	c.fillView(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer)
	return out
}

func (c *statementConverter) alterView(n *vt.AlterView) Statement {
	out := &CreateView{Alter: true}
	c.fillView(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer)
	return out
}

func (c *statementConverter) fillView(
	out *CreateView, name vt.TableName, columns vt.Columns, q vt.TableStatement, check, security string,
) {
	out.Database, out.Name = name.Qualifier.String(), name.Name.String()
	out.Pos = c.loc.qualified(out.Database, out.Name)
	out.Columns = c.loc.visitAll(columns)
	out.Query = c.queries.query(q)
	out.Text = c.loc.viewText(check != "")
	out.Definer = strings.EqualFold(security, "definer")
	if check != "" {
		out.Ignored = append(out.Ignored, "CHECK OPTION")
	}
}

func (c *statementConverter) viewClauses(out *CreateView, algorithm bool, definer *vt.Definer) {
	if algorithm {
		out.Ignored = append(out.Ignored, "ALGORITHM")
	}
	switch {
	case definer == nil:
	case !out.Definer:
		out.Ignored = append(out.Ignored, "DEFINER")
	case !strings.EqualFold(definer.Name, "current_user"): // ignoring it could hand out more than was meant
		c.loc.unsupportedAt(out.Pos, "DEFINER = name", "leave it out: the view has the rights of whoever creates it")
	}
}

// viewText returns the source text after the view's AS, without any check option.
func (l *locator) viewText(checked bool) string {
	from, to := 0, len(l.src.Tokens)
	for from < to && l.src.Tokens[from].Type != vt.VIEW {
		from++
	}

	for from < to && l.src.Tokens[from].Type != vt.AS {
		from++
	}

	for checked && to > from+1 && l.src.Tokens[to-1].Type != vt.WITH {
		to--
	}

	end := l.src.End
	if checked {
		to--
		end = l.src.Tokens[to].Start
	}
	if from+1 >= to {
		return ""
	}
	return l.src.Stored(strings.TrimSpace(l.src.SpacedComments(l.src.Tokens[from+1].Start, end)))
}

func (c *statementConverter) dropView(n *vt.DropView) Statement {
	out := &DropView{IfExists: n.IfExists}
	for _, t := range n.FromTables {
		p := c.loc.qualified(t.Qualifier.String(), t.Name.String())
		out.Views = append(out.Views, TableName{Pos: p, Database: t.Qualifier.String(), Name: t.Name.String()})
	}
	return out
}
