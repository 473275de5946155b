package mysql

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/mysql/protocol"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/sqlparse/script"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/timefmt"
)

const (
	longStatementBytes = 256 << 10              // longer ones wait for Server.planning
	flushEvery         = 500 * time.Millisecond // how long the rows of a slow query stay buffered
	maxRecentWarnings  = 20
)

var beginsWithKill = regexp.MustCompile(`(?i)^\s*kill\s`)

// runScript runs the statements of a COM_QUERY until one fails. Clients must opt in to sending several.
func (c *connection) runScript(ctx context.Context, text string) error {
	statements := []string{text}
	if c.login.Capabilities&protocol.MultiStatements != 0 {
		if several := script.Split(text, string(c.dialect())); len(several) > 1 {
			statements = several
		}
	}

	defer func() { c.moreResults = false }()
	for i, sql := range statements {
		c.moreResults = i+1 < len(statements)
		if err := c.run(ctx, &planner.Request{SQL: sql}, protocol.Text); err != nil {
			return err
		}
	}
	return nil
}

func (c *connection) use(ctx context.Context, database string) error {
	return c.run(ctx, &planner.Request{SQL: "USE " + quoteName(database)}, protocol.Text)
}

func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// run executes one statement and sends its result. The caller sends the error, even if rows went before it.
func (c *connection) run(ctx context.Context, req *planner.Request, format protocol.Format) error {
	if load, err := sqlparse.ParseLoadData(req.SQL); err != nil {
		return statementError{err, req.SQL}
	} else if load != nil {
		return c.load(ctx, load)
	}

	return c.query(ctx, req, func(res *planner.Result, account *quota.Account) error {
		c.setSession(cmp.Or(res.Session, c.session))
		if res.Changed {
			c.written = max(res.CatalogIndex, planner.AnyIndex)
		}

		first, err := res.Next(ctx)
		switch {
		case err != nil:
			return err
		case len(res.Fields) == 0 || changesRows(req.Footprint.Kind):
			c.sendOutcome(res, first)
			return nil
		}
		return c.sendRows(ctx, res, first, format, account)
	})
}

// query passes a request to the engine, within the caller's limits, and its result to respond.
func (c *connection) query(
	ctx context.Context, req *planner.Request, respond func(*planner.Result, *quota.Account) error,
) error {
	defer c.wire.Watch(func() { c.end(errClientGone()) })()
	req.Session, req.MinIndex, req.Footprint = c.session, c.written, &planner.Footprint{}
	req.DefaultDialect = c.userDialect
	req.Connection, req.Conditions = c.process, c.conditions
	req.HidesWarnings, req.RecentWarnings = true, c.recentWarnings

	start := time.Now()
	res, account, err := c.start(ctx, req)

	var stats planner.Stats
	attrs := []any{"kind", req.Footprint.Kind}
	if err == nil {
		defer res.Close()
		c.written = 0 // the node has caught up
		transferred, before := res.Transfer(), c.wire.Written()
		err = respond(res, account)
		transferred(c.wire.Written()-before, err)
		stats = res.Stats()
		attrs = append(attrs, "query", res.QueryID.String(), "rows", stats.RowsReturned)
	}

	c.cfg.Shared.ObserveQuery(stats, err)
	if c.log(ctx, "statement", start, err, attrs...); err != nil {
		return statementError{err, req.SQL}
	}
	return nil
}

func (c *connection) start(ctx context.Context, req *planner.Request) (*planner.Result, *quota.Account, error) {
	var slot *quota.Reservation
	account, err := c.admit(ctx)
	if beginsWithKill.MatchString(req.SQL) { // a user at the limit of concurrent queries must be able to stop one
		account = &quota.Account{}
	}
	if err == nil {
		slot, err = account.Reserve()
	}
	if err != nil { // the engine audits only what reaches it
		c.cfg.Auth.AuditLog().RecordRepeating(ctx, audit.Entry{Action: "statement"}, err)
		return nil, nil, err
	}

	if size := int64(len(req.SQL)); size > longStatementBytes {
		if c.planning.Acquire(ctx, size) != nil {
			slot.Release()
			return nil, nil, context.Cause(ctx)
		}
		defer c.planning.Release(size)
	}
	res, err := slot.Query(ctx, c.cfg.Engine, req)
	return res, account, err
}

func changesRows(kind string) bool {
	return kind == "insert" || kind == "update" || kind == "delete" || kind == "create table" ||
		kind == "create temporary table"
}

// sendOutcome answers a statement that returns no rows in MySQL. The row that HTTP returns becomes the info text.
func (c *connection) sendOutcome(res *planner.Result, row *batch.Batch) {
	var affected int64
	var info []string
	for i, f := range res.Fields {
		switch {
		case row == nil || row.Cols[i].IsNull(0):
		case f.Name == "rows":
			affected = row.Cols[i].Int64(0)
		default:
			info = append(info, fmt.Sprintf("%s: %s", f.Name, row.Cols[i].Value(0)))
		}
	}
	c.wire.OK(affected, strings.Join(info, "  "), c.finalStatus(res))
}

func (c *connection) sendRows(
	ctx context.Context, res *planner.Result, b *batch.Batch, format protocol.Format, account *quota.Account,
) (err error) {
	rows := c.wire.NewRowWriter(res.Fields, format, timefmt.NewZone(res.Zone))
	c.wire.BeginResult(res.Fields, protocol.Status{Flags: c.status().Flags}, originsOf(res)...)

	for first, flushed := true, time.Now(); b != nil; first = false {
		if err := c.cfg.Auth.Revoked(ctx, auth.IdentityFrom(ctx)); err != nil {
			return err
		}
		if err := account.Send(int64(rows.Encode(b))); err != nil {
			if first {
				account.RefundRows()
			}
			return err
		}
		if err = rows.Send(); err == nil && time.Since(flushed) > flushEvery {
			flushed, err = time.Now(), c.wire.Flush()
		}
		if err != nil {
			return errClientGone()
		}
		if b, err = res.Next(ctx); err != nil {
			return err
		}
	}

	if rows.Lossy {
		const message = "characters that latin1 lacks were sent as ?; connect with utf8mb4"
		res.Warnings = append(res.Warnings, planner.Warning{Message: message, MySQL: 1300})
	}
	c.wire.EOF(c.finalStatus(res))
	return nil
}

func originsOf(res *planner.Result) (list []protocol.Origin) {
	for _, o := range res.Origins {
		list = append(list, protocol.Origin(o))
	}
	return list
}

// finalStatus keeps the warnings of a finished statement for SHOW WARNINGS.
func (c *connection) finalStatus(res *planner.Result) protocol.Status {
	if res.ListsConditions {
		return protocol.Status{Flags: c.status().Flags}
	}
	c.conditions = nil
	for _, w := range res.Warnings {
		level := "Warning"
		if w.Code == planner.CodeNoEffect {
			level = "Note"
		} else {
			c.rememberWarning(w)
		}
		c.addCondition(level, w.MySQL, w.Message)
	}
	return c.status()
}

// rememberWarning keeps a warning for SHOW RECENT WARNINGS. One that repeats does not push the others out.
func (c *connection) rememberWarning(w planner.Warning) {
	isSame := func(old planner.RecentWarning) bool { return old.Message == w.Message }
	list := slices.DeleteFunc(c.recentWarnings, isSame)
	list = append(list, planner.RecentWarning{At: time.Now(), Code: w.Code, Message: w.Message})
	c.recentWarnings = list[max(0, len(list)-maxRecentWarnings):]
}

func (c *connection) addCondition(level string, errno int, message string) {
	c.conditions = append(c.conditions, planner.Condition{Level: level, Code: cmp.Or(errno, 1105), Message: message})
}

func (c *connection) zone() *timefmt.Zone {
	return timefmt.NewZone(planner.SessionZone(c.session, c.cfg.Catalog.Snapshot()))
}

func errClientGone() error { return errs.New(errs.Canceled, "query-canceled", "the client went away") }
