package logical

import (
	"slices"
	"strconv"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// finish puts the projection, the order and the limit over the node.
func (s *selection) finish() (Node, error) {
	if s.query.LimitBy != nil {
		return s.finishLimitBy()
	}
	p := &Project{Input: s.node}
	for _, it := range s.items {
		p.Exprs, p.Names = append(p.Exprs, typed(it.expr)), append(p.Names, it.name)
	}
	count, offset, err := s.limit(s.query.Limit)
	if err != nil {
		return nil, err
	}
	sort := &Sort{Count: count, Offset: offset}
	nulls, err := s.sortKeys(p, sort)
	if err != nil {
		return nil, err
	}
	var n Node = p
	if s.query.Distinct {
		n = nulls.over(&Distinct{n})
	}
	switch {
	case len(s.order) > 0:
		sort.Input = n
		n = sort
	case count >= 0 || offset > 0:
		n = &Limit{n, count, offset}
	}
	return s.visible(n, len(s.items)), nil
}

// typed gives a bare NULL in the select list a type that every format has.
func typed(e expr.Expr) expr.Expr {
	if e.Type().Kind == schema.Null {
		return &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)}
	}
	return e
}

// sortKeys turns ORDER BY into columns of the projection, adding hidden ones; the remaining output columns break ties, so that
// the order is the same on every run.
//
// With DISTINCT nothing hidden can be added below it; it returns what tells the NULLs of selected columns apart above it.
func (s *selection) sortKeys(p *Project, sort *Sort) (nulls nullMarks, err error) {
	used := map[int]bool{}
	for _, o := range s.exactOrder() {
		col := p.holds(o.expr)
		if test, ok := o.expr.(*expr.Call); ok && col < 0 && s.query.Distinct && test.Name == "is null" {
			if of := p.holds(test.Operands[0]); of >= 0 {
				sort.Keys = append(sort.Keys, SortKey{len(p.Exprs) + len(nulls), o.desc})
				nulls = append(nulls, of)
				continue
			}
		}
		if col < 0 && s.query.Distinct {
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
			sort.Keys = append(sort.Keys, SortKey{col, o.desc})
		}
	}
	for i := range s.items {
		if !used[i] {
			sort.Keys = append(sort.Keys, SortKey{Column: i})
		}
	}
	return nulls, nil
}

// holds finds the column of a projection that is an expression, -1 for none.
func (n *Project) holds(e expr.Expr) int {
	return slices.IndexFunc(n.Exprs, func(x expr.Expr) bool { return expr.Equal(x, typed(e)) })
}

// nullMarks are columns of which it is told in further columns whether they are NULL.
type nullMarks []int

func (m nullMarks) over(n Node) Node {
	if len(m) == 0 {
		return n
	}
	p := identity(n)
	for _, i := range m {
		e, err := expr.NewCall("is null", p.Exprs[i])
		if err != nil {
			panic("BUG: IS NULL: " + err.Error())
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, expr.Format(e))
	}
	return p
}

// visible drops the hidden columns past the first n.
func (s *selection) visible(n Node, count int) Node {
	fields := n.Fields()
	if len(fields) == count {
		return n
	}
	p := identity(n)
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
