package bridge

import (
	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// lookahead recognizes token patterns without changing anything. Its methods take token indexes.
type lookahead struct {
	src    *lex.Source
	words  []string    // UpperWord of each token
	closes map[int]int // closing parenthesis by opening parenthesis; built lazily
}

func newLookahead(src *lex.Source) *lookahead {
	words := make([]string, len(src.Tokens))
	for i, t := range src.Tokens {
		words[i] = src.UpperWord(t)
	}
	return &lookahead{src: src, words: words}
}

// wordAt returns the word at token i, or "" if i is out of range.
func (la *lookahead) wordAt(i int) string {
	if i < 0 || i >= len(la.words) {
		return ""
	}
	return la.words[i]
}

// TypeAt returns the type of token i, or 0 if i is out of range.
func (la *lookahead) typeAt(i int) int {
	if i < 0 || i >= len(la.src.Tokens) {
		return 0
	}
	return la.src.Tokens[i].Type
}

// hasWords reports whether the given words start at token i.
func (la *lookahead) hasWords(i int, words ...string) bool {
	for k, w := range words {
		if la.wordAt(i+k) != w {
			return false
		}
	}
	return true
}

// closing returns the parenthesis that matches the one at token i, or the token count if there is none. The first call
// indexes all pairs.
func (la *lookahead) closing(i int) int {
	if la.closes == nil {
		la.closes = map[int]int{}
		var open []int
		for k, t := range la.src.Tokens {
			switch {
			case t.Type == '(':
				open = append(open, k)
			case t.Type == ')' && len(open) > 0:
				la.closes[open[len(open)-1]] = k
				open = open[:len(open)-1]
			}
		}
	}

	if end, ok := la.closes[i]; ok {
		return end
	}
	return len(la.src.Tokens)
}

// findType returns the first token of the given type at or after i on the same nesting level, or 0.
func (la *lookahead) findType(typ, i int) int {
	for ; i < len(la.src.Tokens) && la.typeAt(i) != ')'; i++ {
		switch la.typeAt(i) {
		case typ:
			return i
		case '(':
			i = la.closing(i)
		}
	}
	return 0
}

// secondArgument returns the first token of the second argument after token i, or -1.
func (la *lookahead) secondArgument(i int) int {
	for i++; i < len(la.src.Tokens) && la.typeAt(i) != ')'; i++ {
		switch la.typeAt(i) {
		case '(':
			i = la.closing(i)
		case ',':
			return i + 1
		}
	}
	return -1
}

// startsQuery reports whether a query begins at token i.
func (la *lookahead) startsQuery(i int) bool {
	for la.typeAt(i) == '(' {
		i++
	}
	switch la.typeAt(i) {
	case vt.SELECT, vt.WITH, vt.VALUES:
		return true
	}
	return false
}

// enclosesQuery reports whether the parenthesis at token i encloses a query rather than a join: ((SELECT 1) UNION
// (SELECT 2)) does, ((SELECT 1) x JOIN t) does not.
func (la *lookahead) enclosesQuery(i int) bool {
	for la.typeAt(i+1) == '(' {
		if after := la.closing(i+1) + 1; la.typeAt(after) != ')' {
			return la.continuesQuery(after) && la.startsQuery(i+1)
		}
		i++
	}
	return la.startsQuery(i + 1)
}

// continuesQuery reports whether token i continues the query that precedes it.
func (la *lookahead) continuesQuery(i int) bool {
	switch la.wordAt(i) {
	case "UNION", "INTERSECT", "EXCEPT", "MINUS", "ORDER", "LIMIT", "OFFSET", "FETCH":
		return true
	}
	return false
}

// startsOperand reports whether an expression can begin at token i.
func (la *lookahead) startsOperand(i int) bool {
	switch la.typeAt(i) {
	case 0, ',', ')', '.', '=', ';', vt.JOIN, vt.ON, vt.USING, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT,
		vt.UNION, vt.WINDOW, vt.INNER, vt.CROSS, vt.NATURAL, vt.FOR, vt.AS:
		return false
	case vt.LEFT, vt.RIGHT:
		return la.typeAt(i+1) == '('
	}
	return true
}

func (la *lookahead) isCount(i int) bool {
	return la.typeAt(i) == vt.INTEGRAL || la.typeAt(i) == vt.VALUE_ARG
}

// typeEnd finds the last token of a type.
func (la *lookahead) typeEnd(i int) int {
	last := i
	if w := la.wordAt(i + 1); w == "PRECISION" || w == "VARYING" {
		last++
	}
	if la.typeAt(last+1) == '(' {
		for k := last + 2; k < len(la.src.Tokens) && (la.typeAt(k) == vt.INTEGRAL || la.typeAt(k) == ','); k++ {
			if la.typeAt(k+1) == ')' {
				last = k + 1
				break
			}
		}
	}

	switch w := la.wordAt(last + 1); {
	case w == "UNSIGNED":
		last++
	case (w == "WITH" || w == "WITHOUT") && la.hasWords(last+2, "TIME", "ZONE"):
		last += 3
	}
	return last
}

// isCastType reports whether tokens [from, to) name a type that MySQL's CAST accepts.
func (la *lookahead) isCastType(from, to int) bool {
	switch la.typeAt(from) {
	case vt.BINARY, vt.CHAR, vt.DATE, vt.DATETIME, vt.DECIMAL_TYPE, vt.JSON, vt.NCHAR, vt.SIGNED, vt.TIME, vt.UNSIGNED,
		vt.FLOAT_TYPE, vt.DOUBLE, vt.REAL:
	default:
		return false
	}
	w := la.wordAt(from + 1)
	return from+1 == to || w != "PRECISION" && w != "VARYING" && w != "WITH" && w != "WITHOUT"
}

// startsBound reports whether a frame bound or BETWEEN starts at token i.
func (la *lookahead) startsBound(i int) bool {
	switch la.typeAt(i) {
	case vt.BETWEEN, vt.UNBOUNDED, vt.CURRENT, vt.INTERVAL, vt.INTEGRAL, vt.DECIMAL, vt.FLOAT, vt.STRING, vt.VALUE_ARG:
		return true
	}
	return false
}

// acceptsCondition reports whether the JOIN at token i can have ON or USING.
func (la *lookahead) acceptsCondition(i int) bool {
	for i--; la.wordAt(i) == "OUTER" || la.wordAt(i) == "LEFT" || la.wordAt(i) == "RIGHT"; i-- {
	}
	return la.wordAt(i) != "CROSS" && la.wordAt(i) != "NATURAL"
}

// definesCTE reports whether AS [[NOT] MATERIALIZED] (query) begins at token i.
func (la *lookahead) definesCTE(i int) bool {
	if la.typeAt(i) != vt.AS {
		return false
	}
	open := la.afterMaterialized(i + 1)
	return la.typeAt(open) == '(' && la.startsQuery(open)
}

func (la *lookahead) afterMaterialized(i int) int {
	switch {
	case la.hasWords(i, "NOT", "MATERIALIZED"):
		return i + 2
	case la.hasWords(i, "MATERIALIZED"):
		return i + 1
	}
	return i
}

// pivotAt returns the parenthesis and the FOR of the PIVOT or UNPIVOT clause at token i; zeros when there is none.
func (la *lookahead) pivotAt(i int) (open, keyword int) {
	w := la.wordAt(i)
	if open = i + 1; w == "UNPIVOT" &&
		(la.hasWords(open, "INCLUDE", "NULLS") || la.hasWords(open, "EXCLUDE", "NULLS")) {
		open += 2
	}
	if w != "PIVOT" && w != "UNPIVOT" || la.typeAt(open) != '(' {
		return 0, 0
	}
	if keyword = la.findType(vt.FOR, open+1); keyword == 0 {
		return 0, 0
	}
	return open, keyword
}

// unsupportedSyntax returns an error for the syntax in tokens [from, to].
func (la *lookahead) unsupportedSyntax(from, to int, what, hint string) error {
	p := lex.Pos{Offset: la.src.Tokens[from].Start, Length: la.src.Tokens[to].End - la.src.Tokens[from].Start}
	return la.src.Invalidf(p, "unsupported-syntax", 1235, "not supported: %s", what).WithHint("%s", hint)
}
