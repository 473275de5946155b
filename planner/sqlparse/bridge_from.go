package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// isFullJoin reports whether the JOIN at token i is a FULL JOIN.
func (b *bridge) isFullJoin(i int) bool {
	if b.wordAt(i-1) == "OUTER" {
		i--
	}
	return b.wordAt(i-1) == "FULL" && b.edits[i-1] != nil
}

// acceptsCondition reports whether the JOIN at token i can have ON or USING.
func (b *bridge) acceptsCondition(i int) bool {
	for i--; b.wordAt(i) == "OUTER" || b.wordAt(i) == "LEFT" || b.wordAt(i) == "RIGHT"; i-- {
	}
	return b.wordAt(i) != "CROSS" && b.wordAt(i) != "NATURAL"
}

// rewriteFullJoin turns FULL JOIN into LEFT JOIN. visitJoinCondition adds the marker that distinguishes the two.
func (b *bridge) rewriteFullJoin(i int) {
	b.endTerm(i)
	b.replace(i, "LEFT")
	b.next = i + 1
	if b.wordAt(i+1) == "OUTER" {
		b.next++
	}
}

// visitJoinCondition handles ON and USING. For a FULL JOIN they become ON `sql:full` OR c and USING (`sql:full`, a).
func (b *bridge) visitJoinCondition(i int, w string) {
	l := b.top()
	l.clause, l.expectsTable = "ON", false
	n := len(l.joins)
	if n == 0 {
		return
	}
	full := l.joins[n-1]
	l.joins = l.joins[:n-1]
	switch {
	case !full:
	case w == "ON":
		b.insertAfter(i, "`sql:full` OR")
	case b.typeAt(i+1) == '(':
		b.insertAfter(i+1, "`sql:full`,")
	}
}

// visitRelation handles a table name or a qualified column name. There is only one catalog, so a catalog qualifier is dropped.
func (b *bridge) visitRelation(i, last int) error {
	l := b.top()
	parts, limit := (last-i)/2+1, 3
	if l.expectsTable {
		l.expectsTable, limit = false, 2
		l.table, l.tableEnd, l.factor = i, last, i
		if l.clause == "FROM" && b.namesColumns(last+1) {
			b.insertBefore(i, "(SELECT * FROM")
			b.insertAfter(last, ")")
		}
	}
	if parts != limit+1 {
		return nil
	}
	if name := b.tokens[i].Value; !strings.EqualFold(name, "assay") && !strings.EqualFold(name, "def") {
		return Errorf(b.text, b.tokens[i].pos(), errs.Meaning, "unknown-catalog", 1049, "there is no catalog %q", name).WithHint("write DATABASE.TABLE or TABLE")
	}
	b.drop(i, i+1)
	return nil
}

// namesColumns reports whether an alias with a column list, t AS x (a, b), starts at token i. The grammar allows that only for derived tables.
func (b *bridge) namesColumns(i int) bool {
	if b.typeAt(i) == vt.AS {
		return b.isName(i+1) && b.typeAt(i+2) == '('
	}
	switch b.wordAt(i) {
	case "SELECT", "VALUES", "SET", "PARTITION", "WITH":
		return false
	}
	return b.isName(i) && b.typeAt(i+1) == '(' && !b.startsClause(i)
}

// visitStar handles * or TABLE.* in a select list. MySQL accepts a bare * only as the first item and cannot exclude columns, so * EXCEPT (a) becomes `sql:star`(a).
func (b *bridge) visitStar(from, star int) error {
	b.beginOperand(from)
	b.next = star + 1
	switch w := b.wordAt(star + 1); {
	case (w == "EXCEPT" || w == "EXCLUDE") && b.typeAt(star+2) == '(' && !b.startsQuery(star+2):
		b.replace(star, "`sql:star`")
		b.drop(star+1, star+1)
		b.quoteAll(star+2, b.closing(star+2))
		b.scopes = append(b.scopes, newScope(from, -1))
		b.next = star + 3
	case w == "EXCLUDE" && b.isName(star+2):
		b.replace(star, "`sql:star`(")
		b.drop(star+1, star+1)
		b.quoteName(star + 2)
		b.insertAfter(star+2, ")")
		b.next = star + 3
	case (w == "REPLACE" || w == "RENAME") && b.typeAt(star+2) == '(':
		return b.unsupportedSyntax(star, star+1, "* "+w, "write * EXCEPT (a), and the other columns after it")
	case from == star && (b.typeAt(star-1) == ',' || b.top().limited):
		b.replace(star, "`sql:star`()")
	}
	return nil
}

// rewriteGroupByAll turns the ALL of GROUP BY ALL into a marker.
func (b *bridge) rewriteGroupByAll(i int) {
	if b.wordAt(i) == "ALL" && b.typeAt(i+1) != '(' {
		b.replace(i, "`sql:all`")
		b.beginOperand(i)
		b.next = i + 1
	}
}

// rewriteGroupingSet turns ROLLUP (...), CUBE (...) and GROUPING SETS (...) into calls.
func (b *bridge) rewriteGroupingSet(i int) bool {
	switch {
	case b.hasWords(i, "GROUPING", "SETS") && b.typeAt(i+2) == '(':
		b.replace(i, "`sql:grouping sets`")
		b.drop(i+1, i+1)
		b.beginOperand(i)
		b.top().nameEnd = i + 1
		b.next = i + 2
	case (b.wordAt(i) == "ROLLUP" || b.wordAt(i) == "CUBE") && b.typeAt(i+1) == '(':
		b.replace(i, "`sql:"+strings.ToLower(b.words[i])+"`")
		b.beginOperand(i)
		b.top().nameEnd = i
	default:
		return false
	}
	return true
}
