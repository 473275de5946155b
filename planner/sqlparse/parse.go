package sqlparse

import (
	"github.com/assaydb/assay/planner/sqlparse/internal/bridge"
	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// Parse reads one statement; a trailing semicolon is allowed. Errors point into text.
func Parse(text string) (Statement, error) { return ParseWith(text, Options{}) }

// ParseWith is Parse with options.
func ParseWith(text string, options Options) (Statement, error) {
	stmt, _, err := ParseNeeds(text, options)
	return stmt, err
}

// ParseNeeds is ParseWith that also returns the statement's parameters, variables and warnings.
func ParseNeeds(text string, options Options) (Statement, Needs, error) {
	if len(text) > lex.MaxTextBytes {
		return nil, Needs{}, errs.New(errs.TooLarge, errcode.StatementTooLong,
			"the statement has %d bytes, at most %d are allowed", len(text), lex.MaxTextBytes)
	}

	s, err := lex.NewSource(text, options)
	if err != nil {
		return nil, Needs{}, err
	}

	var stmt Statement
	var needs Needs
	if err = s.Tokenize(); err == nil {
		if err := s.CheckLength(); err != nil {
			return nil, Needs{}, err
		}
		if isSetStatement(s) {
			return parseSetStatement(s)
		}
		needs = needsOf(s)
		stmt, err = parseTokens(s)
	}
	if err != nil && len(s.Dashes) > 0 && !options.DashComments {
		options.DashComments = true
		return ParseNeeds(text, options)
	}
	needs.Warnings, needs.dashes = s.Warnings, s.Dashes
	needs.Aliases = s.Aliases
	return stmt, needs, RedactError(err, text)
}

// parseTokens turns a scanned statement into a tree.
func parseTokens(s *lex.Source) (Statement, error) {
	if len(s.Tokens) == 0 {
		return &NoOp{}, nil
	}
	if err := s.CheckNesting(); err != nil {
		return nil, err
	}
	if stmt, err := parseAlterOwner(s); stmt != nil || err != nil {
		return stmt, err
	}
	if s.IsAccessStatement() {
		return parseAccess(s)
	}
	if stmt, err := parseClient(s); stmt != nil || err != nil {
		return stmt, err
	}
	if stmt, err := parseRelease(s); stmt != nil || err != nil {
		return stmt, err
	}
	if stmt, err := parseFunction(s); stmt != nil || err != nil {
		return stmt, err
	}
	if stmt, err := parseScript(s); stmt != nil || err != nil {
		return stmt, err
	}
	if stmt, err := parseMaterialized(s); stmt != nil || err != nil {
		return stmt, err
	}
	if err := s.CheckVerb(); err != nil {
		return nil, err
	}

	prepared := preparedParser{src: s, parseText: ParseWith}
	if stmt, err := prepared.parsePrepared(); stmt != nil || err != nil {
		return stmt, err
	}

	text, verb, isSummary := s.Text, s.Tokens[0].Pos(), s.IsSummarize()
	keys, err := bridge.ToMySQL(s)
	if err != nil {
		return nil, err
	}
	for _, step := range []func() error{s.CheckNesting, s.CheckMisreadings} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	tree, err := s.Parse()
	if err != nil {
		return nil, err
	}
	if !s.IsAthena() {
		warnOfOtherMeanings(s)
	}
	stmt, err := convertTree(s, tree, keys)
	if err == nil && isSummary {
		return summarize(text, verb, stmt)
	}
	return stmt, err
}
