package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteAsOf turns t FOR VERSION AS OF v into (SELECT * FROM t WHERE `sql:version`(v)) AS t. It reports whether this
// is such a clause.
func (r *rewriter) rewriteAsOf(i int) bool {
	sc := r.cur.top()
	word := i
	if r.in.words[i] == "FOR" {
		word++
	}

	form := ""
	switch r.in.wordAt(word) {
	case "VERSION", "SYSTEM_VERSION":
		form = "sql:version"
	case "TIMESTAMP", "SYSTEM_TIME":
		form = "sql:timestamp"
	}

	if form == "" || !r.in.hasWords(word+1, "AS", "OF") || sc.table < 0 {
		return false
	}

	r.cur.endTerm(i)
	r.out.insertBefore(sc.table, "(SELECT * FROM")
	r.out.replace(i, "WHERE `"+form+"`(")
	r.out.drop(i+1, word+2)
	r.cur.next = word + 3
	sc.inAsOf = true
	return true
}

// rewriteSample turns t TABLESAMPLE BERNOULLI (10) REPEATABLE (3) into (SELECT * FROM t WHERE `sql:sample`(10, 3)) AS
// t.
func (r *rewriter) rewriteSample(i int) error {
	sc := r.cur.top()
	at := i + 1
	if sc.table < 0 {
		return r.in.unsupportedSyntax(i, i, "TABLESAMPLE of a query", "write it after a table name")
	}
	if w := r.in.wordAt(at); w == "BERNOULLI" || w == "SYSTEM" {
		at++
	}

	open := r.in.typeAt(at) == '('
	if open {
		at++
	}

	percent := at
	if t := r.in.typeAt(at); t != vt.INTEGRAL && t != vt.DECIMAL && t != vt.VALUE_ARG {
		return r.badSample(i, at)
	}
	if at++; r.in.wordAt(at) == "PERCENT" || r.in.typeAt(at) == '%' {
		at++
	} else if !open {
		return r.badSample(i, at)
	}
	if open {
		if r.in.typeAt(at) != ')' {
			return r.badSample(i, at)
		}
		at++
	}

	seed := "0"
	if r.in.wordAt(at) == "REPEATABLE" {
		if r.in.typeAt(at+1) != '(' || r.in.typeAt(at+2) != vt.INTEGRAL || r.in.typeAt(at+3) != ')' {
			return r.badSample(i, at)
		}
		seed = r.src.Raw(r.src.Tokens[at+2])
		at += 4
	}

	r.cur.endTerm(i)
	r.out.drop(i, at-1)
	r.out.insertBefore(sc.table, "(SELECT * FROM")
	r.out.replace(i, "WHERE `sql:sample`("+r.src.Raw(r.src.Tokens[percent])+", "+seed+"))")
	r.cur.restoreTableName(at-1, at)
	sc.afterOperand = true
	r.cur.next = at
	return nil
}

func (r *rewriter) badSample(from, to int) error {
	return r.in.unsupportedSyntax(from, min(to, len(r.src.Tokens)-1), "this form of TABLESAMPLE",
		"write TABLESAMPLE BERNOULLI (10) for ten percent of the rows, or LIMIT n")
}
