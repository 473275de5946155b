package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// visitLimit handles LIMIT. If OFFSET came first and was turned into LIMIT, this one supplies the second number.
func (r *rewriter) visitLimit(i int) {
	sc := r.cur.top()
	r.cur.endSets(i, 0)
	if sc.pendingOffset {
		r.out.replace(i, ",")
		sc.pendingOffset = false
	}
	if w := r.in.wordAt(i + 1); w == "ALL" || w == "NULL" {
		r.out.replace(i+1, limitAll)
		r.cur.next = i + 2
		sc.afterOperand = true
	}
}

// visitOffset turns an OFFSET n with no LIMIT before it into LIMIT n. The row count follows later, after a comma.
func (r *rewriter) visitOffset(i int) {
	sc := r.cur.top()
	r.cur.endTerm(i)
	if sc.clause == "LIMIT" {
		return
	}
	r.cur.endClause(i)
	r.cur.endSets(i, 0)
	r.out.replace(i, "LIMIT")
	sc.clause, sc.pendingOffset = "LIMIT", true
}

// rewriteFetch turns FETCH FIRST n ROWS ONLY into LIMIT n.
func (r *rewriter) rewriteFetch(i int) error {
	sc := r.cur.top()
	r.cur.endTerm(i)
	r.cur.endClause(i)
	r.cur.endSets(i, 0)
	word := "LIMIT"
	if sc.pendingOffset {
		word = ","
	}

	r.out.replace(i, word)
	r.out.drop(i+1, i+1)
	sc.clause, sc.pendingOffset = "LIMIT", false
	at := i + 2
	if t := r.in.typeAt(at); t == vt.INTEGRAL || t == vt.VALUE_ARG {
		at++
	} else {
		r.out.insertAfter(i, "1")
	}

	switch {
	case r.in.wordAt(at) == "PERCENT":
		return r.in.unsupportedSyntax(i, at, "FETCH ... PERCENT", "write FETCH FIRST n ROWS ONLY")
	case r.in.hasWords(at+1, "WITH", "TIES"):
		return r.in.unsupportedSyntax(i, at+2, "FETCH ... WITH TIES", "write QUALIFY RANK() OVER (ORDER BY ...) <= n")
	case (r.in.wordAt(at) == "ROW" || r.in.wordAt(at) == "ROWS") && r.in.wordAt(at+1) == "ONLY":
		r.out.drop(at, at+1)
		sc.afterOperand = true
		r.cur.next = at + 2
		return nil
	}
	return r.in.unsupportedSyntax(i, min(at, len(r.src.Tokens)-1), "this form of FETCH",
		"write FETCH FIRST n ROWS ONLY")
}
