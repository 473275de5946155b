package sqlparse

import (
	"reflect"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

// locator recovers source positions, which Vitess's tree lacks, and records the first conversion error.
//
// The converters visit names and literals in source order, so the n-th visit of a word is its n-th token. In SELECT a, b FROM t WHERE a > 1 the word "a" has tokens 1 and 7: the select list gets 1 and WHERE gets 7.
type converter struct {
	*Source
	words   map[string][]int // unvisited token indexes by tokenKey
	selects []int            // token indexes of SELECT, in order
	err     error            // the first failure
}

func newConverter(s *Source) *converter {
	c := &converter{Source: s, words: make(map[string][]int, len(s.tokens))}
	for i, t := range s.tokens {
		if t.Type == vt.SELECT {
			c.selects = append(c.selects, i)
		}
		if k := c.tokenKey(t); k != "" {
			c.words[k] = append(c.words[k], i)
		}
	}
	return c
}

// tokenKey returns the lookup key of a token. A prefix separates strings, parameters and variables from words.
func (c *converter) tokenKey(t token) string {
	switch t.Type {
	case vt.STRING, vt.NCHAR_STRING, vt.HEX, vt.BIT_LITERAL:
		return "'" + t.Value
	case vt.VALUE_ARG:
		return ":" + strings.TrimPrefix(t.Value, ":")
	case vt.AT_ID:
		return "@" + strings.ToLower(t.Value)
	case vt.AT_AT_ID:
		_, name := variableScope(t.Value)
		return "@@" + name
	}
	return strings.ToLower(t.Value)
}

// nextToken returns the next unvisited token with the given key. The last one is never used up.
func (c *converter) nextToken(key string) (token, bool) {
	list := c.words[key]
	if len(list) == 0 {
		return token{}, false
	}
	if len(list) > 1 {
		c.words[key] = list[1:]
	}
	return c.tokens[list[0]], true
}

// visit visits an identifier or a function name.
func (c *converter) visit(s string) Pos {
	if t, ok := c.nextToken(strings.ToLower(s)); ok {
		return t.pos()
	}
	return Pos{}
}

// fail records the first error.
func (c *converter) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

func (c *converter) unsupportedAt(p Pos, what, hint string) {
	e := Errorf(c.text, p, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: %s", what)
	if hint != "" {
		e.Hint = hint
	}
	c.fail(e)
}

// nodeName names an unsupported Vitess node for an error message.
func nodeName(n any) string {
	t := reflect.TypeOf(n)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return strings.ToUpper(strings.TrimSuffix(strings.TrimSuffix(t.Name(), "Expr"), "Func"))
}

func (c *converter) statement(tree vt.Statement) (Statement, error) {
	stmt := c.convert(tree)
	if c.err != nil {
		return nil, c.err
	}
	return stmt, nil
}

func (c *converter) convert(tree vt.Statement) Statement {
	switch n := tree.(type) {
	case vt.TableStatement:
		return c.query(n)
	case *vt.ExplainStmt:
		return c.explain(n)
	case *vt.ExplainTab:
		out := &Show{Kind: ShowColumns, Database: n.Table.Qualifier.String(), Table: n.Table.Name.String()}
		if out.Pos = c.qualified(out.Database, out.Table); n.Wild != "" {
			out.Like = c.tokens[len(c.tokens)-1].Value // the grammar keeps the quotes
		}
		return out
	case *vt.Show:
		return c.show(n)
	case *vt.Set:
		return c.setVariables(n)
	case *vt.Use:
		return &Use{Pos: c.visit(n.DBName.String()), Database: n.DBName.String()}
	case *vt.CreateTable:
		return c.createTable(n)
	case *vt.AlterTable:
		return c.alterTable(n)
	case *vt.DropTable:
		return c.dropTable(n)
	case *vt.Insert:
		return c.insert(n)
	case *vt.Delete:
		return c.deleteRows(n)
	case *vt.Update:
		return c.update(n)
	case *vt.CreateView:
		return c.createView(n)
	case *vt.AlterView:
		return c.alterView(n)
	case *vt.DropView:
		return c.dropView(n)
	}
	c.unsupportedAt(c.tokens[0].pos(), nodeName(tree), "the supported statements are SELECT, INSERT, UPDATE, DELETE, EXPLAIN, SHOW, DESCRIBE, USE, SET, PREPARE, EXECUTE, and CREATE, ALTER and DROP of tables and views")
	return nil
}

func (c *converter) explain(n *vt.ExplainStmt) Statement {
	q, ok := n.Statement.(vt.TableStatement)
	if !ok {
		c.unsupportedAt(c.tokens[0].pos(), "EXPLAIN of this statement", "SELECT can be explained")
		return nil
	}
	switch n.Type {
	case vt.EmptyType, vt.TreeType, vt.AnalyzeType, vt.TraditionalType, vt.JSONType:
	default:
		c.unsupportedAt(c.tokens[0].pos(), "this form of EXPLAIN", "EXPLAIN and EXPLAIN ANALYZE are supported")
	}
	return &Explain{Analyze: n.Type == vt.AnalyzeType, JSON: n.Type == vt.JSONType, Query: c.query(q)}
}
