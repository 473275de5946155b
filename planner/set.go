package planner

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// set is SET. All values are computed before any of them counts, as in MySQL, and an error leaves the session as it was.
func (s *session) set(n *sqlparse.Set) (*Result, error) {
	var list []sqlparse.Expr
	for _, x := range n.Settings {
		e, err := s.toSet(x)
		if err != nil {
			return nil, err
		}
		list = append(list, e)
	}
	values, err := s.values("SET", list)
	if err != nil {
		return nil, err
	}
	next := s.client.Clone()
	for i, x := range n.Settings {
		if x.User {
			next.SetVariable(x.Name, values[i])
		} else if err := s.setting(next, x, values[i]); err != nil {
			return nil, err
		}
	}
	return s.keep(next)
}

// toSet is the expression that a variable is set to. A bare word is one of the values that a system variable may have.
func (s *session) toSet(x sqlparse.Setting) (sqlparse.Expr, error) {
	word, _ := x.Value.(*sqlparse.Column)
	switch {
	case x.Value == nil && x.User:
		return nil, s.errorf(x.Pos, errs.Invalid, "syntax-error", 1064, "@%s has no default", x.Name).WithHint("write SET @%s = NULL", x.Name)
	case x.Value == nil:
		return &sqlparse.Literal{Pos: x.Pos, Kind: sqlparse.NullLiteral}, nil
	case word != nil && word.Table == "" && !x.User:
		return &sqlparse.Literal{Pos: word.Pos, Kind: sqlparse.StringLiteral, Text: word.Name}, nil
	}
	return x.Value, nil
}

// keep makes a session the client's.
func (s *session) keep(next *sessions.State) (*Result, error) {
	if s.req.Detached {
		return nil, errs.New(errs.Meaning, "detached-session", "the session cannot be changed here: it travels with the answer, for which nobody waits").WithHint("send the statement to /v1/sql")
	}
	if err := next.Pack(); err != nil {
		return nil, err
	}
	if !s.req.DryRun {
		s.client, s.changed = next, true
	}
	return s.constant(&logical.Values{}), nil
}

// values computes the expressions of a clause, which stand by themselves.
func (s *session) values(clause string, list []sqlparse.Expr) ([]schema.Value, error) {
	if len(list) == 0 {
		return nil, nil
	}
	q := &sqlparse.Select{Pos: list[0].Position(), Alone: clause}
	for _, e := range list {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: e.Position(), Expr: e, Text: "value"})
	}
	rows, _, err := s.few(q)
	if err != nil {
		return nil, err
	}
	return rows[0], nil
}

// few runs a query of which a row or two are wanted. With a dry run all that takes reading is NULL.
func (s *session) few(q *sqlparse.Select) ([][]schema.Value, []batch.Field, error) {
	b := s.runner()
	tree, err := b.BindForVariables(q)
	s.warn(b.Warnings)
	if err != nil {
		return nil, nil, err
	}
	fields := tree.Fields()
	if row := constantRow(tree, s.env); row != nil {
		return [][]schema.Value{row}, fields, nil
	}
	if s.req.DryRun {
		row := make([]schema.Value, len(fields))
		for i, f := range fields {
			row[i] = schema.NullValue(f.Type)
		}
		return [][]schema.Value{row}, fields, nil
	}
	rows, err := s.rows(b, tree)
	return rows, fields, err
}

// constantRow is the one row of a query that reads nothing, nil for any other and for one that fails.
func constantRow(tree logical.Node, env *expr.Env) []schema.Value {
	p, ok := tree.(*logical.Project)
	if !ok {
		return nil
	}
	if in, ok := p.Input.(*logical.Values); !ok || len(in.Rows) != 1 || len(in.Columns) > 0 {
		return nil
	}
	row := make([]schema.Value, len(p.Exprs))
	for i, e := range p.Exprs {
		l, ok := expr.Fold(e, env).(*expr.Literal)
		if !ok {
			return nil
		}
		row[i] = l.Value
	}
	return row
}

// into is SELECT ... INTO @a, @b: the columns of the one row that the query gives.
func (s *session) into(q *sqlparse.Select) (*Result, error) {
	names, plain := q.Into, *q
	plain.Into = nil
	if plain.Limit == nil {
		plain.Limit = &sqlparse.Limit{Count: &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: "2"}}
	}
	rows, fields, err := s.few(&plain)
	switch {
	case err != nil:
		return nil, err
	case len(fields) != len(names):
		return nil, s.errorf(names[0].Pos, errs.Meaning, "column-count", 1222, "the query gives %d columns for %d variables", len(fields), len(names))
	case len(rows) > 1:
		return nil, s.errorf(names[0].Pos, errs.Meaning, "several-rows", 1172, "the query gives more than one row").WithHint("aggregate, or add LIMIT 1")
	case len(rows) == 0:
		s.warnings = append(s.warnings, Warning{Code: "no-rows", Message: "the query gave no row, and the variables keep their values"})
		return s.constant(&logical.Values{}), nil
	}
	next := s.client.Clone()
	for i, v := range names {
		next.SetVariable(lower(v.Name), rows[0][i])
	}
	return s.keep(next)
}
