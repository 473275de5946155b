package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

const (
	pivotHint   = "write SELECT * FROM t PIVOT (AVG(value) FOR code IN ('GLU', 'K')), with the values listed"
	unpivotHint = "write SELECT * FROM t UNPIVOT (value FOR name IN (a, b))"
)

// pivotAt returns the parenthesis and the FOR of the PIVOT or UNPIVOT clause at token i; zeros when there is none.
func (b *bridge) pivotAt(i int) (open, keyword int) {
	w := b.wordAt(i)
	if open = i + 1; w == "UNPIVOT" && (b.hasWords(open, "INCLUDE", "NULLS") || b.hasWords(open, "EXCLUDE", "NULLS")) {
		open += 2
	}
	if w != "PIVOT" && w != "UNPIVOT" || b.typeAt(open) != '(' {
		return 0, 0
	}
	if keyword = b.findType(vt.FOR, open+1); keyword == 0 {
		return 0, 0
	}
	return open, keyword
}

// findType returns the first token of the given type at or after i on the same nesting level, or 0.
func (b *bridge) findType(typ, i int) int {
	for ; i < len(b.tokens) && b.typeAt(i) != ')'; i++ {
		switch b.typeAt(i) {
		case typ:
			return i
		case '(':
			i = b.closing(i)
		}
	}
	return 0
}

// rewritePivot turns PIVOT and UNPIVOT into a join:
//
//	t PIVOT (SUM(x) FOR c IN (1, 2)) p
//	(t CROSS JOIN (SELECT `sql:pivot`, SUM(x), `sql:for`, c, 1, 2) p)
//
// After ON it applies to the whole join, as in SQL Server and DuckDB.
func (b *bridge) rewritePivot(i int) error {
	l, form, hint := b.top(), strings.ToLower(b.words[i]), pivotHint
	open, keyword := b.pivotAt(i)
	in, end := b.findType(vt.IN, keyword), b.closing(open)
	if form == "unpivot" {
		hint = unpivotHint
	}
	if in == 0 || end == len(b.tokens) || b.typeAt(in+1) != '(' || b.startsQuery(in+1) || b.wordAt(in+2) == "ANY" {
		return b.unsupportedSyntax(i, i, b.words[i]+" without a list after IN", hint)
	}
	listEnd := b.closing(in + 1)
	if listEnd+1 != end && !b.hasWords(listEnd+1, "GROUP", "BY") {
		return b.unsupportedSyntax(listEnd+1, end-1, "this clause after the list of "+b.words[i], hint)
	}

	if b.quoteAll(keyword, in); form == "unpivot" {
		b.quoteAll(open, end)
	}
	if b.wordAt(i+1) == "INCLUDE" {
		form += " nulls"
	}
	b.endTerm(i)
	b.replace(i, "CROSS JOIN")
	b.drop(i+1, open-1)
	b.insertAfter(open, "SELECT `sql:"+form+"`,")
	b.replace(keyword, ", `sql:for`,")
	b.replace(in, ",")
	b.drop(in+1, in+1)
	b.drop(listEnd, listEnd)

	last := b.aliasEnd(end)
	if last == end {
		b.insertAfter(end, "AS `sql:"+unnamed+"`")
	}
	if l.clause == "FROM" {
		b.insertBefore(l.factor, "(")
		b.insertAfter(last, ")")
	}
	l.clause, l.table = "FROM", -1
	b.scopes = append(b.scopes, newScope(open, -1))
	b.top().clause, b.next = "SELECT", open+1
	return nil
}

// pivotMarker converts the join that the bridge wrote for PIVOT or UNPIVOT. Other joins are returned unchanged.
func (c *converter) pivotMarker(j *Join) TableExpr {
	d, ok := j.Right.(*DerivedTable)
	if !ok || j.Left == nil || j.On != nil || len(j.Using) > 0 {
		return j
	}
	q, ok := d.Query.(*Select)
	if !ok {
		return j
	}
	form := func(it SelectItem) string {
		if name, ok := it.Expr.(*Column); ok {
			return markerName(name.Name)
		}
		return ""
	}
	at := slices.IndexFunc(q.Items, func(it SelectItem) bool { return form(it) == "for" })
	if at < 2 {
		return j
	}
	if at+2 >= len(q.Items) || slices.ContainsFunc(q.Items, func(it SelectItem) bool { return it.Star }) ||
		q.From != nil || q.Where != nil || q.Rollup || q.Sets != nil || q.Having != nil || q.Qualify != nil ||
		q.OrderBy != nil || q.Limit != nil || q.LimitBy != nil {
		c.unsupportedAt(j.Pos, "this form of PIVOT or UNPIVOT", pivotHint)
		return j
	}
	return &Pivot{
		Pos: j.Pos, Unpivot: form(q.Items[0]) != "pivot", IncludeNulls: form(q.Items[0]) == "unpivot nulls",
		Source: j.Left, Measures: q.Items[1:at], For: q.Items[at+1].Expr, In: q.Items[at+2:], GroupBy: q.GroupBy,
		Alias: d.Alias, Columns: d.Columns,
	}
}
