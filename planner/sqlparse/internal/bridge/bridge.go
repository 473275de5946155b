package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// ToMySQL rewrites src in place into text that MySQL's grammar accepts, in linear time. The keys of CREATE TABLE have
// no such form, so it removes and returns them.
func ToMySQL(src *lex.Source) (TableKeys, error) {
	r := newRewriter(src)
	for i, t := range src.Tokens {
		r.out.quoteVariable(i)
		if t.Type == vt.STRING && src.IsAthena() && strings.Contains(t.Value, `\`) {
			r.out.replace(i, lex.MySQL.Quote(t.Value))
		}
		if src.Text[t.Start] == '[' {
			r.out.rewriteBracket(i)
		}
	}
	if err := r.out.rewriteEscapes(); err != nil {
		return TableKeys{}, err
	}
	if r.in.hasWords(0, "SHOW", "FUNCTIONS") {
		r.out.replace(1, "FUNCTION STATUS")
	}
	r.out.rewriteSet()

	var keys TableKeys
	r.cur.next = r.skipDDL()
	keys.Reference = r.out.extractReference()
	r.out.extractModifiers(&keys)
	if err := r.out.extractLayout(r.cur.next, &keys); err != nil {
		return TableKeys{}, err
	}

	r.rewriteSummarize()
	for r.cur.next < len(src.Tokens) {
		r.cur.next++
		if err := r.visitToken(r.cur.next - 1); err != nil {
			return TableKeys{}, err
		}
	}
	r.cur.endQuery(len(src.Tokens))
	if err := r.checkAsofConditions(); err != nil {
		return TableKeys{}, err
	}
	return keys, src.Apply(r.out.edits)
}

func (r *rewriter) visitToken(i int) error {
	sc := r.cur.top()
	t := r.src.Tokens[i]
	if sc.typeFrom > 0 && t.Type != '(' && t.Type != ')' {
		return nil
	}

	switch t.Type {
	case '(':
		return r.openParen(i)
	case ')':
		return r.closeParen(i)
	case vt.COMMENT: // erased
	case ',':
		r.visitComma(i)
	case lex.DoubleColon:
		return r.exprs.rewriteCastOperator(i)
	case '=':
		if r.in.typeAt(i+1) == '=' && r.src.Tokens[i+1].Start == t.End {
			r.out.drop(i+1, i+1)
			r.cur.next = i + 2
		}
		if sc.target {
			sc.target = false
			r.cur.endTerm(i)
			return nil
		}
		return r.cur.beginComparison(i)
	case '<', '>', vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL:
		return r.cur.beginComparison(i)
	case '*':
		if sc.afterOperand || sc.clause != "SELECT" {
			r.cur.continueTerm(i)
			return nil
		}
		return r.visitStar(i, i)
	case '~', '!':
		return r.exprs.visitMatch(i)
	case '+', '-', '/', '%', '&', '|', '^', vt.SHIFT_LEFT, vt.SHIFT_RIGHT, vt.JSON_EXTRACT_OP,
		vt.JSON_UNQUOTE_EXTRACT_OP:
		r.cur.continueTerm(i)
	default:
		switch {
		case t.Type == vt.OR && r.in.words[i] == "":
			return r.exprs.rewriteConcat(i)
		case r.in.words[i] != "":
			return r.visitWord(i)
		case r.cur.isName(i):
			return r.visitName(i)
		}
		r.cur.beginOperand(i)
	}
	return nil
}

func (r *rewriter) openParen(i int) error {
	sc := r.cur.top()
	r.quoteNameList(i)
	if sc.afterOperand && sc.nameEnd == i-1 && sc.nameEnd >= 0 {
		r.cur.push(newScope(sc.operand, i-1))
		r.cur.top().opening = i
		return r.exprs.visitCall(i)
	}
	if sc.afterOperand {
		r.cur.endTerm(i)
	}

	head := i
	if r.in.wordAt(i-1) == "EXISTS" {
		head--
	}
	if sc.term < 0 {
		sc.term = head
	}
	if sc.body < 0 {
		sc.body = i
	}
	if sc.clause == "VALUES" {
		r.out.insertBefore(i, "ROW")
	}
	if sc.function >= 0 && r.in.typeAt(i+1) == ')' && r.in.words[sc.function] == "SETS" { // GROUPING SETS (())
		r.out.replace(i, "`sql:none`")
		r.out.drop(i+1, i+1)
		sc.afterOperand = true
		r.cur.next = i + 2
		return nil
	}

	next := newScope(head, -1)
	next.opening = i
	next.window = sc.clause == "WINDOW" && r.in.wordAt(i-1) == "AS"
	if sc.expectsTable {
		sc.factor = i
		next.derived = sc.clause == "FROM" && r.in.enclosesQuery(i)
		next.clause = "FROM"
		next.expectsTable = !next.derived
		sc.expectsTable = false
		sc.table = -1
	}
	r.cur.push(next)
	return nil
}

func (r *rewriter) closeParen(i int) error {
	for r.cur.top().isCase {
		r.cur.pop()
	}

	if len(r.cur.scopes) == 1 {
		return nil // unbalanced; the parser reports it
	}

	r.cur.endQuery(i)
	inner := *r.cur.top()
	r.cur.pop()
	if inner.typeFrom > 0 {
		r.exprs.endCast(&inner, i)
	}
	if inner.tail != "" {
		r.out.insertAfter(i, inner.tail)
	}

	r.protectClauses(&inner, i)
	if inner.derived {
		r.ensureAlias(i)
		if sc := r.cur.top(); sc.outerApply {
			r.out.insertAfter(r.cur.aliasEnd(i), "ON TRUE")
			sc.outerApply = false
		}
	}
	if !inner.distinctOn {
		r.cur.endOperand(&inner)
	}
	return nil
}

func (r *rewriter) visitComma(i int) {
	r.cur.endTerm(i)
	sc := r.cur.top()
	sc.endPredicate()
	sc.target = sc.assigns
	switch sc.clause {
	case "FROM", "ON":
		sc.clause, sc.expectsTable = "FROM", true
	case "ORDER":
		sc.item = i + 1
	case "WINDOW":
		// The grammar reads the list only as WINDOW a AS (...), WINDOW b AS (...).
		if r.cur.isName(i+1) && r.in.wordAt(i+2) == "AS" {
			r.out.insertAfter(i, "WINDOW")
		}
	}
}
