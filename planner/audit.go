package planner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/batch"
)

// trail writes the audit entries of one statement. A change is logged before it is made. A query is logged while it
// runs, and its first batch waits for that. A nil trail logs nothing.
type trail struct {
	exec   *execution
	entry  audit.Entry
	action *audit.Action // nil unless the statement reads data or changes something
	read   *audit.Action // action, if the statement's rows must wait for it
	copies bool          // the statement stores a query's rows, and is logged once that is planned
}

// beforeReservation queues the entry of a query that is fully planned, so that it shares the reservation's commit.
func (t *trail) beforeReservation() {
	if t != nil && !t.copies && t.readsUnlogged() {
		t.describe(true)
		t.read = t.exec.audit.Enqueue(t.exec.ctx, t.entry)
		t.action = t.read
	}
}

func (t *trail) readsUnlogged() bool {
	f := t.exec.footprint
	return t.action == nil && len(f.trees) > 0 && slices.ContainsFunc(f.Tables, holdsData)
}

// beforeChange logs a statement that is about to change something.
func (t *trail) beforeChange(stmt sqlparse.Statement) error {
	if t == nil {
		return nil
	}
	switch n := stmt.(type) {
	case *sqlparse.Insert:
		t.copies = n.Query != nil
	case *sqlparse.CreateTable:
		t.copies = n.Query != nil
	}
	if t.copies {
		return nil
	}
	t.describe(false)
	t.action = t.exec.audit.Begin(t.exec.ctx, t.entry)

	switch stmt.(type) {
	case *sqlparse.DropDatabase: // it removes data
	case sqlparse.AccessChange, *sqlparse.Kill:
		t.action.WaitBriefly(t.exec.ctx)
		return nil
	}
	return t.action.Wait(t.exec.ctx)
}

// beforeCopy logs a statement that is about to store the rows of its plan. Its first entry thus says whose rows those
// are, even if a crash loses the second.
func (t *trail) beforeCopy() error {
	if t == nil || !t.copies || t.action != nil {
		return nil
	}
	t.describe(true)
	t.action = t.exec.audit.Begin(t.exec.ctx, t.entry)
	return t.action.Wait(t.exec.ctx)
}

// follow logs a statement that was accepted or failed, and returns what the caller may see of it.
func (t *trail) follow(ctx context.Context, res *Result, err error) (*Result, error) {
	if t == nil {
		return res, err
	}
	if t.read == nil {
		t.describe(err == nil)
	}
	if t.readsUnlogged() {
		t.read = t.exec.audit.Begin(ctx, t.entry)
		t.action = t.read
	}

	if err != nil {
		err = cmp.Or(t.read.Wait(ctx), err) // the message may quote a value
		t.end(0, 0, access.ConcealIf(t.exec.footprint.conceals(err), err))
		return nil, err
	}

	_, computed := res.source.(*constantRows)
	res.audited = &auditedRows{rowSource: res.source, trail: t, read: t.read}
	res.source = res.audited
	if computed { // SELECT INTO returns its values in the session, without a call of Next
		if err := res.AwaitAudit(ctx); err != nil {
			return nil, cmp.Or(err, res.Close())
		}
	}
	return res, nil
}

// holdsData is false for the system tables that operators need during an outage.
func holdsData(table string) bool {
	name, isSystem := strings.CutPrefix(table, system.Database+".")
	return !isSystem || name != system.Nodes && name != system.Metrics && name != system.Queries
}

func (t *trail) describe(bound bool) {
	f := t.exec.footprint
	t.entry = audit.Entry{
		ID: t.exec.id.String(), Policy: f.PolicyVersion, Action: cmp.Or(f.Kind, "statement"),
		Object: cmp.Or(strings.Join(f.Subjects, ","), t.exec.req.StoredAs), Tables: f.Tables, Detail: t.text(bound),
		Reads: t.reads(), AsOf: t.asOf(),
	}

	if f.Kind != "" {
		t.entry.Detail = t.exec.req.auditedFilters(t.exec.audit.Literals()) + t.entry.Detail
	}
	if owner := t.exec.req.Owner; owner != "" {
		t.entry.Detail = fmt.Sprintf("owner=%.130q %s", owner, t.entry.Detail)
	}
	if req := t.exec.req; req.Endpoint != "" || req.Caller != nil {
		t.entry.User, t.entry.Object = t.exec.caller().Name, "endpoint "+req.Endpoint
	}
	ids, more := f.Deliveries(audit.MaxListed)
	for _, id := range ids {
		t.entry.Deliveries = append(t.entry.Deliveries, id.String())
	}
	if more {
		t.entry.Deliveries = append(t.entry.Deliveries, audit.More)
	}
}

// text returns what may be stored of the statement. Until it is bound, a name may be a value that lacks its quotes. A
// session statement never keeps its literals, because a variable may become a password.
func (t *trail) text(bound bool) string {
	s := t.exec
	kind, text := s.footprint.Kind, sqlparse.Redact(s.req.SQL)
	switch {
	case kind == "" || s.secret:
		return ""
	case kind == "session":
		bound = false
	case s.audit.Literals() && !s.sessionChanged:
		return text
	}

	return sqlparse.Shape(text, s.options, func(name string) bool {
		_, isTable := s.snap.Table(name)
		isLabel := s.needs.IsAlias(name) && !s.isSafeName(name, text) // as in SUM(patient = 'P1042') AS P1042
		return isTable || bound && !isLabel
	})
}

func (t *trail) end(rows, bytes int64, err error) {
	e := t.entry
	e.Rows, e.Bytes = rows, bytes
	if changed := t.exec.footprint.changedRows; changed != nil {
		e.Rows = *changed
	}
	t.exec.audit.Record(t.exec.ctx, e, err)
}

// auditedRows holds rows back until the statement is logged, and logs the outcome when it is closed.
type auditedRows struct {
	rowSource
	trail    *trail
	read     *audit.Action
	rows     int64
	err      error
	reported bool
}

func (a *auditedRows) next(ctx context.Context) (*batch.Batch, error) {
	if a.err != nil {
		return nil, a.err
	}
	b, err := a.rowSource.next(ctx)
	if a.err = cmp.Or(a.read.Wait(ctx), err); a.err != nil || b == nil {
		return nil, a.err
	}
	a.rows += int64(b.NumSelected())
	return b, nil
}

// fail records why the result was ended. a may be nil.
func (a *auditedRows) fail(err error) {
	if a != nil {
		a.err = err
	}
}

func (a *auditedRows) close() error {
	if !a.reported {
		a.reported = true
		a.trail.end(a.rows, 0, a.err)
	}
	return a.rowSource.close()
}

// AwaitAudit returns once the statement is in the audit log. Only a caller that sends rows from a cache needs it,
// because Next waits too.
func (r *Result) AwaitAudit(ctx context.Context) error {
	a := r.audited
	if a == nil {
		return nil
	}
	a.err = cmp.Or(a.err, a.read.Wait(ctx))
	return a.err
}

// Transfer postpones the statement's last audit entry, which Close would write, until done is called with the number
// of bytes sent and the error that ended the transfer, if any.
func (r *Result) Transfer() (done func(bytes int64, err error)) {
	a := r.audited
	if a == nil {
		return func(int64, error) {}
	}
	a.reported = true
	return func(bytes int64, err error) { a.trail.end(a.rows, bytes, cmp.Or(a.err, err)) }
}
