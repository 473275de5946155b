package sqlparse

import (
	"reflect"
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// CreateFunction is CREATE FUNCTION.
type CreateFunction struct {
	Function             TableName
	Replace, IfNotExists bool
	Parameters           []ColumnDef // a Type of "" takes any
	Returns              ColumnDef   // without a name; likewise
	Comment              string
	Body                 Expr
	Text                 string // of Body
}

// DropFunction is DROP FUNCTION.
type DropFunction struct {
	Function TableName
	IfExists bool
}

func (*CreateFunction) statement() {}
func (*DropFunction) statement()   {}

// ParseExpression reads the text of a stored function. Positions refer to the returned statement.
func ParseExpression(text string) (_ Expr, statement string, _ error) {
	statement = "SELECT " + text
	stmt, err := Parse(statement)
	if err != nil {
		return nil, "", err
	}
	if e := onlyExpression(stmt); e != nil {
		return e, statement, nil
	}
	return nil, "", errs.New(errs.Invalid, "bad-function", "a function returns one expression")
}

// onlyExpression returns the x of SELECT x, and nil for any other statement.
func onlyExpression(stmt Statement) Expr {
	q, ok := stmt.(*Select)
	if !ok || len(q.Items) != 1 || q.Items[0].Alias != "" {
		return nil
	}
	if !reflect.DeepEqual(q, &Select{Pos: q.Pos, Items: q.Items}) {
		return nil
	}
	return q.Items[0].Expr
}

type functionParser struct{ clientParser }

// parseFunction parses the statements about stored functions. It returns nil for any other.
func parseFunction(s *lex.Source) (Statement, error) {
	p := &functionParser{clientParser{wordReader{src: s}}}
	var stmt Statement
	switch {
	case p.accept("CREATE"):
		replace := p.accept("OR REPLACE")
		if !p.accept("FUNCTION", "MACRO") {
			return nil, nil
		}
		stmt = p.create(replace)
	case p.accept("DROP FUNCTION", "DROP MACRO"):
		stmt = &DropFunction{IfExists: p.accept("IF EXISTS"), Function: p.table()}
	case p.accept("SHOW CREATE FUNCTION"):
		name := p.table()
		stmt = &Show{Pos: name.Pos, Kind: ShowCreateFunction, Database: name.Database, Table: name.Name}
	default:
		return nil, nil
	}

	if !p.done() {
		p.fail("the end of the statement")
	}
	if p.err != nil {
		return nil, p.err
	}
	return stmt, nil
}

// create reads [IF NOT EXISTS] name ([parameter [type], ...]) [RETURNS type] [characteristics] RETURN | AS expression.
func (p *functionParser) create(replace bool) Statement {
	n := &CreateFunction{Replace: replace, IfNotExists: !replace && p.accept("IF NOT EXISTS"), Function: p.table()}
	if p.expect("("); !p.accept(")") {
		n.Parameters = readList(&p.wordReader, func() ColumnDef {
			p.accept("IN")
			return ColumnDef{Pos: p.pos(), Name: p.name(), Type: p.typeName()}
		})
		p.expect(")")
	}
	if p.accept("RETURNS") {
		if n.Returns = (ColumnDef{Pos: p.pos(), Type: p.typeName()}); n.Returns.Type == "" {
			p.fail("a type")
		}
	}

	for p.err == nil && !p.accept("RETURN", "AS") {
		switch {
		case p.accept("COMMENT"):
			n.Comment = p.text()
		case !p.accept(characteristics...):
			p.fail("RETURN and one expression")
		}
	}
	if p.err == nil {
		p.body(n)
	}
	return n
}

// characteristics are declarations that an expression does not need.
var characteristics = []string{
	"DETERMINISTIC", "NOT DETERMINISTIC", "NO SQL", "CONTAINS SQL", "READS SQL DATA", "LANGUAGE SQL", "IMMUTABLE",
	"STABLE", "PARALLEL SAFE", "SQL SECURITY INVOKER",
}

// typeName reads a type, if there is one, in the form of Cast.Type.
func (p *functionParser) typeName() string {
	if p.accept("ANY TYPE") {
		return ""
	}

	name := ""
	for first := true; !p.done(); first = false {
		word := strings.ToUpper(p.src.RawAt(p.at))
		switch {
		case first && p.src.UpperWord(p.src.Tokens[p.at]) != "",
			slices.Contains([]string{"PRECISION", "VARYING", "UNSIGNED"}, word):
			name = strings.TrimSpace(name + " " + word)
			p.at++
		case !first && word == "(":
			digits := func() string { return p.token("a whole number", vt.INTEGRAL) }
			name += "(" + strings.Join(p.parenthesized(digits), ",") + ")"
		case p.accept("CHARACTER SET", "CHARSET"):
			p.name()
		case !p.accept("WITH TIME ZONE", "WITHOUT TIME ZONE"):
			return name
		}
	}
	return name
}

// body parses the rest of the statement as a select list. Padding keeps all offsets.
func (p *functionParser) body(n *CreateFunction) {
	s, start := p.src, p.pos()
	if p.done() {
		p.fail("an expression")
		return
	}

	const verb = "SELECT"
	stmt, needs, err := ParseNeeds(verb+strings.Repeat(" ", start.Offset-len(verb))+s.Text[start.Offset:], s.Options)
	s.Aliases = needs.Aliases
	if e := errs.As(err); e != nil && e.SQL != nil {
		e.SQL = lex.Locate(s.Text, Pos{Offset: e.SQL.Offset, Length: e.SQL.Length})
	}
	if p.err, n.Body = err, onlyExpression(stmt); n.Body == nil {
		p.fail("one expression")
	}
	s.Warnings, p.at = needs.Warnings, len(s.Tokens)
	n.Text = s.Stored(strings.TrimSpace(s.SpacedComments(start.Offset, s.End)))
}
