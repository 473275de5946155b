package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// isFull reports whether the JOIN at token i is a FULL JOIN.
func (b *bridge) isFull(i int) bool {
	if b.wordAt(i-1) == "OUTER" {
		i--
	}
	return b.wordAt(i-1) == "FULL" && b.edits[i-1] != nil
}

// takesCondition reports whether the JOIN at token i can have ON or USING.
func (b *bridge) takesCondition(i int) bool {
	for i--; b.wordAt(i) == "OUTER" || b.wordAt(i) == "LEFT" || b.wordAt(i) == "RIGHT"; i-- {
	}
	return b.wordAt(i) != "CROSS" && b.wordAt(i) != "NATURAL"
}

// fullJoin turns FULL JOIN into LEFT JOIN; its condition tells them apart.
func (b *bridge) fullJoin(i int) {
	b.endTerm(i)
	b.instead(i, "LEFT")
	b.next = i + 1
	if b.wordAt(i+1) == "OUTER" {
		b.next++
	}
}

// joinCondition passes ON and USING. Those of a FULL JOIN become ON `sql:full` OR c and USING (`sql:full`, a).
func (b *bridge) joinCondition(i int, w string) {
	l := b.top()
	l.clause, l.wants = "ON", false
	n := len(l.joins)
	if n == 0 {
		return
	}
	full := l.joins[n-1]
	l.joins = l.joins[:n-1]
	switch {
	case !full:
	case w == "ON":
		b.after(i, "`sql:full` OR")
	case b.typeAt(i+1) == '(':
		b.after(i+1, "`sql:full`,")
	}
}

// relation passes the name of a table, or of a column with all that qualifies it. There is one catalog, so its name is left out.
func (b *bridge) relation(i, last int) error {
	l := b.top()
	parts, most := (last-i)/2+1, 3
	if l.wants {
		l.wants, most = false, 2
		l.table, l.tableEnd, l.factor = i, last, i
		if l.clause == "FROM" && b.namesColumns(last+1) {
			b.before(i, "(SELECT * FROM")
			b.after(last, ")")
		}
	}
	if parts != most+1 {
		return nil
	}
	if name := b.tokens[i].val; !strings.EqualFold(name, "assay") && !strings.EqualFold(name, "def") {
		return Errorf(b.text, b.tokens[i].pos(), errs.Meaning, "unknown-catalog", 1049, "there is no catalog %q", name).WithHint("write DATABASE.TABLE or TABLE")
	}
	b.drop(i, i+1)
	return nil
}

// namesColumns reports whether a table's alias begins at token i that names its columns too, t AS x (a, b): the grammar has that for
// queries only.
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

// star passes * or TABLE.* of a select list, from its first token to the star. MySQL takes * at the front only and leaves out nothing:
// * EXCEPT (a) becomes `sql:star`(a).
func (b *bridge) star(from, star int) error {
	b.operand(from)
	b.next = star + 1
	switch w := b.wordAt(star + 1); {
	case (w == "EXCEPT" || w == "EXCLUDE") && b.typeAt(star+2) == '(' && !b.startsQuery(star+2):
		b.instead(star, "`sql:star`")
		b.drop(star+1, star+1)
		b.quoteAll(star+2, b.closing(star+2))
		b.frames = append(b.frames, newFrame(from, -1))
		b.next = star + 3
	case w == "EXCLUDE" && b.isName(star+2):
		b.instead(star, "`sql:star`(")
		b.drop(star+1, star+1)
		b.quote(star + 2)
		b.after(star+2, ")")
		b.next = star + 3
	case (w == "REPLACE" || w == "RENAME") && b.typeAt(star+2) == '(':
		return b.cannot(star, star+1, "* "+w, "write * EXCEPT (a), and the other columns behind it")
	case from == star && (b.typeAt(star-1) == ',' || b.top().limited):
		b.instead(star, "`sql:star`()")
	}
	return nil
}

// grouping passes the beginning of GROUP BY and of every element in it.
func (b *bridge) grouping(i int) {
	if b.wordAt(i) == "ALL" && b.typeAt(i+1) != '(' {
		b.instead(i, "`sql:all`")
		b.operand(i)
		b.next = i + 1
	}
}

// groupingSet turns ROLLUP (...), CUBE (...) and GROUPING SETS (...) into calls.
func (b *bridge) groupingSet(i int) bool {
	switch {
	case b.are(i, "GROUPING", "SETS") && b.typeAt(i+2) == '(':
		b.instead(i, "`sql:grouping sets`")
		b.drop(i+1, i+1)
		b.operand(i)
		b.top().named = i + 1
		b.next = i + 2
	case (b.wordAt(i) == "ROLLUP" || b.wordAt(i) == "CUBE") && b.typeAt(i+1) == '(':
		b.instead(i, "`sql:"+strings.ToLower(b.words[i])+"`")
		b.operand(i)
		b.top().named = i
	default:
		return false
	}
	return true
}
