package sqlparse

import (
	"cmp"
	"slices"
)

// TargetResolver replaces the database and the name of a table, as written at a position, with those of the catalog.
type TargetResolver func(p Pos, database, name *string) error

// ResolveTargets calls resolve for each table or view that a statement defines, changes or sets rules for. Call it
// once. The tables that a query reads are left to the binder.
func ResolveTargets(stmt Statement, resolve TargetResolver) error {
	switch n := stmt.(type) {
	case *CreateTable:
		return resolve(n.Pos, &n.Database, &n.Name)
	case *AlterTable:
		return resolve(n.Pos, &n.Database, &n.Name)
	case *CreateView:
		return resolve(n.Pos, &n.Database, &n.Name)
	case *Insert:
		return resolve(n.Pos, &n.Database, &n.Table)
	case *Update:
		return resolve(n.Pos, &n.Database, &n.Table)
	case *Delete:
		return resolve(n.Pos, &n.Database, &n.Table)
	case *CreateFunction:
		return resolve(n.Function.Pos, &n.Function.Database, &n.Function.Name)
	case *DropFunction:
		return resolve(n.Function.Pos, &n.Function.Database, &n.Function.Name)
	case *AlterOwner:
		if n.inDatabase() {
			return resolve(n.Object.Pos, &n.Object.Database, &n.Object.Name)
		}
	case *RefreshView:
		return resolve(n.View.Pos, &n.View.Database, &n.View.Name)
	case *RefreshTable:
		return resolve(n.Table.Pos, &n.Table.Database, &n.Table.Name)
	case *Release:
		return cmp.Or(resolve(n.Table.Pos, &n.Table.Database, &n.Table.Name),
			resolve.all(n.Excluding), resolve.all(n.Only))
	case *DropTable:
		return resolve.all(n.Tables)
	case *Truncate:
		return resolve(n.Table.Pos, &n.Table.Database, &n.Table.Name)
	case *Undo:
		return resolve(n.Table.Pos, &n.Table.Database, &n.Table.Name)
	case *RenameTables:
		return cmp.Or(resolve.all(n.From), resolve.all(n.To))
	case *DropView:
		return resolve.all(n.Views)
	case *PutRule:
		if n.Mask != nil {
			return n.resolveObject(resolve, &n.Mask.Table.Name)
		}
		return n.resolveObject(resolve, &n.RowPolicy.Table.Name)
	case *Grant:
		var names []*string
		if n.Function != "" {
			names = append(names, &n.Function)
		}
		for i := range n.Privileges {
			names = append(names, &n.Privileges[i].Table)
		}
		return n.resolveObject(resolve, names...)
	}
	return nil
}

func (resolve TargetResolver) all(list []TableName) error {
	for i := range list {
		if err := resolve(list[i].Pos, &list[i].Database, &list[i].Name); err != nil {
			return err
		}
	}
	return nil
}

// resolveObject resolves what follows ON and stores its name. All tables of assay need none.
func (h *accessHead) resolveObject(resolve TargetResolver, into ...*string) error {
	t := h.on
	if t.Name == "" {
		return nil
	}
	if err := resolve(t.Pos, &t.Database, &t.Name); err != nil || t.Name == "*" {
		return err
	}

	for _, name := range into {
		*name = t.Name
	}
	if i := slices.Index(h.subjects, h.on.Name); i >= 0 {
		h.subjects[i] = t.Name
	} else {
		h.subjects = slices.Insert(h.subjects, 0, t.Name)
	}
	return nil
}
