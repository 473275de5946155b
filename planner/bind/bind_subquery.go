package bind

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// settle puts subqueries beside the node.
func (s *selection) settle(f func(*settling) error) error {
	if s.known == nil {
		s.known = map[int]expr.Expr{}
	}
	in := &settling{Binder: s.Binder, subs: &s.subs, base: s.node, node: s.node, known: s.known}
	err := f(in)
	s.node = in.node
	return err
}

// larger reports whether a tree has more than so many nodes.
func larger(n logical.Node, most int) bool {
	var count func(n logical.Node) int
	count = func(n logical.Node) int {
		if most--; most < 0 {
			return 0
		}
		for _, in := range n.Inputs() {
			count(in)
		}
		return 0
	}
	count(n)
	return most < 0
}

// settled puts what subqueries have become in their place.
func (s *selection) settled(e expr.Expr) expr.Expr {
	if len(s.known) == 0 {
		return e
	}
	return logical.ReplaceExpr(e, func(x expr.Expr) (expr.Expr, bool) {
		c, ok := x.(*expr.Column)
		if !ok || s.known[c.Index] == nil {
			return nil, false
		}
		return s.known[c.Index], true
	})
}

// subqueriesBelow settles what is grouped by and aggregated.
func (s *selection) subqueriesBelow() error {
	if len(s.subs.list) == 0 {
		return nil
	}
	return s.settle(func(in *settling) (err error) {
		if s.keys, err = in.values(s.keys); err != nil {
			return err
		}
		for i, c := range s.aggs.calls {
			if s.aggs.calls[i].Args, err = in.values(c.Args); err != nil {
				return err
			}
		}
		return nil
	})
}

// placeSubqueries moves what the other subqueries read onto the output of the Aggregate.
func (s *selection) placeSubqueries() error {
	for _, q := range s.subs.list {
		if q.settled {
			continue
		}
		for i, p := range q.reads {
			v, err := s.place(p.value, q.pos, "a subquery")
			if err != nil {
				return err
			}
			q.reads[i].value = v
		}
		for i, e := range q.operand {
			var err error
			if q.operand[i], err = s.place(e, q.pos, "a subquery's left side"); err != nil {
				return err
			}
		}
	}
	return nil
}

// subqueries settles those of the select list, of ORDER BY and of windows.
func (s *selection) subqueries() error {
	if len(s.subs.list) == 0 {
		return nil
	}
	return s.settle(func(in *settling) (err error) {
		for i := range s.items {
			if s.items[i].expr, err = in.value(s.items[i].expr); err != nil {
				return err
			}
		}
		if err := in.order(s.order); err != nil {
			return err
		}
		if s.qualify != nil {
			if s.qualify, err = in.value(s.qualify); err != nil {
				return err
			}
		}
		for _, c := range s.wins.calls {
			if c.args, err = in.values(c.args); err != nil {
				return err
			}
			if c.values, err = in.values(c.values); err != nil {
				return err
			}
			over := *c.over
			if over.partition, err = in.values(over.partition); err != nil {
				return err
			}
			over.order = append([]orderKey(nil), over.order...)
			if err := in.order(over.order); err != nil {
				return err
			}
			c.over = &over
		}
		return nil
	})
}

func (s *settling) order(list []orderKey) error {
	for i := range list {
		var err error
		if list[i].expr, err = s.value(list[i].expr); err != nil {
			return err
		}
	}
	return nil
}

// lateral joins a query in FROM that reads what stands before it.
func (b *Binder) lateral(left logical.Node, ls *scope, j *sqlparse.Join, d *sqlparse.DerivedTable) (logical.Node, *scope, error) {
	if j.Kind == sqlparse.RightJoin || j.Kind == sqlparse.FullJoin || j.Natural || len(j.Using) > 0 {
		return nil, nil, b.errorf(d.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: LATERAL with RIGHT, FULL or NATURAL JOIN or USING").
			WithHint("write LEFT JOIN or JOIN, with ON")
	}
	var rs *scope
	n, reads, err := b.reading(clause{name: "LATERAL", scope: ls}, func() (logical.Node, error) {
		n, s, err := b.derived(d.Query, d.Alias, d.Columns, d.Pos)
		rs = s
		return n, err
	})
	if err != nil {
		return nil, nil, err
	}
	if err := b.distinctTables(ls, rs, d.Pos); err != nil {
		return nil, nil, err
	}
	st := &settling{Binder: b, base: left, node: left, known: map[int]expr.Expr{}}
	u := st.unnesting(&subquery{node: n, reads: reads, pos: d.Pos})
	in, err := u.settled(n)
	if err != nil {
		return nil, nil, err
	}
	on, err := u.on(in)
	if err != nil {
		return nil, nil, err
	}
	both := &scope{cols: append(ls.cols[:len(ls.cols):len(ls.cols)], rs.cols...)}
	subs := &subqueries{}
	own, _, err := b.joinCondition(j, ls, rs, both, nil, subs)
	if err != nil {
		return nil, nil, err
	}
	if own != nil && hasSubquery(own) {
		return nil, nil, b.unsupported(j.On.Position(), "a subquery in ON of a LATERAL query")
	}
	kind := logical.InnerJoin
	if j.Kind == sqlparse.LeftJoin {
		kind = logical.LeftJoin
	}
	width := len(left.Fields())
	out := logical.Identity(&logical.Join{kind, left, in.node, logical.And(append(on, own)...)})
	out.Exprs, out.Names = out.Exprs[:width+in.width], out.Names[:width+in.width]
	return out, both, nil
}
