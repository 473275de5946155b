package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// vendorClause reports whether a clause of SQL Server or ClickHouse, or a PIVOT, begins at token i. Their first words
// are not reserved, so what follows decides.
func (b *bridge) vendorClause(i int) bool {
	switch b.wordAt(i) {
	case "PIVOT", "UNPIVOT":
		open, _ := b.pivotAt(i)
		return open > 0
	case "CROSS", "OUTER":
		return b.wordAt(i+1) == "APPLY"
	case "WITH":
		return b.typeAt(i+1) == '(' && (b.are(i+2, "NOLOCK") || b.are(i+2, "READUNCOMMITTED")) && b.typeAt(i+3) == ')'
	case "PREWHERE":
		return b.startsOperand(i + 1)
	case "SETTINGS":
		return b.isName(i+1) && b.typeAt(i+2) == '='
	case "FORMAT":
		return b.wordAt(i+1) != "" && (b.typeAt(i+2) == 0 || b.are(i+2, "SETTINGS") && b.vendorClause(i+2))
	}
	return false
}

// vendorWord passes such a clause, or FINAL, behind an operand.
func (b *bridge) vendorWord(i int, w string) (ok bool, err error) {
	l := b.top()
	switch {
	case w == "FINAL" && l.clause == "FROM":
		return b.final(i), nil
	case (w == "ISNULL" || w == "NOTNULL") && l.clause == "SELECT":
		b.warnOnce(b.tokens[i].pos(), "keyword-as-alias", w+" is an alias here, as in MySQL; write IS [NOT] NULL for a test")
		return false, nil
	case !b.vendorClause(i):
		return false, nil
	case w == "SETTINGS" || w == "FORMAT":
		b.ignoreClause(i, w)
		return true, nil
	case l.clause != "FROM" && l.clause != "ON":
		return false, nil
	}

	switch w {
	case "PIVOT", "UNPIVOT":
		return true, b.pivot(i)
	case "CROSS", "OUTER":
		return true, b.apply(i, w == "OUTER")
	case "WITH": // a query reads a snapshot and takes no locks
		b.drop(i, i+3)
		b.next = i + 4
	case "PREWHERE": // PREWHERE a WHERE b becomes WHERE (a) AND (b)
		b.clause(i, "WHERE")
		b.instead(i, "WHERE (")
		l.clause = "PREWHERE"
	}
	return true, nil
}

// final drops FINAL behind a table: a query never sees replaced rows. It stays an alias where MySQL could mean that.
func (b *bridge) final(i int) bool {
	l := b.top()
	if l.table < 0 || l.tableEnd == i-1 && (b.qualifies("final") || !b.qualifies(b.tokens[i-1].val)) {
		return false
	}
	b.drop(i, i)
	return true
}

// ignoreClause drops FORMAT name and SETTINGS a = 1, b = 2 with a warning.
func (b *bridge) ignoreClause(i int, w string) {
	last, why := i+1, "the request chooses the format: format=csv, or -o of assay sql"
	if w == "SETTINGS" {
		last, why = min(i+3, len(b.tokens)-1), "they are ClickHouse's and change nothing here"
		for b.typeAt(last+1) == ',' && b.typeAt(last+3) == '=' && b.typeAt(last+4) != 0 {
			last += 4
		}
	}
	b.warnOnce(b.tokens[i].pos(), "clause-ignored", w+" is ignored: "+why)
	b.endTerm(i)
	b.drop(i, last)
	b.top().done, b.next = true, last+1
}

// apply turns CROSS APPLY (q) into CROSS JOIN LATERAL (q), and OUTER APPLY (q) into LEFT JOIN LATERAL (q) ON TRUE.
func (b *bridge) apply(i int, outer bool) error {
	if b.typeAt(i+2) != '(' || !b.holdsQuery(i+2) {
		return b.cannot(i, i+1, "APPLY of a function", "write APPLY (SELECT ...) or APPLY (VALUES (a), (b)) AS t (x)")
	}
	b.endTerm(i)
	b.instead(i+1, "JOIN LATERAL")
	l := b.top()
	if l.outerApply = outer; outer {
		b.instead(i, "LEFT")
	}
	l.clause, l.wants, b.next = "FROM", true, i+2
	return nil
}

// foreignJoin refuses a kind of join at token i that the grammar would read as the alias of the table before it.
func (s *scanner) foreignJoin(i int) error {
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
	if hint == "" || s.qualifies(word) {
		return nil
	}
	return s.errorf(s.tokens[i].pos(), "unsupported-syntax", 1235, "not supported yet: %s JOIN", word).
		WithHint("%s; if %s is an alias, write AS before it", hint, word)
}
