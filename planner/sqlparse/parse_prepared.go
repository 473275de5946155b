package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// preparedParser parses the statements that manage prepared statements. Vitess knows only their MySQL forms and would
// not report the positions of their parts.
type preparedParser struct {
	src       *lex.Source
	parseText func(string, Options) (Statement, error) // parses the values after USING
}

// parsePrepared parses PREPARE, EXECUTE and DEALLOCATE. It returns nil for any other statement.
func (p *preparedParser) parsePrepared() (Statement, error) {
	switch p.src.Tokens[0].Type {
	case vt.PREPARE:
		return p.prepare()
	case vt.EXECUTE:
		return p.execute(0)
	case vt.EXPLAIN:
		return p.explainExecute()
	case vt.DEALLOCATE, vt.DROP:
		if p.src.TypeAt(1) != vt.PREPARE {
			break
		}
		name, err := p.preparedName(2)
		if err == nil {
			err = p.expectEnd(3)
		}
		return &Deallocate{name}, err
	}
	return nil, nil
}

// preparedName reads token i as a name.
func (p *preparedParser) preparedName(i int) (Name, error) {
	if i >= len(p.src.Tokens) {
		return Name{}, p.src.UnexpectedEnd()
	}
	t := p.src.Tokens[i]
	if c := p.src.Text[t.Start]; t.Type != vt.ID && !lex.IsWord(strings.ToUpper(string(c))) {
		return Name{}, p.src.SyntaxError(t)
	}
	return Name{t.Pos(), t.Value}, nil
}

// expectEnd returns an error if the statement continues at token i.
func (p *preparedParser) expectEnd(i int) error {
	if i < len(p.src.Tokens) {
		return p.src.SyntaxError(p.src.Tokens[i])
	}
	return nil
}

func (p *preparedParser) prepare() (Statement, error) {
	name, err := p.preparedName(1)
	switch {
	case err != nil:
		return nil, err
	case len(p.src.Tokens) < 4:
		return nil, p.src.UnexpectedEnd()
	case p.src.Tokens[2].Type != vt.FROM:
		return nil, p.src.SyntaxError(p.src.Tokens[2])
	}

	t := p.src.Tokens[3]
	switch t.Type {
	case vt.STRING:
		return &Prepare{Name: name, Text: t.Value}, p.expectEnd(4)
	case vt.AT_ID:
		return &Prepare{Name: name, Variable: &Variable{Pos: t.Pos(), Name: t.Value}}, p.expectEnd(4)
	}
	return &Prepare{Name: name, Text: p.src.Text[t.Start:p.src.Tokens[len(p.src.Tokens)-1].End], From: t.Start}, nil
}

// explainExecute parses EXPLAIN EXECUTE. It returns nil for any other EXPLAIN.
func (p *preparedParser) explainExecute() (Statement, error) {
	explain, at := &Explain{}, 1
	if p.src.TypeAt(at) == vt.ANALYZE {
		explain.Analyze = true
		at++
	} else if strings.EqualFold(p.src.RawAt(at), "format") && p.src.TypeAt(at+1) == '=' &&
		strings.EqualFold(p.src.RawAt(at+2), "json") {
		explain.JSON = true
		at += 3
	}
	if p.src.TypeAt(at) != vt.EXECUTE || len(p.src.Tokens) == at+1 {
		return nil, nil
	}

	out, err := p.execute(at)
	if err != nil {
		return nil, err
	}
	out.Explain = explain
	return out, nil
}

// execute reads EXECUTE, which is token i.
func (p *preparedParser) execute(i int) (*Execute, error) {
	out, at := &Execute{}, i+1
	var err error
	if strings.EqualFold(p.src.RawAt(at), "immediate") && len(p.src.Tokens) > at+1 && p.src.TypeAt(at+1) != vt.USING {
		at++
		switch t := p.src.Tokens[at]; t.Type {
		case vt.STRING:
			out.Immediate = &Literal{Pos: t.Pos(), Kind: StringLiteral, Text: t.Value}
		case vt.AT_ID:
			out.Immediate = &Variable{Pos: t.Pos(), Name: t.Value}
		default:
			return nil, p.src.SyntaxError(t)
		}
	} else if out.Name, err = p.preparedName(at); err != nil {
		return nil, err
	}

	if len(p.src.Tokens) == at+1 {
		return out, nil
	}
	if p.src.Tokens[at+1].Type != vt.USING {
		return nil, p.src.SyntaxError(p.src.Tokens[at+1])
	}
	out.Using, err = p.usingList(at + 1)
	return out, err
}

// usingList parses the values after token i as VALUES ROW(...). That prefix is shorter than the text it replaces, so
// padding keeps every value at its source offset.
func (p *preparedParser) usingList(i int) ([]Expr, error) {
	const form = "VALUES ROW("
	from := p.src.Tokens[i].End
	if i+1 == len(p.src.Tokens) {
		return nil, p.src.UnexpectedEnd()
	}

	text := strings.Repeat(" ", from-len(form)) + form + p.src.Text[from:p.src.Tokens[len(p.src.Tokens)-1].End] + ")"
	stmt, err := p.parseText(text, p.src.Options)
	if err != nil {
		return nil, p.relocate(err)
	}
	if rows, ok := stmt.(*Rows); ok && len(rows.Items) == 1 && rows.OrderBy == nil && rows.Limit == nil {
		return rows.Items[0], nil
	}
	return nil, p.src.SyntaxError(p.src.Tokens[i+1])
}

// relocate points an error from the padded text at the original statement.
func (p *preparedParser) relocate(err error) error {
	e := errs.As(err)
	if e == nil || e.SQL == nil {
		return err
	}
	if e.SQL.Offset >= p.src.Tokens[len(p.src.Tokens)-1].End {
		return p.src.UnexpectedEnd()
	}
	e.SQL = lex.Locate(p.src.Text, Pos{Offset: e.SQL.Offset, Length: e.SQL.Length})
	return e
}
