package bridge

// rewriteSummarize reduces SUMMARIZE [TABLE] t and SUMMARIZE query to the query that they describe.
func (r *rewriter) rewriteSummarize() {
	if r.in.wordAt(0) != "SUMMARIZE" {
		return
	}

	r.cur.next = 1
	switch r.in.wordAt(1) {
	case "SELECT", "WITH", "VALUES":
		r.out.erase(0)
		return
	case "TABLE":
		r.out.erase(1)
	}
	r.out.replace(0, "SELECT * FROM")
	sc := r.cur.top()
	sc.clause, sc.expectsTable, sc.body = "FROM", true, 0
}
