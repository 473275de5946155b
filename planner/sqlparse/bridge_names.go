package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// bracketedName reads [name] of SQL Server. What looks like an array or a subscript is none.
func (s *scanner) bracketedName(at int) (token, bool) {
	t, ok := s.delimitedName(at, "]")
	if !ok || strings.ContainsAny(t.val[:1], `'"[`) {
		return t, false
	}
	numeric := strings.Trim(t.val, "0123456789.,:- ") == ""
	if n := len(s.tokens); n > 0 {
		last := s.tokens[n-1]
		operand := last.typ == vt.ID || last.typ == ')' || last.typ == vt.STRING
		if last.typ == vt.ARRAY || last.typ == vt.IN || operand && numeric || last.end == at && s.endsOperand(n-1) {
			return t, false
		}
	}
	return t, !numeric || !strings.Contains(t.val, ",")
}

// nameList reads "x" as a name in the parenthesis at token i if only names can stand there: the columns of a common
// table expression, of an alias, of INSERT and of USING.
func (b *bridge) nameList(i int) {
	l := b.top()
	ofTable := l.named == i-1 && i > 0 && (l.clause == "FROM" || l.clause == "" && l.table >= 0 && l.tableEnd == i-1)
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
	case b.are(i, "NOT", "MATERIALIZED"):
		return i + 2
	case b.are(i, "MATERIALIZED"):
		return i + 1
	}
	return i
}

// cte passes the AS of a common table expression. MATERIALIZED is a hint that changes no result.
func (b *bridge) cte(i int) {
	if i > 0 && b.definesCTE(i) {
		b.quote(i - 1)
		b.next = b.afterMaterialized(i + 1)
		b.drop(i+1, b.next-1)
	}
}

func (b *bridge) quoteAll(from, to int) {
	for i := from; i < to; i++ {
		b.quote(i)
	}
}

// isAlias reports whether token i is a name where no string can stand.
func (b *bridge) isAlias(i int) bool {
	return b.isName(i) || b.typeAt(i) == vt.STRING && b.text[b.tokens[i].start] == '"'
}

// aliasEnd returns the last token of [AS] name [(columns)] behind token i, or i when no alias follows.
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

// qualifies reports whether a name stands before a point anywhere in the statement.
func (s *scanner) qualifies(name string) bool {
	if s.qualifiers == nil {
		s.qualifiers = map[string]bool{}
		for i, t := range s.tokens {
			if s.typeAt(i+1) == '.' {
				s.qualifiers[strings.ToLower(t.val)] = true
			}
		}
	}
	return s.qualifiers[strings.ToLower(name)]
}
