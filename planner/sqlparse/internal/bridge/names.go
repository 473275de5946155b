package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// quoteNameList treats "x" as a name in the parenthesis at token i if only names are allowed there: the column list of
// a CTE, an alias, INSERT or USING.
func (r *rewriter) quoteNameList(i int) {
	sc := r.cur.top()
	ofTable := sc.nameEnd == i-1 && i > 0 &&
		(sc.clause == "FROM" || sc.clause == "" && sc.table >= 0 && sc.tableEnd == i-1)
	end := i
	for r.cur.isAlias(end+1) && (end == i || r.in.typeAt(end) == ',') {
		end += 2
	}

	if r.in.typeAt(end) != ')' {
		return
	}
	if r.in.definesCTE(end + 1) {
		r.out.quoteAll(max(i-1, 0), end)
	} else if ofTable || r.in.wordAt(i-1) == "USING" {
		r.out.quoteAll(i, end)
	}
}

// visitCTE handles the AS of a common table expression. MATERIALIZED is only a hint and is dropped.
func (r *rewriter) visitCTE(i int) {
	if i > 0 && r.in.definesCTE(i) {
		r.out.quoteName(i - 1)
		r.cur.next = r.in.afterMaterialized(i + 1)
		r.out.drop(i+1, r.cur.next-1)
	}
}

// visitName consumes a possibly qualified name.
func (r *rewriter) visitName(i int) error {
	last := i
	for r.in.typeAt(last+1) == '.' && r.cur.isName(last+2) {
		last += 2
	}

	for k := i; k <= last; k += 2 {
		r.out.quoteName(k)
	}

	sc := r.cur.beginOperand(i)
	r.cur.next = last + 1
	if r.in.typeAt(last+1) == '.' && r.in.typeAt(last+2) == '*' && sc.clause == "SELECT" {
		return r.visitStar(i, last+2)
	}
	sc.nameEnd = last
	return r.visitRelation(i, last)
}

// visitRelation handles a table name or a qualified column name. There is only one catalog, so a catalog qualifier is
// dropped.
func (r *rewriter) visitRelation(i, last int) error {
	sc := r.cur.top()
	parts, limit := (last-i)/2+1, 3
	if sc.expectsTable {
		sc.expectsTable, limit = false, 2
		sc.table = i
		sc.tableEnd = last
		sc.factor = i
		if sc.clause == "FROM" && r.cur.namesColumns(last+1) {
			r.out.insertBefore(i, "(SELECT * FROM")
			r.out.insertAfter(last, ")")
		}
	}

	if parts != limit+1 {
		return nil
	}
	if name := r.src.Tokens[i].Value; !strings.EqualFold(name, "assay") && !strings.EqualFold(name, "def") {
		return lex.Errorf(r.src.Text, r.src.Tokens[i].Pos(), errs.Meaning, "unknown-catalog", 1049,
			"there is no catalog %q", name).WithHint("write DATABASE.TABLE or TABLE")
	}
	r.out.drop(i, i+1)
	return nil
}

// visitStar handles * or TABLE.* in a select list. MySQL accepts a bare * only as the first item and cannot exclude
// columns, so * EXCEPT (a) becomes `sql:star`(a).
func (r *rewriter) visitStar(from, star int) error {
	r.cur.beginOperand(from)
	r.cur.next = star + 1
	switch w := r.in.wordAt(star + 1); {
	case (w == "EXCEPT" || w == "EXCLUDE") && r.in.typeAt(star+2) == '(' && !r.in.startsQuery(star+2):
		r.out.replace(star, "`sql:star`")
		r.out.drop(star+1, star+1)
		r.out.quoteAll(star+2, r.in.closing(star+2))
		r.cur.push(newScope(from, -1))
		r.cur.next = star + 3
	case w == "EXCLUDE" && r.cur.isName(star+2):
		r.out.replace(star, "`sql:star`(")
		r.out.drop(star+1, star+1)
		r.out.quoteName(star + 2)
		r.out.insertAfter(star+2, ")")
		r.cur.next = star + 3
	case (w == "REPLACE" || w == "RENAME") && r.in.typeAt(star+2) == '(':
		return r.in.unsupportedSyntax(star, star+1, "* "+w, "write * EXCEPT (a), and the other columns after it")
	case from == star && (r.in.typeAt(star-1) == ',' || r.cur.top().limited):
		r.out.replace(star, "`sql:star`()")
	}
	return nil
}

// Unnamed marks a derived table without an alias, which MySQL's grammar requires. Its columns resolve by unqualified
// name only, as in Postgres 16, Trino and DuckDB.
const Unnamed = "unnamed"

// ensureAlias gives the derived table that ends at token i an alias if it has none.
func (r *rewriter) ensureAlias(i int) {
	asof := r.in.hasWords(i+1, "ASOF", "JOIN") || r.in.hasWords(i+1, "ASOF", "LEFT") ||
		r.in.hasWords(i+1, "ASOF", "INNER")
	if r.in.typeAt(i+1) != vt.AS && (!r.cur.isName(i+1) || r.cur.startsClause(i+1)) ||
		asof && !r.src.IsQualifier("ASOF") {
		r.out.insertAfter(i, "AS `sql:"+Unnamed+"`")
	}
}
