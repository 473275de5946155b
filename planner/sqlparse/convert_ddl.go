package sqlparse

import (
	"strconv"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *statementConverter) createTable(n *vt.CreateTable) Statement {
	out := &CreateTable{Name: n.Table.Name.String(), IfNotExists: n.IfNotExists, Layout: c.layout}
	out.Database = n.Table.Qualifier.String()
	out.Pos = c.loc.qualified(out.Database, out.Name)
	switch {
	case c.replace && n.IfNotExists:
		c.loc.unsupportedAt(out.Pos, "OR REPLACE together with IF NOT EXISTS", "leave one of them out")
	case n.IgnoreOrReplace != vt.NoIgnoreOrReplace:
		c.loc.unsupportedAt(out.Pos, "IGNORE and REPLACE before a query", "remove the duplicates in the query")
	case n.OptLike != nil:
		like := n.OptLike.LikeTable
		out.Like = &TableName{Database: like.Qualifier.String(), Name: like.Name.String()}
		out.Like.Pos = c.loc.qualified(out.Like.Database, out.Like.Name)
	case n.TableSpec == nil && n.Select == nil:
		c.loc.unsupportedAt(out.Pos, "CREATE TABLE without columns", "PUT /v1/tables/TABLE/load infers them")
	}

	if c.loc.err != nil {
		return nil
	}
	c.temporary = n.Temp
	out.Reference, out.Replace, out.Temporary = c.reference != nil, c.replace, n.Temp
	if n.TableSpec != nil {
		for _, col := range n.TableSpec.Columns {
			if o := col.Type.Options; o != nil && o.KeyOpt == vt.ColKeyPrimary && !n.Temp {
				c.primaryKey(out, col.Name.String())
				o.KeyOpt = vt.ColKeyNone
			}
			out.Columns = append(out.Columns, c.columnDef(col, &out.Ignored))
		}
		c.tableClauses(n.TableSpec, out)
	}
	if n.Select != nil {
		out.Query = c.queries.query(n.Select)
	}
	return out
}

// tableClauses refuses or ignores each clause after the column list.
func (c *statementConverter) tableClauses(spec *vt.TableSpec, out *CreateTable) {
	for _, index := range spec.Indexes {
		switch unique := index.Info.Type == vt.IndexTypePrimary || index.Info.Type == vt.IndexTypeUnique; {
		case !unique:
			out.Ignored = append(out.Ignored, "INDEX")
		case c.temporary:
			out.Ignored = append(out.Ignored, "PRIMARY KEY and UNIQUE (duplicates are accepted)")
		case index.Info.Type == vt.IndexTypePrimary:
			c.primaryKey(out, c.indexColumns(index)...)
		default:
			c.loc.unsupportedAt(c.loc.visit("key"), "UNIQUE", "a table has one key, its PRIMARY KEY")
		}
	}
	if len(spec.Constraints) > 0 {
		c.loc.unsupportedAt(out.Pos, "constraints", "")
	}
	if spec.PartitionOption != nil {
		c.loc.unsupportedAt(c.loc.visit("partition"), "this form of PARTITION BY",
			"write PARTITION BY (column, month(column), bucket(16, column))")
	}

	for _, o := range spec.Options {
		if isComment(o) {
			out.Comment = &o.Value.Val
			continue
		}
		if o.String == "utf8mb4" || o.String == "utf8mb4_bin" {
			continue // true of every table
		}
		if strings.EqualFold(o.Name, "COLLATE") {
			out.Collation = collationName(o.String)
			continue
		}
		out.Ignored = append(out.Ignored, strings.ToUpper(o.Name))
	}
}

func isComment(o *vt.TableOption) bool { return strings.EqualFold(o.Name, "comment") && o.Value != nil }

func (c *statementConverter) columnDef(n *vt.ColumnDefinition, ignored *[]string) ColumnDef {
	out := ColumnDef{Pos: c.loc.visit(n.Name.String()), Name: n.Name.String(), Type: columnType(n.Type)}
	o := n.Type.Options
	if o == nil {
		return out
	}
	if o.KeyOpt != 0 && !c.temporary {
		c.loc.unsupportedAt(out.Pos, "this key on a column", "use ALTER TABLE ... ADD PRIMARY KEY (...)")
	}
	if o.As != nil || o.Reference != nil {
		c.loc.unsupportedAt(out.Pos, "generated columns, AUTO_INCREMENT and references", "")
	}
	if out.AutoIncrement = o.Autoincrement; o.Autoincrement && !c.temporary {
		c.loc.unsupportedAt(out.Pos, "AUTO_INCREMENT in a stored table",
			"number the rows with ROW_NUMBER() OVER (ORDER BY ...), or use a temporary table")
	}

	ignoreIf := func(on bool, what string) {
		if on {
			*ignored = append(*ignored, what+" of column "+n.Name.String())
		}
	}
	ignoreIf(o.KeyOpt != 0, "the key (duplicates are accepted)")
	ignoreIf(o.Null != nil && !*o.Null, "NOT NULL")
	ignoreIf(o.OnUpdate != nil, "ON UPDATE")
	if o.Comment != nil {
		out.Comment = &o.Comment.Val
	}
	out.Default, out.Collation = c.defaultText(o.Default), collationName(o.Collate)
	return out
}

func collationName(written string) string { return strings.ToLower(strings.Trim(written, "'\"`")) }

// defaultText returns the SQL of a column's default, or "" for NULL.
func (c *statementConverter) defaultText(e vt.Expr) string {
	switch e.(type) {
	case nil, *vt.NullVal:
		return ""
	case *vt.Literal, vt.BoolVal, *vt.CurTimeFuncExpr:
		return vt.String(e)
	case *vt.FuncExpr, *vt.BinaryExpr:
		if c.loc.src.IsAthena() {
			c.loc.unsupportedAt(c.loc.visit("default"), "a computed DEFAULT in Athena's dialect", "use dialect=mysql")
		}
	}
	return "(" + vt.String(e) + ")"
}

func (c *statementConverter) alterDefault(n *vt.AlterColumn) AlterAction {
	name := n.Column.Name.String()
	column := ColumnDef{Pos: c.loc.visit(name), Name: name, Default: c.defaultText(n.DefaultVal)}
	if n.Invisible != nil {
		c.loc.unsupportedAt(column.Pos, "invisible columns", "")
	}
	return AlterAction{Kind: SetDefault, Old: name, OldPos: column.Pos, Column: column}
}

func columnType(t *vt.ColumnType) string {
	s := strings.ToUpper(t.Type)
	if t.Length != nil {
		s += "(" + strconv.Itoa(*t.Length)
		if t.Scale != nil {
			s += "," + strconv.Itoa(*t.Scale)
		}
		s += ")"
	}
	if t.Unsigned {
		s += " UNSIGNED"
	}
	return s
}

func (c *statementConverter) alterTable(n *vt.AlterTable) Statement {
	out := &AlterTable{Name: n.Table.Name.String()}
	out.Database = n.Table.Qualifier.String()
	out.Pos = c.loc.qualified(out.Database, out.Name)
	var ignored []string
	for _, o := range n.AlterOptions {
		if options, ok := o.(vt.TableOptions); ok && len(options) == 1 && isComment(options[0]) {
			out.Comment = &options[0].Value.Val
			continue
		}
		switch o := o.(type) {
		case *vt.AddColumns:
			if o.First || o.After != nil {
				c.loc.unsupportedAt(out.Pos, "FIRST and AFTER", "new columns come last")
			}
			for _, col := range o.Columns {
				out.Actions = append(out.Actions, AlterAction{Kind: AddColumn, Column: c.columnDef(col, &ignored)})
			}
		case *vt.ModifyColumn:
			def := c.columnDef(o.NewColDefinition, &ignored)
			out.Actions = append(out.Actions, AlterAction{
				Kind:   ModifyColumn,
				Old:    def.Name,
				OldPos: def.Pos,
				Column: def,
			})
		case *vt.RenameColumn:
			a := AlterAction{
				Kind:   RenameColumn,
				Old:    o.OldName.Name.String(),
				OldPos: c.loc.visit(o.OldName.Name.String()),
			}
			a.Column = ColumnDef{Pos: c.loc.visit(o.NewName.Name.String()), Name: o.NewName.Name.String()}
			out.Actions = append(out.Actions, a)
		case *vt.AlterColumn:
			out.Actions = append(out.Actions, c.alterDefault(o))
		case *vt.DropColumn:
			out.Actions = append(out.Actions, AlterAction{
				Kind:   DropColumn,
				Old:    o.Name.Name.String(),
				OldPos: c.loc.visit(o.Name.Name.String()),
			})
		default:
			c.loc.unsupportedAt(out.Pos, "this form of ALTER TABLE",
				"ADD COLUMN, MODIFY COLUMN, RENAME COLUMN and DROP COLUMN are supported")
		}
	}

	out.Reference = c.reference
	if len(out.Actions) == 0 && out.Reference == nil && out.Comment == nil {
		c.loc.unsupportedAt(out.Pos, "this form of ALTER TABLE",
			"ADD COLUMN, MODIFY COLUMN, RENAME COLUMN and DROP COLUMN are supported")
	}
	return out
}

func (c *statementConverter) dropTable(n *vt.DropTable) Statement {
	out := &DropTable{IfExists: n.IfExists, Temporary: n.Temp}
	for _, t := range n.FromTables {
		p := c.loc.qualified(t.Qualifier.String(), t.Name.String())
		out.Tables = append(out.Tables, TableName{Pos: p, Database: t.Qualifier.String(), Name: t.Name.String()})
	}
	return out
}
