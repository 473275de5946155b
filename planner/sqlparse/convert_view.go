package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// CreateView is CREATE VIEW or ALTER VIEW; the latter requires an existing view. Ignored lists the clauses that have no effect here.
type CreateView struct {
	Pos
	Name    string
	Replace bool
	Alter   bool
	Columns []string // nil to use the query's names
	Query   Query
	Text    string // source text of the query
	Ignored []string
}

// DropView is DROP VIEW.
type DropView struct {
	Views    []TableName
	IfExists bool
}

func (*CreateView) statement() {}
func (*DropView) statement()   {}

// createsView reports whether a CREATE statement creates a view. Options may precede the word VIEW.
func (s *Source) createsView() bool {
	for _, t := range s.tokens {
		switch t.Type {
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
	c.fillView(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer != nil)
	return out
}

func (c *converter) alterView(n *vt.AlterView) Statement {
	out := &CreateView{Alter: true}
	c.fillView(out, n.ViewName, n.Columns, n.Select, n.CheckOption, n.Security)
	c.viewClauses(out, n.Algorithm != "", n.Definer != nil)
	return out
}

func (c *converter) fillView(out *CreateView, name vt.TableName, columns vt.Columns, q vt.TableStatement, check, security string) {
	out.Name = name.Name.String()
	out.Pos = c.target(name.Qualifier.String(), out.Name)
	out.Columns = c.visitAll(columns)
	out.Query = c.query(q)
	out.Text = c.viewText(check != "")
	if strings.EqualFold(security, "definer") {
		c.unsupportedAt(out.Pos, "SQL SECURITY DEFINER", "a view always runs with the privileges of the caller")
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

// viewText returns the source text after the view's AS, without any check option.
func (c *converter) viewText(checked bool) string {
	from, to := 0, len(c.tokens)
	for from < to && c.tokens[from].Type != vt.VIEW {
		from++
	}
	for from < to && c.tokens[from].Type != vt.AS {
		from++
	}
	for checked && to > from+1 && c.tokens[to-1].Type != vt.WITH {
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
	return c.normalizeQuotes(strings.TrimSpace(c.spacedComments(c.tokens[from+1].start, end)))
}

// normalizeQuotes rewrites part of the statement so that it means the same without Options.AnsiQuotes.
func (s *Source) normalizeQuotes(text string) string {
	if !s.options.AnsiQuotes {
		return text
	}
	r := &Source{text: text, options: s.options, parser: s.parser}
	if r.tokenize() != nil {
		return text
	}
	var out strings.Builder
	from := 0
	for _, t := range r.tokens {
		if text[t.start] == '"' {
			out.WriteString(text[from:t.start] + backticks(t.Value))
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
