package bridge

import "strings"

// visitFrameWord handles the keywords of a window frame. The grammar lacks GROUPS and EXCLUDE, so they become markers
// among the sort keys:
//
//	(ORDER BY x GROUPS 1 PRECEDING EXCLUDE TIES)
//	(ORDER BY x, `sql:groups`, `sql:exclude ties` ROWS 1 PRECEDING)
func (r *exprRewriter) visitFrameWord(i int, w string) (ok bool, err error) {
	sc := r.cur.top()
	switch w {
	case "ROWS", "RANGE", "GROUPS":
		if sc.unitAt > 0 || !sc.afterOperand && r.in.typeAt(i-1) != '(' || !r.in.startsBound(i+1) {
			return false, nil
		}
		r.cur.endTerm(i)
		sc.unitAt = i
		if w == "GROUPS" {
			r.out.replace(i, "ROWS")
			r.markFrame("groups")
		}
		return true, nil
	case "EXCLUDE":
		if sc.unitAt == 0 {
			return false, nil
		}
		return true, r.rewriteExclude(i)
	}
	return false, nil
}

func (r *exprRewriter) rewriteExclude(i int) error {
	for _, what := range []string{"CURRENT ROW", "GROUP", "TIES", "NO OTHERS"} {
		words := strings.Fields(what)
		if !r.in.hasWords(i+1, words...) {
			continue
		}
		r.cur.endTerm(i)
		r.out.drop(i, i+len(words))
		r.cur.next = i + len(words) + 1
		if what != "NO OTHERS" {
			r.markFrame("exclude " + strings.ToLower(what))
		}
		return nil
	}
	return r.src.Invalidf(r.src.Tokens[i].Pos(), "syntax-error", 1064, "syntax error near %q",
		r.src.Raw(r.src.Tokens[i])).
		WithHint("write EXCLUDE CURRENT ROW, EXCLUDE GROUP, EXCLUDE TIES or EXCLUDE NO OTHERS")
}

// applyFrameMarkers appends a marker to the window's sort keys.
func (r *exprRewriter) markFrame(name string) {
	sc := r.cur.top()
	text := ", `sql:" + name + "`"
	if sc.clause != "ORDER" {
		sc.clause, text = "ORDER", "ORDER BY `sql:"+name+"`"
	}
	r.out.insertAfter(sc.unitAt-1, text)
}
