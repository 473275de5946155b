package bind

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// settling puts subqueries beside the rows of a node, as joins. The node's own columns stay where they are; what comes is appended.
type settling struct {
	*Binder
	subs  *subqueries
	base  logical.Node // the node before subqueries were put beside it
	node  logical.Node
	known map[int]expr.Expr // by column of a subquery: what has taken its place
}

// value puts what the subqueries give in their place.
func (s *settling) value(e expr.Expr) (expr.Expr, error) {
	if e == nil || !hasSubquery(e) {
		return e, nil
	}
	var failed error
	out := logical.ReplaceExpr(e, func(x expr.Expr) (expr.Expr, bool) {
		c, ok := x.(*expr.Column)
		if !ok || !isSubquery(c.Index) || failed != nil {
			return nil, false
		}
		v, err := s.column(c.Index)
		if err != nil {
			failed = err
			return x, true
		}
		return v, true
	})
	return s.fold(out), failed
}

func (s *settling) values(list []expr.Expr) ([]expr.Expr, error) {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		var err error
		if out[i], err = s.value(e); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (s *settling) column(index int) (expr.Expr, error) {
	if v, ok := s.known[index]; ok {
		return v, nil
	}
	q, err := s.inner(s.subs.at[index-subqueryBase].of)
	if err != nil {
		return nil, err
	}
	switch q.kind {
	case existsIn:
		s.known[index], err = s.exists(q)
	case memberOf:
		s.known[index], err = s.member(q)
	case compareTo:
		s.known[index], err = s.compare(q)
	default:
		var all []expr.Expr
		if all, err = s.row(q); err != nil {
			return nil, err
		}
		for i, at := range s.subs.at {
			if at.of == s.subs.at[index-subqueryBase].of {
				s.known[subqueryBase+i] = all[at.column]
			}
		}
	}
	if err != nil {
		return nil, s.at(err, q.pos)
	}
	return s.known[index], nil
}

// inner settles what a subquery reads first: that may hold subqueries, too.
func (s *settling) inner(q *subquery) (*subquery, error) {
	q.settled = true
	out := *q
	out.reads = nil
	for _, p := range q.reads {
		v, err := s.value(p.value)
		if err != nil {
			return nil, err
		}
		out.reads = append(out.reads, parameter{p.id, v})
	}
	var err error
	out.operand, err = s.values(q.operand)
	return &out, err
}

// exists counts rows: for EXISTS where a join cannot answer, as under OR or in the select list.
func (s *settling) exists(q *subquery) (expr.Expr, error) {
	rows := rowsOf(q.node)
	if lone(rows) {
		return &expr.Literal{Value: schema.BoolValue(true)}, nil
	}
	count, err := countOf()
	if err != nil {
		return nil, err
	}
	c := *q
	c.node = &logical.Aggregate{Input: rows, Calls: []logical.Call{count}}
	v, err := s.row(&c)
	if err != nil {
		return nil, err
	}
	return expr.NewCall(">", v[0], integer(0))
}

// member is IN with all three answers: NULL where no row is equal and one may be.
func (s *settling) member(q *subquery) (expr.Expr, error) {
	found, err := s.matched(q)
	if err != nil {
		return nil, err
	}
	if len(q.operand) > 1 {
		open, err := s.undecided(q)
		if err != nil {
			return nil, err
		}
		return expr.NewCase([]expr.Expr{found, open}, []expr.Expr{truth(true), &expr.Literal{Value: schema.NullValue(schema.TypeBoolean)}}, truth(false))
	}
	v, err := s.counts(q, "")
	if err != nil {
		return nil, err
	}
	return threeWays(found, true, false, q.operand[0], v)
}

// matched says whether a row of the subquery equals the operands, and false where that is open.
func (s *settling) matched(q *subquery) (expr.Expr, error) {
	return s.such(q, func(same expr.Expr) (expr.Expr, error) { return same, nil })
}

// undecided says whether a row of the subquery may equal the operands, since a value of either is NULL.
func (s *settling) undecided(q *subquery) (expr.Expr, error) {
	return s.such(q, func(same expr.Expr) (expr.Expr, error) { return expr.NewCall("is null", same) })
}

// such says whether the subquery has a row for which f of its equality with the operands holds.
func (s *settling) such(q *subquery, f func(same expr.Expr) (expr.Expr, error)) (expr.Expr, error) {
	c := *q
	var left []expr.Expr
	for _, e := range q.operand {
		if _, constant := e.(*expr.Literal); !constant {
			id := s.newParameter()
			c.reads = append(c.reads[:len(c.reads):len(c.reads)], parameter{id, e})
			e = &expr.Column{Index: id, Name: expr.Format(e), Typ: e.Type()}
		}
		left = append(left, e)
	}
	same, err := s.compareRows("=", left, columns(q.node), q.pos)
	if err != nil {
		return nil, err
	}
	if same, err = f(same); err != nil {
		return nil, err
	}
	c.node = &logical.Filter{q.node, same}
	return s.exists(&c)
}

// counts gives how many rows the subquery has, how many of them have a value, and the one that an aggregate picks.
func (s *settling) counts(q *subquery, pick string) ([]expr.Expr, error) {
	c := *q
	list := columns(q.node)
	all, err := countOf()
	if err != nil {
		return nil, err
	}
	known, err := countOf(list...)
	if err != nil {
		return nil, err
	}
	calls := []logical.Call{all, known}
	if pick != "" {
		one, err := callOf(pick, list...)
		if err != nil {
			return nil, err
		}
		calls = append(calls, one)
	}
	c.node = &logical.Aggregate{Input: q.node, Calls: calls}
	return s.row(&c)
}

// compare is > ANY, <= ALL and the like: the smallest or the largest value decides, and for = ALL both.
func (s *settling) compare(q *subquery) (expr.Expr, error) {
	pick := "max"
	if (q.op[0] == '<') == q.all {
		pick = "min"
	}
	v, err := s.counts(q, pick)
	if err != nil {
		return nil, err
	}
	holds, err := expr.NewCall(q.op, q.operand[0], v[2])
	if err == nil && q.op == "=" {
		var other []expr.Expr
		if other, err = s.counts(q, "min"); err != nil {
			return nil, err
		}
		var too expr.Expr
		if too, err = expr.NewCall("=", q.operand[0], other[2]); err == nil {
			holds, err = expr.NewLogic(expr.And, holds, too)
		}
	}
	if err != nil {
		return nil, err
	}
	if q.all {
		if holds, err = expr.NewLogic(expr.Not, holds); err != nil {
			return nil, err
		}
	}
	return threeWays(holds, !q.all, q.all, q.operand[0], v)
}

// threeWays is the answer of IN, ANY and ALL: decided where the condition holds, none without rows, NULL where a NULL leaves it open,
// else the opposite of decided.
func threeWays(holds expr.Expr, decided, none bool, operand expr.Expr, counts []expr.Expr) (expr.Expr, error) {
	empty, err := expr.NewCall("=", counts[0], integer(0))
	if err != nil {
		return nil, err
	}
	missing, err := expr.NewCall("<", counts[1], counts[0])
	if err != nil {
		return nil, err
	}
	unknown, err := expr.NewCall("is null", operand)
	if err != nil {
		return nil, err
	}
	if missing, err = expr.NewLogic(expr.Or, missing, unknown); err != nil {
		return nil, err
	}
	return expr.NewCase([]expr.Expr{empty, holds, missing}, []expr.Expr{truth(none), truth(decided), &expr.Literal{Value: schema.NullValue(schema.TypeBoolean)}}, truth(!decided))
}

func truth(v bool) expr.Expr             { return &expr.Literal{Value: schema.BoolValue(v)} }
func integer(n int64) expr.Expr          { return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, n)} }
func columns(n logical.Node) []expr.Expr { return logical.Identity(n).Exprs }

// filter keeps the rows for which a condition is true. EXISTS and IN that stand by themselves become joins that only test.
func (s *settling) filter(cond expr.Expr, p sqlparse.Pos) error {
	var plain, others []expr.Expr
	for _, c := range expr.Conjuncts(cond) {
		if hasSubquery(c) {
			others = append(others, c)
		} else {
			plain = append(plain, c)
		}
	}
	if len(plain) > 0 {
		s.node = &logical.Filter{s.node, logical.And(plain...)}
	}
	s.base = s.node
	for _, c := range others {
		done, err := s.tested(c)
		if err != nil {
			return s.at(err, p)
		}
		if done {
			continue
		}
		if c, err = s.truth(c); err != nil {
			return s.at(err, p)
		}
		s.node = &logical.Filter{s.node, c}
	}
	return nil
}

// truth is value where NULL is as good as false: IN need not tell them apart then.
func (s *settling) truth(e expr.Expr) (expr.Expr, error) {
	switch x := e.(type) {
	case *expr.Logic:
		if x.Op == expr.Not {
			break
		}
		list := make([]expr.Expr, len(x.Operands))
		for i, o := range x.Operands {
			var err error
			if list[i], err = s.truth(o); err != nil {
				return nil, err
			}
		}
		return &expr.Logic{Op: x.Op, Operands: list}, nil
	case *expr.Column:
		if !isSubquery(x.Index) || s.known[x.Index] != nil {
			break
		}
		if q := s.subs.at[x.Index-subqueryBase].of; q.kind == memberOf {
			q, err := s.inner(q)
			if err != nil {
				return nil, err
			}
			return s.matched(q)
		}
	}
	return s.value(e)
}

// tested joins EXISTS, IN and their negations to the node; false when the condition is none of them.
func (s *settling) tested(e expr.Expr) (bool, error) {
	negate := false
	if n, ok := e.(*expr.Logic); ok && n.Op == expr.Not {
		e, negate = n.Operands[0], true
	}
	c, ok := e.(*expr.Column)
	if !ok || !isSubquery(c.Index) || s.known[c.Index] != nil {
		return false, nil
	}
	q := s.subs.at[c.Index-subqueryBase].of
	if q.kind != existsIn && q.kind != memberOf {
		return false, nil
	}
	q, err := s.inner(q)
	if err != nil {
		return true, err
	}
	if q.kind == existsIn {
		return true, s.semi(q, negate)
	}
	return true, s.in(q, negate)
}
