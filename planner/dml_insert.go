package planner

import (
	"context"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func (d *dmlHandler) insert(n *sqlparse.Insert) (*Result, error) {
	t, err := d.writableTable(access.Load, n.Table, n.Pos)
	if err != nil {
		return nil, err
	}

	info := d.statementInfo()
	if done, err := d.writer.Repeated(d.exec.ctx, t.Name, &info); done != nil || err != nil {
		return d.insertResult(done, true), err
	}

	p := d.exec.storing()
	tree, next, err := p.BindInsert(n, t)
	if err != nil {
		return nil, err
	}
	if err := p.CheckStudy(next); err != nil {
		return nil, err
	}

	in := &Insertion{Table: t, Expect: t.Version, Listed: n.Query == nil, Statement: info}
	p.ProtectCopy(next)
	if tree, err = p.Store(next, tree); err != nil {
		return nil, err
	}
	if next.Traits != t.Traits || len(next.Columns) > len(t.Columns) {
		if in.Table, err = d.exec.snap.Define(next, t.Version); err != nil {
			return nil, d.exec.withPosition(err, n.Pos, 0)
		}
	}
	return d.writeRows(p.Binder, tree, in, n.Pos)
}

// writeRows runs a plan that produces a table's columns and inserts its rows.
func (d *dmlHandler) writeRows(b *bind.Binder, tree logical.Node, in *Insertion, p sqlparse.Pos) (*Result, error) {
	d.exec.doubtBareNumbers(b, tree)
	rows, res, err := d.openOrDivide(b, tree, in)
	if res != nil || err != nil {
		return res, err
	} else if in.Query != nil {
		return d.commitRows(in, p)
	}
	defer rows.close() //nolint:errcheck // already drained or failed

	first, err := rows.next(d.exec.ctx)
	if err != nil {
		return nil, err
	}
	if first == nil && in.Expect != 0 && in.Key == "" {
		return d.insertResult(&Written{Index: d.exec.snap.Index()}, false), nil
	}

	in.Rows = func(ctx context.Context) (b *batch.Batch, err error) {
		if b, first = first, nil; b == nil {
			b, err = rows.next(ctx)
		}
		if in.Expect != 0 { // a new table may copy whatever is stored
			if err := store.CheckSigns(b, in.Table); err != nil {
				return nil, err
			}
		}
		return b, err
	}
	return d.commitRows(in, p)
}

func (d *dmlHandler) commitRows(in *Insertion, p sqlparse.Pos) (*Result, error) {
	done, err := d.writer.Insert(d.exec.ctx, in)
	if err != nil {
		return nil, d.exec.withPosition(err, p, 0)
	} else if done == nil {
		return d.insertResult(&Written{Index: d.exec.snap.Index()}, false), nil
	}
	d.exec.footprint.deliveries = append(d.exec.footprint.deliveries, done.ID)
	return d.insertResult(done, false), nil
}

// insertResult builds the result of an insert, or returns nil if w is nil.
func (d *dmlHandler) insertResult(w *Written, replayed bool) *Result {
	if w == nil {
		return nil
	}
	if replayed {
		d.exec.addWarning(replayWarning())
	}

	v := &logical.Values{
		Columns: []batch.Field{{Name: "delivery_id", Type: schema.TypeVarchar}, {Name: "rows", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{idValue(w.ID), schema.IntValue(schema.TypeInt64, w.Rows)}},
	}
	res := d.exec.constantResult(v)
	d.exec.footprint.changedRows = &w.Rows
	res.CatalogIndex, res.Changed = w.Index, !replayed && !w.ID.IsZero()
	return res
}
