package bind

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// matching is the pairs for which the ON of an outer join is true, where that holds subqueries which read both sides: they are settled
// over pairs, as those of an inner join. ON sees of a row no more than the columns that it reads, so the left side takes part with each
// combination of their values once, and a row finds its partners by them. Equal rows need not be told apart, on any number of nodes.
type matching struct {
	node  logical.Node // the columns by which the left side takes part, then the right side's
	left  []int        // which these are
	right []int        // what ON reads of the right side
	known map[int]bool // columns of both sides that are NULL in no pair
}

func (b *Binder) matching(j *sqlparse.Join, left, right logical.Node, on expr.Expr, subs *subqueries) (*matching, error) {
	l, r := len(left.Fields()), len(right.Fields())
	m := &matching{known: map[int]bool{}}
	for _, c := range slices.Sorted(maps.Keys(subs.columns(on))) {
		m.known[c] = compares(on, c)
		if c < l {
			m.left = append(m.left, c)
		} else {
			m.right = append(m.right, c-l)
		}
	}
	if m.left == nil {
		m.left = []int{0} // a group without keys is there even where the side has no rows
	}
	width := len(m.left)
	move := func(e expr.Expr) expr.Expr {
		return remapOwn(e, func(i int) int {
			if i >= l {
				return i - l + width
			}
			return slices.Index(m.left, i)
		})
	}
	values := picked(left, m.left).(*logical.Project)
	distinct := &logical.Aggregate{Input: left, Keys: values.Exprs, Names: values.Names}
	st := &settling{Binder: b, subs: subs.over(move), node: &logical.Join{Left: distinct, Right: right}, known: map[int]expr.Expr{}}
	if err := st.filter(move(on), j.On.Position()); err != nil {
		return nil, err
	}
	m.node = picked(st.node, span(0, width+r))
	return m, nil
}

// outer gives each row of the left side its partners, or NULLs.
func (m *matching) outer(left logical.Node) (logical.Node, error) {
	l, width := len(left.Fields()), len(m.left)
	on, err := sameRow(left, m.left, m.node, span(0, width), func(c int) bool { return m.known[c] })
	if err != nil {
		return nil, err
	}
	return picked(&logical.Join{logical.LeftJoin, left, m.node, on}, append(span(0, l), span(l+width, len(m.node.Fields())-width)...)), nil
}

// fullOn is a FULL JOIN whose ON holds subqueries.
func (b *Binder) fullOn(j *sqlparse.Join, left, right logical.Node, on expr.Expr, subs *subqueries) (logical.Node, error) {
	m, err := b.matching(j, left, right, on, subs)
	if err != nil {
		return nil, err
	}
	outer, err := m.outer(left)
	if err != nil {
		return nil, err
	}
	at := make([]int, len(m.right))
	for i, c := range m.right {
		at[i] = len(m.left) + c
	}
	l := len(left.Fields())
	same, err := sameRow(right, m.right, m.node, at, func(c int) bool { return m.known[l+c] })
	return &logical.Union{[]logical.Node{outer, besideNulls(left.Fields(), &logical.Join{logical.AntiJoin, right, m.node, same})}}, err
}

// compares reports that a condition holds only where a column has a value, since it compares it.
func compares(on expr.Expr, column int) bool {
	return slices.ContainsFunc(expr.Conjuncts(on), func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return ok && slices.Contains([]string{"=", "<", "<=", ">", ">=", "<>"}, c.Name) && slices.ContainsFunc(c.Operands, func(x expr.Expr) bool {
			col, ok := x.(*expr.Column)
			return ok && col.Index == column
		})
	})
}

// sameRow is the condition that columns of two nodes have the same values, NULL being one unless a column is known to have a value. JSON is
// compared as it is written, as it is grouped.
func sameRow(left logical.Node, of []int, right logical.Node, with []int, known func(int) bool) (expr.Expr, error) {
	var on []expr.Expr
	width := len(left.Fields())
	for i, c := range of {
		pair := []expr.Expr{columns(left)[c], logical.Shift(columns(right)[with[i]], width)}
		for k, e := range pair {
			if e.Type().Kind != schema.JSON {
				continue
			}
			var err error
			if pair[k], err = expr.NewCast(e, schema.TypeVarchar, false); err != nil {
				return nil, err
			}
		}
		same, err := sameValue(pair[0], pair[1], !known(c))
		if err != nil {
			return nil, err
		}
		on = append(on, same)
	}
	return logical.And(on...), nil
}
