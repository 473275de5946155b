package planner_test

import (
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/errs"
)

// conversation sends statements one after another, each with the session that the last one left.
type conversation struct {
	*testing.T
	engine  *planner.Engine
	session *sessions.State
}

func (c *conversation) ask(sql string) (string, error) {
	c.Helper()
	rows, res, err := texts(c.Context(), c.engine, &planner.Request{SQL: sql, Session: c.session})
	if err == nil && res.Session != nil {
		c.session = res.Session
	}
	return joined(rows), err
}

func (c *conversation) must(sql string) string {
	c.Helper()
	out, err := c.ask(sql)
	if err != nil {
		c.Fatalf("%s: %v", sql, err)
	}
	return out
}

// TestReadOnlySession: a request that may only read keeps variables and statements, and runs none that writes.
func TestReadOnlySession(t *testing.T) {
	n := newNode(t, false)
	loadResults(t, n)
	req := &planner.Request{ReadOnly: true}
	for _, step := range []struct{ sql, code string }{
		{"SET @a = 1", ""},
		{"PREPARE gone FROM 'DROP TABLE results'", ""},
		{"EXECUTE gone", "read-only"},
		{"EXECUTE IMMEDIATE 'DROP TABLE results'", "read-only"},
		{"DEALLOCATE PREPARE gone", ""},
		{"EXECUTE gone", "unknown-statement"},
	} {
		req.SQL = step.sql
		_, res, err := texts(t.Context(), n.engine, req)
		if got := errs.As(err); (got == nil) != (step.code == "") || got != nil && got.Code != step.code {
			t.Errorf("%s: %v", step.sql, err)
		}
		if err == nil && res.Session != nil {
			req.Session = res.Session
		}
	}
}

// max_execution_time ends queries, and the request's own timeout overrides it.
func TestSessionLimit(t *testing.T) {
	n := newNode(t, false)
	c := &conversation{T: t, engine: n.engine}
	c.must("SET max_execution_time = 1")
	const long = "WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 5000) SELECT " +
		"COUNT(*) FROM r"
	_, err := c.ask(long)
	want(t, err, errs.Timeout, "query-timeout")
	if !strings.Contains(err.Error(), "max_execution_time") {
		t.Error(err)
	}

	if _, _, err := texts(t.Context(), n.engine, &planner.Request{
		SQL: "SELECT 1", Session: c.session, Timeout: time.Minute,
	}); err != nil {
		t.Error(err)
	}

	c.must("SET max_execution_time = DEFAULT")
	if c.session.Settings["max_execution_time"].I != 0 {
		t.Errorf("%+v", c.session)
	}
}

// A change that overflows the session is refused and leaves it intact.
func TestFullSession(t *testing.T) {
	c := &conversation{T: t, engine: newNode(t, false).engine}
	c.must("SET @a = 'kept'")
	_, err := c.ask("SET @b = REPEAT('x', 20000)")
	want(t, err, errs.Limit, "session-too-large")
	if got := c.must("SELECT @a, @b IS NULL"); got != "kept|true" {
		t.Error(got)
	}
}
