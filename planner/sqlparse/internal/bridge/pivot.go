package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// rewritePivot turns PIVOT and UNPIVOT into a join:
//
//	t PIVOT (SUM(x) FOR c IN (1, 2)) p
//	(t CROSS JOIN (SELECT `sql:pivot`, SUM(x), `sql:for`, c, 1, 2) p)
//
// After ON it applies to the whole join, as in SQL Server and DuckDB.
func (r *rewriter) rewritePivot(i int) error {
	sc := r.cur.top()
	form, hint := strings.ToLower(r.in.words[i]), lex.PivotHint
	open, keyword := r.in.pivotAt(i)
	in, end := r.in.findType(vt.IN, keyword), r.in.closing(open)
	if form == "unpivot" {
		hint = lex.UnpivotHint
	}
	if in == 0 || end == len(r.src.Tokens) || r.in.typeAt(in+1) != '(' || r.in.startsQuery(in+1) ||
		r.in.wordAt(in+2) == "ANY" {
		return r.in.unsupportedSyntax(i, i, r.in.words[i]+" without a list after IN", hint)
	}
	listEnd := r.in.closing(in + 1)
	if listEnd+1 != end && !r.in.hasWords(listEnd+1, "GROUP", "BY") {
		return r.in.unsupportedSyntax(listEnd+1, end-1, "this clause after the list of "+r.in.words[i], hint)
	}

	if r.out.quoteAll(keyword, in); form == "unpivot" {
		r.out.quoteAll(open, end)
	}
	if r.in.wordAt(i+1) == "INCLUDE" {
		form += " nulls"
	}
	r.cur.endTerm(i)
	r.out.replace(i, "CROSS JOIN")
	r.out.drop(i+1, open-1)
	r.out.insertAfter(open, "SELECT `sql:"+form+"`,")
	r.out.replace(keyword, ", `sql:for`,")
	r.out.replace(in, ",")
	r.out.drop(in+1, in+1)
	r.out.drop(listEnd, listEnd)

	last := r.cur.aliasEnd(end)
	if last == end {
		r.out.insertAfter(end, "AS `sql:"+Unnamed+"`")
	}
	if sc.clause == "FROM" {
		r.out.insertBefore(sc.factor, "(")
		r.out.insertAfter(last, ")")
	}
	sc.clause, sc.table = "FROM", -1
	r.cur.push(newScope(open, -1))
	r.cur.top().clause = "SELECT"
	r.cur.next = open + 1
	return nil
}
