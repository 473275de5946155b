package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// The grammar has no node for a query in parentheses: it overwrites the query's own WITH, ORDER BY and LIMIT with those
// around it. The bridge appends outerBranch to such a query, so that the outer clauses land on a union instead.
const outerBranch = "UNION ALL SELECT `sql:outer`"

// protectClauses separates the clauses of the parenthesized query that closes at token end from the clauses around it.
func (b *bridge) protectClauses(inner *scope, end int) {
	open := inner.opening
	if open < 0 || !b.enclosesQuery(open) {
		return
	}
	if b.typeAt(open-1) == ')' && b.top().afterCTE == open && !b.continuesQuery(end+1) {
		b.insertAfter(end, outerBranch) // Vitess panics on WITH a AS (...) (SELECT ...)
	}
	if w := b.wordAt(open - 1); w == "AS" || w == "MATERIALIZED" {
		b.top().afterCTE = end + 1
	}

	next := end + 1
	for b.typeAt(next) == ')' {
		next++
	}
	switch b.wordAt(next) {
	case "ORDER", "LIMIT", "OFFSET", "FETCH":
		if inner.clause == "LIMIT" || inner.limited || b.typeAt(open+1) == vt.WITH {
			b.insertAfter(open, "(")
			b.insertBefore(end, ") "+outerBranch)
		}
	}
}

// isOuterBranch reports whether n is the dummy union branch that the bridge appends to a parenthesized query.
func isOuterBranch(n vt.TableStatement) bool {
	s, ok := n.(*vt.Select)
	return ok && isMarker(firstItem(s), "outer")
}

// firstItem returns the first expression of a select list, nil for a star.
func firstItem(s *vt.Select) vt.Expr {
	if s.SelectExprs == nil || len(s.SelectExprs.Exprs) == 0 {
		return nil
	}
	if e, ok := s.SelectExprs.Exprs[0].(*vt.AliasedExpr); ok {
		return e.Expr
	}
	return nil
}

// parenthesized applies the clauses of such a dummy union to its left side.
func parenthesized(q *SetOperation) Query {
	if len(q.With) == 0 && len(q.OrderBy) == 0 && q.Limit == nil {
		return q.Left
	}
	if s, ok := q.Left.(*Select); ok && len(q.With) == 0 && s.Limit == nil && s.LimitBy == nil {
		// There is no inner limit, so ORDER BY may still name columns that are not selected.
		if s.Limit = q.Limit; len(q.OrderBy) > 0 {
			s.OrderBy = q.OrderBy
		}
		return s
	}

	p := queryPos(q.Left)
	return &Select{
		Pos: p, With: q.With, Items: []SelectItem{{Pos: p, Star: true}},
		From: []TableExpr{&DerivedTable{Pos: p, Query: q.Left}}, OrderBy: q.OrderBy, Limit: q.Limit,
	}
}
