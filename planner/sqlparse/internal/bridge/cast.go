package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

func isCast(word string) bool { return word == "CAST" || word == "TRY_CAST" || word == "SAFE_CAST" }

// endCast turns CAST(x AS t) into `sql:cast`(x, 't') when the grammar does not know the type.
func (r *exprRewriter) endCast(sc *scope, i int) {
	name := "`sql:try_cast`"
	if r.in.words[sc.function] == "CAST" {
		if r.in.isCastType(sc.typeFrom, i) {
			return
		}
		name = "`sql:cast`"
	}
	if sc.typeFrom >= i {
		return // the parser reports the missing type
	}

	r.out.replace(sc.function, name)
	r.out.replace(sc.typeFrom-1, ",")
	r.out.quoteType(sc.typeFrom, i-1)
}

// rewriteCastOperator turns x::t into `sql:cast`(x, 't').
func (r *exprRewriter) rewriteCastOperator(i int) error {
	sc := r.cur.top()
	if !sc.afterOperand || sc.operand < 0 {
		return r.src.Invalidf(r.src.Tokens[i].Pos(), "list-parameter", 1235,
			"not supported yet: list parameters ::NAME").WithHint("write IN (:a, :b), or x::type to convert")
	}
	if r.in.wordAt(i+1) == "" {
		return r.src.SyntaxError(r.src.Tokens[i])
	}
	if r.in.words[i+1] == "INTERVAL" && sc.operand == i-1 && r.in.typeAt(i-1) == vt.STRING {
		r.out.drop(i, i+1)
		r.cur.next = i + 2
		return r.intervalText(i-1, i-1, i+1)
	}

	last := r.in.typeEnd(i + 1)
	r.cur.wrapOperand("sql:cast")
	r.out.replace(i, ",")
	r.out.quoteType(i+1, last)
	r.out.insertAfter(last, ")")
	r.cur.next = last + 1
	sc.nameEnd, sc.call = -1, -1
	return nil
}
