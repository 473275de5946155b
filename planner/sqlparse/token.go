package sqlparse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// token is one lexical token with its byte range in the source.
type token struct {
	Type         int
	Value        string
	start, end   int
	rewrittenEnd int // end offset in the rewritten text
}

func (t token) pos() Pos { return Pos{t.start, max(1, t.end-t.start)} }

// Source holds one statement's text and tokens.
type Source struct {
	text            string
	options         Options
	parser          *vt.Parser
	tokens          []token
	rewritten       string // the text that Vitess parses
	placeholders    []int  // offset of each ?
	layout          Layout
	end             int  // end of the last source token, which an edit may drop
	hasUnicodeSpace bool // the text has whitespace that Vitess does not recognize

	dashes     []Pos // from each --x to the end of its line
	warnings   []Warning
	qualifiers map[string]bool // names that precede a dot; built lazily
}

// warnOnce adds a warning unless the same message is already present.
func (s *Source) warnOnce(p Pos, code, message string) {
	if !slices.ContainsFunc(s.warnings, func(w Warning) bool { return w.Message == message }) {
		s.warnings = append(s.warnings, Warning{code, message, p})
	}
}

// tokenize splits the text into tokens, dropping comments and trailing semicolons.
func (s *Source) tokenize() error {
	tk := s.parser.NewStringTokenizer(s.text)
	for {
		start := s.skipSpace(tk.Pos)
		if end := s.dashComment(start); end > 0 {
			tk.Pos = end
			continue
		}
		if t, ok := s.scanForeign(start); ok {
			s.tokens, tk.Pos = append(s.tokens, t), t.end
			continue
		}
		tk.Pos = start
		typ, val := tk.Scan()
		if typ == 0 {
			break
		}
		end := min(tk.Pos, len(s.text))
		t := token{typ, val, start, end, end}
		switch {
		case typ == vt.LEX_ERROR:
			return s.lexError(t)
		case strings.HasPrefix(s.text[start:], "/*!"):
			return s.invalidf(Pos{start, 3}, "version-comment", 1235, "not supported: MySQL version comments /*! ... */").WithHint("write the statement without them")
		case typ == vt.COMMENT && strings.HasPrefix(val, "//"):
			return s.invalidf(Pos{start, 2}, "syntax-error", 1064, "syntax error near \"//\"").WithHint("write a DIV b for integer division, -- for a comment")
		case typ == vt.COMMENT:
			continue
		case typ == vt.VALUE_ARG && s.text[start] == '?':
			s.placeholders = append(s.placeholders, start)
		}
		s.tokens = append(s.tokens, t)
	}
	s.rewritten = s.withoutDashComments()
	return s.oneStatement()
}

func (s *Source) lexError(t token) error {
	what := "unexpected character"
	if t.start < len(s.text) && s.text[t.start] == '[' {
		return s.invalidf(Pos{t.start, 1}, "unsupported-syntax", 1235, "not supported: arrays [...]").WithHint("write IN (a, b), or (VALUES (a), (b)) AS t (x) in FROM")
	}
	if t.start < len(s.text) {
		switch s.text[t.start] {
		case '\'', '"':
			what = "a string is not closed"
		case '`':
			what = "a quoted name is not closed or is empty"
		case ':':
			return s.invalidf(Pos{t.start, 1}, "syntax-error", 1064, "syntax error: %s", what).
				WithHint("write :NAME for a parameter, IF(c, a, b) for c ? a : b, and JSON_OBJECT('a', 1) for a struct")
		case '/':
			what = "a comment is not closed"
		}
		if r, _ := utf8.DecodeRuneInString(s.text[t.start:]); strings.ContainsRune("‘’‚“”„´", r) {
			return s.invalidf(Pos{t.start, utf8.RuneLen(r)}, "syntax-error", 1064, "syntax error: %c is a typographic quote", r).WithHint("write '...' for strings")
		}
	}
	return s.invalidf(Pos{t.start, 1}, "syntax-error", 1064, "syntax error: %s", what)
}

// oneStatement drops trailing semicolons and refuses a second statement.
func (s *Source) oneStatement() error {
	for n := len(s.tokens); n > 0 && s.tokens[n-1].Type == ';'; n-- {
		s.tokens = s.tokens[:n-1]
	}
	if len(s.tokens) == 0 {
		return Errorf(s.text, Pos{}, errs.Invalid, "empty-statement", 1065, "the statement is empty")
	}
	s.end = s.tokens[len(s.tokens)-1].end
	for _, t := range s.tokens {
		if t.Type == ';' {
			return s.invalidf(t.pos(), "multiple-statements", 1064, "only one statement is allowed at a time").WithHint("send each statement in a separate request")
		}
	}
	return nil
}

func (s *Source) invalidf(p Pos, code string, errno int, format string, args ...any) *errs.Error {
	return Errorf(s.text, p, errs.Invalid, code, errno, format, args...)
}

// raw returns a token as written.
func (s *Source) raw(t token) string { return s.text[t.start:t.end] }
