package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// startsVendorClause reports whether a SQL Server or ClickHouse clause, or a PIVOT, starts at token i. Their keywords are not reserved, so the following tokens decide.
func (b *bridge) startsVendorClause(i int) bool {
	switch b.wordAt(i) {
	case "PIVOT", "UNPIVOT":
		open, _ := b.pivotAt(i)
		return open > 0
	case "CROSS", "OUTER":
		return b.wordAt(i+1) == "APPLY"
	case "WITH":
		return b.typeAt(i+1) == '(' && (b.hasWords(i+2, "NOLOCK") || b.hasWords(i+2, "READUNCOMMITTED")) && b.typeAt(i+3) == ')'
	case "PREWHERE":
		return b.startsOperand(i + 1)
	case "SETTINGS":
		return b.isName(i+1) && b.typeAt(i+2) == '='
	case "FORMAT":
		return b.wordAt(i+1) != "" && (b.typeAt(i+2) == 0 || b.hasWords(i+2, "SETTINGS") && b.startsVendorClause(i+2))
	}
	return false
}

// visitVendorWord handles a vendor clause or FINAL after an operand.
func (b *bridge) visitVendorWord(i int, w string) (ok bool, err error) {
	l := b.top()
	switch {
	case w == "FINAL" && l.clause == "FROM":
		return b.dropFinal(i), nil
	case (w == "ISNULL" || w == "NOTNULL") && l.clause == "SELECT":
		b.warnOnce(b.tokens[i].pos(), "keyword-as-alias", w+" is an alias here, as in MySQL; write IS [NOT] NULL for a test")
		return false, nil
	case !b.startsVendorClause(i):
		return false, nil
	case w == "SETTINGS" || w == "FORMAT":
		b.ignoreClause(i, w)
		return true, nil
	case l.clause != "FROM" && l.clause != "ON":
		return false, nil
	}

	switch w {
	case "PIVOT", "UNPIVOT":
		return true, b.rewritePivot(i)
	case "CROSS", "OUTER":
		return true, b.rewriteApply(i, w == "OUTER")
	case "WITH": // a query reads a snapshot and takes no locks
		b.drop(i, i+3)
		b.next = i + 4
	case "PREWHERE": // PREWHERE a WHERE b becomes WHERE (a) AND (b)
		b.beginClause(i, "WHERE")
		b.replace(i, "WHERE (")
		l.clause = "PREWHERE"
	}
	return true, nil
}

// dropFinal drops ClickHouse's FINAL, since a query never sees replaced rows. The word remains an alias where MySQL could read it as one.
func (b *bridge) dropFinal(i int) bool {
	l := b.top()
	if l.table < 0 || l.tableEnd == i-1 && (b.isQualifier("final") || !b.isQualifier(b.tokens[i-1].Value)) {
		return false
	}
	b.drop(i, i)
	return true
}

// ignoreClause drops FORMAT name and SETTINGS a = 1, b = 2 with a warning.
func (b *bridge) ignoreClause(i int, w string) {
	last, why := i+1, "the request chooses the format: format=csv, or -o of assay sql"
	if w == "SETTINGS" {
		last, why = min(i+3, len(b.tokens)-1), "ClickHouse settings have no effect here"
		for b.typeAt(last+1) == ',' && b.typeAt(last+3) == '=' && b.typeAt(last+4) != 0 {
			last += 4
		}
	}
	b.warnOnce(b.tokens[i].pos(), "clause-ignored", w+" is ignored: "+why)
	b.endTerm(i)
	b.drop(i, last)
	b.top().afterOperand, b.next = true, last+1
}

// rewriteApply turns CROSS APPLY (q) into CROSS JOIN LATERAL (q), and OUTER APPLY (q) into LEFT JOIN LATERAL (q) ON TRUE.
func (b *bridge) rewriteApply(i int, outer bool) error {
	if b.typeAt(i+2) != '(' || !b.enclosesQuery(i+2) {
		return b.unsupportedSyntax(i, i+1, "APPLY of a function", "write APPLY (SELECT ...) or APPLY (VALUES (a), (b)) AS t (x)")
	}
	b.endTerm(i)
	b.replace(i+1, "JOIN LATERAL")
	l := b.top()
	if l.outerApply = outer; outer {
		b.replace(i, "LEFT")
	}
	l.clause, l.expectsTable, b.next = "FROM", true, i+2
	return nil
}

// checkJoinKind refuses a kind of join at token i that the grammar would read as the alias of the table before it.
func (s *Source) checkJoinKind(i int) error {
	join := i + 1
	for t := s.typeAt(join); join < i+3 && (t == vt.LEFT || t == vt.RIGHT || t == vt.INNER || t == vt.OUTER); {
		join++
		t = s.typeAt(join)
	}
	if s.typeAt(join) != vt.JOIN || i == 0 || !s.endsOperand(i-1) || awaitsOperand(s.typeAt(i-1)) {
		return nil
	}

	word, hint := strings.ToUpper(s.rawAt(i)), ""
	switch word {
	case "SEMI":
		hint = "write WHERE EXISTS (SELECT 1 FROM u WHERE ...)"
	case "ANTI":
		hint = "write WHERE NOT EXISTS (SELECT 1 FROM u WHERE ...)"
	case "ASOF", "ANY":
		hint = "write LEFT JOIN LATERAL (SELECT ... FROM u WHERE ... ORDER BY ... LIMIT 1) AS x ON TRUE"
	case "POSITIONAL", "PASTE":
		hint = "number both sides with ROW_NUMBER() OVER (ORDER BY ...) and join on the numbers"
	case "ARRAY":
		hint = "there are no arrays; write JOIN LATERAL (VALUES (a), (b)) AS t (x) ON TRUE"
	}
	if hint == "" || s.isQualifier(word) {
		return nil
	}
	return s.invalidf(s.tokens[i].pos(), "unsupported-syntax", 1235, "not supported yet: %s JOIN", word).
		WithHint("%s; if %s is an alias, write AS before it", hint, word)
}
