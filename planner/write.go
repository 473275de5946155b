package planner

import (
	"context"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Writer stores the rows of DML statements as deliveries. Each call is atomic. It must be safe for concurrent use.
type Writer interface {
	// Repeated returns the outcome of an earlier insert with the same idempotency key, or nil.
	Repeated(ctx context.Context, table string, s *Statement) (*Written, error)
	// Insert commits rows as one delivery. If Expect is 0, it also creates the table.
	Insert(ctx context.Context, in *Insertion) (*Written, error)
	// Changed returns the earlier change with the same idempotency key, or nil.
	Changed(s *Statement) (*catalog.Change, error)
	// Change replaces deliveries with their rewritten content.
	Change(ctx context.Context, a *Alteration) (*catalog.Change, error)
}

// Statement identifies the text and the author of a write.
type Statement struct {
	Text string
	By   string
	Key  string // idempotency key; may be empty
}

// Insertion is a stream of rows to add to a table.
type Insertion struct {
	Table  *schema.Table // the rows' schema, with IDs assigned
	Expect uint32        // expected table version; 0 creates the table
	Rows   func(context.Context) (*batch.Batch, error)
	Statement
}

// Written is the outcome of an insert.
type Written struct {
	ID    schema.ID // of the delivery
	Rows  int64
	Index uint64 // catalog index at which the rows become visible
}

// writableTable finds a table whose rows a statement may change.
func (s *execution) writableTable(name string, p sqlparse.Pos) (*schema.Table, bind.Access, error) {
	if v, ok := s.newBinder().FindView(name); ok {
		return nil, bind.Access{}, s.errorf(p, errs.Meaning, "view", 1288, "%q is a view and has no rows of its own", v.Name).WithHint("change the tables that its query reads")
	}
	if s.newBinder().IsSystem(name) {
		return nil, bind.Access{}, s.errorf(p, errs.Meaning, "system-table", 1288, "%q is a system table and cannot be changed", name)
	}
	t, access, err := s.newBinder().Find(name, p)
	if err != nil {
		return nil, access, err
	}
	if access.ReadOnly {
		return nil, access, s.errorf(p, errs.Denied, "read-only-table", 1142, "you may read table %q but not change it", t.Name)
	}
	if err := t.RefuseAttached("its rows cannot be changed here"); err != nil {
		return nil, access, s.withPosition(err, p, 1288)
	}
	if s.req.At != 0 {
		return nil, access, errs.New(errs.Invalid, "at-past", "at= shows the past, which cannot be changed").WithHint("leave at= out")
	}
	if s.writer == nil {
		return nil, access, noWriterError()
	}
	return t, access, nil
}

func (s *execution) statementInfo() Statement {
	return Statement{Text: s.withValuesHash(s.req.SQL), By: s.req.Principal.Name, Key: s.req.Key}
}

func (s *execution) insert(n *sqlparse.Insert) (*Result, error) {
	t, _, err := s.writableTable(n.Table, n.Pos)
	if err != nil {
		return nil, err
	}
	info := s.statementInfo()
	if done, err := s.writer.Repeated(s.ctx, t.Name, &info); done != nil || err != nil {
		return s.insertResult(done, true), err
	}
	b := s.executingBinder()
	tree, err := b.Insertion(n, t)
	if err != nil {
		s.warn(b.Warnings)
		return nil, err
	}
	return s.writeRows(b, tree, &Insertion{Table: t, Expect: t.Version, Statement: info}, n.Pos)
}

// writeRows runs a plan that produces a table's columns and inserts its rows.
func (s *execution) writeRows(b *bind.Binder, tree logical.Node, in *Insertion, p sqlparse.Pos) (*Result, error) {
	rows, res, err := s.openRows(b, tree)
	if res != nil || err != nil {
		return res, err
	}
	defer rows.close() //nolint:errcheck // already drained or failed
	first, err := rows.next(s.ctx)
	if err != nil {
		return nil, err
	}
	if first == nil && in.Expect != 0 && in.Key == "" {
		return s.insertResult(&Written{Index: s.snap.Index()}, false), nil
	}
	in.Rows = func(ctx context.Context) (b *batch.Batch, err error) {
		if b, first = first, nil; b != nil {
			return b, nil
		}
		return rows.next(ctx)
	}
	done, err := s.writer.Insert(s.ctx, in)
	if err != nil {
		return nil, s.withPosition(err, p, 0)
	}
	return s.insertResult(done, false), nil
}

// openRows starts the plan that feeds a write. A dry run returns a Result instead.
func (s *execution) openRows(b *bind.Binder, tree logical.Node) (rowSource, *Result, error) {
	if err := s.strictError(); err != nil {
		return nil, nil, err
	}
	if v, ok := tree.(*logical.Values); ok && v.Source == "" && v.Feed == nil {
		s.warn(b.Warnings)
		if s.req.DryRun {
			return nil, s.constantResult(&logical.Values{Columns: v.Columns}), nil
		}
		out := &constantRows{end: func() {}}
		if len(v.Rows) > 0 {
			out.rows = rowsBatch(v)
		}
		return out, nil, nil
	}
	s.warn(b.Warnings)
	plan, err := s.planTree(b, tree)
	if err != nil {
		return nil, nil, err
	}
	if s.req.DryRun {
		return nil, &Result{Fields: plan.Fields, Estimate: estimateOf(plan), source: &constantRows{end: s.end, done: s.planStats(plan)}}, nil
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, nil, err
	}
	r, err := s.startPlan(plan)
	if err != nil {
		return nil, nil, err
	}
	r.maxRows = 0 // max_rows limits results, not writes
	return &writeInput{r}, nil, nil
}

// writeInput is a query that feeds a write. Closing it does not end the statement.
type writeInput struct{ *queryRows }

func (p *writeInput) next(ctx context.Context) (*batch.Batch, error) {
	b, err := p.queryRows.next(ctx)
	if err == nil {
		err = p.strictError()
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (p *writeInput) close() error {
	if p.closed {
		return nil
	}
	p.closed = true
	p.freezeStats()
	return p.stream.Close()
}

// insertResult builds the result of an insert, or returns nil if w is nil.
func (s *execution) insertResult(w *Written, replayed bool) *Result {
	if w == nil {
		return nil
	}
	if replayed {
		s.warnings = append(s.warnings, replayWarning())
	}
	v := &logical.Values{
		Columns: []batch.Field{{Name: "delivery_id", Type: schema.TypeVarchar}, {Name: "rows", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{idValue(w.ID), schema.IntValue(schema.TypeInt64, w.Rows)}},
	}
	res := s.constantResult(v)
	res.CatalogIndex, res.Changed = w.Index, !replayed && !w.ID.IsZero()
	return res
}

// idValue is an id as text, NULL when there is none.
func idValue(id schema.ID) schema.Value {
	if id.IsZero() {
		return schema.NullValue(schema.TypeVarchar)
	}
	return schema.TextValue(id.String())
}

func replayWarning() Warning {
	return Warning{Code: "repeated", Message: "a statement with this key has already run; this is its result"}
}
