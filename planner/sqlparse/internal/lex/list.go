package lex

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// There are no arrays, but two constructs of other engines take a list in brackets: x LIKE ANY (ARRAY['a%', 'b%']) and
// QUANTILE_CONT(x, [0.25, 0.75]). There the brackets get the token types of parentheses.

// maxListLookback bounds the search for the call around a bracket, which keeps scanning linear.
const maxListLookback = 256

// scanListBracket scans a bracket of such a list.
func (s *Source) scanListBracket(at int) (Token, bool) {
	switch c := s.Text[at]; {
	case c == '[' && !s.inList && s.expectsList(at):
		s.inList = true
		return Token{'(', "", at, at + 1, at + 1}, true
	case c == ']' && s.inList:
		s.inList = false
		return Token{')', "", at, at + 1, at + 1}, true
	}
	return Token{}, false
}

func (s *Source) expectsList(at int) bool {
	last := len(s.Tokens) - 1
	if last >= 0 && s.Tokens[last].Type == vt.ARRAY {
		last--
	} else if rest := strings.TrimLeft(s.Text[at+1:], " \t\r\n"); rest == "" || strings.IndexByte("01.'", rest[0]) < 0 {
		return false // a [name]
	}
	if last < 1 || s.Tokens[last].Type != '(' && s.Tokens[last].Type != ',' {
		return false
	}

	depth := 0
	for i := last; i > max(0, last-maxListLookback); i-- {
		switch s.Tokens[i].Type {
		case ')':
			depth++
		case '(':
			if depth--; depth < 0 {
				name := s.UpperWord(s.Tokens[i-1])
				return slices.Contains([]string{"ANY", "SOME", "ALL"}, name) || strings.Contains(name, "QUANTILE") ||
					strings.Contains(name, "PERCENTILE")
			}
		}
	}
	return false
}
