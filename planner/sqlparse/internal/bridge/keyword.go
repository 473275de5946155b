package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// visitWord handles an unquoted word, which may be a keyword or a name.
func (r *rewriter) visitWord(i int) error {
	sc := r.cur.top()
	w := r.in.words[i]
	if sc.expectsTable && r.visitTableFunction(i) || r.skipJSONColumns(i) {
		return nil
	}
	if sc.window {
		if ok, err := r.exprs.visitFrameWord(i, w); ok || err != nil {
			return err
		}
	}
	if sc.afterOperand {
		if ok, err := r.exprs.visitSuffix(i, w); ok || err != nil {
			return err
		}
		if ok, err := r.visitQueryWord(i, w); ok || err != nil {
			return err
		}
	}

	if r.exprs.rewriteQuantifier(i) {
		return nil
	}

	switch w {
	case "SELECT", "VALUES":
		return r.beginQuery(i, w)
	case "CASE":
		inner := newScope(i, -1)
		inner.isCase = true
		r.cur.push(inner)
	case "END":
		if !sc.isCase {
			return r.visitName(i)
		}
		r.cur.endTerm(i)
		inner := *sc
		r.cur.pop()
		r.cur.endOperand(&inner)
	case "INTERVAL":
		return r.visitInterval(i)
	case "E": // Postgres's E'...'; ordinary strings already have the same escapes
		if r.in.typeAt(i+1) != vt.STRING || r.src.Tokens[i+1].Start != r.src.Tokens[i].End {
			return r.visitName(i)
		}
		r.out.drop(i, i)
	case "DATETIME":
		return r.visitDatetime(i)
	case "DATE", "TIME", "TIMESTAMP":
		if r.in.typeAt(i+1) != vt.STRING {
			return r.visitName(i)
		}
		r.cur.beginOperand(i)
		r.cur.next = i + 2
	case "DIV", "MOD", "BINARY", "COLLATE":
		if r.in.typeAt(i+1) == '(' && !sc.afterOperand {
			return r.visitName(i)
		}
		r.cur.continueTerm(i)
	case "IS":
		return r.exprs.visitIs(i)
	case "NOT":
		r.exprs.visitNot(i)
	case "IN", "LIKE", "REGEXP", "RLIKE", "BETWEEN":
		if w == "BETWEEN" {
			sc.betweens++
		}
		return r.cur.beginComparison(i)
	case "AND":
		if sc.betweens > 0 {
			sc.betweens--
			r.cur.continueChain(i)
			break
		}
		r.cur.endTerm(i)
		sc.compared, sc.pipe = false, -1
	case "OR", "XOR", "WHEN", "THEN", "ELSE":
		r.cur.endTerm(i)
		sc.endPredicate()
	case "DISTINCT", "ALL":
		return r.exprs.visitDistinct(i)
	case "ASOF":
		return r.visitAsof(i)
	case "LATERAL":
		if !sc.expectsTable || r.in.typeAt(i+1) != '(' {
			return r.visitName(i)
		}
	default:
		return r.visitClauseWord(i, w)
	}
	return nil
}

// visitClauseWord handles the words that start clauses. Any other word is a name.
func (r *rewriter) visitClauseWord(i int, w string) error {
	sc := r.cur.top()
	if (w == "ORDER" || w == "GROUP") && r.in.wordAt(i+1) != "BY" || w == "WINDOW" && r.in.wordAt(i+2) != "AS" {
		return r.visitName(i)
	}

	switch w {
	case "FROM", "WHERE", "GROUP", "HAVING", "WINDOW", "LIMIT", "JOIN", "STRAIGHT_JOIN", "ON", "USING":
		r.beginClause(i, w)
	case "ORDER":
		r.visitOrder(i)
	case "NULLS":
		if sc.clause != "ORDER" || r.in.wordAt(i+1) != "FIRST" && r.in.wordAt(i+1) != "LAST" {
			return r.visitName(i)
		}
		r.rewriteNullOrder(i)
	case "BY":
		return r.visitBy(i)
	case "AS":
		r.cur.endTerm(i)
		r.visitCTE(i)
		if sc.function >= 0 && isCast(r.in.words[sc.function]) {
			sc.typeFrom = i + 1
		}
	case "ESCAPE":
		if sc.inComparison {
			sc.inComparison = false
			r.cur.continueChain(i)
			sc.inComparison = true
			r.out.replace(i, ",")
			break
		}
		r.cur.continueChain(i)
	case "INTO", "UPDATE":
		r.cur.endTerm(i)
		sc.expectsTable = true
	case "ASC", "DESC":
		r.cur.endTerm(i)
		sc.afterOperand = true // clauses may follow
	case "SET":
		r.cur.endTerm(i)
		sc.assigns, sc.target = true, true
	case "EXISTS":
		r.cur.continueChain(i)
	case "INNER", "CROSS", "SEPARATOR", "PARTITION", "WITH", "RECURSIVE", "EXPLAIN", "ANALYZE", "FOR":
		r.cur.endTerm(i)
	case "NATURAL":
		if r.in.wordAt(i+1) == "FULL" {
			return r.in.unsupportedSyntax(i, i+1, "NATURAL FULL JOIN", "write FULL JOIN ... USING (...)")
		}
		r.cur.endTerm(i)
	case "LEFT", "RIGHT":
		if r.in.typeAt(i+1) == '(' {
			return r.visitName(i)
		}
		r.cur.endTerm(i)
	default:
		if !sc.afterOperand && r.rewriteGroupingSet(i) {
			return nil
		}
		return r.visitName(i)
	}
	return nil
}

// visitQueryWord handles a word after an operand that starts a non-MySQL clause or a set operation.
func (r *rewriter) visitQueryWord(i int, w string) (ok bool, err error) {
	sc := r.cur.top()
	if sc.isCase || sc.clause == "" && sc.body < 0 {
		return false, nil
	}

	switch w {
	case "QUALIFY":
		return r.rewriteQualify(i), nil
	case "FOR", "VERSION", "TIMESTAMP":
		return sc.clause == "FROM" && r.rewriteAsOf(i), nil
	case "TABLESAMPLE":
		return true, r.rewriteSample(i)
	case "USING":
		if r.in.wordAt(i+1) == "SAMPLE" {
			r.out.drop(i, i)
			r.cur.next = i + 2
			return true, r.rewriteSample(i + 1)
		}
	case "FULL":
		if r.in.wordAt(i+1) == "JOIN" || r.in.hasWords(i+1, "OUTER", "JOIN") {
			r.rewriteFullJoin(i)
			return true, nil
		}
	case "UNION", "INTERSECT", "EXCEPT", "MINUS":
		if r.in.wordAt(i+1) == "ALL" || r.in.wordAt(i+1) == "DISTINCT" || r.in.startsQuery(i+1) {
			r.visitSetOperation(i, w)
			return true, nil
		}
	case "OFFSET":
		if t := r.in.typeAt(i + 1); t == vt.INTEGRAL || t == vt.VALUE_ARG {
			r.visitOffset(i)
			return true, nil
		}
	case "FETCH":
		if r.in.wordAt(i+1) == "FIRST" || r.in.wordAt(i+1) == "NEXT" {
			return true, r.rewriteFetch(i)
		}
	case "ROW", "ROWS":
		if sc.clause == "LIMIT" {
			r.out.drop(i, i)
			return true, nil
		}
	}
	return r.visitVendorWord(i, w)
}

// visitInterval handles INTERVAL. Where MySQL accepts an interval, it is only normalized: INTERVAL '1 month' becomes
// INTERVAL 1 MONTH. Elsewhere it becomes a call to TO_INTERVAL.
func (r *rewriter) visitInterval(i int) error {
	sc := r.cur.top()
	if sc.afterOperand || !r.in.startsOperand(i+1) {
		return r.visitName(i)
	}
	if sc.term < 0 {
		sc.term = i
	}
	if r.in.typeAt(i+1) == vt.STRING && intervalUnit(r.in.wordAt(i+2)) == "" {
		r.cur.beginOperand(i)
		r.cur.next = i + 2
		r.out.drop(i, i)
		return r.exprs.intervalText(i+1, i, i+1)
	}
	sc.needsUnit, sc.intervalAt = true, i
	return nil
}

// visitDatetime handles DATETIME. Before a quoted date it is BigQuery's form of a TIMESTAMP literal.
func (r *rewriter) visitDatetime(i int) error {
	if r.in.typeAt(i+1) != vt.STRING || r.src.Tokens[i+1].Value < "0" || r.src.Tokens[i+1].Value >= ":" {
		return r.visitName(i) // a column, perhaps with an alias in quotes
	}
	r.out.replace(i, "TIMESTAMP")
	r.cur.beginOperand(i)
	r.cur.next = i + 2
	return nil
}
