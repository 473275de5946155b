package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Subject is the clause that names the column which identifies people. It is zero for UNSET SUBJECT.
type Subject struct {
	Column       string
	PerSource    bool
	SourceColumn string
	Hashes       []string
}

// subject reads what follows SUBJECT:
//
//	(column) [PER SOURCE [(column)]] [HASHED ('label', ...)]
func (p *scriptParser) subject() *Subject {
	p.expect("(")
	s := &Subject{Column: p.name()}
	p.expect(")")

	s.PerSource = p.accept("PER SOURCE")
	if s.PerSource && p.accept("(") {
		s.SourceColumn = p.name()
		p.expect(")")
	}
	if p.accept("HASHED") {
		s.Hashes = p.parenthesized(p.text)
	}
	return s
}

// createWithSubject parses a CREATE TABLE that has SUBJECT, PROTECTED or a clause of the key after its columns. It
// returns nil for any other statement.
func (p *scriptParser) createWithSubject() (Statement, error) {
	s := p.src
	if !p.skipToDefinition() {
		return nil, nil
	}

	for !p.done() && s.TypeAt(p.at) != vt.AS && s.TypeAt(p.at) != vt.SELECT && s.TypeAt(p.at) != vt.WITH {
		from := s.Tokens[p.at].Start
		var mark func(*CreateTable)
		var key Key
		switch {
		case s.TypeAt(p.at+1) == '(' && p.accept("SUBJECT"):
			clause := p.subject()
			mark = func(n *CreateTable) { n.Subject = clause }
		case !p.expectsName() && p.accept("SUBJECT NONE"):
			mark = func(n *CreateTable) { n.NoSubject = true }
		case !p.expectsName() && p.accept("PROTECTED"):
			mark = func(n *CreateTable) { n.Protected = true }
		case p.keyOption(&key):
			mark = func(n *CreateTable) { n.Key.addOptions(key) }
		case p.keyAlone(&key):
			mark = func(n *CreateTable) { n.Key.Columns = key.Columns }
		default:
			p.at = max(p.at, p.closingParenthesis()) + 1
			continue
		}
		if p.err != nil {
			return nil, p.err
		}

		to := s.Tokens[p.at-1].End
		return parseEdited(s, s.Text[:from]+strings.Repeat(" ", to-from)+s.Text[to:], mark)
	}
	return nil, nil
}

// expectsName reports whether the next word among a table's options is a name, as in LIKE protected.
func (p *scriptParser) expectsName() bool {
	switch p.src.TypeAt(p.at - 1) {
	case vt.LIKE, vt.BY, vt.TABLE, '.', ',', '=':
		return true
	}
	return false
}

// skipToDefinition moves past the name in a CREATE TABLE, and reports whether the statement is one.
func (p *scriptParser) skipToDefinition() bool {
	tableAt := p.src.CreatesTable()
	if tableAt == 0 {
		return false
	}
	p.at, p.err = tableAt+1, nil
	p.accept("IF NOT EXISTS")
	p.table()
	return true
}
