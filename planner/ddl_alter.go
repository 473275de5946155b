package planner

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (d *ddlHandler) alterTable(n *sqlparse.AlterTable) (*Result, error) {
	old, _, err := d.exec.newBinder().FindTable(n.Name, n.Pos)
	if n.IfExists && errs.Is(err, errs.NotFound) {
		d.exec.addWarning(Warning{Code: "unknown-table", Message: "there is no table " + n.Name})
		return d.exec.constantResult(&logical.Values{}), nil
	}
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(d.exec.guard.CanManage(old), catalog.CheckNotSummary(old)); err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 0)
	}

	if n.Key != nil && d.hasAlteredKey(old) {
		return d.exec.constantResult(&logical.Values{}), nil
	}

	t, err := d.applyActions(old, n)
	if err != nil {
		return nil, err
	}
	if n.NoSubject && t.Cleared == old.Cleared {
		return d.exec.constantResult(&logical.Values{}), nil
	}
	if err := measure.CheckKeepsDivisor(d.exec.snap, old, &t); err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 0)
	}
	if err := d.exec.guard.Rights().Policy().CheckRedefinition(old, &t); err != nil && !d.exec.req.DespiteRules {
		return nil, d.exec.withPosition(err, n.Pos, 0)
	}

	if n.OrderBy != nil {
		res, err := d.alterOrder(old, &t)
		return res, d.exec.withPosition(err, n.Pos, 0)
	}
	var to catalog.Writer = d.catalog
	if n.Key != nil && n.Key.ApproveReused && d.exec.writer != nil {
		to = d.exec.condition.On(d.exec.writer.ApprovingReused())
	}
	res, err := d.alter(to, old, &t)
	return res, d.exec.withPosition(err, n.Pos, 0)
}

// applyActions returns the next definition. New columns have no IDs yet.
func (d *ddlHandler) applyActions(old *schema.Table, n *sqlparse.AlterTable) (schema.Table, error) {
	t := *old
	if n.Key != nil {
		err := d.applyKey(&t, n.Key, n.Pos)
		return t, err
	}
	if n.OrderBy != nil {
		err := d.applyOrder(&t, n)
		return t, err
	}
	if n.NoSubject {
		err := tables.SetNoSubject(&t)
		return t, d.exec.withPosition(err, n.Pos, 0)
	}
	if n.Subject != nil {
		if err := d.alterSubject(&t, n); err != nil {
			return t, err
		}
	}
	if n.Subject != nil || n.Protected != nil {
		err := d.alterProtection(old, &t, n)
		return t, err
	}
	if n.Reference != nil {
		t.Reference = *n.Reference
	}
	for i, a := range n.Actions {
		if t.VirtualNames {
			a.Old = catalog.StoredNameIn(&t, a.Old)
		}
		if d.alreadyMoved(&t, a) {
			continue
		}
		before := t
		t.Columns = slices.Clone(t.Columns)
		if err := d.applyAlter(&t, a); err != nil {
			return t, err
		}
		if err := d.moveCompanions(&t, &before, a, n.Actions[i+1:]); err != nil {
			return t, err
		}
	}
	d.warnOfChangedLinks(old, &t)
	return t, nil
}

func (d *ddlHandler) applyAlter(t *schema.Table, a sqlparse.AlterAction) error {
	if a.Kind == sqlparse.AddColumn {
		c, err := d.exec.storing().Declare(a.Column)
		if err != nil {
			return err
		}
		if t.Column(a.Column.Name) >= 0 {
			return d.exec.errorf(a.Column.Pos, errs.Meaning, "duplicate-column", 1060,
				"table %q already has a column %q", t.Name, a.Column.Name)
		}
		if c.Default != "" && t.ID != 0 && d.exec.snap.Totals(t.ID).Rows > 0 {
			return d.exec.errorf(a.Column.Pos, errs.Meaning, "bad-default", 1067,
				"the rows that table %q has already would be NULL in column %q, not its default", t.Name, c.Name).
				WithHint("add the column without DEFAULT, UPDATE it, and then run ALTER COLUMN ... SET DEFAULT")
		}
		t.Columns = append(t.Columns, c)
		return nil
	}

	i := t.Column(a.Old)
	if i < 0 || t.Columns[i].IsCarried() {
		return d.exec.errorf(a.OldPos, errs.Meaning, "unknown-column", 1054, "table %q has no column %q",
			t.Name, a.Old).
			Suggest(sqlparse.Nearest(a.Old, columnNames(t.WithoutCarried()))...)
	}

	switch a.Kind {
	case sqlparse.RenameColumn:
		if j := t.Column(a.Column.Name); j >= 0 && j != i {
			return d.exec.errorf(a.Column.Pos, errs.Meaning, "duplicate-column", 1060,
				"table %q already has a column %q", t.Name, a.Column.Name)
		}
		t.Columns[i].Name = a.Column.Name
	case sqlparse.DropColumn:
		return d.dropColumn(t, i, a)
	case sqlparse.ModifyColumn:
		c, err := d.exec.storing().Declare(a.Column)
		if err != nil {
			return err
		}
		if !store.Widens(t.Columns[i].Type, c.Type) {
			return d.exec.errorf(a.OldPos, errs.Meaning, "unsafe-type-change", 1235,
				"column %q is %s; its values may not fit %s", a.Old, t.Columns[i].Type, c.Type).
				WithHint("integers may grow, DECIMAL may gain digits, DATE may become TIMESTAMP, anything may " +
					"become VARCHAR")
		}
		if lists := d.exec.optOuts; lists != nil {
			if err := lists.CheckListsSurvive(d.exec.ctx, d.exec.snap, t, t.Columns[i], c.Type); err != nil {
				return err
			}
		}
		t.Columns[i].Type, t.Columns[i].ColumnTraits = c.Type, c.ColumnTraits
	case sqlparse.SetDefault:
		d.exec.storing().SetDefault(&t.Columns[i], a.Column.Default)
	}
	return nil
}

func (d *ddlHandler) dropColumn(t *schema.Table, i int, a sqlparse.AlterAction) error {
	id := t.Columns[i].ID
	used := slices.Contains(t.SortBy, id) ||
		slices.ContainsFunc(t.PartitionBy, func(p schema.Transform) bool { return p.Column == id })
	if used {
		return d.exec.errorf(a.OldPos, errs.Meaning, "column-in-use", 1235,
			"column %q is in the table's partition or sort key", a.Old)
	}
	t.Columns = slices.Delete(t.Columns, i, i+1)
	return nil
}

func columnNames(t *schema.Table) []string {
	var out []string
	for _, c := range t.Columns {
		out = append(out, c.Name)
	}
	return out
}
