package sqlparse

import (
	"cmp"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *statementConverter) show(n *vt.Show) Statement {
	out := &Show{}
	switch s := n.Internal.(type) {
	case *vt.ShowCreate:
		out.Database = s.Op.Qualifier.String()
		if s.Command == vt.CreateTbl {
			out.Kind, out.Table = ShowCreateTable, s.Op.Name.String()
			out.Pos = c.loc.qualified(s.Op.Qualifier.String(), out.Table)
			return out
		}
		if s.Command == vt.CreateDb {
			return &Show{Pos: c.loc.visit(s.Op.Name.String()), Kind: ShowCreateDatabase, Database: s.Op.Name.String()}
		}
		if s.Command == vt.CreateV {
			out.Kind, out.Table = ShowCreateView, s.Op.Name.String()
			out.Pos = c.loc.qualified(s.Op.Qualifier.String(), out.Table)
			return out
		}
	case *vt.ShowBasic:
		kinds := map[vt.ShowCommandType]ShowKind{
			vt.Table:           ShowTables,
			vt.Column:          ShowColumns,
			vt.Database:        ShowDatabases,
			vt.Keyspace:        ShowDatabases,
			vt.VariableGlobal:  ShowVariables,
			vt.VariableSession: ShowVariables,
			vt.Warnings:        ShowWarnings,
			vt.Function:        ShowFunctions,
			vt.Index:           ShowIndexes,
			vt.TableStatus:     ShowTableStatus,
		}
		kind, ok := kinds[s.Command]
		if out.Topic = showFixed(s.Command); out.Topic != "" {
			kind, ok = ShowFixed, true
		}
		if !ok {
			break
		}
		out.Kind = kind
		out.Full = s.Full
		out.Table = s.Tbl.Name.String()
		out.Global = s.Command == vt.VariableGlobal
		out.Database = cmp.Or(s.DbName.String(), s.Tbl.Qualifier.String())
		if name := cmp.Or(out.Table, out.Database); name != "" {
			out.Pos = c.loc.visit(name)
		}
		if s.Filter != nil {
			out.Like = s.Filter.Like
			if s.Filter.Filter != nil {
				out.Where = c.exprs.expr(s.Filter.Filter)
			}
		}
		return out
	}

	c.loc.unsupportedAt(c.loc.verbPos(), "this form of SHOW",
		"SHOW TABLES, COLUMNS, CREATE TABLE, DATABASES, VARIABLES, WARNINGS, FUNCTION STATUS and TABLE STATUS are "+
			"supported")
	return nil
}

// showFixed names the forms of SHOW whose result does not depend on any table.
func showFixed(c vt.ShowCommandType) string {
	switch c {
	case vt.Charset:
		return "charset"
	case vt.Collation:
		return "collation"
	case vt.Engines:
		return "engines"
	case vt.Plugins:
		return "plugins"
	case vt.Privilege:
		return "privileges"
	case vt.Procedure:
		return "procedures"
	case vt.StatusGlobal, vt.StatusSession:
		return "status"
	case vt.Trigger:
		return "triggers"
	case vt.OpenTable:
		return "open tables"
	}
	return ""
}
