package bridge

import "github.com/assaydb/assay/planner/sqlparse/internal/lex"

// visitVendorWord handles a vendor clause or FINAL after an operand.
func (r *rewriter) visitVendorWord(i int, w string) (ok bool, err error) {
	sc := r.cur.top()
	switch {
	case w == "FINAL" && sc.clause == "FROM":
		return r.dropFinal(i), nil
	case (w == "ISNULL" || w == "NOTNULL") && sc.clause == "SELECT":
		at := r.src.Tokens[i].Pos()
		r.src.Warnings = append(r.src.Warnings, lex.Warning{
			Code: "keyword-as-alias", Message: w + " is an alias here, as in MySQL; write IS [NOT] NULL for a test",
			Pos: at, Fix: lex.Fix{Pos: at, Text: map[string]string{"ISNULL": "IS NULL", "NOTNULL": "IS NOT NULL"}[w]},
		})
		return false, nil
	case !r.cur.startsVendorClause(i):
		return false, nil
	case w == "SETTINGS" || w == "FORMAT":
		r.ignoreClause(i, w)
		return true, nil
	case sc.clause != "FROM" && sc.clause != "ON":
		return false, nil
	}

	switch w {
	case "PIVOT", "UNPIVOT":
		return true, r.rewritePivot(i)
	case "CROSS", "OUTER":
		return true, r.rewriteApply(i, w == "OUTER")
	case "WITH": // a query reads a snapshot and takes no locks
		r.out.drop(i, i+3)
		r.cur.next = i + 4
	case "PREWHERE": // PREWHERE a WHERE b becomes WHERE (a) AND (b)
		r.beginClause(i, "WHERE")
		r.out.replace(i, "WHERE (")
		sc.clause = "PREWHERE"
	}
	return true, nil
}

// dropFinal drops ClickHouse's FINAL, since a query never sees replaced rows. The word remains an alias where MySQL
// could read it as one.
func (r *rewriter) dropFinal(i int) bool {
	sc := r.cur.top()
	if sc.table < 0 ||
		sc.tableEnd == i-1 && (r.src.IsQualifier("final") || !r.src.IsQualifier(r.src.Tokens[i-1].Value)) {
		return false
	}
	r.out.drop(i, i)
	return true
}

// ignoreClause drops FORMAT name and SETTINGS a = 1, b = 2 with a warning.
func (r *rewriter) ignoreClause(i int, w string) {
	last, why := i+1, "the request chooses the format: format=csv, or -o of assay sql"
	if w == "SETTINGS" {
		last, why = min(i+3, len(r.src.Tokens)-1), "ClickHouse settings have no effect here"
		for r.in.typeAt(last+1) == ',' && r.in.typeAt(last+3) == '=' && r.in.typeAt(last+4) != 0 {
			last += 4
		}
	}
	r.src.WarnOnce(r.src.Tokens[i].Pos(), "clause-ignored", w+" is ignored: "+why)
	r.cur.endTerm(i)
	r.out.drop(i, last)
	r.cur.top().afterOperand = true
	r.cur.next = last + 1
}

// rewriteApply turns CROSS APPLY (q) into CROSS JOIN LATERAL (q), and OUTER APPLY (q) into LEFT JOIN LATERAL (q) ON
// TRUE.
func (r *rewriter) rewriteApply(i int, outer bool) error {
	function := r.in.tableFunctionAt(i+2) >= 0
	if !function && (r.in.typeAt(i+2) != '(' || !r.in.enclosesQuery(i+2)) {
		return r.in.unsupportedSyntax(i, i+1, "APPLY of a function",
			"write APPLY (SELECT ...) or APPLY (VALUES (a), (b)) AS t (x)")
	}

	r.cur.endTerm(i)
	r.out.replace(i+1, "JOIN")
	if !function {
		r.out.insertAfter(i+1, "LATERAL")
	}
	sc := r.cur.top()
	if sc.outerApply = outer; outer {
		r.out.replace(i, "LEFT")
	}

	sc.clause, sc.expectsTable = "FROM", true
	r.cur.next = i + 2
	return nil
}
