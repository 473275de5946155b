package sqlparse

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// token is one lexical token with its place in the statement's text.
type token struct {
	typ        int
	val        string
	start, end int
	read       int // where it ends in the text that the grammar reads
}

func (t token) pos() Pos { return Pos{t.start, max(1, t.end-t.start)} }

// scanner holds one statement's text and tokens.
type scanner struct {
	text    string
	options Options
	parser  *vt.Parser
	tokens  []token
	grammar string // the text that the grammar reads: the statement's own, or what the bridge made of it
	asked   []int  // where each ? stands
	layout  Layout // of the table that is made
	end     int    // of the last token as written: the bridge may drop it
	blanks  bool   // there are blanks that only this package knows

	dashes     []Pos // from each -- without a blank to the end of its line
	warnings   []Warning
	qualifiers map[string]bool // names that stand before a point; nil before someone asks
}

// warnOnce adds a warning unless there is one with the same words.
func (s *scanner) warnOnce(p Pos, code, message string) {
	if !slices.ContainsFunc(s.warnings, func(w Warning) bool { return w.Message == message }) {
		s.warnings = append(s.warnings, Warning{code, message, p})
	}
}

// scan splits the text; comments are dropped, a trailing semicolon too.
func (s *scanner) scan() error {
	tk := s.parser.NewStringTokenizer(s.text)
	for {
		start := s.skipBlank(tk.Pos)
		if end := s.dashComment(start); end > 0 {
			tk.Pos = end
			continue
		}
		if t, ok := s.foreign(start); ok {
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
			return s.errorf(Pos{start, 3}, "version-comment", 1235, "not supported: MySQL version comments /*! ... */").WithHint("write the statement without them")
		case typ == vt.COMMENT && strings.HasPrefix(val, "//"):
			return s.errorf(Pos{start, 2}, "syntax-error", 1064, "syntax error near \"//\"").WithHint("write a DIV b for whole division, -- for a comment")
		case typ == vt.COMMENT:
			continue
		case typ == vt.VALUE_ARG && s.text[start] == '?':
			s.asked = append(s.asked, start)
		}
		s.tokens = append(s.tokens, t)
	}
	s.grammar = s.withoutDashComments()
	return s.oneStatement()
}

func (s *scanner) lexError(t token) error {
	what := "this character cannot begin anything"
	if t.start < len(s.text) && s.text[t.start] == '[' {
		return s.errorf(Pos{t.start, 1}, "unsupported-syntax", 1235, "not supported: arrays [...]").WithHint("write IN (a, b), or (VALUES (a), (b)) AS t (x) in FROM")
	}
	if t.start < len(s.text) {
		switch s.text[t.start] {
		case '\'', '"':
			what = "a string is not closed"
		case '`':
			what = "a quoted name is not closed or is empty"
		case ':':
			return s.errorf(Pos{t.start, 1}, "syntax-error", 1064, "syntax error: %s", what).
				WithHint("write :NAME for a parameter, IF(c, a, b) for c ? a : b, and JSON_OBJECT('a', 1) for a struct")
		case '/':
			what = "a comment is not closed"
		}
		if r, _ := utf8.DecodeRuneInString(s.text[t.start:]); strings.ContainsRune("‘’‚“”„´", r) {
			return s.errorf(Pos{t.start, utf8.RuneLen(r)}, "syntax-error", 1064, "syntax error: %c is a typographic quote", r).WithHint("write '...' for strings")
		}
	}
	return s.errorf(Pos{t.start, 1}, "syntax-error", 1064, "syntax error: %s", what)
}

// oneStatement drops trailing semicolons and refuses a second statement.
func (s *scanner) oneStatement() error {
	for n := len(s.tokens); n > 0 && s.tokens[n-1].typ == ';'; n-- {
		s.tokens = s.tokens[:n-1]
	}
	if len(s.tokens) == 0 {
		return Errorf(s.text, Pos{}, errs.Invalid, "empty-statement", 1065, "the statement is empty")
	}
	s.end = s.tokens[len(s.tokens)-1].end
	for _, t := range s.tokens {
		if t.typ == ';' {
			return s.errorf(t.pos(), "multiple-statements", 1064, "only one statement is taken at a time").WithHint("send what follows the semicolon by itself")
		}
	}
	return nil
}

func (s *scanner) errorf(p Pos, code string, errno int, format string, args ...any) *errs.Error {
	return Errorf(s.text, p, errs.Invalid, code, errno, format, args...)
}

// raw returns a token as written.
func (s *scanner) raw(t token) string { return s.text[t.start:t.end] }
