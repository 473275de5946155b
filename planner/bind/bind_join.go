package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// maxJoins bounds the length of a chain of joins.
const maxJoins = 255

// join binds the two sides and the condition between them.
func (b *Binder) join(j *sqlparse.Join) (logical.Node, *scope, error) {
	defer func() { b.joins-- }()
	if b.joins++; b.joins > maxJoins {
		return nil, nil, b.errorf(j.Pos, errs.TooLarge, "too-deep", 3064, "more than %d joins lie within each other", maxJoins)
	}
	left, ls, err := b.table(j.Left)
	if err != nil {
		return nil, nil, err
	}
	if d, ok := j.Right.(*sqlparse.DerivedTable); ok && d.Lateral {
		return b.lateral(left, ls, j, d)
	}
	right, rs, err := b.table(j.Right)
	if err != nil {
		return nil, nil, err
	}
	if err := b.distinctTables(ls, rs, j.Right.Position()); err != nil {
		return nil, nil, err
	}
	using := j.Using
	if j.Natural {
		using = shared(ls, rs)
	}
	both := &scope{cols: slices.Concat(ls.cols, rs.cols)}
	subs := &subqueries{}
	on, pairs, err := b.joinCondition(j, ls, rs, both, using, subs)
	if err != nil {
		return nil, nil, err
	}
	n, err := b.pairedOn(j, left, right, on, subs)
	if err != nil {
		return nil, nil, err
	}
	if len(pairs) == 0 {
		return n, both, nil
	}
	n, both = coalesced(n, both, pairs, j.Kind, len(ls.cols))
	return n, both, nil
}

// cross pairs every row of one side with every row of the other.
func (b *Binder) cross(left logical.Node, ls *scope, right logical.Node, rs *scope, p sqlparse.Pos) (logical.Node, *scope, error) {
	if err := b.distinctTables(ls, rs, p); err != nil {
		return nil, nil, err
	}
	return &logical.Join{Left: left, Right: right}, &scope{cols: slices.Concat(ls.cols, rs.cols)}, nil
}

// distinctTables refuses two tables of one name, which no column could tell apart.
func (b *Binder) distinctTables(ls, rs *scope, p sqlparse.Pos) error {
	for _, c := range rs.cols {
		if c.table != "" && ls.hasTable(c.table) {
			return b.errorf(p, errs.Meaning, "not-unique-table", 1066, "%q is the name of two tables in FROM", c.table).WithHint("give one of them another name: %s AS %s2", c.table, c.table)
		}
	}
	return nil
}

// shared returns the names that NATURAL JOIN compares.
func shared(ls, rs *scope) []string {
	var out []string
	for _, i := range ls.star("") {
		name := ls.cols[i].name
		if slices.ContainsFunc(rs.star(""), func(k int) bool { return strings.EqualFold(rs.cols[k].name, name) }) {
			out = append(out, name)
		}
	}
	return out
}

// pair is one column of USING: its ordinals in the joined scope.
type pair struct{ left, right int }

// joinCondition binds ON or makes the equalities of USING.
func (b *Binder) joinCondition(j *sqlparse.Join, ls, rs, both *scope, using []string, subs *subqueries) (expr.Expr, []pair, error) {
	var conds []expr.Expr
	var pairs []pair
	for _, name := range using {
		l, err := b.column(ls, &sqlparse.Column{Pos: j.Pos, Name: name})
		if err != nil {
			return nil, nil, err
		}
		r, err := b.column(rs, &sqlparse.Column{Pos: j.Pos, Name: name})
		if err != nil {
			return nil, nil, err
		}
		p := pair{l.(*expr.Column).Index, r.(*expr.Column).Index + len(ls.cols)}
		same, err := expr.NewCall("=", l, logical.Shift(r, len(ls.cols)))
		if err != nil {
			return nil, nil, b.at(err, j.Pos)
		}
		conds, pairs = append(conds, same), append(pairs, p)
	}
	if j.On != nil {
		e, err := b.expr(clause{name: "ON", scope: both, subs: subs}, j.On)
		if err != nil {
			return nil, nil, err
		}
		if e, err = expr.Truth(e); err != nil {
			return nil, nil, b.at(err, j.On.Position())
		}
		conds = append(conds, b.fold(e))
	}
	if j.Kind != sqlparse.InnerJoin && len(conds) == 0 && !j.Natural {
		return nil, nil, b.errorf(j.Pos, errs.Invalid, "syntax-error", 1064, "an outer join needs ON or USING")
	}
	return logical.And(conds...), pairs, nil
}

// paired makes the join; RIGHT JOIN is a LEFT JOIN of the other order with the columns put back.
func paired(kind sqlparse.JoinKind, left, right logical.Node, on expr.Expr) logical.Node {
	switch kind {
	case sqlparse.LeftJoin:
		return &logical.Join{logical.LeftJoin, left, right, on}
	case sqlparse.FullJoin:
		return full(left, right, on)
	case sqlparse.RightJoin:
		l, r := len(left.Fields()), len(right.Fields())
		p := logical.Identity(&logical.Join{logical.LeftJoin, right, left, logical.Swapped(on, l, r)})
		p.Exprs = slices.Concat(p.Exprs[r:], p.Exprs[:r])
		p.Names = slices.Concat(p.Names[r:], p.Names[:r])
		return p
	}
	return &logical.Join{logical.InnerJoin, left, right, on}
}

// coalesced puts the columns of USING first, each once, as * shows them; the two they come from stay reachable as TABLE.NAME.
// As in MySQL they are in the order of the first table, whose other columns follow; of RIGHT JOIN that is the right one.
func coalesced(n logical.Node, s *scope, pairs []pair, kind sqlparse.JoinKind, leftWidth int) (logical.Node, *scope) {
	start, order := 0, func(a, b pair) int { return a.left - b.left }
	if kind == sqlparse.RightJoin {
		start, order = leftWidth, func(a, b pair) int { return a.right - b.right }
	}
	slices.SortFunc(pairs, order)

	all := logical.Identity(n)
	out, cols := &logical.Project{Input: n}, &scope{}
	add := func(i int, c scopeColumn) {
		out.Exprs, out.Names, cols.cols = append(out.Exprs, all.Exprs[i]), append(out.Names, c.name), append(cols.cols, c)
	}
	twice := map[int]bool{}
	for _, p := range pairs {
		twice[p.left], twice[p.right] = true, true
		from := p.left
		if kind == sqlparse.RightJoin {
			from = p.right
		}
		c := s.cols[from]
		c.table, c.qualified = "", false
		add(from, c)
		if kind == sqlparse.FullJoin {
			out.Exprs[len(out.Exprs)-1], c.typ = either(all.Exprs[p.left], all.Exprs[p.right])
			cols.cols[len(cols.cols)-1].typ = c.typ
		}
	}
	for k := range s.cols {
		i := (start + k) % len(s.cols)
		c := s.cols[i]
		c.qualified = c.qualified || twice[i]
		add(i, c)
	}
	return out, cols
}
