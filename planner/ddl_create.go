package planner

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// createFrom runs CREATE TABLE ... AS SELECT, and any CREATE OR REPLACE TABLE that finds an old table. One catalog
// command commits the table and its rows and drops the old one, so the query may read that, and leaves it if it fails.
func (d *ddlHandler) createFrom(n *sqlparse.CreateTable, t schema.Table, old *schema.Table) (_ *Result, err error) {
	if d.dml.writer == nil {
		return nil, noWriterError()
	}

	p := d.exec.storing()
	tree, columns, err := d.bindContent(p, n, &t)
	if err != nil {
		return nil, err
	}

	def, err := d.exec.snap.DefineReplacement(&t) // createTable has checked the name
	if err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1050)
	}
	if err := p.CheckStudy(def); err != nil {
		return nil, err
	}
	def.ID = tableid.Spread(d.exec.snap)
	d.exec.keepTableID(def)
	if !rebuildsProtected(p, old, def, tree) && !p.ProtectCopy(def) && old != nil && old.Private {
		def.Private, def.Owner = true, old.Owner
	}

	in := &Insertion{Table: def, Statement: d.dml.statementInfo()}
	if old != nil {
		in.Replaces = d.inheritSettings(n, old, def, tree, columns)
	}
	if tree, err = p.Store(def, tree); err != nil {
		return nil, err
	}
	if err := d.protectNew(n, def); err != nil {
		return nil, err
	}
	return d.dml.writeRows(p.Binder, tree, in, n.Pos)
}

// bindContent completes the definition of a new table and plans its rows, which are none without a query. ordinals
// places the query's columns in t.
func (d *ddlHandler) bindContent(
	p *store.Path, n *sqlparse.CreateTable, t *schema.Table,
) (rows logical.Node, ordinals []int, err error) {
	if n.Query == nil {
		rows, err = p.Binder.ProjectOntoTable(&logical.Values{}, store.WithoutTraits(t), nil, n.Pos)
	} else {
		rows, ordinals, err = p.BindNew(store.Source{Query: n.Query, Pos: n.Pos, Collation: n.Collation}, t)
	}
	if err != nil {
		return nil, nil, err
	}
	return rows, ordinals, d.applyLayout(n, t)
}

// applyLayout sets a new table's keys and subject. They refer to column IDs, so it assigns those first.
func (d *ddlHandler) applyLayout(n *sqlparse.CreateTable, t *schema.Table) error {
	*t = *store.NumberColumns(t)
	if err := d.applyKey(t, &n.Key, n.Pos); err != nil {
		return err
	}
	if n.Subject != nil {
		if err := tables.SetSubject(t, tables.Subject(*n.Subject), true); err != nil {
			return d.exec.withPosition(err, n.Pos, 0)
		}
	}
	if len(n.PartitionBy)+len(n.SortBy) == 0 {
		return nil
	}

	t.PartitionBy, t.SortBy = nil, nil // those of LIKE
	for _, p := range n.PartitionBy {
		if err := tables.AddPartitionKey(t, p.Name); err != nil {
			return d.exec.withPosition(err, p.Pos, 1054)
		}
	}

	for _, c := range n.SortBy {
		i, err := d.exec.newBinder().TableColumn(t, c)
		if err != nil {
			return err
		}
		t.SortBy = append(t.SortBy, t.Columns[i].ID)
	}
	return nil
}

// replayCreate returns the earlier result if a request with the same idempotency key created t.
func (d *ddlHandler) replayCreate(n *sqlparse.CreateTable, t *schema.Table) (*Result, error) {
	if n.Query == nil || d.dml.writer == nil || d.exec.req.Key == "" {
		return nil, nil
	}
	if _, _, err := d.exec.newBinder().FindTable(t.Name, n.Pos); err != nil {
		return nil, nil //nolint:nilerr // not visible to this principal; the caller reports that it exists
	}
	info := d.dml.statementInfo()
	done, err := d.dml.writer.Repeated(d.exec.ctx, t.Name, &info)
	return d.dml.insertResult(done, true), err
}

func (d *ddlHandler) createTable(n *sqlparse.CreateTable) (*Result, error) {
	d.exec.footprint.addName(n.Name)
	if v, ok := d.exec.snap.View(n.Name); ok {
		return nil, d.exec.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "%q already exists as a view", v.Name)
	}
	old, exists := d.exec.snap.Table(n.Name)
	if exists {
		if done, err := d.replayCreate(n, old); done != nil || err != nil {
			return done, err
		}
		if !n.Replace || !d.exec.guard.Access(old).Visible {
			return d.alreadyExists(n, old.Name)
		}
		if err := d.checkReplace(old); err != nil {
			return nil, d.exec.withPosition(err, n.Pos, 0)
		}
	}

	t, err := d.declare(n)
	if err != nil {
		return nil, err
	}
	if exists {
		return d.exec.namingBroken(d.createFrom(n, t, old))
	}
	if n.Query != nil {
		return d.createFrom(n, t, nil)
	}
	if err := d.applyLayout(n, &t); err != nil {
		return nil, err
	}
	if err := d.protectNew(n, &t); err != nil {
		return nil, err
	}
	res, err := d.propose(&catalog.PutTable{Table: t, At: d.exec.now().UnixMicro()})
	return res, d.exec.withPosition(err, n.Pos, 1050)
}

func (d *ddlHandler) alreadyExists(n *sqlparse.CreateTable, name string) (*Result, error) {
	if !n.IfNotExists {
		return nil, d.exec.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "table %q already exists", name)
	}
	d.exec.addWarning(Warning{Code: "table-exists", Message: "table " + name + " already exists and was not changed"})
	return d.exec.constantResult(&logical.Values{}), nil
}

// checkReplace checks, and warns of, what DROP TABLE would do to the old table.
func (d *ddlHandler) checkReplace(old *schema.Table) error {
	s := d.exec
	err := cmp.Or(s.guard.CanManage(old), s.guard.Rights().CanOn(access.Load, old), catalog.CheckNotSummary(old),
		old.CheckNotAttached("it must be dropped before a table can take its name"))
	if err != nil {
		return err
	}

	d.warnOfDroppedList(old)
	if s.guard.Rights().Policy().IsGranted(old) {
		s.addWarning(Warning{Code: "grants-ended", Message: "the grants on " + old.Name + " end with the old table; " +
			"TRUNCATE and INSERT would keep them"})
	}
	return nil
}

// declare returns a new table with the columns that the statement lists or copies, but without those of its query.
func (d *ddlHandler) declare(n *sqlparse.CreateTable) (schema.Table, error) {
	t, err := tables.New(n.Name)
	if err != nil {
		return t, d.exec.withPosition(err, n.Pos, 1050)
	}
	t.Database, t.Reference = n.Database, n.Reference
	d.warnIgnored(n.Ignored)
	if n.Like != nil {
		err := d.copyDefinition(&t, n.Like)
		storeVirtualNames(&t)
		return t, err
	}

	t.Columns, err = d.exec.storing().DeclareAll(n)
	return t, err
}

// copyDefinition gives t the columns and layout of another table, as far as the principal sees them.
func (d *ddlHandler) copyDefinition(t *schema.Table, like *sqlparse.TableName) (err error) {
	s := d.exec
	database := cmp.Or(like.Database, s.req.CurrentDatabase())
	var from *schema.Table
	if temp := s.findTemporary(catalog.DatabaseKey(database), catalog.TableName(database, like.Name)); temp != nil {
		from = catalog.Shown(temp.Def)
	} else if from, err = s.newBinder().Describe(like); err != nil {
		return err
	}

	t.Columns = slices.Clone(from.Columns)
	if !from.IsAttached() && !catalog.IsComputed(from) {
		t.PartitionBy, t.SortBy, t.Codec = from.PartitionBy, from.SortBy, from.Codec
		t.Key = from.Key
		t.Policy, t.Reference = from.Policy, t.Reference || from.Reference
	}
	t.Cleared = from.Cleared
	if subject := tables.SubjectOf(from); subject != nil {
		return tables.SetSubject(t, *subject, true)
	}
	return nil
}

// storeVirtualNames renames columns such as _source to their stored names. SQL still has the former.
func storeVirtualNames(t *schema.Table) {
	names := columnNames(t)
	for i, c := range t.Columns {
		if stored := catalog.StoredNameAmong(c.Name, names); stored != c.Name {
			t.Columns[i].Name, t.VirtualNames = stored, true
		}
	}
}
