package planner

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// dmlHandler runs INSERT, UPDATE and DELETE as queries whose rows go to a Writer.
type dmlHandler struct {
	exec   *execution
	writer Writer // nil if this node does not accept writes
}

func newDML(s *execution) *dmlHandler { return &dmlHandler{exec: s, writer: s.writer} }

// writableTable finds a table whose rows a statement may change.
func (d *dmlHandler) writableTable(right access.Right, name string, p sqlparse.Pos) (*schema.Table, error) {
	if v, ok := d.exec.newBinder().FindView(name); ok {
		return nil, d.exec.errorf(p, errs.Meaning, "view", 1288,
			"%q is a view and has no rows of its own", v.Name).WithHint("change the tables that its query reads")
	}
	if d.exec.newBinder().IsSystem(name) {
		return nil, d.exec.errorf(p, errs.Meaning, "system-table", 1288,
			"%q is a system table and cannot be changed", name)
	}

	t, _, err := d.exec.newBinder().FindTable(name, p)
	if err != nil {
		return nil, err
	}
	if err := d.exec.guard.CanChangeRows(right, t); err != nil {
		return nil, d.exec.withPosition(err, p, 0)
	}
	if err := cmp.Or(t.CheckNotAttached("its rows cannot be changed here"), catalog.CheckNotSummary(t)); err != nil {
		return nil, d.exec.withPosition(err, p, 1288)
	}

	if d.exec.req.readsPast() {
		return nil, errs.New(errs.Invalid, "at-past", "at= shows the past, which cannot be changed").
			WithHint("leave at= out")
	}
	if d.writer == nil {
		return nil, noWriterError()
	}
	return t, nil
}

func (d *dmlHandler) statementInfo() Statement {
	d.exec.footprint.storesRows = true
	text := sqlparse.WithDialect(d.exec.req.SQL, d.exec.req.Dialect) // it says where the literals end
	return Statement{Text: d.withValuesHash(text), By: d.exec.principal.Name, Key: d.exec.req.Key}
}

// withValuesHash prefixes text with a hash of its parameters and the session values it uses. Reusing an idempotency key
// with other values then counts as a different statement.
func (d *dmlHandler) withValuesHash(text string) string {
	var b []byte
	for _, name := range d.exec.needs.Variables {
		b = expr.AppendValue(b, d.exec.session.Variables[name])
	}
	for _, v := range d.exec.using {
		b = expr.AppendValue(b, v)
	}
	b = appendParameters(b, d.exec.req)
	if len(b) == 0 || d.exec.req.Key == "" {
		return text
	}
	sum := sha256.Sum256(b)
	return "/* values " + hex.EncodeToString(sum[:8]) + " */ " + text
}

// appendParameters appends what else gives a statement its meaning, if anything. The key goes with it, so that readers
// of the hash cannot try out patient numbers.
func appendParameters(b []byte, req *Request) []byte {
	start := len(b)
	for _, name := range slices.Sorted(maps.Keys(req.Params)) {
		switch v := req.Params[name].(type) {
		case schema.Value: // from USING, which is hashed already
		case time.Time:
			b = fmt.Appendf(b, "%q time %d;", name, v.UnixMicro())
		default:
			b = fmt.Appendf(b, "%q %#v;", name, v)
		}
	}
	if req.Zone != "" && req.Zone != "UTC" {
		b = fmt.Appendf(b, "zone %q;", req.Zone)
	}
	if database := req.CurrentDatabase(); database != schema.DefaultDatabase {
		b = fmt.Appendf(b, "database %q;", database)
	}
	if req.AnsiQuotes && strings.Contains(req.SQL, `"`) {
		b = append(b, "ansi quotes;"...)
	}

	if len(b) == start {
		return b
	}
	return append(b, req.Key...)
}

// openRows starts the plan that feeds a write. A dry run returns a Result instead.
func (d *dmlHandler) openRows(b *bind.Binder, tree logical.Node) (rowSource, *Result, error) {
	return d.openOrDivide(b, tree, nil)
}

// openOrDivide is openRows that may set the Query of an insertion instead.
func (d *dmlHandler) openOrDivide(b *bind.Binder, tree logical.Node, into *Insertion) (rowSource, *Result, error) {
	if err := cmp.Or(d.exec.strictError(), d.exec.refuseMistakes(b.Warnings...), d.exec.checkJobTables()); err != nil {
		return nil, nil, err
	}
	if v, ok := tree.(*logical.Values); ok && v.Source == "" && v.Feed == nil {
		d.exec.warn(b.Warnings)
		if err := d.exec.trail.beforeCopy(); err != nil {
			return nil, nil, err
		}
		if d.exec.req.DryRun {
			return nil, d.exec.constantResult(&logical.Values{Columns: v.Columns}), nil
		}
		out := &constantRows{end: func() {}}
		if len(v.Rows) > 0 {
			out.rows = rowsBatch(v)
		}
		return out, nil, nil
	}

	d.exec.warn(b.Warnings)
	plan, err := d.exec.planTree(b, tree)
	if err == nil {
		err = d.exec.trail.beforeCopy()
	}
	if err != nil {
		return nil, nil, err
	}
	if d.exec.req.DryRun {
		return nil, &Result{
			Fields:   plan.Fields,
			Estimate: estimateOf(plan).plus(d.exec.meter.earlier),
			source:   &constantRows{end: d.exec.end, done: d.exec.planStats(plan)},
		}, nil
	}
	if into != nil {
		if into.Query = d.exec.divide(plan, into); into.Query != nil {
			return nil, nil, d.exec.charge(plan)
		}
	}

	rows, err := d.exec.startInput(plan)
	return rows, nil, err
}

// writeInput is a query that feeds a write. Closing it does not end the statement.
type writeInput struct{ *queryRows }

func (p *writeInput) next(ctx context.Context) (*batch.Batch, error) {
	b, err := p.queryRows.next(ctx)
	if err == nil || isMistake(err) { // MySQL's strict mode has no way out, so its error comes first
		err = cmp.Or(p.strictError(), err)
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

func replayWarning() Warning {
	return Warning{Code: "repeated", Message: "a statement with this key has already run; this is its result"}
}
