package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// rewriteDistinctFrom turns a IS [NOT] DISTINCT FROM b, whose words are tokens [i, last], into a call. It binds looser
// than comparisons and tighter than NOT, so its operands are whole chains: a > 5 IS DISTINCT FROM b > 5.
func (r *exprRewriter) rewriteDistinctFrom(i, last int, name string) error {
	sc := r.cur.top()
	if err := r.cur.beginComparison(i); err != nil {
		return err
	}
	if sc.chain < 0 {
		return r.src.SyntaxError(r.src.Tokens[i])
	}

	r.cur.endDistinct(i)
	r.out.insertBefore(sc.chain, "`"+name+"`(")
	r.out.replace(i, ",")
	r.out.drop(i+1, last)
	sc.inDistinct = true
	r.cur.next = last + 1
	return nil
}

// visitIs handles a test such as IS TRUE. After IS DISTINCT FROM, which Postgres refuses, it applies to the right
// operand if it is a test for NULL or the left operand has one too, and otherwise to the result.
func (r *exprRewriter) visitIs(i int) error {
	sc := r.cur.top()
	if err := r.cur.beginComparison(i); err != nil {
		return err
	}
	if !sc.tested && r.in.wordAt(i+1) != "NULL" && !r.in.hasWords(i+1, "NOT", "NULL") {
		r.cur.endDistinct(i)
	}
	sc.tested = true
	return nil
}

// visitNot handles NOT, which starts a predicate unless it is part of an operator or follows IS DISTINCT FROM.
func (r *exprRewriter) visitNot(i int) {
	if sc := r.cur.top(); r.in.wordAt(i-1) == "IS" || sc.afterOperand && r.in.isPredicateWord(i+1) ||
		!sc.afterOperand && sc.inDistinct {
		r.cur.continueChain(i)
		return
	}
	r.cur.endTerm(i)
}

func (la *lookahead) isPredicateWord(i int) bool {
	switch la.wordAt(i) {
	case "IN", "BETWEEN", "LIKE", "ILIKE", "REGEXP", "RLIKE":
		return true
	}
	return false
}

// matchOperators are the pattern operators of Postgres, longest first, without the ! that negates them.
var matchOperators = [][2]string{{"~~*", "ilike"}, {"~~", "like"}, {"~*", "imatch"}, {"~", "match"}}

// visitMatch handles ~ and !, which MySQL has only before an operand, and Postgres between two.
func (r *exprRewriter) visitMatch(i int) error {
	text, not := strings.CutPrefix(r.src.Text[r.src.Tokens[i].Start:], "!")
	for _, op := range matchOperators {
		if !r.cur.top().afterOperand || r.in.isModifier(i-1) || !strings.HasPrefix(text, op[0]) {
			continue
		}
		if not {
			return r.rewriteComparison(i, i+len(op[0]), "sql:not "+op[1])
		}
		return r.rewriteComparison(i, i+len(op[0])-1, "sql:"+op[1])
	}
	r.cur.continueTerm(i)
	return nil
}

// isModifier reports whether token i is a keyword before an expression that the pass takes for a name.
func (la *lookahead) isModifier(i int) bool {
	switch w := la.wordAt(i); w {
	case "DISTINCTROW", "HIGH_PRIORITY", "LEADING", "TRAILING", "BOTH":
		return true
	default:
		return strings.HasPrefix(w, "SQL_")
	}
}

// rewriteQuantifier turns the ANY, SOME or ALL of x LIKE ANY (a, b) into a call. It reports whether token i is one.
// With a query the grammar knows them, and = any(x) is ClickHouse's aggregate.
func (r *exprRewriter) rewriteQuantifier(i int) bool {
	w := r.in.words[i]
	if w != "ANY" && w != "SOME" && w != "ALL" || r.in.typeAt(i+1) != '(' || r.in.enclosesQuery(i+1) {
		return false
	}

	switch before := r.in.typeAt(i - 1); before {
	case '=', '<', '>', vt.LE, vt.GE, vt.NE:
		if first := r.in.typeAt(i + 2); first != vt.ARRAY && first != '(' && r.in.secondArgument(i+1) < 0 {
			return false
		}
	default:
		if !r.in.isPredicateWord(i-1) && before != '~' && (before != '*' || r.in.typeAt(i-2) != '~') {
			return false
		}
	}

	if w == "ALL" {
		r.out.replace(i, "`sql:all of`")
	} else {
		r.out.replace(i, "`sql:any of`")
	}
	r.cur.beginOperand(i).nameEnd = i
	return true
}

// rewriteBracket turns [name] into `name`, and the list [ARRAY] [a, b] into JSON_ARRAY(a, b).
func (ed *editor) rewriteBracket(i int) {
	end := ed.in.closing(i)
	switch t := ed.src.Tokens[i]; {
	case t.Type != '(':
		ed.replace(i, lex.Backticks(t.Value))
	case end < len(ed.src.Tokens):
		ed.replace(i, "JSON_ARRAY(")
		ed.replace(end, ")")
		if ed.in.typeAt(i-1) == vt.ARRAY {
			ed.drop(i-1, i-1)
		}
	}
}
