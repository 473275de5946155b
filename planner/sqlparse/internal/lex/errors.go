package lex

import (
	"errors"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/storage/errs"
)

// parseError finds the token that the parser stopped at.
func (s *Source) parseError(err error) error {
	var p vt.PositionedErr
	if !errors.As(err, &p) {
		return s.Invalidf(Pos{}, "syntax-error", 1064, "syntax error: %s", err.Error())
	}

	at := len(s.Tokens)
	for i, t := range s.Tokens {
		if t.rewrittenEnd >= p.Pos-1 {
			at = i
			break
		}
	}

	if at == len(s.Tokens) ||
		p.Near == "" && at == len(s.Tokens)-1 && (s.Tokens[at].Value != "" || s.Tokens[at].rewrittenEnd < p.Pos-1) {
		last := s.Tokens[len(s.Tokens)-1]
		e := s.Invalidf(Pos{Offset: last.End, Length: 1}, "syntax-error", 1064,
			"syntax error: the statement ends too early after %q", s.Raw(last))
		e.Hint = s.dialectHint(at)
		return s.suggestKeyword(e, len(s.Tokens)-1)
	}

	e := s.Invalidf(s.Tokens[at].Pos(), "syntax-error", 1064, "syntax error near %q", Truncate(s.Raw(s.Tokens[at])))
	if h := hintFor(s, at); h != "" {
		e.WithHint("%s", h)
	}
	return s.suggestKeyword(e, at)
}

// SyntaxError returns an error at t that suggests similar keywords.
func (s *Source) SyntaxError(t Token) error {
	e := s.Invalidf(t.Pos(), "syntax-error", 1064, "syntax error near %q", Truncate(s.Raw(t)))
	return e.Suggest(Nearest(s.Raw(t), keywords())...)
}

// UnexpectedEnd returns the error for a truncated statement.
func (s *Source) UnexpectedEnd() error {
	last := s.Tokens[len(s.Tokens)-1]
	return s.Invalidf(Pos{Offset: last.End, Length: 1}, "syntax-error", 1064,
		"syntax error: the statement ends too early after %q", s.Raw(last))
}

// suggestKeyword offers a keyword for the offending token or the one before it.
func (s *Source) suggestKeyword(e *errs.Error, at int) error {
	for _, i := range []int{at, at - 1} {
		if i >= 0 && i < len(s.Tokens) && s.Tokens[i].Type == vt.ID {
			if near := Nearest(s.Raw(s.Tokens[i]), keywords()); len(near) > 0 {
				return e.Suggest(near...)
			}
		}
	}
	return e
}

// Truncate shortens s for an error message.
func Truncate(s string) string {
	const limit = 60
	if len(s) > limit {
		return strings.ToValidUTF8(s[:limit], "") + "..."
	}
	return s
}

func keywords() []string {
	return []string{
		"SELECT", "FROM", "WHERE", "GROUP", "BY", "HAVING", "ORDER", "LIMIT", "OFFSET", "DISTINCT", "BETWEEN",
		"EXPLAIN", "ANALYZE",
		"SHOW", "DESCRIBE", "CREATE", "ALTER", "TABLE", "DROP", "INTERVAL", "CASE", "WHEN", "THEN", "ELSE", "END",
		"LIKE", "REGEXP", "JOIN", "UNION",
	}
}
