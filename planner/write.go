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

// Writer makes deliveries of the rows that statements give. Each call is atomic. It must be safe for concurrent use.
type Writer interface {
	// Repeated returns what the statement with this key did to a table, nil when there was none.
	Repeated(ctx context.Context, table string, s *Statement) (*Written, error)
	// Insert brings rows into force as one delivery, and with Expect 0 the table as well.
	Insert(ctx context.Context, in *Insertion) (*Written, error)
	// Changed returns the change that the statement with this key made before.
	Changed(s *Statement) (*catalog.Change, error)
	// Change puts deliveries as they are after a statement in place of what they were.
	Change(ctx context.Context, a *Alteration) (*catalog.Change, error)
}

// Statement is who changes rows by which words.
type Statement struct {
	Text string
	By   string
	Key  string // who sends it again means the same change; "" means nothing
}

// Insertion is rows on their way into a table.
type Insertion struct {
	Table  *schema.Table // the definition that the rows have, complete with ids
	Expect uint32        // the version of the table that must still be there; 0: it is made with the rows
	Rows   func(context.Context) (*batch.Batch, error)
	Statement
}

// Written is what a change came to.
type Written struct {
	ID    schema.ID // of the delivery
	Rows  int64
	Index uint64 // of the catalog, from which on it is seen
}

// writable finds a table whose rows a statement may change.
func (s *session) writable(name string, p sqlparse.Pos) (*schema.Table, bind.Access, error) {
	if v, ok := s.binder().FindView(name); ok {
		return nil, bind.Access{}, s.errorf(p, errs.Meaning, "view", 1288, "%q is a view and has no rows of its own", v.Name).WithHint("change the tables that its query reads")
	}
	if s.binder().IsSystem(name) {
		return nil, bind.Access{}, s.errorf(p, errs.Meaning, "system-table", 1288, "%q is a system table and cannot be changed", name)
	}
	t, access, err := s.binder().Find(name, p)
	if err != nil {
		return nil, access, err
	}
	if access.ReadOnly {
		return nil, access, s.errorf(p, errs.Denied, "read-only-table", 1142, "you may read table %q and not change it", t.Name)
	}
	if err := t.RefuseAttached("its rows cannot be changed here"); err != nil {
		return nil, access, s.placed(err, p, 1288)
	}
	if s.req.At != 0 {
		return nil, access, errs.New(errs.Invalid, "at-past", "at= shows the past, which cannot be changed").WithHint("leave at= out")
	}
	if s.writer == nil {
		return nil, access, noWriter()
	}
	return t, access, nil
}

func (s *session) words() Statement {
	return Statement{Text: s.signed(s.req.SQL), By: s.req.Principal.Name, Key: s.req.Key}
}

// insert is INSERT.
func (s *session) insert(n *sqlparse.Insert) (*Result, error) {
	t, _, err := s.writable(n.Table, n.Pos)
	if err != nil {
		return nil, err
	}
	words := s.words()
	if done, err := s.writer.Repeated(s.ctx, t.Name, &words); done != nil || err != nil {
		return s.written(done, true), err
	}
	b := s.runner()
	tree, err := b.Insertion(n, t)
	if err != nil {
		s.warn(b.Warnings)
		return nil, err
	}
	return s.deliver(b, tree, &Insertion{Table: t, Expect: t.Version, Statement: words}, n.Pos)
}

// deliver runs a plan whose columns are a table's and has its rows written.
func (s *session) deliver(b *bind.Binder, tree logical.Node, in *Insertion, p sqlparse.Pos) (*Result, error) {
	rows, res, err := s.rowsOf(b, tree)
	if res != nil || err != nil {
		return res, err
	}
	defer rows.close() //nolint:errcheck // all rows have come by then, or there is an error already
	first, err := rows.next(s.ctx)
	if err != nil {
		return nil, err
	}
	if first == nil && in.Expect != 0 && in.Key == "" {
		return s.written(&Written{Index: s.snap.Index()}, false), nil
	}
	in.Rows = func(ctx context.Context) (b *batch.Batch, err error) {
		if b, first = first, nil; b != nil {
			return b, nil
		}
		return rows.next(ctx)
	}
	done, err := s.writer.Insert(s.ctx, in)
	if err != nil {
		return nil, s.placed(err, p, 0)
	}
	return s.written(done, false), nil
}

// rowsOf starts a plan; with a dry run it gives the answer to that.
func (s *session) rowsOf(b *bind.Binder, tree logical.Node) (rows, *Result, error) {
	if err := s.strictError(); err != nil {
		return nil, nil, err
	}
	if v, ok := tree.(*logical.Values); ok && v.Source == "" && v.Feed == nil {
		s.warn(b.Warnings)
		if s.req.DryRun {
			return nil, s.constant(&logical.Values{Columns: v.Columns}), nil
		}
		out := &fixed{end: func() {}}
		if len(v.Rows) > 0 {
			out.rows = rowsBatch(v)
		}
		return out, nil, nil
	}
	s.warn(b.Warnings)
	plan, err := s.cut(b, tree)
	if err != nil {
		return nil, nil, err
	}
	if s.req.DryRun {
		return nil, &Result{Fields: plan.Fields, Estimate: estimate(plan), run: &fixed{end: s.end, done: s.planned(plan)}}, nil
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, nil, err
	}
	r, err := s.start(plan)
	if err != nil {
		return nil, nil, err
	}
	r.maxRows = 0 // that is for answers
	return &piped{r}, nil, nil
}

// piped is a query whose rows go on into a change: its end is not that of the statement.
type piped struct{ *streaming }

func (p *piped) next(ctx context.Context) (*batch.Batch, error) {
	b, err := p.streaming.next(ctx)
	if err == nil {
		err = p.strictError()
	}
	if err != nil {
		return nil, err
	}
	return b, nil
}

func (p *piped) close() error {
	if p.closed {
		return nil
	}
	p.closed = true
	p.finish()
	return p.stream.Close()
}

// written answers with what a change came to.
func (s *session) written(w *Written, again bool) *Result {
	if w == nil {
		return nil
	}
	if again {
		s.warnings = append(s.warnings, repeated())
	}
	v := &logical.Values{
		Columns: []batch.Field{{Name: "delivery_id", Type: schema.TypeVarchar}, {Name: "rows", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{idValue(w.ID), schema.IntValue(schema.TypeInt64, w.Rows)}},
	}
	res := s.constant(v)
	res.CatalogIndex, res.Changed = w.Index, !again && !w.ID.IsZero()
	return res
}

// idValue is an id as text, NULL when there is none.
func idValue(id schema.ID) schema.Value {
	if id.IsZero() {
		return schema.NullValue(schema.TypeVarchar)
	}
	return schema.TextValue(id.String())
}

func repeated() Warning {
	return Warning{Code: "repeated", Message: "the statement with this key was done before; this is what it did"}
}
