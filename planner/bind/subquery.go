package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// While a SELECT is bound, ordinals from subqueryBase on stand for columns of subqueries in its expressions, and those from parameterBase
// on, within a subquery, for values of the queries around it.
const (
	subqueryBase  = 1 << 26
	parameterBase = 1 << 27
)

// subqueryKind says what is asked of a subquery.
type subqueryKind uint8

const (
	valueOf   subqueryKind = iota // its only row
	existsIn                      // whether it has rows
	memberOf                      // whether the operands are one of its rows
	compareTo                     // whether the operand compares so with any, or all, of its rows
)

// subquery is a query in an expression.
type subquery struct {
	kind    subqueryKind
	node    logical.Node
	reads   []parameter
	operand []expr.Expr // over the query around
	op      string
	all     bool
	pos     sqlparse.Pos
	settled bool // it stands beside a node
}

// parameter is a value of the query around that a subquery reads.
type parameter struct {
	id    int
	value expr.Expr // over the query around
}

// subqueries collects those of a SELECT.
type subqueries struct {
	list []*subquery
	at   []subqueryColumn // by ordinal from subqueryBase on

	aliases func(name string) (expr.Expr, bool) // of the select items bound so far, which subqueries may read; or nil
}

type subqueryColumn struct {
	of     *subquery
	column int
}

func (s *subqueries) column(q *subquery, column int, name string, t schema.Type) expr.Expr {
	s.at = append(s.at, subqueryColumn{q, column})
	return &expr.Column{Index: subqueryBase + len(s.at) - 1, Name: name, Typ: t}
}

func isSubquery(column int) bool { return column >= subqueryBase && column < parameterBase }

func hasSubquery(e expr.Expr) bool {
	for _, c := range expr.Columns(e) {
		if isSubquery(c) {
			return true
		}
	}
	return false
}

// enclosing is the query around the one that is being bound: what names can mean that are not found inside.
type enclosing struct {
	clause clause // where the subquery stands
	reads  []parameter
	around *enclosing
}

// within binds a subquery that stands in a clause.
func (b *Binder) within(c clause, q sqlparse.Query, p sqlparse.Pos) (*subquery, error) {
	if c.subs == nil {
		return nil, b.errorf(p, errs.Meaning, "misplaced-subquery", 1235, "not supported: a subquery in %s", c.name).
			WithHint("select from that query in FROM, and join it")
	}
	if b.depth++; b.depth > maxDerived {
		return nil, b.errorf(p, errs.TooLarge, "too-deep", 3064, "more than %d queries lie within each other", maxDerived)
	}
	defer func() { b.depth-- }()
	out := &subquery{pos: p}
	var err error
	out.node, out.reads, err = b.reading(c, func() (logical.Node, error) { return b.query(q) })
	c.subs.list = append(c.subs.list, out)
	return out, err
}

// reading binds something that may read the query around it, and returns what it reads.
func (b *Binder) reading(c clause, bind func() (logical.Node, error)) (logical.Node, []parameter, error) {
	e := &enclosing{clause: c, around: b.around}
	b.around = e
	defer func() { b.around = e.around }()
	n, err := bind()
	return n, e.reads, err
}

// outerColumn looks a name up in the queries around; nil when it is in none.
func (b *Binder) outerColumn(c *sqlparse.Column) (expr.Expr, error) {
	e := b.around
	if e == nil {
		return nil, nil
	}
	b.around = e.around
	v, err := b.name(e.clause, c)
	b.around = e
	if isUnknownName(err) {
		ok := false
		if subs := e.clause.subs; subs != nil && subs.aliases != nil && c.Table == "" && !e.clause.inside {
			v, ok = subs.aliases(c.Name)
		}
		if !ok {
			return nil, nil
		}
	} else if err != nil {
		return nil, err
	}
	if hasWindow(v) {
		return nil, b.errorf(c.Pos, errs.Meaning, "misplaced-window", 3594, "%q holds a window function and cannot be used in a subquery", c.Name)
	}
	return b.parameter(e, v, c.Name), nil
}

func isUnknownName(err error) bool {
	e := errs.As(err)
	return e != nil && (e.Code == "unknown-column" || e.Code == "unknown-table")
}

// parameter stands for a value of the query around.
func (b *Binder) parameter(e *enclosing, v expr.Expr, name string) expr.Expr {
	if _, constant := v.(*expr.Literal); constant {
		return v
	}
	for _, p := range e.reads {
		if expr.Equal(p.value, v) {
			return &expr.Column{Index: p.id, Name: name, Typ: v.Type()}
		}
	}
	e.reads = append(e.reads, parameter{b.newParameter(), v})
	return &expr.Column{Index: e.reads[len(e.reads)-1].id, Name: name, Typ: v.Type()}
}

func (b *Binder) newParameter() int {
	b.parameters++
	return parameterBase + b.parameters - 1
}

// scalar binds a subquery that gives one value.
func (b *Binder) scalar(c clause, e *sqlparse.Subquery) (expr.Expr, error) {
	if e.Exists {
		return b.test(c, existsIn, e.Query, e.Pos, nil)
	}
	list, err := b.rowOf(c, e)
	if err == nil && len(list) != 1 {
		err = b.errorf(e.Pos, errs.Meaning, "column-count", 1241, "a subquery that stands for a value gives %d columns, not 1", len(list))
	}
	if err != nil {
		return nil, err
	}
	return list[0], nil
}

// rowOf binds a subquery that gives one row.
func (b *Binder) rowOf(c clause, e *sqlparse.Subquery) ([]expr.Expr, error) {
	q, err := b.within(c, e.Query, e.Pos)
	if err != nil {
		return nil, err
	}
	var out []expr.Expr
	for i, f := range q.node.Fields() {
		x := c.subs.column(q, i, f.Name, f.Type)
		b.places[x] = e.Pos
		out = append(out, x)
	}
	return out, nil
}

// test binds EXISTS and IN.
func (b *Binder) test(c clause, kind subqueryKind, query sqlparse.Query, p sqlparse.Pos, operand []expr.Expr) (expr.Expr, error) {
	q, err := b.within(c, query, p)
	if err != nil {
		return nil, err
	}
	if n := len(q.node.Fields()); kind != existsIn && n != len(operand) {
		return nil, b.errorf(p, errs.Meaning, "column-count", 1241, "the subquery gives %d columns and is compared with %d", n, len(operand))
	}
	q.kind, q.operand = kind, operand
	return c.subs.column(q, 0, map[subqueryKind]string{existsIn: "EXISTS", memberOf: "IN", compareTo: "ANY"}[kind], schema.TypeBoolean), nil
}

// inQuery binds x IN (SELECT ...).
func (b *Binder) inQuery(c clause, e *sqlparse.In) (expr.Expr, error) {
	operand, err := b.operands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	out, err := b.test(c, memberOf, e.Query, e.Pos, operand)
	if err != nil || !e.Negate {
		return out, err
	}
	return expr.NewLogic(expr.Not, out)
}

// quantified binds x > ANY (SELECT ...) and the like. = ANY is IN, and <> ALL is NOT IN.
func (b *Binder) quantified(c clause, e *sqlparse.Quantified) (expr.Expr, error) {
	same, other := e.Op == "=", e.Op == "<>" || e.Op == "!="
	if same && !e.All || other && e.All {
		return b.inQuery(c, &sqlparse.In{Pos: e.Pos, Operand: e.Operand, Query: e.Query, Negate: e.All})
	}
	if !same && !other && !strings.Contains("< <= > >=", e.Op) {
		return nil, b.unsupported(e.Pos, strings.ToUpper(e.Op)+" with ANY or ALL")
	}
	operand, err := b.operands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	if len(operand) != 1 {
		return nil, b.errorf(e.Pos, errs.Meaning, "column-count", 1241, "%s with ANY or ALL compares one value, not %d", e.Op, len(operand))
	}
	out, err := b.test(c, compareTo, e.Query, e.Pos, operand)
	if err != nil {
		return nil, err
	}
	q := c.subs.list[len(c.subs.list)-1]
	if q.op, q.all = e.Op, e.All; !other {
		return out, nil
	}
	q.op, q.all = "=", true // <> ANY is NOT (= ALL)
	return expr.NewLogic(expr.Not, out)
}
