package lex

import (
	"strings"
	"unicode/utf8"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/storage/errs"
)

// Tokenize splits the text into tokens, dropping comments and trailing semicolons. It leaves no tokens only for a
// comment that counts as a statement.
func (s *Source) Tokenize() error {
	tk := s.parser.NewStringTokenizer(s.Text)
	var comments conditionals
	for {
		start := s.skipSpace(tk.Pos)
		if n := s.Options.ReadDirective(s.Text[min(start, len(s.Text)):]); n > 0 {
			tk.Pos = start + comments.mark(start, n)
			continue
		}
		if n := comments.skip(s.Text, start); n > 0 {
			tk.Pos = start + n
			continue
		}
		if end := s.dashComment(start); end > 0 {
			tk.Pos = end
			continue
		}
		if t, ok := s.scanForeign(start); ok {
			s.Tokens, tk.Pos = append(s.Tokens, t), t.End
			continue
		}

		tk.Pos = start
		typ, val := tk.Scan()
		if typ == 0 {
			break
		}

		end := min(tk.Pos, len(s.Text))
		t := Token{typ, val, start, end, end}
		switch {
		case typ == vt.LEX_ERROR, typ == vt.STRING && s.IsAthena(): // scanForeign has not found it valid
			return s.lexError(t)
		case typ == vt.COMMENT && strings.HasPrefix(val, "//"):
			return s.Invalidf(Pos{Offset: start, Length: 2}, "syntax-error", 1064, "syntax error near \"//\"").
				WithHint("write a DIV b for integer division, -- for a comment")
		case typ == vt.COMMENT:
			comments.seen = comments.seen || s.Options.LoneComments
			continue
		case typ == vt.VALUE_ARG && s.Text[start] == '?':
			s.Placeholders = append(s.Placeholders, start)
		}
		s.Tokens = append(s.Tokens, t)
	}

	if comments.open {
		return s.Invalidf(comments.markers[len(comments.markers)-1], "syntax-error", 1064,
			"syntax error: a comment is not closed")
	}
	s.Text = blanked(s.Text, comments.markers)
	s.Rewritten = s.withoutDashComments()
	return s.oneStatement(comments.seen)
}

func (s *Source) lexError(t Token) error {
	what := "unexpected character"
	if t.Start < len(s.Text) && s.Text[t.Start] == '[' {
		// Athena's partitioned_by = ARRAY['day'] belongs to a statement that has a hint of its own.
		if strings.EqualFold(s.RawAt(0), "unload") || s.CreatesTable() > 0 {
			if err := s.CheckVerb(); err != nil {
				return err
			}
		}
		return s.Invalidf(Pos{Offset: t.Start, Length: 1}, "unsupported-syntax", 1235, "not supported: arrays [...]").
			WithHint("write IN (a, b), or (VALUES (a), (b)) AS t (x) in FROM")
	}
	if t.Start < len(s.Text) {
		switch s.Text[t.Start] {
		case '\'', '"':
			what = "a string is not closed"
		case '`':
			what = "a quoted name is not closed or is empty"
		case ':':
			return s.Invalidf(Pos{Offset: t.Start, Length: 1}, "syntax-error", 1064, "syntax error: %s", what).
				WithHint("write :NAME for a parameter, IF(c, a, b) for c ? a : b, and JSON_OBJECT('a', 1) for a struct")
		case '/':
			what = "a comment is not closed"
		}
		if r, _ := utf8.DecodeRuneInString(s.Text[t.Start:]); strings.ContainsRune("‘’‚“”„´", r) {
			return s.Invalidf(Pos{Offset: t.Start, Length: utf8.RuneLen(r)}, "syntax-error", 1064,
				"syntax error: %c is a typographic quote", r).WithHint("write '...' for strings")
		}
	}
	return s.Invalidf(Pos{Offset: t.Start, Length: 1}, "syntax-error", 1064, "syntax error: %s", what)
}

// oneStatement drops trailing semicolons and refuses a second statement.
func (s *Source) oneStatement(mayBeEmpty bool) error {
	for n := len(s.Tokens); n > 0 && s.Tokens[n-1].Type == ';'; n-- {
		s.Tokens = s.Tokens[:n-1]
	}

	if len(s.Tokens) == 0 {
		if mayBeEmpty {
			return nil
		}
		return Errorf(s.Text, Pos{}, errs.Invalid, "empty-statement", 1065, "the statement is empty")
	}

	s.End = s.Tokens[len(s.Tokens)-1].End
	for _, t := range s.Tokens {
		if t.Type == ';' {
			return s.Invalidf(t.Pos(), "multiple-statements", 1064, "only one statement is allowed at a time").
				WithHint("send each statement in a separate request")
		}
	}
	return nil
}

// normalizeQuotes rewrites part of the statement so that it means the same without Options.AnsiQuotes.
func (s *Source) normalizeQuotes(text string) string {
	if !s.Options.AnsiQuotes {
		return text
	}

	r := &Source{Text: text, Options: s.Options, parser: s.parser}
	if r.Tokenize() != nil {
		return text
	}

	var out strings.Builder
	from := 0
	for _, t := range r.Tokens {
		if text[t.Start] == '"' {
			out.WriteString(text[from:t.Start] + Backticks(t.Value))
			from = t.End
		}
	}
	return out.String() + text[from:]
}
