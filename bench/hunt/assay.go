package hunt

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// assay is an in-process node. Each variant gets its own engine over the node's catalog and segments.
type assay struct {
	node *node.Node
	dir  string
}

func startAssay(ctx context.Context, dir string) (*assay, error) {
	flags := map[string]string{
		"data": dir, "mirror": "none", "http": "127.0.0.1:0", "compact": "off", "result-cache": "off",
	}
	settings, err := config.Load(config.Source{Flags: flags, Lookup: func(string) (string, bool) { return "", false }})
	if err != nil {
		return nil, err
	}
	n, err := node.Open(ctx, settings, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return &assay{node: n, dir: dir}, nil
}

// restart opens the node again on its data.
func (a *assay) restart(ctx context.Context) error {
	if err := a.node.Close(); err != nil {
		return err
	}
	again, err := startAssay(ctx, a.dir)
	if err == nil {
		a.node = again.node
	}
	return err
}

func (a *assay) run(ctx context.Context, sql string) error {
	res, err := a.node.Engine().Query(ctx, &planner.Request{SQL: sql, Accept: planner.AllMistakes()})
	if err != nil {
		return fmt.Errorf("%s: %w", sql, err)
	}
	return res.Close()
}

// load stores a table according to its layout.
func (a *assay) load(ctx context.Context, t *Table, parquetDir string) error {
	if t.Layout.Parquet != "" {
		req := &attach.Request{Table: t.Name, Location: "file://" + parquetDir + "/", Format: "parquet"}
		_, err := a.node.Loader().Attach(ctx, req)
		return err
	}
	if err := a.run(ctx, createTable(t)); err != nil {
		return err
	}

	for i, rows := range t.Deliveries {
		if i == 0 && t.Layout.Replace {
			rows = slices.Concat(rows, rows[:1])
		}
		if err := a.deliver(ctx, t, i, rows); err != nil {
			return err
		}
		if i == 0 {
			if err := a.widen(ctx, t); err != nil {
				return err
			}
		}
	}

	if t.Layout.Compact {
		table, _ := a.node.Catalog().Snapshot().Table(t.Name)
		if _, err := a.node.Compact(ctx, table.ID, func(_, _ int64) {}); err != nil {
			return err
		}
	}
	if t.Layout.Replace {
		return a.deliver(ctx, t, 0, t.Deliveries[0])
	}
	return nil
}

func createTable(t *Table) string {
	columns := t.list(func(c Column) string { return c.Name + " " + cmp.Or(c.Narrow, c.Type) })
	if t.Name == labTable {
		columns += ", v__comparator VARCHAR"
	}
	sql := "CREATE TABLE " + t.Name + " (" + columns + ")"
	if t.Layout.PartitionBy != "" {
		sql += " PARTITION BY (" + t.Layout.PartitionBy + ")"
	}
	if t.Layout.OrderBy != "" {
		sql += " ORDER BY (" + t.Layout.OrderBy + ")"
	}
	if t.hasSubject() {
		sql += " SUBJECT (" + subjectColumn + ") PER SOURCE"
	}
	return sql
}

func (a *assay) widen(ctx context.Context, t *Table) error {
	for _, c := range t.Columns {
		if c.Narrow == "" {
			continue
		}
		if err := a.run(ctx, fmt.Sprintf("ALTER TABLE %s MODIFY %s %s", t.Name, c.Name, c.Type)); err != nil {
			return err
		}
	}
	return nil
}

func (a *assay) deliver(ctx context.Context, t *Table, slot int, rows []string) error {
	req := &ingest.Request{
		Table:  t.Name,
		Source: fmt.Sprint("H", slot),
		Period: "all",
		Body:   strings.NewReader(t.csv(rows)),
	}
	req.Options.Filler, req.Options.HeaderRows, req.Options.Trailer = "keep", "1", "0" // every line is a row
	receipt, err := a.node.Loader().Load(ctx, req)
	if err == nil && receipt.HeldFor != "" { // generated rows may look doubtful
		_, err = a.node.Loader().Approve(ctx, receipt.DeliveryID, "bench", txn.Choices{})
	}
	if err == nil && receipt.Accepted != int64(len(rows)) {
		err = fmt.Errorf("%d of %d rows accepted: %+v", receipt.Accepted, len(rows), receipt.FirstRejects)
	}
	return err
}

// scanner reads the node's segments with the scan switches of a variant.
type scanner struct {
	store   *storage.Store
	options scan.Options
}

func (s scanner) Scan(_ context.Context, req *scan.Request) (scan.Scan, error) {
	return scan.New(s.store, req, s.options)
}

// engine builds the engine for a variant. With several nodes, fragments and rows are serialized between them.
func (a *assay) engine(v Variant, s switches) *planner.Engine {
	const plenty = 8 << 30
	env := operator.Env{
		Storage: scanner{a.node.Store(), s.Scan}, Memory: operator.NewGrant(plenty), Parallelism: v.Threads,
		TempDir: filepath.Join(a.dir, "spill"), Logger: slog.New(slog.DiscardHandler), Debug: s.Operator,
	}
	nodes := scatter.Config{Local: scatter.NewLocal("n0", env, nil), Logger: env.Logger}
	if v.Nodes > 1 {
		names := make([]string, v.Nodes)
		for i := range names {
			names[i] = fmt.Sprint("n", i)
		}
		// Segment IDs are random, so placement uses a value derived from the seed.
		place := func(s *schema.Segment) int { return int(mix(uint64(s.Rows)) % uint64(v.Nodes)) }
		cluster := scatter.NewLoopback(env, place, names...)
		nodes.Local, nodes.Cluster = cluster.Local(), cluster
	}

	return planner.New(planner.Config{
		Catalog: a.node.Catalog(), Statistics: a.node.Store(), Scatter: scatter.New(nodes),
		Limits: planner.Limits{MemoryBytes: cmp.Or(v.MemoryBytes, plenty/2)},
	})
}

func (a *assay) execute(ctx context.Context, q query, v Variant) (*result, error) {
	s := v.switches()
	return fetch(ctx, a.engine(v, s), q, s.Planner)
}

func fetch(ctx context.Context, e *planner.Engine, q query, debug planner.Debug) (*result, error) {
	req := &planner.Request{SQL: q.sql(), Zone: q.zone(), Debug: debug, Accept: planner.AllMistakes()}
	res, err := e.Query(ctx, req)
	if err != nil {
		return nil, err
	}
	return readResult(ctx, res, q.ordered())
}

func readResult(ctx context.Context, res *planner.Result, ordered bool) (*result, error) {
	defer res.Close()

	var out []byte
	for {
		b, err := res.Next(ctx)
		if err != nil {
			return nil, err
		}
		if b == nil {
			return &result{fields: res.Fields, rows: normalize(lines(string(out)), res.Fields, ordered)}, nil
		}

		b = b.Compact()
		for row := range b.Len {
			for _, c := range b.Cols {
				if value := c.Value(row); value.Null {
					out = append(out, null+"\t"...)
				} else {
					out = append(value.AppendText(out), '\t')
				}
			}
			out[len(out)-1] = '\n'
		}
	}
}
