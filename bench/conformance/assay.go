package conformance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/remote/remotetest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Assay is an in-process node with its own data directory.
type Assay struct {
	Node  *node.Node
	Debug planner.Debug // planner switches, which must not affect results

	// Accept is planner.Request.Accept for the requests that have none. At first it has all mistakes, which
	// the oracles compute too.
	Accept string

	engine  *planner.Engine
	session *sessions.State     // carried from statement to statement
	cluster *remotetest.Cluster // nil until Spread
	loads   int                 // deliveries, and hence segments, per table
	closed  bool
}

// StartAssay opens a node on dir. flags are assay serve flags without the dashes.
func StartAssay(ctx context.Context, dir string, flags map[string]string) (*Assay, error) {
	// A repeated query is meant to run again.
	all := map[string]string{"data": dir, "mirror": "none", "http": "127.0.0.1:0", "result-cache": "off"}
	maps.Copy(all, flags)

	settings, err := config.Load(config.Source{Flags: all, Lookup: func(string) (string, bool) { return "", false }})
	if err != nil {
		return nil, err
	}

	n, err := node.Open(ctx, settings, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return &Assay{Node: n, engine: n.Engine(), loads: 1, Accept: planner.AllMistakes()}, nil
}

// Spread simulates a cluster over loopback HTTP. Each table gets one segment per node, each with the given number of
// copies. With one copy, or with none as for cold segments, even small queries are distributed.
func (a *Assay) Spread(nodes, copies int, spill string) error {
	env := operator.Env{
		Storage: a.Node.Store(), Memory: operator.NewGrant(1 << 30), TempDir: spill, Parallelism: 2,
		Logger: slog.New(slog.DiscardHandler), Debug: operator.Debug{NoFusion: copies <= 1},
	}
	names := make([]string, nodes)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}

	var err error
	a.cluster, err = remotetest.New(env, func(s *schema.Segment) (at []int) {
		for i := range copies {
			at = append(at, (int(s.ID[len(s.ID)-1])+i)%nodes)
		}
		return at
	}, names...)
	if err != nil {
		return err
	}

	over := scatter.New(scatter.Config{Local: a.cluster.Local(0), Cluster: a.cluster.Members(0), Logger: env.Logger})
	a.engine = planner.New(planner.Config{
		Catalog: a.Node.Catalog(), Scatter: over, Writer: a.Node.Writer(), Access: a.Node.NewAccessStore(),
		Statistics: a.Node.Store(), OptOuts: a.Node.Loader(),
	})
	a.loads = nodes + 1
	return nil
}

// WithEngine returns a copy of a that sends its statements to another engine. Only the original is closed.
func (a *Assay) WithEngine(e *planner.Engine) *Assay {
	other := *a
	other.engine = e
	return &other
}

// Cluster returns the cluster created by Spread.
func (a *Assay) Cluster() *remotetest.Cluster { return a.cluster }

// Close stops the node. Further calls do nothing.
func (a *Assay) Close() error {
	if a.closed {
		return nil
	}
	a.closed = true
	if a.cluster != nil {
		return errors.Join(a.cluster.Close(), a.Node.Close())
	}
	return a.Node.Close()
}

// Create makes the table as declared and loads its rows.
func (a *Assay) Create(ctx context.Context, t Table) error {
	columns := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		name, typ, _ := strings.Cut(c, " ")
		columns[i] = "`" + name + "` " + typ
	}

	if _, err := a.Query(ctx, fmt.Sprintf("CREATE TABLE `%s` (%s)", t.Name, strings.Join(columns, ","))); err != nil {
		return err
	}

	n := max(1, (len(t.Rows)+a.loads-1)/a.loads)
	for rows := range slices.Chunk(t.Rows, n) {
		part := Table{Name: t.Name, Columns: t.Columns, Rows: rows}
		req := &ingest.Request{
			Table:  t.Name,
			Source: t.Name,
			Period: "all",
			Mode:   ingest.ModeAppend,
			Body:   strings.NewReader(part.CSV()),
		}
		req.Options.Filler, req.Options.HeaderRows, req.Options.Trailer = "keep", "1", "0" // every line is a row
		receipt, err := a.Node.Loader().Load(ctx, req)
		if err == nil && receipt.HeldFor != "" { // generated rows may look doubtful
			_, err = a.Node.Loader().Approve(ctx, receipt.DeliveryID, "bench", txn.Choices{})
		}
		if err != nil {
			return err
		}

		if !receipt.Duplicate && (receipt.Rejected != 0 || receipt.Accepted != int64(len(rows))) {
			return fmt.Errorf("table %s: %d of %d rows accepted: %+v",
				t.Name, receipt.Accepted, len(rows), receipt.FirstRejects)
		}
	}
	return nil
}

// Load loads one CSV.
func (a *Assay) Load(ctx context.Context, table string, csv io.Reader) (*ingest.Receipt, error) {
	return a.Node.Loader().Load(ctx, &ingest.Request{Table: table, Body: csv})
}

// Drop removes a table.
func (a *Assay) Drop(ctx context.Context, name string) error {
	_, err := a.Query(ctx, "DROP TABLE `"+name+"`")
	return err
}

// Query runs one statement.
func (a *Assay) Query(ctx context.Context, sql string) ([][]*string, error) {
	rows, _, err := a.Ask(ctx, &planner.Request{SQL: sql, Debug: a.Debug})
	return rows, err
}

// ResetSession begins a new session.
func (a *Assay) ResetSession() { a.session = nil }

// Ask runs a request to completion and returns its rows and warnings.
func (a *Assay) Ask(ctx context.Context, req *planner.Request) ([][]*string, []planner.Warning, error) {
	if req.Session == nil {
		req.Session = a.session
	}

	req.Accept = cmp.Or(req.Accept, a.Accept)

	res, err := a.engine.Query(ctx, req)
	if err != nil {
		return nil, nil, asRefused(err)
	}
	defer res.Close()

	if res.Session != nil {
		a.session = res.Session
	}

	var rows [][]*string
	for {
		b, err := res.Next(ctx)
		if err != nil {
			return nil, nil, asRefused(err)
		}
		if b == nil {
			return rows, res.Warnings, nil
		}
		rows = appendText(rows, b.Compact())
	}
}

func appendText(rows [][]*string, b *batch.Batch) [][]*string {
	for r := range b.Len {
		row := make([]*string, len(b.Cols))
		for i, c := range b.Cols {
			if v := c.Value(r); !v.Null {
				s := v.String()
				row[i] = &s
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// asRefused converts an error with a MySQL error number to a *Refused.
func asRefused(err error) error {
	var e *errs.Error
	if !errors.As(err, &e) || e.MySQL == 0 {
		return err
	}

	told := []string{"code " + e.Code}
	if p := e.SQL; p != nil {
		told = append(told, fmt.Sprintf("at line %d, column %d, offset %d, length %d: %s",
			p.Line, p.Column, p.Offset, p.Length, p.Excerpt))
	}
	if len(e.Suggestions) > 0 {
		told = append(told, "suggests "+strings.Join(e.Suggestions, ", "))
	}
	if e.Hint != "" {
		told = append(told, "hint "+e.Hint)
	}
	return &Refused{Errno: e.MySQL, Detail: e.Error(), Diagnostics: append([]string{e.Detail}, told...)}
}
