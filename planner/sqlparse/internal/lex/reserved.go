package lex

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// quoteReserved puts backticks around reserved words that can only be names: in operand position or after AS. It
// reports whether it found any. It runs only after a parse failure, so no valid statement changes its meaning.
func (s *Source) quoteReserved() bool {
	var out strings.Builder
	from := 0
	tokens := make([]Token, len(s.Tokens))
	for i, t := range s.Tokens {
		if s.reservedName(i) {
			out.WriteString(s.Rewritten[from:t.rewrittenEnd-len(t.Value)] + "`" + t.Value + "`")
			from = t.rewrittenEnd
			t.Type = vt.ID
		}
		t.rewrittenEnd += out.Len() - from
		tokens[i] = t
	}

	if from == 0 {
		return false
	}

	out.WriteString(s.Rewritten[from:])
	s.Tokens, s.Rewritten = tokens, out.String()
	return true
}

func (s *Source) reservedName(i int) bool {
	t := s.Tokens[i]
	if t.Type == vt.ID || !IsWord(strings.ToUpper(t.Value)) || t.rewrittenEnd < len(t.Value) ||
		s.Rewritten[t.rewrittenEnd-len(t.Value):t.rewrittenEnd] != t.Value || i == 0 {
		return false // already a name, or not a word
	}

	switch t.Type {
	case vt.STRING, vt.NULL, vt.TRUE, vt.FALSE, vt.UNKNOWN, vt.DEFAULT, vt.CURRENT_DATE, vt.CURRENT_TIME,
		vt.CURRENT_TIMESTAMP, vt.CURRENT_USER,
		vt.LOCALTIME, vt.LOCALTIMESTAMP, vt.UTC_DATE, vt.UTC_TIME, vt.UTC_TIMESTAMP, vt.SELECT, vt.WITH, vt.VALUES,
		vt.VALUE_ARG, vt.HEX, vt.BIT_LITERAL, vt.NCHAR_STRING:
		return false
	}

	next := 0
	if i+1 < len(s.Tokens) {
		next = s.Tokens[i+1].Type
	}

	switch before := s.Tokens[i-1].Type; {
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
