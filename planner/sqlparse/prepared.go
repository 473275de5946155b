package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Prepare is PREPARE name FROM. The statement is a string, a variable or, as in Athena and Trino, written inline.
type Prepare struct {
	Name
	Text     string
	From     int       // source offset of an inline statement; 0 if it was quoted
	Variable *Variable // nil when there is a Text
}

// Execute is EXECUTE name USING values. EXECUTE IMMEDIATE has a string or a variable instead of the name.
type Execute struct {
	Name
	Immediate Expr
	Using     []Expr
	Explain   *Explain // without a Query; nil to run the statement
}

// Deallocate is DEALLOCATE PREPARE.
type Deallocate struct{ Name }

func (*Prepare) statement()    {}
func (*Execute) statement()    {}
func (*Deallocate) statement() {}

// Needs lists the inputs that a statement requires and the warnings from parsing it.
type Needs struct {
	Params    int       // number of ? placeholders
	Variables []string  // user variables, in lower case and source order
	Warnings  []Warning // to be returned with the result

	dashes []Pos
}

// Warning reports legal syntax that is probably a mistake.
type Warning struct {
	Code, Message string
	Pos           Pos
}

func (s *Source) needsOf() Needs {
	n := Needs{Params: len(s.placeholders)}
	for _, t := range s.tokens {
		if t.Type == vt.AT_ID {
			n.Variables = append(n.Variables, strings.ToLower(t.Value))
		}
	}
	return n
}

// parsePrepared parses PREPARE, EXECUTE and DEALLOCATE. It returns nil for any other statement.
func (s *Source) parsePrepared() (Statement, error) {
	switch s.tokens[0].Type {
	case vt.PREPARE:
		return s.prepare()
	case vt.EXECUTE:
		return s.execute(0)
	case vt.EXPLAIN:
		return s.explainExecute()
	case vt.DEALLOCATE, vt.DROP:
		if s.typeAt(1) != vt.PREPARE {
			break
		}
		name, err := s.preparedName(2)
		if err == nil {
			err = s.expectEnd(3)
		}
		return &Deallocate{name}, err
	}
	return nil, nil
}

func (s *Source) typeAt(i int) int {
	if i < len(s.tokens) {
		return s.tokens[i].Type
	}
	return 0
}

// preparedName reads token i as a name.
func (s *Source) preparedName(i int) (Name, error) {
	if i >= len(s.tokens) {
		return Name{}, s.unexpectedEnd()
	}
	t := s.tokens[i]
	if c := s.text[t.start]; t.Type != vt.ID && !isWord(strings.ToUpper(string(c))) {
		return Name{}, s.syntaxError(t)
	}
	return Name{t.pos(), t.Value}, nil
}

func (s *Source) unexpectedEnd() error {
	last := s.tokens[len(s.tokens)-1]
	return s.invalidf(Pos{last.end, 1}, "syntax-error", 1064, "syntax error: the statement ends too early after %q", s.raw(last))
}

// expectEnd returns an error if the statement continues at token i.
func (s *Source) expectEnd(i int) error {
	if i < len(s.tokens) {
		return s.syntaxError(s.tokens[i])
	}
	return nil
}

func (s *Source) prepare() (Statement, error) {
	name, err := s.preparedName(1)
	switch {
	case err != nil:
		return nil, err
	case len(s.tokens) < 4:
		return nil, s.unexpectedEnd()
	case s.tokens[2].Type != vt.FROM:
		return nil, s.syntaxError(s.tokens[2])
	}
	t := s.tokens[3]
	switch t.Type {
	case vt.STRING:
		return &Prepare{Name: name, Text: t.Value}, s.expectEnd(4)
	case vt.AT_ID:
		return &Prepare{Name: name, Variable: &Variable{Pos: t.pos(), Name: t.Value}}, s.expectEnd(4)
	}
	return &Prepare{Name: name, Text: s.text[t.start:s.tokens[len(s.tokens)-1].end], From: t.start}, nil
}

// explainExecute parses EXPLAIN EXECUTE. It returns nil for any other EXPLAIN.
func (s *Source) explainExecute() (Statement, error) {
	explain, at := &Explain{}, 1
	if s.typeAt(at) == vt.ANALYZE {
		explain.Analyze = true
		at++
	} else if strings.EqualFold(s.rawAt(at), "format") && s.typeAt(at+1) == '=' && strings.EqualFold(s.rawAt(at+2), "json") {
		explain.JSON = true
		at += 3
	}
	if s.typeAt(at) != vt.EXECUTE || len(s.tokens) == at+1 {
		return nil, nil
	}
	out, err := s.execute(at)
	if err != nil {
		return nil, err
	}
	out.Explain = explain
	return out, nil
}

// execute reads EXECUTE, which is token i.
func (s *Source) execute(i int) (*Execute, error) {
	out, at := &Execute{}, i+1
	var err error
	if strings.EqualFold(s.rawAt(at), "immediate") && len(s.tokens) > at+1 && s.typeAt(at+1) != vt.USING {
		at++
		switch t := s.tokens[at]; t.Type {
		case vt.STRING:
			out.Immediate = &Literal{Pos: t.pos(), Kind: StringLiteral, Text: t.Value}
		case vt.AT_ID:
			out.Immediate = &Variable{Pos: t.pos(), Name: t.Value}
		default:
			return nil, s.syntaxError(t)
		}
	} else if out.Name, err = s.preparedName(at); err != nil {
		return nil, err
	}
	if len(s.tokens) == at+1 {
		return out, nil
	}
	if s.tokens[at+1].Type != vt.USING {
		return nil, s.syntaxError(s.tokens[at+1])
	}
	out.Using, err = s.usingList(at + 1)
	return out, err
}

// usingList parses the values after token i as VALUES ROW(...). That prefix is shorter than the text it replaces, so padding keeps every value at its source offset.
func (s *Source) usingList(i int) ([]Expr, error) {
	const form = "VALUES ROW("
	from := s.tokens[i].end
	if i+1 == len(s.tokens) {
		return nil, s.unexpectedEnd()
	}
	text := strings.Repeat(" ", from-len(form)) + form + s.text[from:s.tokens[len(s.tokens)-1].end] + ")"
	stmt, err := ParseWith(text, s.options)
	if err != nil {
		return nil, s.relocate(err)
	}
	if rows, ok := stmt.(*Rows); ok && len(rows.Items) == 1 && rows.OrderBy == nil && rows.Limit == nil {
		return rows.Items[0], nil
	}
	return nil, s.syntaxError(s.tokens[i+1])
}

// relocate points an error from the padded text at the original statement.
func (s *Source) relocate(err error) error {
	e := errs.As(err)
	if e == nil || e.SQL == nil {
		return err
	}
	if e.SQL.Offset >= s.tokens[len(s.tokens)-1].end {
		return s.unexpectedEnd()
	}
	e.SQL = Locate(s.text, Pos{e.SQL.Offset, e.SQL.Length})
	return e
}
