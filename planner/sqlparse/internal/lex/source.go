package lex

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/storage/errs"
)

// Source holds one statement's text and tokens.
type Source struct {
	Text            string
	Options         Options
	parser          *vt.Parser
	Tokens          []Token
	Rewritten       string // the text that Vitess parses
	Placeholders    []int  // offset of each ?
	End             int    // end of the last source token, which an edit may drop
	inList          bool   // the scan is between the brackets of a list
	hasUnicodeSpace bool   // the text has whitespace that Vitess does not recognize

	Dashes     []Pos // from each --x to the end of its line
	Warnings   []Warning
	Aliases    []string        // see sqlparse.Needs
	Truncating bool            // it has words of an engine in which a division of integers drops the remainder
	qualifiers map[string]bool // names that precede a dot; built lazily
}

// WarnOnce adds a warning unless the same message is already present.
func (s *Source) WarnOnce(p Pos, code, message string) {
	if !slices.ContainsFunc(s.Warnings, func(w Warning) bool { return w.Message == message }) {
		s.Warnings = append(s.Warnings, Warning{Code: code, Message: message, Pos: p})
	}
}

// Invalidf returns an errs.Invalid error that points at p.
func (s *Source) Invalidf(p Pos, code string, errno int, format string, args ...any) *errs.Error {
	return Errorf(s.Text, p, errs.Invalid, code, errno, format, args...)
}

// Raw returns a token as written.
func (s *Source) Raw(t Token) string { return s.Text[t.Start:t.End] }

// NewSource returns a Source that is ready for Tokenize.
func NewSource(text string, options Options) (*Source, error) {
	parser, err := vt.New(vt.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		return nil, err
	}
	return &Source{Text: text, Options: options, parser: parser}, nil
}

// Options change how a statement is read.
type Options struct {
	AnsiQuotes   bool // "x" is a name, as in the SQL standard, not a string
	DashComments bool // --x begins a comment, even where MySQL could read two minus signs
	LoneComments bool // a comment by itself is a statement, as in MySQL

	Dialect   Dialect // "" is MySQL's
	Collation string  // the default, which only a directive sets
	Accept    string  // the codes of the doubts that directives accept, separated by commas
}

// Warning reports legal syntax that is probably a mistake.
type Warning struct {
	Code, Message string
	Pos           Pos
	Fix           Fix // its position is unknown if there is none
}

// Fix is the text that its author probably meant in place of a part of a statement.
type Fix struct {
	Pos
	Text string
}

// RawAt returns token i as written, or "" past the end.
func (s *Source) RawAt(i int) string {
	if i < len(s.Tokens) {
		return s.Raw(s.Tokens[i])
	}
	return ""
}

// TypeAt returns the type of token i, or 0 past the end.
func (s *Source) TypeAt(i int) int {
	if i < len(s.Tokens) {
		return s.Tokens[i].Type
	}
	return 0
}

// UpperWord returns an unquoted word in upper case, and "" for any other token.
func (s *Source) UpperWord(t Token) string {
	if c := s.Text[t.Start]; c >= 0x80 || !isNameByte(c) || c >= '0' && c <= '9' {
		return ""
	}
	switch t.Type {
	case vt.HEX, vt.BIT_LITERAL, vt.NCHAR_STRING:
		return ""
	}
	return strings.ToUpper(s.Raw(t))
}

// endsOperand reports whether token i can end a table or an expression, so that a word after it would be an alias.
func (s *Source) endsOperand(i int) bool {
	t := s.Tokens[i]
	return t.Type == ')' || (t.Type == vt.ID || t.Value != "") && t.Type != vt.AS && t.Type != vt.FROM &&
		t.Type != vt.JOIN && t.Type != vt.SELECT
}

// IsQualifier reports whether name precedes a dot anywhere in the statement.
func (s *Source) IsQualifier(name string) bool {
	if s.qualifiers == nil {
		s.qualifiers = map[string]bool{}
		for i, t := range s.Tokens {
			if s.TypeAt(i+1) == '.' {
				s.qualifiers[strings.ToLower(t.Value)] = true
			}
		}
	}
	return s.qualifiers[strings.ToLower(name)]
}
