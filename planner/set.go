package planner

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// runSet runs SET. As in MySQL, all values are computed before any is assigned. An error leaves the session unchanged.
func (s *execution) runSet(n *sqlparse.Set) (*Result, error) {
	var list []sqlparse.Expr
	for _, x := range n.Settings {
		e, err := s.settingExpr(x)
		if err != nil {
			return nil, err
		}
		list = append(list, e)
	}

	values, err := s.evalExprs("SET", list)
	if err != nil {
		return nil, err
	}

	next := s.session.Clone()
	setter := variableSetter{sql: s.req.SQL, connected: s.req.Connection != nil, onWarning: s.addWarning}
	setter.athena = s.req.Dialect == sqlparse.Athena
	for i, x := range n.Settings {
		if x.User {
			next.SetVariable(x.Name, values[i])
		} else if err := setter.assign(next, x, values[i]); err != nil {
			return nil, err
		}
	}
	return s.saveSession(next)
}

// settingExpr returns the expression to assign. For a system variable, a bare word is a string.
func (s *execution) settingExpr(x sqlparse.Setting) (sqlparse.Expr, error) {
	word, _ := x.Value.(*sqlparse.Column)
	switch {
	case x.Value == nil && x.User:
		return nil, s.errorf(x.Pos, errs.Invalid, errcode.SyntaxError, 1064, "@%s has no default", x.Name).
			WithHint("write SET @%s = NULL", x.Name)
	case x.Value == nil:
		return &sqlparse.Literal{Pos: x.Pos, Kind: sqlparse.NullLiteral}, nil
	case word != nil && word.Table == "" && !x.User:
		return &sqlparse.Literal{Pos: word.Pos, Kind: sqlparse.StringLiteral, Text: word.Name}, nil
	}
	return x.Value, nil
}

// saveSession makes next the session that is returned to the client.
func (s *execution) saveSession(next *sessions.State) (*Result, error) {
	if s.req.Detached {
		return nil, errs.New(errs.Meaning, "detached-session",
			"the session cannot be changed here: no client is waiting to receive it").
			WithHint("send the statement to /v1/sql")
	}
	if err := next.Pack(); err != nil {
		return nil, err
	}
	if !s.req.DryRun {
		s.session, s.sessionChanged = next, true
	}
	return s.constantResult(&logical.Values{}), nil
}

// evalExprs evaluates the standalone expressions of a clause.
func (s *execution) evalExprs(clause string, list []sqlparse.Expr) ([]schema.Value, error) {
	if len(list) == 0 {
		return nil, nil
	}
	q := &sqlparse.Select{Pos: list[0].Position(), ValuesClause: clause}
	for _, e := range list {
		q.Items = append(q.Items, sqlparse.SelectItem{Pos: e.Position(), Expr: e, Text: "value"})
	}
	rows, _, err := s.evalSmallQuery(q)
	if err != nil {
		return nil, err
	}
	return rows[0], nil
}

// evalSmallQuery runs a query that should return one row. A dry run returns NULLs unless the query is constant.
func (s *execution) evalSmallQuery(q *sqlparse.Select) ([][]schema.Value, []batch.Field, error) {
	b := s.executingBinder()
	tree, err := b.BindForVariables(q)
	s.warn(b.Warnings)
	if err != nil {
		return nil, nil, err
	}

	fields := tree.Fields()
	if row := constantRow(tree, s.env); row != nil {
		return [][]schema.Value{row}, fields, s.refuseMistakes()
	}
	if s.req.DryRun {
		row := make([]schema.Value, len(fields))
		for i, f := range fields {
			row[i] = schema.NullValue(f.Type)
		}
		return [][]schema.Value{row}, fields, nil
	}

	var rows [][]schema.Value
	err = s.runToEnd(b, tree, func(row []schema.Value) error {
		if len(rows) < 2 { // a second row is already an error
			rows = append(rows, row)
		}
		return nil
	})
	return rows, fields, err
}

// constantRow folds a query without input to its single row. It returns nil if that is not possible.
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

// selectInto runs SELECT ... INTO @a, @b.
func (s *execution) selectInto(q *sqlparse.Select) (*Result, error) {
	names, plain := q.Into, *q
	plain.Into = nil
	if plain.Limit == nil {
		plain.Limit = &sqlparse.Limit{Count: &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: "2"}}
	}

	rows, fields, err := s.evalSmallQuery(&plain)
	switch {
	case err != nil:
		return nil, err
	case len(fields) != len(names):
		return nil, s.errorf(names[0].Pos, errs.Meaning, "column-count", 1222, "the query returns %s for %s",
			plural.Count(len(fields), "column"), plural.Count(len(names), "variable"))
	case len(rows) > 1:
		return nil, s.errorf(names[0].Pos, errs.Meaning, "several-rows", 1172, "the query returns more than one row").
			WithHint("aggregate, or add LIMIT 1")
	case len(rows) == 0:
		s.addWarning(Warning{Code: "no-rows", Message: "the query returned no rows; the variables are unchanged"})
		return s.constantResult(&logical.Values{}), nil
	}

	next := s.session.Clone()
	for i, v := range names {
		next.SetVariable(strings.ToLower(v.Name), rows[0][i])
	}
	return s.saveSession(next)
}
