package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// quoteReserved puts backticks around reserved words that can only be names: in operand position or after AS. It reports whether it found any. It runs only after a parse failure, so no valid statement changes its meaning.
func (s *Source) quoteReserved() bool {
	var out strings.Builder
	from := 0
	tokens := make([]token, len(s.tokens))
	for i, t := range s.tokens {
		if s.reservedName(i) {
			out.WriteString(s.rewritten[from:t.rewrittenEnd-len(t.Value)] + "`" + t.Value + "`")
			from = t.rewrittenEnd
			t.Type = vt.ID
		}
		t.rewrittenEnd += out.Len() - from
		tokens[i] = t
	}
	if from == 0 {
		return false
	}
	out.WriteString(s.rewritten[from:])
	s.tokens, s.rewritten = tokens, out.String()
	return true
}

func (s *Source) reservedName(i int) bool {
	t := s.tokens[i]
	if t.Type == vt.ID || !isWord(strings.ToUpper(t.Value)) || t.rewrittenEnd < len(t.Value) || s.rewritten[t.rewrittenEnd-len(t.Value):t.rewrittenEnd] != t.Value || i == 0 {
		return false // already a name, or not a word
	}
	switch t.Type {
	case vt.STRING, vt.NULL, vt.TRUE, vt.FALSE, vt.UNKNOWN, vt.DEFAULT, vt.CURRENT_DATE, vt.CURRENT_TIME, vt.CURRENT_TIMESTAMP, vt.CURRENT_USER,
		vt.LOCALTIME, vt.LOCALTIMESTAMP, vt.UTC_DATE, vt.UTC_TIME, vt.UTC_TIMESTAMP, vt.SELECT, vt.WITH, vt.VALUES, vt.VALUE_ARG, vt.HEX, vt.BIT_LITERAL, vt.NCHAR_STRING:
		return false
	}
	next := 0
	if i+1 < len(s.tokens) {
		next = s.tokens[i+1].Type
	}
	switch before := s.tokens[i-1].Type; {
	case before == '.' || before == vt.AS:
		return true
	case before == vt.FROM || before == vt.JOIN:
		return next != '('
	case next == '(':
		return t.Type == vt.UNUSED && awaitsOperand(before)
	default:
		return awaitsOperand(before) && followsOperand(next)
	}
}

// awaitsOperand reports whether an operand must follow a token of this type.
func awaitsOperand(typ int) bool {
	switch typ {
	case ',', '(', '=', '<', '>', '+', '-', '*', '/', '%', vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL, vt.SELECT, vt.DISTINCT, vt.WHERE, vt.HAVING, vt.BY, vt.ON,
		vt.AND, vt.OR, vt.XOR, vt.NOT, vt.CASE, vt.WHEN, vt.THEN, vt.ELSE, vt.LIKE, vt.BETWEEN:
		return true
	}
	return false
}

// followsOperand reports whether a token of this type can follow an operand. Type 0 is the end of input.
func followsOperand(typ int) bool {
	switch typ {
	case 0, ',', ')', '.', '=', '<', '>', '+', '-', '*', '/', '%', vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL, vt.FROM, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT,
		vt.UNION, vt.AND, vt.OR, vt.XOR, vt.IS, vt.IN, vt.NOT, vt.LIKE, vt.BETWEEN, vt.ASC, vt.DESC, vt.AS, vt.WHEN, vt.THEN, vt.ELSE, vt.END, vt.WINDOW:
		return true
	}
	return false
}
