package bind

import (
	"strconv"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// selection is the state of binding one SELECT. Expressions are bound over the input; aggregates in them stand as columns from
// aggregateBase on, until place moves everything onto the output of the Aggregate.
type selection struct {
	*Binder
	query *sqlparse.Select
	scope *scope
	node  logical.Node
	aggs  aggregates
	wins  windows
	subs  subqueries
	known map[int]expr.Expr // what subqueries have become, over node
	items []item
	keys  []expr.Expr
	group []string // names of the keys
	sets  [][]int  // of keys that are grouped by; nil: all at once
	order []orderKey
	rest  expr.Expr // HAVING

	qualify expr.Expr
	union   bool // orders a query that is not a SELECT
}

// item is one bound element of the select list.
type item struct {
	expr expr.Expr
	name string
	pos  sqlparse.Pos
}

type orderKey struct {
	expr expr.Expr
	desc bool
	pos  sqlparse.Pos
}

func (b *Binder) selectQuery(q *sqlparse.Select) (logical.Node, error) {
	if len(q.Into) > 0 {
		return nil, b.errorf(q.Into[0].Pos, errs.Meaning, "misplaced-into", 3954, "INTO stands only in a query that is a statement by itself")
	}
	undo, err := b.with(q.With)
	if err != nil {
		return nil, err
	}
	defer undo()
	n, columns, err := b.from(q.From)
	if err != nil {
		return nil, err
	}
	return b.selectOver(q, n, columns)
}

// selectOver binds a SELECT over an input that is bound already.
func (b *Binder) selectOver(q *sqlparse.Select, n logical.Node, columns *scope) (logical.Node, error) {
	s := &selection{Binder: b, query: q, node: n, scope: columns}
	for _, step := range []func() error{
		s.where, s.selectList, s.groupBy, s.having, s.orderBy, s.bindQualify, s.bindLimitBy, s.bindWindows,
		s.aggregate, s.subqueries, s.window, s.filterQualify,
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return s.finish()
}

func (s *selection) where() error {
	if s.query.Where == nil {
		return nil
	}
	cond, err := s.expr(clause{name: "WHERE", scope: s.scope, subs: &s.subs}, s.query.Where)
	if err != nil {
		return s.hintAlias(err)
	}
	return s.filter(cond, s.query.Where.Position())
}

// filter puts a condition over the node.
func (s *selection) filter(cond expr.Expr, p sqlparse.Pos) error {
	cond, err := expr.Truth(cond)
	if err != nil {
		return s.at(err, p)
	}
	cond = s.fold(cond)
	if !hasSubquery(cond) {
		s.node = &logical.Filter{s.node, cond}
		return nil
	}
	return s.settle(func(in *settling) error { return in.filter(cond, p) })
}

func (s *selection) selectList() error {
	s.subs.aliases = s.alias
	for _, it := range s.query.Items {
		if it.Star {
			if err := s.star(it); err != nil {
				return err
			}
			continue
		}
		c := clause{name: "SELECT", scope: s.scope, aggs: &s.aggs, windows: &s.wins, subs: &s.subs}
		if s.query.Alone != "" {
			c = clause{name: s.query.Alone, scope: s.scope, subs: &s.subs}
		}
		e, err := s.expr(c, it.Expr)
		if err != nil {
			return s.hintAlias(err)
		}
		if it.Alias == "" && s.query.Alone == "" && looksLikeHeader(it.Text) {
			s.warnQuotedConstant(s.scope, it.Expr)
		}
		s.items = append(s.items, item{s.fold(e), itemName(it), it.Expr.Position()})
	}
	return nil
}

// itemName is MySQL's rule: the alias, the column's name as written, the text of a string, else the expression as written.
func itemName(it sqlparse.SelectItem) string {
	if it.Alias != "" {
		return it.Alias
	}
	switch e := it.Expr.(type) {
	case *sqlparse.Column:
		return e.Name
	case *sqlparse.Literal:
		if e.Kind == sqlparse.StringLiteral {
			return e.Text
		}
	}
	if it.Text != "" {
		return it.Text
	}
	return "?column?"
}

func (s *selection) star(it sqlparse.SelectItem) error {
	if it.Table != "" && !s.scope.hasTable(it.Table) {
		return s.unknownColumn(s.scope, &sqlparse.Column{Pos: it.Pos, Table: it.Table, Name: "*"})
	}
	if len(s.scope.cols) == 0 {
		return s.errorf(it.Pos, errs.Meaning, "no-tables", 1096, "SELECT * needs a FROM")
	}
	all := s.scope.star(it.Table)
	without, err := s.leftOut(it, all)
	if err != nil {
		return err
	}
	for _, i := range all {
		if without[i] {
			continue
		}
		c := s.scope.cols[i]
		e := &expr.Column{Index: i, Name: c.name, Typ: c.typ}
		s.places[e] = it.Pos
		s.items = append(s.items, item{e, c.name, it.Pos})
	}
	return nil
}

// alias finds a select item by its name.
func (s *selection) alias(name string) (expr.Expr, bool) {
	for i, it := range s.query.Items {
		if it.Alias != "" && equalFold(it.Alias, name) && len(s.query.Items) == len(s.items) {
			return s.items[i].expr, true
		}
	}
	for _, it := range s.items {
		if equalFold(it.name, name) {
			return it.expr, true
		}
	}
	return nil, false
}

// hintAlias explains an unknown column that is an alias of the select list, which other dialects resolve.
func (s *selection) hintAlias(err error) error {
	e := errs.As(err)
	if e == nil || e.Code != "unknown-column" || e.SQL == nil {
		return err
	}
	name := strings.Trim(s.Text[e.SQL.Offset:min(e.SQL.Offset+e.SQL.Length, len(s.Text))], "`\"[]")
	for _, it := range s.query.Items {
		if it.Alias != "" && equalFold(it.Alias, name) && it.Offset+it.Length <= e.SQL.Offset {
			e.WithHint("an alias cannot be used here; repeat its expression, or select it in a query in FROM")
		}
	}
	return err
}

// ordinal resolves a bare integer in GROUP BY or ORDER BY.
func (s *selection) ordinal(e sqlparse.Expr, where string) (expr.Expr, bool, error) {
	l, ok := e.(*sqlparse.Literal)
	if !ok || l.Kind != sqlparse.IntegerLiteral {
		return nil, false, nil
	}
	n, err := strconv.Atoi(l.Text)
	if err != nil || n < 1 || n > len(s.items) {
		return nil, true, s.errorf(l.Pos, errs.Meaning, "unknown-column", 1054, "%s names column %s and there are %d", where, l.Text, len(s.items))
	}
	return s.items[n-1].expr, true, nil
}

func (s *selection) groupBy() error {
	if s.query.Rollup {
		if err := s.separateRollupAliases(); err != nil {
			return err
		}
	}
	if s.query.GroupAll {
		s.groupAll()
	}
	var listed []int
	for k := range s.keys {
		listed = append(listed, k)
	}
	for _, g := range s.query.GroupBy {
		k, err := s.groupKey(g)
		if err != nil {
			return err
		}
		s.warnQuotedConstant(s.scope, g)
		listed = append(listed, k)
	}
	return s.groupingSets(listed)
}

// groupKey binds an expression of GROUP BY and returns its place among the keys.
func (s *selection) groupKey(g sqlparse.Expr) (int, error) {
	e, isOrdinal, err := s.ordinal(g, "GROUP BY")
	if err != nil {
		return 0, err
	}
	if !isOrdinal {
		// MySQL looks a name up among the columns first, then among the aliases.
		e, err = s.expr(clause{name: "GROUP BY", scope: s.scope, aliases: s.alias, subs: &s.subs}, g)
		if err != nil {
			return 0, err
		}
		e = s.fold(e)
	}
	if hasWindow(e) {
		return 0, s.errorf(g.Position(), errs.Meaning, "misplaced-window", 3593, "GROUP BY cannot hold a window function")
	}
	if hasAggregate(e) {
		return 0, s.errorf(g.Position(), errs.Meaning, "aggregate-in-group-by", 1056, "GROUP BY cannot hold an aggregate")
	}
	return s.addKey(e), nil
}

// groupAll groups by every element of the select list that is no aggregate.
func (s *selection) groupAll() {
	for _, it := range s.items {
		if _, constant := it.expr.(*expr.Literal); !constant && !hasAggregate(it.expr) && !hasWindow(it.expr) {
			s.addKey(it.expr)
		}
	}
}

func (s *selection) addKey(e expr.Expr) int {
	for i, k := range s.keys {
		if expr.Equal(k, e) {
			return i
		}
	}
	s.keys = append(s.keys, e)
	s.group = append(s.group, expr.Format(e))
	return len(s.keys) - 1
}

func (s *selection) having() error {
	if s.query.Having == nil {
		return nil
	}
	c := clause{name: "HAVING", scope: s.scope, aliases: s.alias, aliasFirst: len(s.query.GroupBy) == 0, aggs: &s.aggs, subs: &s.subs}
	if len(s.keys) > 0 {
		c.aliasFirst = true
		c.prefer = s.isKey
	}
	e, err := s.expr(c, s.query.Having)
	if err != nil {
		return err
	}
	s.rest = s.fold(e)
	return nil
}

// isKey reports whether an input column is a grouping key: HAVING prefers those to aliases.
func (s *selection) isKey(e expr.Expr) bool {
	for _, k := range s.keys {
		if expr.Equal(k, e) {
			return true
		}
	}
	return false
}

func (s *selection) orderBy() error {
	for _, o := range s.query.OrderBy {
		e, err := s.orderExpr(o.Expr, "ORDER BY")
		if err != nil {
			return err
		}
		keys, err := s.orderKeys(e, o)
		if err != nil {
			return err
		}
		s.order = append(s.order, keys...)
	}
	s.rollupOrder()
	return nil
}

// orderExpr binds an ordinal, or an expression in which aliases win over columns.
func (s *selection) orderExpr(x sqlparse.Expr, where string) (expr.Expr, error) {
	if e, isOrdinal, err := s.ordinal(x, where); isOrdinal {
		return e, err
	}
	c := clause{name: where, scope: s.scope, aliases: s.alias, aliasFirst: true, subs: &s.subs}
	if !s.union {
		c.aggs, c.windows = &s.aggs, &s.wins
	}
	e, err := s.expr(c, x)
	if err != nil {
		return nil, err
	}
	s.warnQuotedConstant(s.scope, x)
	return s.fold(e), nil
}
