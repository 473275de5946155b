package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// joinBinder binds join conditions and merges the scopes of the inputs.
type joinBinder struct{ *statement }

// joinInputs binds the condition of j and joins the two inputs.
func (b *joinBinder) joinInputs(
	j *sqlparse.Join, left logical.Node, ls *scope, right logical.Node, rs *scope,
) (logical.Node, *scope, error) {
	if err := b.checkUniqueTables(ls, rs, j.Right.Position()); err != nil {
		return nil, nil, err
	}

	using := j.Using
	if j.Natural {
		using = naturalColumns(ls, rs)
	}

	both := ls.followedBy(rs)
	subs := &decorrelate.Subqueries{}
	on, pairs, err := b.joinCondition(j, ls, rs, both, using, subs)
	if err != nil {
		return nil, nil, err
	}

	var n logical.Node
	switch {
	case j.Asof:
		n, err = b.asofJoin(j, left, right, on)
	case on == nil || !decorrelate.HasSubquery(on):
		n = newJoin(j.Kind, left, right, on)
	default:
		n, err = b.decorrelator.PlanJoin(j, left, right, on, subs)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(pairs) == 0 {
		return n, both, nil
	}
	return mergeUsingColumns(n, both, pairs, j.Kind, len(ls.cols)), both, nil
}

// crossJoin binds a comma in FROM.
func (b *joinBinder) crossJoin(
	left logical.Node, ls *scope, right logical.Node, rs *scope, p sqlparse.Pos,
) (logical.Node, *scope, error) {
	if err := b.checkUniqueTables(ls, rs, p); err != nil {
		return nil, nil, err
	}
	b.env.Budget().Charge(columnSteps * (len(ls.cols) + len(rs.cols)))
	return &logical.Join{Left: left, Right: right}, ls.followedBy(rs), nil
}

// checkUniqueTables rejects two tables with the same name, whose columns would be ambiguous.
func (b *joinBinder) checkUniqueTables(ls, rs *scope, p sqlparse.Pos) error {
	for i, c := range rs.cols {
		isChecked := i > 0 && c.table == rs.cols[i-1].table && c.database == rs.cols[i-1].database
		if c.table != "" && !isChecked && ls.hasTable(c.database, c.table) {
			return b.report.Errorf(p, errs.Meaning, "not-unique-table", 1066, "%q is the name of two tables in FROM",
				c.table).WithHint("give one of them another name: %s AS %s2", c.table, c.table)
		}
	}
	return nil
}

// naturalColumns returns the column names that NATURAL JOIN compares.
func naturalColumns(ls, rs *scope) []string {
	var out []string
	for _, i := range ls.starColumns("") {
		name := ls.cols[i].name
		if slices.ContainsFunc(rs.starColumns(""), func(k int) bool {
			return strings.EqualFold(rs.cols[k].name, name)
		}) {
			out = append(out, name)
		}
	}
	return out
}

// usingColumn holds the two ordinals of a USING column in the joined scope.
type usingColumn struct {
	left, right int
}

// joinCondition binds ON, or builds the equalities of USING. In an ASOF JOIN its last column is the time.
func (b *joinBinder) joinCondition(
	j *sqlparse.Join, ls, rs, both *scope, using []string, subs *decorrelate.Subqueries,
) (expr.Expr, []usingColumn, error) {
	var conds []expr.Expr
	var pairs []usingColumn
	for i, name := range using {
		l, err := b.names.resolveColumn(ls, &sqlparse.Column{Pos: j.Pos, Name: name})
		if err != nil {
			return nil, nil, err
		}

		r, err := b.names.resolveColumn(rs, &sqlparse.Column{Pos: j.Pos, Name: name})
		if err != nil {
			return nil, nil, err
		}

		lefts, rights := ls.lookup("", name), rs.lookup("", name)
		if len(lefts) == 0 || len(rights) == 0 { // it is a column of an outer query
			return nil, nil, b.report.Errorf(j.Pos, errs.Meaning, "unknown-column", 1054, "there is no column %q", name)
		}
		p := usingColumn{left: lefts[0], right: rights[0] + len(ls.cols)}
		op := "="
		if j.Asof && i == len(using)-1 {
			op = ">="
		}
		keys := b.collated(l, r)
		same, err := expr.NewCall(op, keys[0], logical.ShiftColumns(keys[1], len(ls.cols)))
		if err != nil {
			return nil, nil, b.report.Locate(err, j.Pos)
		}
		conds = append(conds, same)
		pairs = append(pairs, p)
	}

	if j.On != nil {
		e, err := b.bindExpr(clause{name: "ON", scope: both, subs: subs}, j.On)
		if err != nil {
			return nil, nil, err
		}
		if e, err = expr.ToPredicate(e); err != nil {
			return nil, nil, b.report.Locate(err, j.On.Position())
		}
		conds = append(conds, b.fold(e))
	}

	if j.Kind != sqlparse.InnerJoin && len(conds) == 0 && !j.Natural {
		return nil, nil, b.report.Errorf(j.Pos, errs.Invalid, errcode.SyntaxError,
			1064, "an outer join needs ON or USING")
	}
	on := logical.And(conds...)
	if j.Kind == sqlparse.InnerJoin {
		both.equate(on)
	}
	return on, pairs, nil
}

// newJoin builds a join. RIGHT JOIN becomes a LEFT JOIN with swapped inputs, and a projection restores the column
// order.
func newJoin(kind sqlparse.JoinKind, left, right logical.Node, on expr.Expr) logical.Node {
	switch kind {
	case sqlparse.LeftJoin:
		return &logical.Join{Kind: logical.LeftJoin, Left: left, Right: right, On: on}
	case sqlparse.FullJoin:
		return fullJoin(left, right, on)
	case sqlparse.RightJoin:
		l, r := logical.Width(left), logical.Width(right)
		p := logical.Identity(&logical.Join{
			Kind:  logical.LeftJoin,
			Left:  right,
			Right: left,
			On:    decorrelate.SwapSides(on, l, r),
		})
		rotate(p.Exprs, r)
		rotate(p.Names, r)
		return p
	}
	return &logical.Join{Kind: logical.InnerJoin, Left: left, Right: right, On: on}
}

// rotate moves the first n elements of a list to its end.
func rotate[T any](list []T, n int) {
	if n > 0 {
		slices.Reverse(list[:n])
		slices.Reverse(list[n:])
		slices.Reverse(list)
	}
}

// mergeUsingColumns puts one copy of each USING column first, as * shows them. The originals remain accessible as
// TABLE.NAME. As in MySQL, they follow the column order of the first table (the right one for RIGHT JOIN), whose other
// columns come next. It changes the scope in place, so that a chain of joins does not copy it each time.
func mergeUsingColumns(
	n logical.Node, s *scope, pairs []usingColumn, kind sqlparse.JoinKind, leftWidth int,
) logical.Node {
	start := 0
	order := func(a, b usingColumn) int { return a.left - b.left }
	if kind == sqlparse.RightJoin {
		start, order = leftWidth, func(a, b usingColumn) int { return a.right - b.right }
	}
	slices.SortFunc(pairs, order)

	// An earlier join may have merged the same columns. A projection for each join would make a chain quadratic.
	isUnmerged := func(p usingColumn) bool { return p.left >= len(pairs) || s.cols[p.left].table != "" }
	if kind != sqlparse.RightJoin && kind != sqlparse.FullJoin && !slices.ContainsFunc(pairs, isUnmerged) {
		for _, p := range pairs {
			s.cols[p.right].qualified = true
		}
		return n
	}

	out := logical.IdentityWithRoom(n, len(pairs))
	for i := range s.cols {
		if !s.cols[i].denied {
			out.Names[i] = s.cols[i].name
		}
	}

	var merged logical.Project
	var mergedScope []scopeColumn
	for _, p := range pairs {
		from := p.left
		if kind == sqlparse.RightJoin {
			from = p.right
		}
		s.cols[from].sameAs = cmp.Or(s.cols[from].sameAs, &p)
		c, value := s.cols[from], out.Exprs[from]
		c.table, c.qualified = "", false
		if kind == sqlparse.FullJoin {
			c.sameAs, c.equalTo = nil, nil
			value, c.typ = coalesceSides(out.Exprs[p.left], out.Exprs[p.right])
		}
		merged.AddColumn(value, out.Names[from])
		mergedScope = append(mergedScope, c)
		s.cols[p.left].qualified, s.cols[p.right].qualified = true, true
	}

	rotate(out.Exprs, start)
	rotate(out.Names, start)
	rotate(s.cols, start)
	out.Exprs = slices.Insert(out.Exprs, 0, merged.Exprs...)
	out.Names = slices.Insert(out.Names, 0, merged.Names...)
	s.cols = slices.Insert(s.cols, 0, mergedScope...)
	return out
}

// coalesceSides returns the value of a USING column in a FULL JOIN, taken from whichever side is present.
func coalesceSides(l, r expr.Expr) (expr.Expr, schema.Type) {
	e, err := expr.NewCall("coalesce", l, r)
	if err != nil {
		return l, l.Type() // unreachable: the two were compared, so they have a common type
	}
	return e, e.Type()
}

// bindLateral joins a derived table that references the tables to its left.
func (b *joinBinder) bindLateral(
	left logical.Node, ls *scope, j *sqlparse.Join, d *sqlparse.DerivedTable,
) (logical.Node, *scope, error) {
	if err := b.checkLateralJoin(j, d.Pos); err != nil {
		return nil, nil, err
	}

	var rs *scope
	n, params, err := b.names.withOuter(clause{name: "LATERAL", scope: ls}, func() (logical.Node, error) {
		n, s, err := b.bindDerived(d.Query, d.Alias, d.Columns, d.Pos)
		rs = s
		return n, err
	})
	if err != nil {
		return nil, nil, err
	}
	if err := b.checkUniqueTables(ls, rs, d.Pos); err != nil {
		return nil, nil, err
	}

	right, on, err := b.decorrelator.UnnestLateral(left, &decorrelate.Subquery{Plan: n, Params: params, Pos: d.Pos})
	if err != nil {
		return nil, nil, err
	}

	both := &scope{cols: append(ls.cols[:len(ls.cols):len(ls.cols)], rs.cols...)}
	own, err := b.lateralCondition(j, ls, rs, both)
	if err != nil {
		return nil, nil, err
	}

	kind := logical.InnerJoin
	if j.Kind == sqlparse.LeftJoin {
		kind = logical.LeftJoin
	}

	width := len(left.Fields()) + len(n.Fields())
	out := logical.Identity(&logical.Join{Kind: kind, Left: left, Right: right, On: logical.And(append(on, own)...)})
	out.Exprs, out.Names = out.Exprs[:width], out.Names[:width]
	return out, both, nil
}

func (b *joinBinder) checkLateralJoin(j *sqlparse.Join, p sqlparse.Pos) error {
	if j.Kind == sqlparse.RightJoin || j.Kind == sqlparse.FullJoin || j.Natural || len(j.Using) > 0 {
		return b.report.Errorf(p, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: LATERAL with RIGHT, FULL or NATURAL JOIN or USING").
			WithHint("write LEFT JOIN or JOIN, with ON")
	}
	if j.Asof {
		return b.report.Unsupported(p, "LATERAL with ASOF JOIN")
	}
	return nil
}

func (b *joinBinder) lateralCondition(j *sqlparse.Join, ls, rs, both *scope) (expr.Expr, error) {
	on, _, err := b.joinCondition(j, ls, rs, both, nil, &decorrelate.Subqueries{})
	if on != nil && decorrelate.HasSubquery(on) {
		return nil, b.report.Unsupported(j.On.Position(), "a subquery in ON of a LATERAL query")
	}
	return on, err
}
