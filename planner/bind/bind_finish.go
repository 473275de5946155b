package bind

import (
	"strconv"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// finish puts the projection, the order and the limit over the node.
func (s *selection) finish() (logical.Node, error) {
	if s.query.LimitBy != nil {
		return s.finishLimitBy()
	}
	p := &logical.Project{Input: s.node}
	for _, it := range s.items {
		p.Exprs, p.Names = append(p.Exprs, logical.Typed(it.expr)), append(p.Names, it.name)
	}
	count, offset, err := s.limit(s.query.Limit)
	if err != nil {
		return nil, err
	}
	sort := &logical.Sort{Count: count, Offset: offset}
	late, err := s.sortKeys(p, sort)
	if err != nil {
		return nil, err
	}
	var n logical.Node = p
	if s.query.Distinct {
		n = late.over(&logical.Distinct{n})
	}
	switch {
	case len(s.order) > 0:
		sort.Input = n
		n = sort
	case count >= 0 || offset > 0:
		n = &logical.Limit{n, count, offset}
	}
	return s.visible(n, len(s.items)), nil
}

// sortKeys turns ORDER BY into columns of the projection, adding hidden ones; the remaining output columns break ties, so that
// the order is the same on every run.
//
// With DISTINCT nothing hidden can be added below it; it returns the keys that are computed above it.
func (s *selection) sortKeys(p *logical.Project, sort *logical.Sort) (late lateKeys, err error) {
	used := map[int]bool{}
	for _, o := range s.exactOrder() {
		col := p.Holds(o.expr)
		if col < 0 && s.query.Distinct {
			if key := lateKey(p, o.expr); key != nil {
				sort.Keys = append(sort.Keys, logical.SortKey{len(p.Exprs) + len(late), o.desc})
				late = append(late, key)
				continue
			}
			return nil, s.errorf(o.pos, errs.Meaning, "order-by-not-selected", 3065, "with DISTINCT, ORDER BY can name only what is selected")
		}
		if col < 0 {
			if _, constant := o.expr.(*expr.Literal); constant {
				continue
			}
			col = len(p.Exprs)
			p.Exprs, p.Names = append(p.Exprs, o.expr), append(p.Names, expr.Format(o.expr))
		}
		if !used[col] {
			used[col] = true
			sort.Keys = append(sort.Keys, logical.SortKey{col, o.desc})
		}
	}
	for i := range s.items {
		if !used[i] {
			sort.Keys = append(sort.Keys, logical.SortKey{Column: i})
		}
	}
	return late, nil
}

// lateKeys are sort keys that are computed from selected columns after DISTINCT.
type lateKeys []expr.Expr

// lateKey rewrites the key for NULLS FIRST or LAST, or for the value of a quotient, over the columns of p; else nil.
func lateKey(p *logical.Project, key expr.Expr) expr.Expr {
	if len(key.Args()) != 1 || p.Holds(key.Args()[0]) < 0 {
		return nil
	}
	column := columns(p)[p.Holds(key.Args()[0])]
	if c, ok := key.(*expr.Call); ok && c.Name == "is null" {
		return &expr.Call{Name: c.Name, Operands: []expr.Expr{column}, Typ: c.Typ}
	}
	if c, ok := key.(*expr.Cast); ok && c.To == schema.TypeDouble && column.Type().Unrounded {
		return &expr.Cast{Operand: column, To: c.To}
	}
	return nil
}

func (m lateKeys) over(n logical.Node) logical.Node {
	if len(m) == 0 {
		return n
	}
	p := logical.Identity(n)
	for _, e := range m {
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, expr.Format(e))
	}
	return p
}

// visible drops the hidden columns past the first n.
func (s *selection) visible(n logical.Node, count int) logical.Node {
	fields := n.Fields()
	if len(fields) == count {
		return n
	}
	p := logical.Identity(n)
	p.Exprs, p.Names = p.Exprs[:count], p.Names[:count]
	return p
}

// limit evaluates LIMIT and OFFSET; a count of -1 means none.
func (b *Binder) limit(l *sqlparse.Limit) (count, offset int64, err error) {
	if l == nil {
		return -1, 0, nil
	}
	if count, err = b.limitValue(l.Count, "LIMIT"); err != nil || l.Offset == nil {
		return count, 0, err
	}
	offset, err = b.limitValue(l.Offset, "OFFSET")
	return count, offset, err
}

func (b *Binder) limitValue(e sqlparse.Expr, what string) (int64, error) {
	var text string
	switch e := e.(type) {
	case *sqlparse.Literal:
		if e.Kind == sqlparse.IntegerLiteral {
			text = e.Text
		}
	case *sqlparse.Param:
		v, err := b.param(e)
		if err != nil {
			return 0, err
		}
		if text = v.String(); v.Null && b.Missing != nil {
			text = "0"
		}
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, b.errorf(e.Position(), errs.Meaning, "bad-limit", 1064, "%s must be a whole number that is not negative", what)
	}
	// MySQL's way to say "all" is 18446744073709551615.
	// The sum of both must fit 64 bits, too.
	const most = 1 << 61
	return int64(min(n, most)), nil
}
