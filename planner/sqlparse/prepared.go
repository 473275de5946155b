package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Prepare is PREPARE name FROM. The statement stands in a text, in a variable, or, as in Athena and Trino, where the text would.
type Prepare struct {
	Name
	Text     string
	From     int       // where Text begins in the statement that holds it as it is; 0 when it was in quotes
	Variable *Variable // nil when there is a Text
}

// Execute is EXECUTE name USING values. Of EXECUTE IMMEDIATE it has a text or a variable instead of the name.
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

// Needs is what a statement wants from outside.
type Needs struct {
	Params    int       // how many ? it has
	Variables []string  // user variables that it names, in lower case and in the order of the text
	Warnings  []Warning // that its result has to carry

	dashes []Pos
}

// Warning tells of something legal that is probably not what was meant.
type Warning struct {
	Code, Message string
	Pos           Pos
}

func (s *scanner) needs() Needs {
	n := Needs{Params: len(s.asked)}
	for _, t := range s.tokens {
		if t.typ == vt.AT_ID {
			n.Variables = append(n.Variables, strings.ToLower(t.val))
		}
	}
	return n
}

// prepared reads the statements about prepared ones, nil for any other. The grammar knows only MySQL's forms of them, and would not say where
// their parts are.
func (s *scanner) prepared() (Statement, error) {
	switch s.tokens[0].typ {
	case vt.PREPARE:
		return s.prepare()
	case vt.EXECUTE:
		return s.execute(0)
	case vt.EXPLAIN:
		return s.explained()
	case vt.DEALLOCATE, vt.DROP:
		if s.typeAt(1) != vt.PREPARE {
			break
		}
		name, err := s.preparedName(2)
		if err == nil {
			err = s.endsAt(3)
		}
		return &Deallocate{name}, err
	}
	return nil, nil
}

func (s *scanner) typeAt(i int) int {
	if i < len(s.tokens) {
		return s.tokens[i].typ
	}
	return 0
}

// preparedName reads token i as a name.
func (s *scanner) preparedName(i int) (Name, error) {
	if i >= len(s.tokens) {
		return Name{}, s.endsEarly()
	}
	t := s.tokens[i]
	if c := s.text[t.start]; t.typ != vt.ID && !isWord(strings.ToUpper(string(c))) {
		return Name{}, s.syntaxError(t)
	}
	return Name{t.pos(), t.val}, nil
}

func (s *scanner) endsEarly() error {
	last := s.tokens[len(s.tokens)-1]
	return s.errorf(Pos{last.end, 1}, "syntax-error", 1064, "syntax error: the statement ends too early after %q", s.raw(last))
}

// endsAt refuses whatever stands from token i on.
func (s *scanner) endsAt(i int) error {
	if i < len(s.tokens) {
		return s.syntaxError(s.tokens[i])
	}
	return nil
}

func (s *scanner) prepare() (Statement, error) {
	name, err := s.preparedName(1)
	switch {
	case err != nil:
		return nil, err
	case len(s.tokens) < 4:
		return nil, s.endsEarly()
	case s.tokens[2].typ != vt.FROM:
		return nil, s.syntaxError(s.tokens[2])
	}
	t := s.tokens[3]
	switch t.typ {
	case vt.STRING:
		return &Prepare{Name: name, Text: t.val}, s.endsAt(4)
	case vt.AT_ID:
		return &Prepare{Name: name, Variable: &Variable{Pos: t.pos(), Name: t.val}}, s.endsAt(4)
	}
	return &Prepare{Name: name, Text: s.text[t.start:s.tokens[len(s.tokens)-1].end], From: t.start}, nil
}

// explained reads EXPLAIN EXECUTE, nil for what the grammar knows.
func (s *scanner) explained() (Statement, error) {
	how, at := &Explain{}, 1
	if s.typeAt(at) == vt.ANALYZE {
		how.Analyze = true
		at++
	} else if strings.EqualFold(s.rawAt(at), "format") && s.typeAt(at+1) == '=' && strings.EqualFold(s.rawAt(at+2), "json") {
		how.JSON = true
		at += 3
	}
	if s.typeAt(at) != vt.EXECUTE || len(s.tokens) == at+1 {
		return nil, nil
	}
	out, err := s.execute(at)
	if err != nil {
		return nil, err
	}
	out.Explain = how
	return out, nil
}

// execute reads EXECUTE, which is token i.
func (s *scanner) execute(i int) (*Execute, error) {
	out, at := &Execute{}, i+1
	var err error
	if strings.EqualFold(s.rawAt(at), "immediate") && len(s.tokens) > at+1 && s.typeAt(at+1) != vt.USING {
		at++
		switch t := s.tokens[at]; t.typ {
		case vt.STRING:
			out.Immediate = &Literal{Pos: t.pos(), Kind: StringLiteral, Text: t.val}
		case vt.AT_ID:
			out.Immediate = &Variable{Pos: t.pos(), Name: t.val}
		default:
			return nil, s.syntaxError(t)
		}
	} else if out.Name, err = s.preparedName(at); err != nil {
		return nil, err
	}
	if len(s.tokens) == at+1 {
		return out, nil
	}
	if s.tokens[at+1].typ != vt.USING {
		return nil, s.syntaxError(s.tokens[at+1])
	}
	out.Using, err = s.using(at + 1)
	return out, err
}

// using reads the values behind token i. They are those of a row, for which the grammar has a form that is shorter than all that stands before
// them here: so every value keeps its place.
func (s *scanner) using(i int) ([]Expr, error) {
	const form = "VALUES ROW("
	from := s.tokens[i].end
	if i+1 == len(s.tokens) {
		return nil, s.endsEarly()
	}
	text := strings.Repeat(" ", from-len(form)) + form + s.text[from:s.tokens[len(s.tokens)-1].end] + ")"
	stmt, err := ParseWith(text, s.options)
	if err != nil {
		return nil, s.replaced(err)
	}
	if rows, ok := stmt.(*Rows); ok && len(rows.Items) == 1 && rows.OrderBy == nil && rows.Limit == nil {
		return rows.Items[0], nil
	}
	return nil, s.syntaxError(s.tokens[i+1])
}

// replaced gives an error about a text that stands for this one the same place here.
func (s *scanner) replaced(err error) error {
	e := errs.As(err)
	if e == nil || e.SQL == nil {
		return err
	}
	if e.SQL.Offset >= s.tokens[len(s.tokens)-1].end {
		return s.endsEarly()
	}
	e.SQL = Locate(s.text, Pos{e.SQL.Offset, e.SQL.Length})
	return e
}
