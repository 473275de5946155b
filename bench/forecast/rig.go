package forecast

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"path/filepath"
	"runtime/debug"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/pipeline"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// rig is an in-process node loaded with LabBench data, for running stages one at a time.
type rig struct {
	node *node.Node
	cold *storage.Store // same files, no page cache
	warm operator.Env
	plan *scale.Planner

	early *scale.Planner // knows the first half of the segments only
	first int            // segments known to early
}

// frozenCatalog is a catalog pinned to one snapshot.
type frozenCatalog struct {
	planner.Catalog
	snap *catalog.Snapshot
}

// Snapshot returns the pinned snapshot.
func (p frozenCatalog) Snapshot() *catalog.Snapshot { return p.snap }

// openRig starts a node and loads the data as hospitals send it.
func openRig(ctx context.Context, dir string, threads int, spec datagen.Spec) (r *rig, err error) {
	flags := map[string]string{"data": dir, "mirror": "none", "http": "127.0.0.1:0", "threads": fmt.Sprint(threads)}
	settings, err := config.Load(config.Source{Flags: flags, Lookup: func(string) (string, bool) { return "", false }})
	if err != nil {
		return nil, err
	}

	r = &rig{}
	if r.node, err = node.Open(ctx, settings, slog.New(slog.DiscardHandler)); err != nil {
		return nil, err
	}
	if err = r.load(ctx, spec); err == nil {
		r.cold, err = storage.Open(storage.Config{Dir: dir, PageCacheBytes: -1})
	}
	if err != nil {
		return nil, errors.Join(err, r.close(ctx))
	}

	r.warm = operator.Env{
		Storage:     r.node.Store(),
		Memory:      operator.NewGrant(1 << 30),
		TempDir:     filepath.Join(dir, "measuring"),
		Parallelism: threads,
		Logger:      slog.New(slog.DiscardHandler),
	}
	r.plan = scale.NewPlanner(r.node.Catalog(), 3)
	return r, nil
}

func (r *rig) close(ctx context.Context) error {
	var err error
	if r.cold != nil {
		err = r.cold.Close(ctx)
	}
	err = errors.Join(err, r.node.Close())
	debug.SetMemoryLimit(math.MaxInt64) // a node sets one for its process
	return err
}

func (r *rig) load(ctx context.Context, spec datagen.Spec) error {
	set, err := datagen.New(spec)
	if err != nil {
		return err
	}

	tables, err := scale.Tables()
	if err != nil {
		return err
	}

	for _, t := range tables {
		if _, err := r.node.Catalog().Propose(ctx, &catalog.PutTable{Table: t}); err != nil {
			return fmt.Errorf("create table %s: %w", t.Name, err)
		}
	}

	if err := errors.Join(r.send(ctx, "hospitals", "all", "all", set.WriteHospitals),
		r.send(ctx, "tests", "all", "all", datagen.WriteTests)); err != nil {
		return err
	}

	for i, c := range set.Cells() {
		if i == len(set.Cells())/2 {
			r.early, r.first = scale.NewPlanner(frozenCatalog{r.node.Catalog(), r.node.Catalog().Snapshot()}, 3), i
		}
		if err := r.send(ctx, "labs", c.Hospital, c.Month,
			func(w io.Writer) error { return set.WriteCell(ctx, w, c, nil) }); err != nil {
			return err
		}
	}
	return nil
}

func (r *rig) send(ctx context.Context, table, source, period string, write func(io.Writer) error) error {
	in, out := io.Pipe()
	go func() { out.CloseWithError(write(out)) }()
	defer in.CloseWithError(nil)
	receipt, err := r.node.Loader().Load(ctx, &ingest.Request{Table: table, Source: source, Period: period, Body: in})
	if err == nil && receipt.HeldFor != "" { // generated rows may look doubtful
		_, err = r.node.Loader().Approve(ctx, receipt.DeliveryID, "bench", txn.Choices{})
	}
	if err != nil {
		return fmt.Errorf("load %s %s/%s: %w", table, source, period, err)
	}
	if receipt.Rejected != 0 {
		return fmt.Errorf("load %s %s/%s: %d rows were rejected", table, source, period, receipt.Rejected)
	}
	return nil
}

// materialized holds a stage's output for repeated reads.
type materialized struct {
	fields  []batch.Field
	batches []*batch.Batch
	rows    int64
	read    int64 // stored bytes scanned
}

// replay streams a materialized output.
type replay struct {
	*materialized
	at int
}

func (r *replay) Fields() []batch.Field  { return r.fields }
func (r *replay) Stats() *operator.Stats { return nil }
func (r *replay) Close() error           { return nil }

// Stable reports that batches stay valid after Next.
func (r *replay) Stable() bool { return true }

func (r *replay) Next(context.Context) (*batch.Batch, error) {
	if r.at == len(r.batches) {
		return nil, nil
	}
	r.at++
	return r.batches[r.at-1], nil
}

// runStage runs stage k over materialized inputs.
func runStage(
	ctx context.Context, env operator.Env, plan *fragment.Plan, k int, from map[int]*materialized,
) (*materialized, error) {
	inputs := operator.Inputs{}
	for _, in := range receives(plan.Stages[k].Root) {
		if from[in] == nil {
			return nil, fmt.Errorf("BUG: stage %d reads stage %d, which has not run", k, in)
		}
		inputs[in] = &replay{materialized: from[in]}
	}

	s, err := pipeline.Run(ctx, env, &plan.Stages[k], inputs)
	if err != nil {
		return nil, err
	}

	out := &materialized{fields: s.Fields()}
	for {
		b, err := s.Next(ctx)
		if b == nil || err != nil {
			out.read = bytesScanned(s.Stats())
			return out, errors.Join(err, s.Close())
		}
		b = operator.Retain(s, b)
		out.batches, out.rows = append(out.batches, b), out.rows+int64(b.Len)
	}
}

// bytesScanned sums the bytes read by an operator tree.
func bytesScanned(s *operator.Stats) (bytes int64) {
	if s == nil {
		return 0
	}
	if s.Scan != nil {
		bytes = s.Scan.BytesScanned
	}
	for _, in := range s.Inputs {
		bytes += bytesScanned(in)
	}
	return bytes
}

// receives lists the stages that a tree reads.
func receives(n fragment.Node) []int {
	if r, ok := n.(*fragment.Receive); ok {
		return []int{r.Stage}
	}
	var out []int
	for _, in := range n.Inputs() {
		out = append(out, receives(in)...)
	}
	return out
}

// isTopN reports whether a tree is a top-N directly over a scan.
func isTopN(n fragment.Node) bool {
	found := false
	for {
		switch is := n.(type) {
		case *fragment.Scan:
			return found
		case *fragment.Sort:
			found = is.Limit >= 0
		case *fragment.Limit, *fragment.Project, *fragment.Filter:
		default:
			return false
		}
		n = n.Inputs()[0]
	}
}

// scanOf finds the stage that reads the large table, and its scan; -1 when the plan has none.
func scanOf(plan *fragment.Plan) (int, *fragment.Scan) {
	var find func(n fragment.Node) *fragment.Scan
	find = func(n fragment.Node) *fragment.Scan {
		if s, ok := n.(*fragment.Scan); ok && s.Table.Name == "labs" {
			return s
		}
		for _, in := range n.Inputs() {
			if s := find(in); s != nil {
				return s
			}
		}
		return nil
	}
	for k := range plan.Stages {
		if s := find(plan.Stages[k].Root); s != nil {
			return k, s
		}
	}
	return -1, nil
}

func rowsOf(segments []schema.Segment) float64 {
	rows := int64(0)
	for i := range segments {
		rows += segments[i].Rows
	}
	return float64(rows)
}
