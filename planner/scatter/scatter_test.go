package scatter_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// table is a fake three-column table that yields one batch per segment.
type table struct {
	schema   *schema.Table
	segments []schema.Segment
	rows     map[schema.ID]*batch.Batch
}

type fakeScan struct {
	batches []*batch.Batch
	next    atomic.Int64
}

func (t *table) Scan(_ context.Context, req *scan.Request) (scan.Scan, error) {
	s := &fakeScan{}
	for _, seg := range req.Segments {
		b, ok := t.rows[seg.ID]
		if !ok {
			return nil, errs.New(errs.Unavailable, "no-replica", "segment %s is nowhere", seg.ID)
		}
		out := &batch.Batch{Len: b.Len}
		for _, id := range req.Columns {
			out.Cols = append(out.Cols, b.Cols[id-1])
		}
		s.batches = append(s.batches, out)
	}
	return s, nil
}

func (s *fakeScan) Reader() scan.Reader { return s }
func (s *fakeScan) Stats() scan.Stats {
	return scan.Stats{SegmentsTotal: int64(len(s.batches))}
}
func (s *fakeScan) Close() error { return nil }
func (s *fakeScan) Next(ctx context.Context) (*batch.Batch, error) {
	i := int(s.next.Add(1)) - 1
	if i >= len(s.batches) {
		return nil, nil
	}
	return s.batches[i], ctx.Err()
}

func newTable() *table {
	t := &table{rows: map[schema.ID]*batch.Batch{}}
	t.schema = &schema.Table{
		ID: 1, Name: "labs", Columns: []schema.Column{
			{ID: 1, Name: "test", Type: schema.TypeVarchar},
			{ID: 2, Name: "value", Type: schema.DecimalType(10, 2)},
			{ID: 3, Name: "ratio", Type: schema.TypeDouble},
		},
	}
	for i := range 9 {
		var cols []*batch.Builder
		for _, c := range t.schema.Columns {
			cols = append(cols, batch.NewBuilder(c.Type, 0))
		}

		for k := range 200 {
			n := i*200 + k
			cols[0].Text(fmt.Sprintf("T%02d", n*7%31))
			cols[1].Int64(int64(n * 37 % 1001))
			if n%11 == 0 {
				cols[2].Null()
			} else {
				cols[2].Float64(float64(n%13) / 10)
			}
		}

		b := &batch.Batch{Len: 200}
		for _, c := range cols {
			b.Cols = append(b.Cols, c.Finish())
		}

		seg := schema.Segment{ID: schema.ID{byte(i)}, Table: 1, Rows: 200}
		t.segments = append(t.segments, seg)
		t.rows[seg.ID] = b
	}
	return t
}

func (t *table) plans(tb testing.TB) map[string]*fragment.Plan {
	calls := func() (out []fragment.AggregateCall) {
		for _, c := range []struct {
			name     string
			distinct bool
			arg      int
		}{
			{"count", true, 0},
			{"avg", false, 1},
			{"sum", false, 2},
			{"median", false, 1},
			{"stddev_pop", false, 2},
			{"min", false, 0},
		} {
			s, err := aggregate.Resolve(c.name, []schema.Type{t.schema.Columns[c.arg].Type}, c.distinct, nil, nil)
			if err != nil {
				tb.Fatal(err)
			}
			out = append(out, fragment.AggregateCall{Spec: s, Args: []int{c.arg}, Filter: -1, Name: c.name})
		}
		return out
	}()
	scan := &fragment.Scan{Table: t.schema, Columns: []uint32{1, 2, 3}, Output: 3, Segments: t.segments}
	halves := func(keys ...int) *fragment.Plan {
		part := &fragment.Aggregate{Input: scan, Keys: keys, Calls: calls, Mode: fragment.Partial}
		var finals []int
		for i := range keys {
			finals = append(finals, i)
		}
		root := &fragment.Aggregate{
			Input: &fragment.Receive{Stage: 1, Output: part.Fields()}, Keys: finals, Calls: calls, Mode: fragment.Final,
		}
		return plan(root, part)
	}
	order := []fragment.SortKey{{Column: 1, Desc: true}, {Column: 0}}
	local := &fragment.Sort{Input: scan, Keys: order, Limit: 20}
	return map[string]*fragment.Plan{
		"no key": halves(),
		"keys":   halves(0),
		"rows":   plan(&fragment.Receive{Stage: 1, Output: scan.Fields()}, scan),
		"sorted": plan(&fragment.Limit{
			Input: &fragment.Receive{Stage: 1, Output: scan.Fields(), Keys: order}, Count: 20,
		}, local),
	}
}

func plan(root, leaf fragment.Node) *fragment.Plan {
	return &fragment.Plan{Stages: []fragment.Fragment{{Root: root}, {Stage: 1, Root: leaf}}, Fields: root.Fields()}
}

func rows(t testing.TB, s *scatter.Scatter, p *fragment.Plan) ([]string, *operator.Stats) {
	t.Helper()
	st, err := s.Run(context.Background(), p)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()

	var out []string
	for {
		b, err := st.Next(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		if b == nil {
			sort.Strings(out)
			return out, st.Stats()
		}

		b = b.Compact()
		for i := range b.Len {
			var cells []string
			for _, c := range b.Cols {
				cells = append(cells, c.Value(i).String())
			}
			out = append(out, strings.Join(cells, "|"))
		}
	}
}

// TestSameOnEveryTransport runs the plans fused, local in two stages, through the wire forms, and over three nodes.
func TestSameOnEveryTransport(t *testing.T) {
	src := newTable()
	env := operator.Env{Storage: src, Parallelism: 2}
	apart := env
	apart.Debug.NoFusion = true
	merged := scatter.NewLoopback(env, nil, "n1")
	three := scatter.NewLoopback(env, func(s *schema.Segment) int { return int(s.ID[0]) % 3 }, "n1", "n2", "n3")
	configs := map[string]scatter.Config{
		"local":    {Local: scatter.NewLocal("n1", apart, nil)},
		"loopback": {Local: merged.Local(), Cluster: merged},
		"three":    {Local: three.Local(), Cluster: three},
	}
	for name, p := range src.plans(t) {
		want, _ := rows(t, scatter.New(scatter.Config{Local: scatter.NewLocal("local", env, nil)}), p)
		if len(want) == 0 {
			t.Fatalf("%s: no rows", name)
		}

		for config, c := range configs {
			got, stats := rows(t, scatter.New(c), p)
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s:\n got %.400q\nwant %.400q", name, config, got, want)
			}
			if n := stats.Total().SegmentsTotal; n != 9 {
				t.Errorf("%s, %s: %d segments counted", name, config, n)
			}
		}
	}
}

// TestCloseEarly stops the senders, whose queue is bounded.
func TestCloseEarly(t *testing.T) {
	src := newTable()
	s := scatter.New(scatter.Config{
		Local: scatter.NewLocal("local", operator.Env{Storage: src, Debug: operator.Debug{NoFusion: true}}, nil),
	})
	st, err := s.Run(context.Background(), src.plans(t)["rows"])
	if err != nil {
		t.Fatal(err)
	}
	if _, err := st.Next(context.Background()); err != nil {
		t.Fatal(err)
	}

	if err := st.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestBadPlans(t *testing.T) {
	s := scatter.New(scatter.Config{Local: scatter.NewLocal("local", operator.Env{Storage: newTable()}, nil)})
	for _, p := range []*fragment.Plan{
		{},
		plan(&fragment.Receive{Stage: 0}, &fragment.Values{}),
		plan(&fragment.Receive{Stage: 7}, &fragment.Values{}),
	} {
		if _, err := s.Run(context.Background(), p); errs.KindOf(err) != errs.Invalid {
			t.Errorf("got %v", err)
		}
	}
}

// prefetchCluster has two nodes. The second stores every segment that the first has not prefetched.
type prefetchCluster struct {
	*scatter.Loopback
	here  map[schema.ID]bool
	asked atomic.Int64 // fragments sent to the second node
}

type counted struct {
	scatter.Transport
	runs *atomic.Int64
}

func (c counted) Run(ctx context.Context, f *fragment.Fragment) (operator.Stream, error) {
	c.runs.Add(1)
	return c.Transport.Run(ctx, f)
}

func (m *prefetchCluster) View() scatter.View { return m }
func (m *prefetchCluster) Nodes() []scatter.Transport {
	return []scatter.Transport{m.Local(), counted{m.Loopback.Nodes()[1], &m.asked}}
}

func (m *prefetchCluster) Holders(seg *schema.Segment, to []int) []int {
	if m.here[seg.ID] {
		return append(to, 0)
	}
	return append(to, 1)
}

// A small query runs locally once its segments have been prefetched.
func TestSmallQueriesRunLocally(t *testing.T) {
	src := newTable()
	m := &prefetchCluster{
		Loopback: scatter.NewLoopback(operator.Env{Storage: src}, nil, "n1", "n2"),
		here:     map[schema.ID]bool{src.segments[0].ID: true},
	}
	var wanted []schema.Segment
	s := scatter.New(scatter.Config{
		Local: m.Local(), Cluster: m, Prefetch: func(missing []schema.Segment) { wanted = append(wanted, missing...) },
	})
	want, _ := rows(t, s, src.plans(t)["keys"])
	if m.asked.Load() == 0 || len(wanted) != len(src.segments)-1 {
		t.Fatalf("the other node was asked %d times, and %d of %d segments are wanted here",
			m.asked.Load(), len(wanted), len(src.segments))
	}

	for i := range wanted {
		m.here[wanted[i].ID] = true
	}

	m.asked.Store(0)
	got, _ := rows(t, s, src.plans(t)["keys"])
	if m.asked.Load() != 0 || !slices.Equal(got, want) {
		t.Errorf("the other node was asked %d times; got %.200q, want %.200q", m.asked.Load(), got, want)
	}
}

// syntheticSegments is a source of that many segments, of ten million rows each.
type syntheticSegments int64

func (m syntheticSegments) Count() int64 { return int64(m) }

func (m syntheticSegments) All() iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		for i := range m {
			seg := schema.Segment{Rows: 10_000_000, Bytes: 100_000_000}
			binary.BigEndian.PutUint64(seg.ID[8:], uint64(i))
			if !yield(&seg) {
				return
			}
		}
	}
}

// A shuffle schedules every segment, in far fewer tasks than a gather.
func TestShuffleTasksGrow(t *testing.T) {
	c := scatter.NewLoopback(operator.Env{}, func(s *schema.Segment) int { return int(s.ID[15]) % 4 },
		"a", "b", "c", "d")
	over := scatter.New(scatter.Config{Local: c.Local(), Cluster: c})
	count := func(to fragment.DistributionKind) (shares, segments int) {
		scan := &fragment.Scan{Table: &schema.Table{}, Source: syntheticSegments(100_000)}
		plan := &fragment.Plan{Stages: []fragment.Fragment{
			{Root: &fragment.Receive{Stage: 1}},
			{
				Stage: 1, Root: &fragment.Aggregate{Input: scan, Mode: fragment.Partial},
				Output: fragment.Distribution{Kind: to},
			},
		}}
		tasks, err := over.Assign(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}

		for x := range tasks {
			shares, segments = shares+1, segments+x.Segments
		}
		return shares, segments
	}
	gathered, all := count(fragment.Single)
	buffered, same := count(fragment.Hash)
	if all != 100_000 || same != all || buffered*4 > gathered {
		t.Errorf("%d segments in %d shares that are gathered, %d in %d that are kept", all, gathered, same, buffered)
	}
}

// With all data local, a query is distributed only if that saves noticeable time.
func TestOnlyExpensiveQueriesAreDistributed(t *testing.T) {
	src := newTable()
	m := &prefetchCluster{
		Loopback: scatter.NewLoopback(operator.Env{Storage: src, Parallelism: 2}, nil, "n1", "n2"),
		here:     map[schema.ID]bool{},
	}
	for i := range src.segments {
		m.here[src.segments[i].ID] = true
	}

	s := scatter.New(scatter.Config{Local: m.Local(), Cluster: m})
	plan := *src.plans(t)["keys"]
	near := func() bool { small, missing := s.IsSmall(&plan); return small && missing == 0 }
	for _, c := range []struct {
		work  time.Duration
		bytes int64
		near  bool
	}{{time.Second, 1 << 20, true}, {3 * time.Second, 1 << 20, false}, {time.Second, 4 << 30, false}} {
		if plan.Work, plan.Bytes = c.work, c.bytes; near() != c.near {
			t.Errorf("%v of work and %d bytes run here alone: %v", c.work, c.bytes, !c.near)
		}
	}

	plan.Work, plan.Bytes = time.Second, 0
	st, err := s.Run(t.Context(), &plan)
	if err != nil {
		t.Fatal(err)
	}
	if plan.Work = 1500 * time.Millisecond; near() {
		t.Error("a node that answers another query does as much as one that rests")
	}
	if err := errors.Join(st.Close(), st.Close()); err != nil || !near() {
		t.Errorf("a query that has ended still counts: %v", err)
	}

	delete(m.here, src.segments[0].ID)
	if small, missing := s.IsSmall(&plan); !small || missing != 1 {
		t.Error("a small query must name the segment that is away")
	}
}
