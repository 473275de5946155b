package lex

import (
	"errors"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Parse runs the grammar. On failure it retries once with reserved words quoted as names.
func (s *Source) Parse() (vt.Statement, error) {
	tree, err := s.RunGrammar()
	if err == nil {
		return tree, nil
	}
	err = s.parseError(err)
	if !s.quoteReserved() {
		return nil, err
	}
	if tree, retryErr := s.RunGrammar(); retryErr == nil {
		return tree, nil
	}
	return nil, err
}

// RunGrammar calls Vitess, which panics on a few inputs, such as WITH a AS (SELECT 1) (SELECT 2).
func (s *Source) RunGrammar() (tree vt.Statement, err error) {
	defer func() {
		if recover() != nil {
			err = errors.New("the statement cannot be parsed")
		}
	}()
	return s.parser.ParseStrictDDL(s.Rewritten)
}
