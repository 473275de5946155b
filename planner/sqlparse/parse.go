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

// ParseNeeds is ParseWith that also returns the statement's parameters, variables and warnings.
func ParseNeeds(text string, options Options) (Statement, Needs, error) {
	if len(text) > MaxTextBytes {
		return nil, Needs{}, errs.New(errs.TooLarge, "statement-too-long", "the statement has %d bytes, at most %d are allowed", len(text), MaxTextBytes)
	}
	parser, err := vt.New(vt.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		return nil, Needs{}, err
	}
	s := &Source{text: text, options: options, parser: parser}
	var stmt Statement
	var needs Needs
	if err = s.tokenize(); err == nil {
		needs = s.needsOf()
		stmt, err = s.parseTokens()
	}
	if err != nil && len(s.dashes) > 0 && !options.DashComments {
		options.DashComments = true
		return ParseNeeds(text, options)
	}
	needs.Warnings, needs.dashes = s.warnings, s.dashes
	return stmt, needs, err
}

// parseTokens turns a scanned statement into a tree.
func (s *Source) parseTokens() (Statement, error) {
	for _, step := range []func() error{s.checkNesting, s.checkVerb} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	if stmt := s.parseClientShow(); stmt != nil {
		return stmt, nil
	}
	if stmt, err := s.parsePrepared(); stmt != nil || err != nil {
		return stmt, err
	}
	for _, step := range []func() error{s.bridged, s.checkNesting, s.checkMisreadings} {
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

// parse runs the grammar. On failure it retries once with reserved words quoted as names.
func (s *Source) parse() (vt.Statement, error) {
	tree, err := s.runGrammar()
	if err == nil {
		return tree, nil
	}
	err = s.parseError(err)
	if !s.quoteReserved() {
		return nil, err
	}
	if tree, retryErr := s.runGrammar(); retryErr == nil {
		return tree, nil
	}
	return nil, err
}

// runGrammar calls Vitess, which panics on a few inputs, such as WITH a AS (SELECT 1) (SELECT 2).
func (s *Source) runGrammar() (tree vt.Statement, err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the statement cannot be parsed")
		}
	}()
	return s.parser.ParseStrictDDL(s.rewritten)
}

// parseError finds the token that the parser stopped at.
func (s *Source) parseError(err error) error {
	var p vt.PositionedErr
	if !errors.As(err, &p) {
		return s.invalidf(Pos{}, "syntax-error", 1064, "syntax error: %s", err.Error())
	}
	at := len(s.tokens)
	for i, t := range s.tokens {
		if t.rewrittenEnd >= p.Pos-1 {
			at = i
			break
		}
	}
	if at == len(s.tokens) || p.Near == "" && at == len(s.tokens)-1 && (s.tokens[at].Value != "" || s.tokens[at].rewrittenEnd < p.Pos-1) {
		last := s.tokens[len(s.tokens)-1]
		e := s.invalidf(Pos{last.end, 1}, "syntax-error", 1064, "syntax error: the statement ends too early after %q", s.raw(last))
		e.Hint = s.dialectHint(at)
		return s.suggestKeyword(e, len(s.tokens)-1)
	}
	e := s.invalidf(s.tokens[at].pos(), "syntax-error", 1064, "syntax error near %q", truncate(s.raw(s.tokens[at])))
	if h := hintFor(s, at); h != "" {
		e.WithHint("%s", h)
	}
	return s.suggestKeyword(e, at)
}

func (s *Source) syntaxError(t token) error {
	e := s.invalidf(t.pos(), "syntax-error", 1064, "syntax error near %q", truncate(s.raw(t)))
	return e.Suggest(Nearest(s.raw(t), keywords())...)
}

// suggestKeyword offers a keyword for the offending token or the one before it.
func (s *Source) suggestKeyword(e *errs.Error, at int) error {
	for _, i := range []int{at, at - 1} {
		if i >= 0 && i < len(s.tokens) && s.tokens[i].Type == vt.ID {
			if near := Nearest(s.raw(s.tokens[i]), keywords()); len(near) > 0 {
				return e.Suggest(near...)
			}
		}
	}
	return e
}

// hintFor returns a hint for common syntax from other dialects, or "".
func hintFor(s *Source, at int) string {
	word := strings.ToUpper(s.raw(s.tokens[at]))
	if hint := s.dialectHint(at); hint != "" {
		return hint
	}
	if at > 1 && s.typeAt(at) == '(' && s.typeAt(at-1) == vt.ID && (s.typeAt(at-2) == vt.FROM || s.typeAt(at-2) == vt.JOIN) {
		return "table functions are not supported; write (VALUES ROW(1), ROW(2)) AS t (x), or a query in parentheses"
	}
	switch word {
	case "VARCHAR", "TEXT", "STRING", "INT", "INTEGER", "BIGINT", "TIMESTAMP", "BOOLEAN":
		return "write CAST(x AS " + word + ")"
	case "SIMILAR", "~", "!":
		return "write x REGEXP 'pattern'"
	}
	switch t := s.tokens[at]; t.Type {
	case vt.FROM:
		if at > 0 && s.tokens[at-1].Type == ',' {
			return "remove the comma before FROM"
		}
		return ""
	case vt.SELECT, vt.WHERE, vt.AND, vt.OR, vt.AS, vt.ON, vt.BY:
		return ""
	}
	if t := s.tokens[at]; t.Type != vt.ID && t.Value != "" && isWord(word) {
		return "if " + s.raw(t) + " is a name, quote it with backticks"
	}
	return ""
}

func isWord(s string) bool {
	return s != "" && (s[0] >= 'A' && s[0] <= 'Z' || s[0] == '_')
}

func truncate(s string) string {
	const limit = 60
	if len(s) > limit {
		return strings.ToValidUTF8(s[:limit], "") + "..."
	}
	return s
}

func keywords() []string {
	return []string{
		"SELECT", "FROM", "WHERE", "GROUP", "BY", "HAVING", "ORDER", "LIMIT", "OFFSET", "DISTINCT", "BETWEEN", "EXPLAIN", "ANALYZE",
		"SHOW", "DESCRIBE", "CREATE", "ALTER", "TABLE", "DROP", "INTERVAL", "CASE", "WHEN", "THEN", "ELSE", "END", "LIKE", "REGEXP", "JOIN", "UNION",
	}
}
