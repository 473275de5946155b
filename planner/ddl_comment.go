package planner

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
)

// storeComments follows the commit of a statement, which stands whatever happens here.
func (s *execution) storeComments(stmt sqlparse.Statement) {
	if err := s.putComments(stmt); err != nil {
		s.addWarning(Warning{Code: "clause-ignored", Message: "the comments were not stored: " + err.Error()})
	}
}

// putComments merges the comments of a statement into its table's dictionary entry.
func (s *execution) putComments(stmt sqlparse.Statement) (err error) {
	var name string
	var comment *string
	var columns []sqlparse.ColumnDef
	var model tables.Entry
	switch n := stmt.(type) {
	case *sqlparse.CreateTable:
		name, comment, columns = n.Name, n.Comment, n.Columns
		if n.Like != nil {
			database := cmp.Or(n.Like.Database, s.req.CurrentDatabase())
			if from, ok := s.snap.Table(catalog.TableName(database, n.Like.Name)); ok {
				if model, err = tables.EntryOf(s.snap, from); err != nil {
					return err
				}
			}
		}
	case *sqlparse.AlterTable:
		name, comment = n.Name, n.Comment
		for _, a := range n.Actions {
			columns = append(columns, a.Column)
		}
	}
	columns = slices.DeleteFunc(slices.Clone(columns), func(c sqlparse.ColumnDef) bool { return c.Comment == nil })
	snap := s.catalog.Snapshot()
	t, ok := snap.Table(name)
	if !ok || comment == nil && len(columns) == 0 && model.IsZero() {
		return nil
	}

	entry, err := tables.EntryOf(snap, t)
	if err != nil {
		return err
	}
	entry.Comment = *cmp.Or(comment, new(cmp.Or(model.Comment, entry.Comment)))
	maps.Copy(entry.Columns, model.Columns)
	maps.DeleteFunc(entry.Columns, func(column, _ string) bool { return t.Column(column) < 0 })
	for _, c := range columns {
		if at := t.Column(c.Name); at >= 0 {
			entry.Columns[t.Columns[at].Name] = *c.Comment
		}
	}
	return tables.PutEntry(context.WithoutCancel(s.ctx), s.catalog, t, entry)
}
