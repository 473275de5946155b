package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/planner/temporary"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// temporaryHandler runs the statements that change temporary tables. They commit nothing to the catalog, so unlike
// other writes they wait neither for a quorum nor for a disk.
type temporaryHandler struct {
	exec   *execution
	tables *temporaryTables // nil without a connection
}

// runTemporary runs a statement whose targets are resolved. It returns neither a result nor an error if the statement
// is not about temporary tables.
func (s *execution) runTemporary(stmt sqlparse.Statement) (*Result, error) {
	run := (&temporaryHandler{s, s.temporaryTables()}).route(stmt)
	if run == nil {
		return nil, nil
	}
	if err := s.checkSafeUpdate(stmt); err != nil {
		return nil, err
	}
	if err := s.readTransactionSnapshot(); err != nil {
		return nil, err
	}
	return run()
}

func (h *temporaryHandler) route(stmt sqlparse.Statement) func() (*Result, error) {
	find := h.exec.findTemporary
	switch n := stmt.(type) {
	case *sqlparse.CreateTable:
		if n.Temporary {
			return func() (*Result, error) { return h.create(n) }
		}
	case *sqlparse.DropTable:
		if !n.Release && h.drops(n) {
			return func() (*Result, error) { return h.drop(n) }
		}
	case *sqlparse.RenameTables:
		if h.anyOf(n.From) {
			return func() (*Result, error) { return h.rename(n) }
		}
	case *sqlparse.AlterTable:
		if t := find(n.Database, n.Name); t != nil {
			return func() (*Result, error) { return h.alter(t, n) }
		}
	case *sqlparse.Truncate:
		if t := find(n.Table.Database, n.Table.Name); t != nil {
			return func() (*Result, error) { return h.truncate(t) }
		}
	case *sqlparse.Insert:
		if t := find(n.Database, n.Table); t != nil {
			return func() (*Result, error) { return h.insert(t, n) }
		}
	case *sqlparse.Delete:
		if t := find(n.Database, n.Table); t != nil {
			return func() (*Result, error) { return h.mutate(t, newDML(h.exec).deletion(n)) }
		}
	case *sqlparse.Update:
		if t := find(n.Database, n.Table); t != nil {
			return func() (*Result, error) { return h.mutate(t, newDML(h.exec).update(n)) }
		}
	}
	return nil
}

func (h *temporaryHandler) insert(t *temporaryTable, n *sqlparse.Insert) (*Result, error) {
	p := h.exec.storing()
	tree, def, err := p.BindInsert(n, t.Def)
	if err != nil {
		return nil, err
	}

	next := *t
	next.Def = def
	p.Temporary = true
	if tree, err = p.Store(next.Def, tree); err != nil {
		return nil, err
	}
	return h.write(p.Binder, tree, next, temporaryWrite{undoable: true})
}

// mutate rewrites the whole table from one query.
func (h *temporaryHandler) mutate(t *temporaryTable, m *mutation) (*Result, error) {
	m.setTable(t.Def)
	m.isTemporary = true
	if err := m.bindAssignments(); err != nil {
		return nil, err
	}
	if err := m.traceSubqueries(); err != nil {
		return nil, err
	}

	// A deletion changes as many rows as go missing, so it needs no count.
	affected := func(left int64) int64 { return t.Rows.Len() - left }
	if m.kind == "update" {
		matching, res, err := h.countMatching(m)
		if res != nil || err != nil {
			return res, err
		}
		affected = func(int64) int64 { return matching }
	}

	b := h.exec.executingBinder()
	b.MayHold = nil // copying a column does not use its values
	tree, err := m.bindRemaining(b)
	if err != nil {
		return nil, err
	}
	if m.kind == "update" {
		b.Warnings = nil // bindAssignments has reported them
	}
	next := temporaryTable{Def: store.NumberColumns(m.next), Counter: t.Counter, Basis: t.Basis}
	return h.write(b, tree, next, temporaryWrite{undoable: true, affected: affected})
}

func (h *temporaryHandler) countMatching(m *mutation) (int64, *Result, error) {
	p, b := m.name.Pos, h.exec.executingBinder()
	tree, err := b.Bind(&sqlparse.Select{
		Pos: p, From: []sqlparse.TableExpr{&m.name}, Where: m.where,
		Items: []sqlparse.SelectItem{{Pos: p, Expr: &sqlparse.Call{Pos: p, Name: "count", Star: true}}},
	})
	if err != nil {
		return 0, nil, err
	}

	b.Warnings = nil
	rows, res, err := m.dml.openRows(b, tree)
	if res != nil || err != nil {
		return 0, res, err
	}
	defer rows.close() //nolint:errcheck // the only row is read
	count, err := rows.next(h.exec.ctx)
	if count == nil {
		return 0, nil, err
	}
	return count.Compact().Cols[0].Int64(0), nil, nil
}

// temporaryWrite says what the rows of a plan are to a table.
type temporaryWrite struct {
	undoable bool                   // by ROLLBACK
	affected func(rows int64) int64 // if the rows replace the table's own: how many changed; nil for new rows
}

// write adds the rows of a plan to next, and makes that the current version. tree may be nil.
func (h *temporaryHandler) write(
	b *bind.Binder, tree logical.Node, next temporaryTable, w temporaryWrite,
) (*Result, error) {
	s := h.exec
	s.footprint.Subjects = []string{"temporary " + next.Def.Name}
	rows := rowSource(&constantRows{end: func() {}})
	if tree != nil {
		if s.footprint.hidesRows {
			tree = withFixedOrder(tree) // the table keeps the order, and shows it
		}
		var res *Result
		var err error
		if rows, res, err = newDML(s).openRows(b, tree); res != nil || err != nil {
			return res, err
		}
	}
	defer rows.close() //nolint:errcheck // already drained or failed
	if s.req.DryRun {
		return s.constantResult(&logical.Values{}), nil
	}

	edit := h.tables.Edit(next)
	defer edit.Close()
	add := func(rows *batch.Batch) error {
		if err := store.CheckSigns(rows, next.Def); err != nil && w.undoable { // a new table may copy what is stored
			return err
		}
		return edit.Insert(rows)
	}
	if w.affected != nil {
		add = edit.Append
	}
	for {
		rows, err := rows.next(s.ctx)
		if rows != nil {
			err = add(rows)
		}
		if err != nil {
			return nil, err
		}
		if rows == nil {
			return h.save(edit, edit.Rows.Len()-next.Rows.Len(), w)
		}
	}
}

func (h *temporaryHandler) save(edit *temporary.Edit[rowBasis], rows int64, w temporaryWrite) (*Result, error) {
	s, undoable := h.exec, w.undoable && h.exec.session.Transactional()
	if undoable && !s.session.InTransaction() {
		if _, err := s.saveSettings(inTransaction(s.session)); err != nil {
			return nil, err
		}
	}
	edit.Basis = s.extendBasis(edit.Basis)
	if err := edit.Save(undoable); err != nil {
		return nil, err
	}

	if w.affected != nil {
		rows = w.affected(rows)
	}
	s.footprint.changedRows = &rows
	return s.constantResult(&logical.Values{
		Columns: []batch.Field{{Name: "rows", Type: schema.TypeInt64}}, Rows: [][]schema.Value{{intValue(rows)}},
	}), nil
}

// inTransaction opens a transaction, as the first write does without autocommit.
func inTransaction(session *sessions.State) *sessions.State {
	next := session.Clone()
	next.Begin(session.Snapshot())
	return next
}

// TemporaryTable returns the definition of the connection's temporary table with a name of the catalog, or nil.
func (c *Connection) TemporaryTable(name string) *schema.Table {
	if t := c.temporary.Get(name); t != nil {
		return t.Def
	}
	return nil
}

// LoadTemporary inserts the batches that read gives to insert into a table that TemporaryTable has found: all of them,
// or none if read fails. It returns the session from then on.
func (c *Connection) LoadTemporary(
	session *sessions.State, name string, read func(insert func(*batch.Batch) error) error,
) (*sessions.State, error) {
	if !session.InTransaction() {
		c.temporary.Commit()
	}
	edit := c.temporary.Edit(*c.temporary.Get(name))
	defer edit.Close()
	if err := read(edit.Insert); err != nil {
		return session, err
	}

	if err := edit.Save(session.Transactional()); err != nil || !session.Transactional() {
		return session, err
	}
	return inTransaction(session), nil
}

// DropTemporaryTables drops all of them, as a reset of the connection does.
func (c *Connection) DropTemporaryTables() { c.temporary.Clear() }

// TemporaryBytes returns the memory that temporary tables take.
func (e *Engine) TemporaryBytes() int64 { return e.temporary.Bytes() }
