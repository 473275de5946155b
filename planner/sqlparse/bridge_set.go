package sqlparse

// visitSetOperation handles UNION, INTERSECT and EXCEPT. The grammar has only UNION, so a INTERSECT b becomes a UNION SELECT * FROM (b) AS `sql:intersect`. INTERSECT binds tighter, so after another operation it opens a group.
func (b *bridge) visitSetOperation(i int, w string) {
	l := b.top()
	b.endTerm(i)
	b.endClause(i)
	if w != "INTERSECT" {
		b.endSets(i, 0)
		l.operations++
	} else if l.group > 0 {
		b.endSets(i, l.group)
	} else if l.operations > 0 {
		b.insertBefore(l.body, "(")
		l.closers = append(l.closers, ")")
		l.group = len(l.closers)
	} else {
		b.endSets(i, 0)
	}
	last := i
	if next := b.wordAt(i + 1); next == "ALL" || next == "DISTINCT" {
		last++
	}
	if w != "UNION" {
		name := "sql:except"
		if w == "INTERSECT" {
			name = "sql:intersect"
		}
		b.replace(i, "UNION")
		b.insertAfter(last, "SELECT * FROM (")
		l.closers = append(l.closers, ") AS `"+name+"`")
	}
	l.clause, l.body, l.expectsTable = "", last+1, false
	b.next = last + 1
}

// endSets closes the wrapped set operands before token i, except for the outermost keep.
func (b *bridge) endSets(i, keep int) {
	l := b.top()
	for k := len(l.closers) - 1; k >= keep; k-- {
		b.insertAfter(i-1, l.closers[k])
	}
	l.closers = l.closers[:min(keep, len(l.closers))]
	if keep == 0 {
		l.group = 0
	}
}
