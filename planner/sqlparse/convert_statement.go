package sqlparse

import (
	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/bridge"
	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// convertTree turns Vitess's tree for src into this package's.
func convertTree(src *lex.Source, tree vt.Statement, keys bridge.TableKeys) (Statement, error) {
	loc := newLocator(src)
	exprs := &exprConverter{loc: loc}
	queries := &queryConverter{loc: loc, exprs: exprs}
	exprs.subquery = queries.query
	layout := Layout{PartitionBy: keyNames(keys.PartitionBy), SortBy: keyNames(keys.SortBy)}
	c := &statementConverter{loc: loc, exprs: exprs, queries: queries, layout: layout, reference: keys.Reference}
	c.replace = keys.Replace

	stmt := c.convert(tree)
	if loc.err != nil {
		return nil, loc.err
	}
	return stmt, nil
}

func (c *statementConverter) convert(tree vt.Statement) Statement {
	switch n := tree.(type) {
	case vt.TableStatement:
		return c.queries.query(n)
	case *vt.ExplainStmt:
		return c.explain(n)
	case *vt.ExplainTab:
		out := &Show{Kind: ShowColumns, Database: n.Table.Qualifier.String(), Table: n.Table.Name.String()}
		if out.Pos = c.loc.qualified(out.Database, out.Table); n.Wild != "" {
			out.Like = c.loc.src.Tokens[len(c.loc.src.Tokens)-1].Value // the grammar keeps the quotes
		}
		return out
	case *vt.Show:
		return c.show(n)
	case *vt.Set:
		return c.setVariables(n)
	case *vt.Use:
		return &Use{Pos: c.loc.visit(n.DBName.String()), Database: n.DBName.String()}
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

	c.loc.unsupportedAt(c.loc.verbPos(), nodeName(tree), "the supported statements are SELECT, INSERT, UPDATE, "+
		"DELETE, EXPLAIN, SHOW, DESCRIBE, USE, SET, PREPARE, EXECUTE, GRANT, REVOKE, KILL, CREATE, ALTER and DROP")
	return nil
}

func (c *statementConverter) explain(n *vt.ExplainStmt) Statement {
	q, ok := n.Statement.(vt.TableStatement)
	if !ok {
		c.loc.unsupportedAt(c.loc.verbPos(), "EXPLAIN of this statement", "SELECT can be explained")
		return nil
	}
	switch n.Type {
	case vt.EmptyType, vt.TreeType, vt.AnalyzeType, vt.TraditionalType, vt.JSONType:
	default:
		c.loc.unsupportedAt(c.loc.verbPos(), "this form of EXPLAIN", "EXPLAIN and EXPLAIN ANALYZE are supported")
	}
	return &Explain{Analyze: n.Type == vt.AnalyzeType, JSON: n.Type == vt.JSONType, Query: c.queries.query(q)}
}

func keyNames(keys []bridge.TableKey) []Name {
	var names []Name
	for _, k := range keys {
		names = append(names, Name(k))
	}
	return names
}
