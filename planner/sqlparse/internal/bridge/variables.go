package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteSet normalizes a SET statement: := after a target becomes =, the standard SET TIME ZONE x becomes SET
// time_zone = x, and PERSIST becomes GLOBAL.
func (ed *editor) rewriteSet() {
	if ed.in.typeAt(0) != vt.SET {
		return
	}

	switch {
	case ed.in.hasWords(1, "TIME", "ZONE") && len(ed.src.Tokens) > 3:
		ed.replace(1, "time_zone")
		ed.replaceWithEquals(2)
		if ed.in.wordAt(3) == "LOCAL" && len(ed.src.Tokens) == 4 {
			ed.replace(3, "DEFAULT")
		}
		ed.in.words[1] = ""
	case (ed.in.wordAt(1) == "PERSIST" || ed.in.wordAt(1) == "PERSIST_ONLY") && ed.in.wordAt(2) != "":
		ed.replace(1, "GLOBAL")
	}

	depth, target := 0, true
	for i, t := range ed.src.Tokens {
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
			ed.replaceWithEquals(i)
			target = false
		}
	}
}

func (ed *editor) replaceWithEquals(i int) {
	ed.replace(i, "=")
	ed.src.Tokens[i].Type = '='
}
