package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// CreateView is CREATE VIEW, and ALTER VIEW, for which the view must be there. Ignored lists the clauses that have no meaning here.
type CreateView struct {
	Pos
	Name    string
	Replace bool
	Alter   bool
	Columns []string // nil: those of the query
	Query   Query
	Text    string // of the query, as written
	Ignored []string
}

// DropView is DROP VIEW.
type DropView struct {
	Views    []TableName
	IfExists bool
}

func (*CreateView) statement() {}
func (*DropView) statement()   {}

// makesView reports whether a statement that begins with CREATE makes a view: words may stand between.
func (s *scanner) makesView() bool {
	for _, t := range s.tokens {
		switch t.typ {
		case vt.VIEW:
			return true
		case vt.AS, vt.TABLE:
			return false
		}
	}
	return false
}

func (c *converter) createView(n *vt.CreateView) Statement {
	out := &CreateView{Replace: n.IsReplace}
	c.view(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer != nil)
	return out
}

func (c *converter) alterView(n *vt.AlterView) Statement {
	out := &CreateView{Alter: true}
	c.view(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer != nil)
	return out
}

func (c *converter) view(out *CreateView, name vt.TableName, columns vt.Columns, q vt.TableStatement, check, security string) {
	out.Name = name.Name.String()
	out.Pos = c.target(name.Qualifier.String(), out.Name)
	out.Columns = c.names(columns)
	out.Query = c.query(q)
	out.Text = c.viewText(check != "")
	if strings.EqualFold(security, "definer") {
		c.unsupportedAt(out.Pos, "SQL SECURITY DEFINER", "a view shows everyone what they may see of its tables")
	}
	if check != "" {
		out.Ignored = append(out.Ignored, "CHECK OPTION")
	}
}

func (c *converter) viewClauses(out *CreateView, algorithm, definer bool) {
	if algorithm {
		out.Ignored = append(out.Ignored, "ALGORITHM")
	}
	if definer {
		out.Ignored = append(out.Ignored, "DEFINER")
	}
}

// viewText is what stands behind the view's AS, without a check option.
func (c *converter) viewText(checked bool) string {
	from, to := 0, len(c.tokens)
	for from < to && c.tokens[from].typ != vt.VIEW {
		from++
	}
	for from < to && c.tokens[from].typ != vt.AS {
		from++
	}
	for checked && to > from+1 && c.tokens[to-1].typ != vt.WITH {
		to--
	}
	end := c.end
	if checked {
		to--
		end = c.tokens[to].start
	}
	if from+1 >= to {
		return ""
	}
	return c.backticked(strings.TrimSpace(c.spacedComments(c.tokens[from+1].start, end)))
}

// backticked is a part of the statement as it reads without Options.
func (s *scanner) backticked(text string) string {
	if !s.options.AnsiQuotes {
		return text
	}
	r := &scanner{text: text, options: s.options, parser: s.parser}
	if r.scan() != nil {
		return text
	}
	var out strings.Builder
	from := 0
	for _, t := range r.tokens {
		if text[t.start] == '"' {
			out.WriteString(text[from:t.start] + backticks(t.val))
			from = t.end
		}
	}
	return out.String() + text[from:]
}

func (c *converter) dropView(n *vt.DropView) Statement {
	out := &DropView{IfExists: n.IfExists}
	for _, t := range n.FromTables {
		p := c.target(t.Qualifier.String(), t.Name.String())
		out.Views = append(out.Views, TableName{Pos: p, Database: t.Qualifier.String(), Name: t.Name.String()})
	}
	return out
}
