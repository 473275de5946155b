package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteSet normalizes a SET statement: := after a target becomes =, the standard SET TIME ZONE x becomes SET time_zone = x, and PERSIST becomes GLOBAL.
func (b *bridge) rewriteSet() {
	if b.typeAt(0) != vt.SET {
		return
	}
	switch {
	case b.hasWords(1, "TIME", "ZONE") && len(b.tokens) > 3:
		b.replace(1, "time_zone")
		b.replaceWithEquals(2)
		if b.wordAt(3) == "LOCAL" && len(b.tokens) == 4 {
			b.replace(3, "DEFAULT")
		}
		b.words[1] = ""
	case (b.wordAt(1) == "PERSIST" || b.wordAt(1) == "PERSIST_ONLY") && b.wordAt(2) != "":
		b.replace(1, "GLOBAL")
	}
	depth, target := 0, true
	for i, t := range b.tokens {
		switch {
		case t.Type == '(':
			depth++
		case t.Type == ')':
			depth--
		case depth > 0:
		case t.Type == ',':
			target = true
		case t.Type == '=':
			target = false
		case t.Type == vt.ASSIGNMENT_OPT && target:
			b.replaceWithEquals(i)
			target = false
		}
	}
}

func (b *bridge) replaceWithEquals(i int) {
	b.replace(i, "=")
	b.tokens[i].Type = '='
}
