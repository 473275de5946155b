package sqlparse

import (
	"errors"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Options change how a statement is read.
type Options struct {
	AnsiQuotes   bool // "x" is a name, as in the SQL standard, not a string
	DashComments bool // --x begins a comment, even where MySQL could read two minus signs
}

// Parse reads one statement; a trailing semicolon is allowed. Errors point into text.
func Parse(text string) (Statement, error) { return ParseWith(text, Options{}) }

// ParseWith is Parse with options.
func ParseWith(text string, options Options) (Statement, error) {
	stmt, _, err := ParseNeeds(text, options)
	return stmt, err
}

// ParseNeeds also tells what the statement wants from outside.
func ParseNeeds(text string, options Options) (Statement, Needs, error) {
	if len(text) > MaxTextBytes {
		return nil, Needs{}, errs.New(errs.TooLarge, "statement-too-long", "the statement has %d bytes, at most %d are taken", len(text), MaxTextBytes)
	}
	parser, err := vt.New(vt.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		return nil, Needs{}, err
	}
	s := &scanner{text: text, options: options, parser: parser}
	var stmt Statement
	var needs Needs
	if err = s.scan(); err == nil {
		needs = s.needs()
		stmt, err = s.statement()
	}
	if err != nil && len(s.dashes) > 0 && !options.DashComments {
		options.DashComments = true
		return ParseNeeds(text, options)
	}
	needs.Warnings, needs.dashes = s.warnings, s.dashes
	return stmt, needs, err
}

// statement reads what was scanned.
func (s *scanner) statement() (Statement, error) {
	for _, step := range []func() error{s.checkNesting, s.checkVerb} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	if stmt := s.simple(); stmt != nil {
		return stmt, nil
	}
	if stmt, err := s.prepared(); stmt != nil || err != nil {
		return stmt, err
	}
	for _, step := range []func() error{s.bridged, s.checkNesting, s.checkTraps} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	tree, err := s.parse()
	if err != nil {
		return nil, err
	}
	return newConverter(s).statement(tree)
}

// parse gives the grammar the text, and once more with reserved words as names if it refuses it.
func (s *scanner) parse() (vt.Statement, error) {
	tree, err := s.read()
	if err == nil {
		return tree, nil
	}
	err = s.parseError(err)
	if !s.quoteReserved() {
		return nil, err
	}
	if tree, again := s.read(); again == nil {
		return tree, nil
	}
	return nil, err
}

// read calls the grammar, which panics over a few texts: WITH a AS (SELECT 1) (SELECT 2) is one.
func (s *scanner) read() (tree vt.Statement, err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the grammar has no way to read this statement")
		}
	}()
	return s.parser.ParseStrictDDL(s.grammar)
}

// parseError finds the token that the parser stopped at.
func (s *scanner) parseError(err error) error {
	var p vt.PositionedErr
	if !errors.As(err, &p) {
		return s.errorf(Pos{}, "syntax-error", 1064, "syntax error: %s", err.Error())
	}
	at := len(s.tokens)
	for i, t := range s.tokens {
		if t.read >= p.Pos-1 {
			at = i
			break
		}
	}
	if at == len(s.tokens) || p.Near == "" && at == len(s.tokens)-1 && (s.tokens[at].val != "" || s.tokens[at].read < p.Pos-1) {
		last := s.tokens[len(s.tokens)-1]
		e := s.errorf(Pos{last.end, 1}, "syntax-error", 1064, "syntax error: the statement ends too early after %q", s.raw(last))
		e.Hint = s.dialectHint(at)
		return s.suggestKeyword(e, len(s.tokens)-1)
	}
	e := s.errorf(s.tokens[at].pos(), "syntax-error", 1064, "syntax error near %q", clip(s.raw(s.tokens[at])))
	if h := hintFor(s, at); h != "" {
		e.WithHint("%s", h)
	}
	return s.suggestKeyword(e, at)
}

func (s *scanner) syntaxError(t token) error {
	e := s.errorf(t.pos(), "syntax-error", 1064, "syntax error near %q", clip(s.raw(t)))
	return e.Suggest(Nearest(s.raw(t), keywords())...)
}

// suggestKeyword offers a keyword for the offending token or the one before it.
func (s *scanner) suggestKeyword(e *errs.Error, at int) error {
	for _, i := range []int{at, at - 1} {
		if i >= 0 && i < len(s.tokens) && s.tokens[i].typ == vt.ID {
			if near := Nearest(s.raw(s.tokens[i]), keywords()); len(near) > 0 {
				return e.Suggest(near...)
			}
		}
	}
	return e
}

// hintFor knows the commonest words from other dialects that this grammar refuses.
func hintFor(s *scanner, at int) string {
	word := strings.ToUpper(s.raw(s.tokens[at]))
	if hint := s.dialectHint(at); hint != "" {
		return hint
	}
	if at > 1 && s.typeAt(at) == '(' && s.typeAt(at-1) == vt.ID && (s.typeAt(at-2) == vt.FROM || s.typeAt(at-2) == vt.JOIN) {
		return "no function stands in FROM; write (VALUES ROW(1), ROW(2)) AS t (x), or a query in parentheses"
	}
	switch word {
	case "VARCHAR", "TEXT", "STRING", "INT", "INTEGER", "BIGINT", "TIMESTAMP", "BOOLEAN":
		return "write CAST(x AS " + word + ")"
	case "SIMILAR", "~", "!":
		return "write x REGEXP 'pattern'"
	}
	switch t := s.tokens[at]; t.typ {
	case vt.FROM:
		if at > 0 && s.tokens[at-1].typ == ',' {
			return "take out the comma before FROM"
		}
		return ""
	case vt.SELECT, vt.WHERE, vt.AND, vt.OR, vt.AS, vt.ON, vt.BY:
		return ""
	}
	if t := s.tokens[at]; t.typ != vt.ID && t.val != "" && isWord(word) {
		return "if " + s.raw(t) + " is a name, quote it with backticks"
	}
	return ""
}

func isWord(s string) bool {
	return s != "" && (s[0] >= 'A' && s[0] <= 'Z' || s[0] == '_')
}

func clip(s string) string {
	const most = 60
	if len(s) > most {
		return strings.ToValidUTF8(s[:most], "") + "..."
	}
	return s
}

func keywords() []string {
	return []string{
		"SELECT", "FROM", "WHERE", "GROUP", "BY", "HAVING", "ORDER", "LIMIT", "OFFSET", "DISTINCT", "BETWEEN", "EXPLAIN", "ANALYZE",
		"SHOW", "DESCRIBE", "CREATE", "ALTER", "TABLE", "DROP", "INTERVAL", "CASE", "WHEN", "THEN", "ELSE", "END", "LIKE", "REGEXP", "JOIN", "UNION",
	}
}
