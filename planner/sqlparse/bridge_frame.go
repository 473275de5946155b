package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// visitFrameWord handles the keywords of a window frame. The grammar lacks GROUPS and EXCLUDE, so they become markers among the sort keys:
//
//	(ORDER BY x GROUPS 1 PRECEDING EXCLUDE TIES)
//	(ORDER BY x, `sql:groups`, `sql:exclude ties` ROWS 1 PRECEDING)
func (b *bridge) visitFrameWord(i int, w string) (ok bool, err error) {
	l := b.top()
	switch w {
	case "ROWS", "RANGE", "GROUPS":
		if l.unitAt > 0 || !l.afterOperand && b.typeAt(i-1) != '(' || !b.startsBound(i+1) {
			return false, nil
		}
		b.endTerm(i)
		l.unitAt = i
		if w == "GROUPS" {
			b.replace(i, "ROWS")
			b.markFrame("groups")
		}
		return true, nil
	case "EXCLUDE":
		if l.unitAt == 0 {
			return false, nil
		}
		return true, b.rewriteExclude(i)
	}
	return false, nil
}

// startsBound reports whether a frame bound or BETWEEN starts at token i.
func (b *bridge) startsBound(i int) bool {
	switch b.typeAt(i) {
	case vt.BETWEEN, vt.UNBOUNDED, vt.CURRENT, vt.INTERVAL, vt.INTEGRAL, vt.DECIMAL, vt.FLOAT, vt.STRING, vt.VALUE_ARG:
		return true
	}
	return false
}

func (b *bridge) rewriteExclude(i int) error {
	for _, what := range []string{"CURRENT ROW", "GROUP", "TIES", "NO OTHERS"} {
		words := strings.Fields(what)
		if !b.hasWords(i+1, words...) {
			continue
		}
		b.endTerm(i)
		b.drop(i, i+len(words))
		b.next = i + len(words) + 1
		if what != "NO OTHERS" {
			b.markFrame("exclude " + strings.ToLower(what))
		}
		return nil
	}
	return b.invalidf(b.tokens[i].pos(), "syntax-error", 1064, "syntax error near %q", b.raw(b.tokens[i])).
		WithHint("write EXCLUDE CURRENT ROW, EXCLUDE GROUP, EXCLUDE TIES or EXCLUDE NO OTHERS")
}

// applyFrameMarkers appends a marker to the window's sort keys.
func (b *bridge) markFrame(name string) {
	l, text := b.top(), ", `sql:"+name+"`"
	if l.clause != "ORDER" {
		l.clause, text = "ORDER", "ORDER BY `sql:"+name+"`"
	}
	b.insertAfter(l.unitAt-1, text)
}
