package planner

import (
	"math/rand/v2"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// createFrom runs CREATE TABLE ... AS SELECT. One catalog command commits both the table and its rows.
func (d *ddlHandler) createFrom(n *sqlparse.CreateTable, t schema.Table) (*Result, error) {
	if d.dml.writer == nil {
		return nil, noWriterError()
	}

	b := d.exec.executingBinder()
	tree, columns, err := b.BindStored(n.Query, func(query logical.Node) (*bind.Destination, error) {
		columns, err := d.columnsOf(n, &t, query.Fields())
		return &bind.Destination{Table: &t, Columns: columns, MayAdd: true}, err
	})
	if err != nil {
		d.exec.warn(b.Warnings)
		return nil, err
	}

	if err := d.applyLayout(n, &t); err != nil {
		return nil, err
	}

	def, err := d.exec.snap.Define(&t, 0)
	if err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1050)
	}

	// A concurrent CREATE TABLE would claim the next ID and waste the rows written under it.
	def.ID += 1 + rand.Uint32N(1<<12)
	d.exec.protectCopy(def)
	if tree, err = b.ProjectOntoTable(tree, def, columns, n.Pos); err != nil {
		return nil, err
	}
	return d.dml.writeRows(b, tree, &Insertion{Table: def, Statement: d.dml.statementInfo()}, n.Pos)
}

// applyLayout sets a new table's partitioning and sort key. Both refer to column IDs, so it assigns those first.
func (d *ddlHandler) applyLayout(n *sqlparse.CreateTable, t *schema.Table) error {
	if len(n.PartitionBy)+len(n.SortBy) == 0 {
		return nil
	}

	for i := range t.Columns {
		t.Columns[i].ID = uint32(i) + 1
	}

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

// columnsOf adds the query's columns to the declared ones and returns the table ordinal of each. A declared column
// keeps its declared type.
func (d *ddlHandler) columnsOf(n *sqlparse.CreateTable, t *schema.Table, fields []batch.Field) ([]int, error) {
	out := make([]int, len(fields))
	seen := map[int]bool{}
	for i, f := range fields {
		at := t.Column(f.Name)
		if at < 0 {
			if f.Type.Kind == schema.Null {
				f.Type = schema.TypeVarchar
			}
			at = len(t.Columns)
			t.Columns = append(t.Columns, schema.Column{Name: f.Name, Type: f.Type})
		}
		if seen[at] {
			return nil, d.exec.errorf(n.Pos, errs.Meaning, "duplicate-column", 1060,
				"the query returns two columns named %q", f.Name).WithHint("give them distinct names: ... AS name")
		}

		if schema.ValidateName("column", f.Name) != nil {
			return nil, d.exec.errorf(n.Pos, errs.Meaning, "bad-name", 1166, "column %d of the query, %s, needs a name",
				i+1, f.Name).WithHint("write ... AS name")
		}
		seen[at], out[i] = true, at
	}
	return out, nil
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
	if t, ok := d.exec.snap.Table(n.Name); ok {
		if done, err := d.replayCreate(n, t); done != nil || err != nil {
			return done, err
		}
		if !n.IfNotExists {
			return nil, d.exec.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "table %q already exists", t.Name)
		}
		d.exec.addWarning(Warning{
			Code:    "table-exists",
			Message: "table " + t.Name + " already exists and was not changed",
		})
		return d.exec.constantResult(&logical.Values{}), nil
	}

	t, err := tables.New(n.Name)
	if err != nil {
		return nil, d.exec.withPosition(err, n.Pos, 1050)
	}

	t.Database = n.Database
	for _, c := range n.Columns {
		typ, err := d.columnType(c)
		if err != nil {
			return nil, err
		}
		t.Columns = append(t.Columns, schema.Column{Name: c.Name, Type: typ})
	}

	t.Reference = n.Reference
	d.warnIgnored(n.Ignored)
	if n.Query != nil {
		return d.createFrom(n, t)
	}
	if err := d.applyLayout(n, &t); err != nil {
		return nil, err
	}
	res, err := d.propose(&catalog.PutTable{Table: t, At: d.exec.now().UnixMicro()})
	return res, d.exec.withPosition(err, n.Pos, 1050)
}
