package mysql

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/assaydb/assay/http/mysql/infile"
	"github.com/assaydb/assay/http/mysql/protocol"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/errs"
)

// load runs LOAD DATA LOCAL INFILE as an upload.
func (c *connection) load(ctx context.Context, stmt *sqlparse.LoadData) error {
	principal, _ := access.PrincipalFrom(ctx)
	principal.ActiveRoles = c.session.ActiveRoles()
	ctx = access.WithPrincipal(ctx, principal)

	start := time.Now()
	receipt, err := c.receive(ctx, stmt)
	if c.process.TemporaryTable(stmt.Table) != nil {
		if c.log(ctx, "load", start, err); err == nil {
			c.sendTemporaryReceipt(receipt)
		}
		return err
	}

	c.cfg.Shared.ObserveLoad(receipt, err)
	if err == nil && receipt.Duplicate && receipt.AllDeleted() {
		err = errRowsDeleted(receipt)
	}
	c.log(ctx, "load", start, err)
	if err != nil {
		return err
	}

	if !receipt.Rehearsal {
		c.written, c.session = max(c.written, receipt.CatalogIndex, planner.AnyIndex), c.session.AfterWrite()
	}
	c.sendReceipt(receipt)
	return nil
}

// errRowsDeleted is an error because tools that empty a table and load it again do not read warnings.
func errRowsDeleted(r *ingest.Receipt) error {
	hint := "to load it anew, add SET @force = 1, @mode = 'append' to the statement, or empty the table with TRUNCATE"
	if r.Amends != nil {
		hint = "to restore them, run: assay delivery revert " + r.DeliveryID.String()
	}
	return errs.New(errs.Conflict, "rows-deleted",
		"nothing was loaded: this file is a duplicate of delivery %s, whose rows were all deleted", r.DeliveryID).
		WithHint("%s", hint)
}

func (c *connection) receive(ctx context.Context, stmt *sqlparse.LoadData) (*ingest.Receipt, error) {
	caller := permit.New(c.cfg.Auth.Store().Rights(ctx), c.cfg.Catalog.Snapshot())
	req, err := c.checkLoad(ctx, stmt)
	if err == nil && c.process.TemporaryTable(req.Table) != nil {
		return c.receiveTemporary(ctx, stmt, req)
	}
	if err == nil {
		err = caller.Load(req.Table, req.Source, req.Amends)
	}
	if err != nil { // the loader audits only what reaches it
		c.cfg.Auth.AuditLog().RecordRepeating(ctx, audit.Entry{Action: "load", Tables: []string{stmt.Table}}, err)
		return nil, err
	}

	file := c.wire.RequestFile(stmt.File)
	defer c.skipRest(file)
	body := c.cfg.Shared.Loads().Receive(ctx, req.Table, http.MaxBytesReader(nil, io.NopCloser(file), c.cfg.MaxUpload))
	defer body.Close()

	table, _ := caller.Table(req.Table) // nil if the load creates it
	if err := infile.Attach(req, stmt, table, body); err != nil {
		return nil, err
	}
	return c.cfg.Loader.Load(ctx, req)
}

// skipRest reads what is left of a refused file, because clients send it all before they listen.
func (c *connection) skipRest(file io.Reader) {
	if _, err := io.CopyN(io.Discard, file, c.cfg.MaxUpload); err == nil {
		c.end(nil)
	}
}

// checkLoad refuses what it can before the file is sent.
func (c *connection) checkLoad(ctx context.Context, stmt *sqlparse.LoadData) (*ingest.Request, error) {
	switch _, err := c.admit(ctx); {
	case err != nil:
		return nil, err
	case c.login.Capabilities&protocol.LocalFiles == 0:
		return nil, newError(errs.Meaning, "local-infile-disabled", 3948, "the client does not allow it").
			WithHint("use --local-infile or the driver's equivalent")
	}

	rights := c.cfg.Auth.Store().Rights(ctx)
	name, err := planner.LoadTarget(rights, c.cfg.Catalog.Snapshot(), c.session.Database(), stmt)
	stmt.Table = name // also for the audit log
	if err != nil {
		return nil, err
	}
	if c.session.ReadOnly() && c.process.TemporaryTable(name) == nil {
		return nil, newError(errs.Meaning, "read-only-transaction", 1792, "LOAD DATA changes a table")
	}
	return infile.Request(stmt, planner.ZoneOfLoad(c.session, c.cfg.Catalog.Snapshot()))
}

// sendReceipt reports the rows that became visible as affected, and everything else as warnings.
func (c *connection) sendReceipt(r *ingest.Receipt) {
	c.conditions = nil
	affected := r.Accepted
	if r.Duplicate || r.Rehearsal || r.State == receipt.StateHeld {
		affected = 0
		c.addCondition("Warning", 0, strings.TrimSuffix(report.Summary(r)+"; "+r.HeldFor, "; "))
	}

	c.addRejects(r, "see assay.rejects for delivery "+r.DeliveryID.String())

	records := r.Accepted + r.Rejected
	info := fmt.Sprintf("Records: %d  Deleted: 0  Skipped: %d  Warnings: %d  Delivery: %s",
		records, records-affected, len(c.conditions), r.DeliveryID)
	if r.Replaced != nil {
		info += fmt.Sprintf("  Replaced: %s", r.Replaced)
	}
	c.wire.OK(affected, info, c.status())
}

// addRejects adds the warnings of a load, and first its rejected lines. rest says where those beyond the first are.
func (c *connection) addRejects(r *ingest.Receipt, rest string) {
	for _, record := range r.FirstRejects {
		c.addCondition("Warning", 1366, "Rejected "+record.String())
	}
	if r.Rejected > int64(len(r.FirstRejects)) {
		c.addCondition("Warning", 1366, fmt.Sprintf("Rejected %d records in all; %s", r.Rejected, rest))
	}
	for _, warning := range r.Warnings {
		c.addCondition("Warning", 0, warning)
	}
}
