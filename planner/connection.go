package planner

import (
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Connection is a client that stays connected between statements. SHOW PROCESSLIST lists it and KILL reaches it. Its
// fields must not change after Connect.
type Connection struct {
	ID            uint32
	Principal     access.Principal
	Host, Program string

	Interrupt func() // cancels the current command, if any
	Close     func()

	activity atomic.Pointer[activity]
}

type activity struct {
	command string
	since   time.Time
}

// SetCommand records what the connection does from now on, such as "Query" or "Sleep".
func (c *Connection) SetCommand(command string) { c.activity.Store(&activity{command, time.Now()}) }

// Condition is an error, warning or note of a connection's previous statement.
type Condition struct {
	Level   string // "Error", "Warning" or "Note"
	Code    int
	Message string
}

// NewConnectionID returns a random ID. With a counter, a KILL that a load balancer sends to the wrong node would hit
// another connection.
func NewConnectionID() uint32 { return 1 + rand.Uint32N(math.MaxInt32) }

// Connect registers a connection until disconnect is called.
func (e *Engine) Connect(c *Connection) (disconnect func()) {
	c.SetCommand("Sleep")
	r := e.queries
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connections[c] = struct{}{}

	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.connections, c)
	}
}

// visibleConnections lists the connections to this node that the principal may see and end.
func (h accessHandler) visibleConnections() []*Connection {
	r := h.exec.queries
	r.mu.Lock()
	list := slices.SortedFunc(maps.Keys(r.connections), func(a, b *Connection) int { return cmp.Compare(a.ID, b.ID) })
	r.mu.Unlock()

	all, _ := h.exec.guard.SeesAllQueries()
	return slices.DeleteFunc(list, func(c *Connection) bool {
		return !all && c.Principal.Owner() != h.exec.principal.Owner()
	})
}

func (h accessHandler) kill(n *sqlparse.Kill) (*Result, error) {
	stop := h.killTarget(n)
	if stop == nil {
		return nil, h.exec.errorf(sqlparse.Pos{}, errs.NotFound, "unknown-query", 1094,
			"no query %q is running on this node", n.Query).WithHint("see SHOW PROCESSLIST")
	}
	if !h.exec.req.DryRun {
		stop()
	}
	return h.exec.constantResult(&logical.Values{}), nil
}

func (h accessHandler) killTarget(n *sqlparse.Kill) (stop func()) {
	for _, c := range h.visibleConnections() {
		switch {
		case c.name() != n.Query:
		case n.Connection:
			return c.Close
		default:
			return c.Interrupt
		}
	}

	for _, q := range h.visibleQueries() {
		if q.ID.String() == n.Query {
			return func() { h.exec.Cancel(q.ID) }
		}
	}
	return nil
}

func (c *Connection) name() string { return strconv.FormatUint(uint64(c.ID), 10) }

// processList lists this node's connections, and the statements that run without one.
func (h accessHandler) processList() *logical.Values {
	v := textTable([]string{"Id", "User", "Host", "db", "Command", "Time", "State", "Info", "Program"})
	seconds := func(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) }

	statements := map[*Connection]string{}
	for _, q := range h.visibleQueries() {
		if statements[q.connection] = q.SQL; q.connection == nil {
			age := seconds(h.exec.now().Sub(q.Started))
			row := textValues(q.ID.String(), q.Principal, "", system.Database, "Query", age, "executing")
			v.Rows = append(v.Rows, append(row, textOrNull(q.SQL), textOrNull("")))
		}
	}

	for _, c := range h.visibleConnections() {
		now, state := c.activity.Load(), ""
		sql, running := statements[c]
		if running {
			state = "executing"
		}
		age := seconds(time.Since(now.since))
		row := textValues(c.name(), c.Principal.Name, c.Host, system.Database, now.command, age, state)
		v.Rows = append(v.Rows, append(row, textOrNull(sql), textOrNull(c.Program)))
	}
	return v
}

// showConditions answers SHOW WARNINGS and SHOW ERRORS. Over HTTP they are empty: warnings travel with each result.
func showConditions(conditions []Condition, errorsOnly bool) *logical.Values {
	v := textTable([]string{"Level", "Code", "Message"})
	for _, c := range conditions {
		if c.Level == "Error" || !errorsOnly {
			v.Columns[1].Type = schema.TypeInt64
			code := schema.IntValue(schema.TypeInt64, int64(c.Code))
			v.Rows = append(v.Rows, []schema.Value{schema.TextValue(c.Level), code, schema.TextValue(c.Message)})
		}
	}
	return v
}

// addConnectionSettings adds the variables that describe the request's connection.
func addConnectionSettings(settings map[string]schema.Value, req *Request) {
	if req.Connection != nil {
		settings["pseudo_thread_id"] = schema.IntValue(schema.TypeUint64, int64(req.Connection.ID))
		settings["warning_count"] = schema.IntValue(schema.TypeUint64, int64(len(req.Conditions)))
	}
}
