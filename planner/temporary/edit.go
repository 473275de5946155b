package temporary

import (
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Edit builds the next version of a table. Only one may be open at a time, and it must be closed.
type Edit[B any] struct {
	Table[B]
	tables   *Tables[B]
	reserved int64 // of the pool, with what it shares with the current version
}

// Edit starts from t, which is a new table or a changed copy of a current one.
func (ts *Tables[B]) Edit(t Table[B]) *Edit[B] {
	e := &Edit[B]{Table: t, tables: ts}
	if old := ts.Get(t.Def.Name); old != nil {
		e.reserved = t.Rows.sharedBytes(&old.Rows)
	}
	return e
}

// Insert is Append for new rows. It numbers those that have NULL or 0 in an AUTO_INCREMENT column.
func (e *Edit[B]) Insert(b *batch.Batch) error { return e.add(b, e.Def.ColumnByID(e.Counter.Column)) }

// Append copies the selected rows of a batch that has the table's columns.
func (e *Edit[B]) Append(b *batch.Batch) error { return e.add(b, -1) }

func (e *Edit[B]) add(b *batch.Batch, numbered int) error {
	if len(b.Cols) != len(e.Def.Columns) {
		return errs.New(errs.Internal, "bug", "BUG: %d columns for a temporary table of %d",
			len(b.Cols), len(e.Def.Columns))
	}

	b = b.Compact()
	for i := range b.Len {
		row := make([]schema.Value, len(b.Cols))
		for k, column := range b.Cols {
			row[k] = column.Value(i)
			row[k].Type = e.Def.Columns[k].Type
		}
		if numbered >= 0 {
			if err := e.Counter.number(&row[numbered]); err != nil {
				return err
			}
		}
		e.Rows.append(row, e.Def.Columns)
	}
	return e.reserve()
}

func (c *Counter) number(v *schema.Value) error {
	if v.Null || v.I == 0 {
		if c.Last >= c.Max {
			e := errs.New(errs.Meaning, "out-of-range", "AUTO_INCREMENT has reached the largest value of %s", v.Type)
			e.MySQL = 1264
			return e
		}
		v.Null, v.I = false, c.Last+1
	}
	c.Last = max(c.Last, v.I)
	return nil
}

func (e *Edit[B]) reserve() error {
	more := e.bytes() - e.reserved
	if more <= 0 {
		return nil
	}
	if err := e.tables.pool.add(e.tables.owner, more); err != nil {
		return err
	}
	e.reserved += more
	e.tables.charged += more
	return nil
}

// Save makes the version current. If undoable, Rollback restores the one from before the transaction.
func (e *Edit[B]) Save(undoable bool) error {
	ts, name := e.tables, strings.ToLower(e.Def.Name)
	old := ts.current[name]
	if old == nil && len(ts.current) >= MaxTables {
		return errFull("a connection may have %d temporary tables", MaxTables).
			WithHint("drop those that you no longer need")
	}
	if err := e.reserve(); err != nil {
		return err
	}

	switch _, saved := ts.undo[name]; {
	case !undoable:
		delete(ts.undo, name)
	case !saved && old != nil:
		ts.undo[name] = old
	}
	ts.current[name] = new(e.Table)
	return nil
}

// Close returns the memory of whichever version is not kept.
func (e *Edit[B]) Close() { e.tables.settle() }
