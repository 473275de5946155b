package bridge

// visitSetOperation handles UNION, INTERSECT and EXCEPT. The grammar has only UNION, so a INTERSECT b becomes a UNION
// SELECT * FROM (b) AS `sql:intersect`. INTERSECT binds tighter, so after another operation it opens a group.
func (r *rewriter) visitSetOperation(i int, w string) {
	sc := r.cur.top()
	r.cur.endTerm(i)
	r.cur.endClause(i)
	if w != "INTERSECT" {
		r.cur.endSets(i, 0)
		sc.operations++
	} else if sc.group > 0 {
		r.cur.endSets(i, sc.group)
	} else if sc.operations > 0 {
		r.out.insertBefore(sc.body, "(")
		sc.closers = append(sc.closers, ")")
		sc.group = len(sc.closers)
	} else {
		r.cur.endSets(i, 0)
	}

	last := i
	if next := r.in.wordAt(i + 1); next == "ALL" || next == "DISTINCT" {
		last++
	}
	if w != "UNION" {
		name := "sql:except"
		if w == "INTERSECT" {
			name = "sql:intersect"
		}
		r.out.replace(i, "UNION")
		r.out.insertAfter(last, "SELECT * FROM (")
		sc.closers = append(sc.closers, ") AS `"+name+"`")
	}
	sc.clause = ""
	sc.body = last + 1
	sc.expectsTable = false
	r.cur.next = last + 1
}
