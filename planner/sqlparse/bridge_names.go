package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// bracketedName scans SQL Server's [name], unless it looks like an array or a subscript.
func (s *Source) bracketedName(at int) (token, bool) {
	t, ok := s.delimitedName(at, "]")
	if !ok || strings.ContainsAny(t.Value[:1], `'"[`) {
		return t, false
	}
	numeric := strings.Trim(t.Value, "0123456789.,:- ") == ""
	if n := len(s.tokens); n > 0 {
		last := s.tokens[n-1]
		operand := last.Type == vt.ID || last.Type == ')' || last.Type == vt.STRING
		if last.Type == vt.ARRAY || last.Type == vt.IN || operand && numeric || last.end == at && s.endsOperand(n-1) {
			return t, false
		}
	}
	return t, !numeric || !strings.Contains(t.Value, ",")
}

// quoteNameList treats "x" as a name in the parenthesis at token i if only names are allowed there: the column list of a CTE, an alias, INSERT or USING.
func (b *bridge) quoteNameList(i int) {
	l := b.top()
	ofTable := l.nameEnd == i-1 && i > 0 && (l.clause == "FROM" || l.clause == "" && l.table >= 0 && l.tableEnd == i-1)
	end := i
	for b.isAlias(end+1) && (end == i || b.typeAt(end) == ',') {
		end += 2
	}
	if b.typeAt(end) != ')' {
		return
	}
	if b.definesCTE(end + 1) {
		b.quoteAll(max(i-1, 0), end)
	} else if ofTable || b.wordAt(i-1) == "USING" {
		b.quoteAll(i, end)
	}
}

// definesCTE reports whether AS [[NOT] MATERIALIZED] (query) begins at token i.
func (b *bridge) definesCTE(i int) bool {
	if b.typeAt(i) != vt.AS {
		return false
	}
	open := b.afterMaterialized(i + 1)
	return b.typeAt(open) == '(' && b.startsQuery(open)
}

func (b *bridge) afterMaterialized(i int) int {
	switch {
	case b.hasWords(i, "NOT", "MATERIALIZED"):
		return i + 2
	case b.hasWords(i, "MATERIALIZED"):
		return i + 1
	}
	return i
}

// visitCTE handles the AS of a common table expression. MATERIALIZED is only a hint and is dropped.
func (b *bridge) visitCTE(i int) {
	if i > 0 && b.definesCTE(i) {
		b.quoteName(i - 1)
		b.next = b.afterMaterialized(i + 1)
		b.drop(i+1, b.next-1)
	}
}

func (b *bridge) quoteAll(from, to int) {
	for i := from; i < to; i++ {
		b.quoteName(i)
	}
}

// isAlias is isName for positions where a string literal is not allowed.
func (b *bridge) isAlias(i int) bool {
	return b.isName(i) || b.typeAt(i) == vt.STRING && b.text[b.tokens[i].start] == '"'
}

// aliasEnd returns the last token of [AS] name [(columns)] after token i, or i if no alias follows.
func (b *bridge) aliasEnd(i int) int {
	switch {
	case b.typeAt(i+1) == vt.AS && b.isAlias(i+2):
		i += 2
	case b.isAlias(i+1) && !b.startsClause(i+1):
		i++
	default:
		return i
	}
	if b.typeAt(i+1) == '(' {
		return min(b.closing(i+1), len(b.tokens)-1)
	}
	return i
}

// isQualifier reports whether name precedes a dot anywhere in the statement.
func (s *Source) isQualifier(name string) bool {
	if s.qualifiers == nil {
		s.qualifiers = map[string]bool{}
		for i, t := range s.tokens {
			if s.typeAt(i+1) == '.' {
				s.qualifiers[strings.ToLower(t.Value)] = true
			}
		}
	}
	return s.qualifiers[strings.ToLower(name)]
}
