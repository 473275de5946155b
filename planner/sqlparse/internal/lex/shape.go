package lex

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Shape returns the tokens that were read, with ? for all but keywords, operators and the names that keep accepts.
func (s *Source) Shape(keep func(name string) bool) string {
	var out strings.Builder
	for i, t := range s.Tokens {
		if i > 0 && s.Tokens[i-1].End < t.Start {
			out.WriteByte(' ')
		}
		if s.isStructure(t, keep) {
			out.WriteString(s.Raw(t))
		} else {
			out.WriteByte('?')
		}
	}
	return out.String()
}

func (s *Source) isStructure(t Token, keep func(name string) bool) bool {
	switch raw := s.Raw(t); {
	case strings.ContainsAny(raw, `'"$`) || t.Type == vt.TRUE || t.Type == vt.FALSE:
		return false
	case t.Type == vt.ID:
		return keep(t.Value)
	default:
		return strings.Trim(raw, "()+-*/%^&|~!=<>,.:") == "" || s.UpperWord(t) != ""
	}
}
