package bridge

import (
	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// The aliases that mark a table function: FROM f(x) t becomes FROM (SELECT f(x) AS `sql:rows`) t.
const (
	Rows         = "rows"
	NumberedRows = "rows with ordinality"
)

// tableFunctionAt returns the name token of the table function that is called at token i, or -1.
func (la *lookahead) tableFunctionAt(i int) int {
	if la.wordAt(i) == "PG_CATALOG" && la.typeAt(i+1) == '.' {
		i += 2
	}
	switch la.wordAt(i) {
	case "GENERATE_SERIES", "RANGE", "UNNEST", "STRING_SPLIT", "STRING_TO_TABLE", "JSON_TABLE":
		if la.typeAt(i+1) == '(' && la.closing(i+1) < len(la.src.Tokens) {
			return i
		}
	}
	return -1
}

// visitTableFunction handles a table function at token i, where a table is expected. It reports whether there is one.
func (r *rewriter) visitTableFunction(i int) bool {
	sc, call := r.cur.top(), i
	if r.in.words[i] == "LATERAL" { // every table function is
		call++
	}
	name := r.in.tableFunctionAt(call)
	if name < 0 || sc.clause != "FROM" {
		return false
	}

	r.out.drop(i, name-1)
	last := r.in.closing(name + 1)
	if r.in.words[name] != "JSON_TABLE" { // the grammar knows that one
		marker := Rows
		if r.in.hasWords(last+1, "WITH", "ORDINALITY") {
			marker = NumberedRows
			r.out.erase(last + 1)
			r.out.erase(last + 2)
			last += 2
		}
		r.out.insertBefore(name, "(SELECT")
		r.out.replace(name, lex.Backticks(r.src.Tokens[name].Value))
		r.out.insertAfter(last, "AS `sql:"+marker+"`)")
		r.ensureAlias(last)
	}
	if sc.outerApply {
		r.out.insertAfter(r.cur.aliasEnd(last), "ON TRUE")
	}

	r.cur.beginOperand(name)
	sc.expectsTable, sc.outerApply = false, false
	sc.table, sc.factor, sc.nameEnd = -1, name, name
	r.cur.next = name + 1
	return true
}

// skipJSONColumns passes over the COLUMNS clause of JSON_TABLE, whose ON, FOR and EXISTS start no clauses. It reports
// whether that clause is at token i.
func (r *rewriter) skipJSONColumns(i int) bool {
	if r.in.wordAt(r.cur.top().function) != "JSON_TABLE" || r.in.words[i] != "COLUMNS" || r.in.typeAt(i+1) != '(' {
		return false
	}

	r.cur.endTerm(i)
	end := min(r.in.closing(i+1), len(r.src.Tokens)-1)
	for k := i + 2; k < end; k++ {
		switch before, t := r.in.typeAt(k-1), r.in.typeAt(k); {
		case before == '(' || before == ',':
			r.out.quoteName(k)
		case before != vt.DEFAULT:
		case t == vt.INTEGRAL || t == vt.DECIMAL: // MariaDB allows a number, the grammar only a string
			r.out.replace(k, "'"+r.src.RawAt(k)+"'")
		case t == '-' && (r.in.typeAt(k+1) == vt.INTEGRAL || r.in.typeAt(k+1) == vt.DECIMAL):
			r.out.replace(k, "'-"+r.src.RawAt(k+1)+"'")
			r.out.drop(k+1, k+1)
		}
	}
	r.cur.next = end + 1
	return true
}
