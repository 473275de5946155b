package remote_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/remote/remotetest"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/priority"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// twelve is a cluster of twelve nodes in three zones, in which node i is in zone i%3. Node 0 coordinates.
type twelve struct {
	*remotetest.Cluster
	t       *testing.T
	scatter *scatter.Scatter
	envs    []operator.Env

	scanned   atomic.Int64     // segments
	downloads atomic.Int64     // segments scanned by a node that does not store them
	stalled   atomic.Int64     // a node other than 0 whose scans never start
	heavy     [12]atomic.Int64 // by node: scans of heavy queries, which never start either
}

// holdersOf puts a segment on one node of each zone. Any two nodes have at most a quarter of their segments in common.
func holdersOf(s *schema.Segment) []int {
	n := int(s.ID[0])
	return []int{n % 4 * 3, n/4%4*3 + 1, (n+n/4)%4*3 + 2}
}

// nodeStorage is the table of numbers, as one node sees it.
type nodeStorage struct {
	cluster *twelve
	node    int
}

func (s nodeStorage) Scan(ctx context.Context, req *scan.Request) (scan.Scan, error) {
	if s.node > 0 && s.cluster.stalled.Load() == int64(s.node) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if priority.Of(ctx).User() == "heavy" && priority.Of(ctx).IsHeavy() {
		s.cluster.heavy[s.node].Add(1)
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if !req.InPlace {
		s.cluster.t.Error("a task would download the segments that its node lacks")
	}
	for i := range req.Segments {
		s.cluster.scanned.Add(1)
		if !slices.Contains(holdersOf(&req.Segments[i]), s.node) {
			s.cluster.downloads.Add(1)
		}
	}
	return numbers{}.Scan(ctx, req)
}

func newTwelve(t *testing.T, changes ...func(node int, env *operator.Env)) *twelve {
	t.Helper()
	c := &twelve{t: t}
	var names []string
	for i := range 12 {
		env := operator.Env{
			Storage: nodeStorage{c, i}, Parallelism: 2, Memory: operator.NewGrant(1 << 30), TempDir: t.TempDir(),
			Debug: operator.Debug{NoFusion: true},
		}
		for _, change := range changes {
			change(i, &env)
		}
		c.envs = append(c.envs, env)
		names = append(names, fmt.Sprintf("n%02d", i))
	}

	var err error
	c.Cluster, err = remotetest.NewWith(func(i int) operator.Env { return c.envs[i] }, holdersOf, names...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		defer c.Close()
		c.eventually("all memory and spill files are freed", func() bool { return c.memoryUsed()+c.spillFiles() == 0 })
	})
	c.Members(0).Client = c.Members(0).Client.WithIdleTimeout(time.Minute) // a slow node is only busy
	c.hedgeAfter(time.Hour)
	return c
}

func (c *twelve) hedgeAfter(delay time.Duration) {
	c.scatter = scatter.New(scatter.Config{Local: c.Local(0), Cluster: c.Members(0), HedgeDelay: delay})
}

func (c *twelve) kill(nodes ...int) {
	for _, i := range nodes {
		if err := c.Kill(i); err != nil {
			c.t.Error(err)
		}
	}
}

func (c *twelve) memoryUsed() (bytes int64) {
	for _, env := range c.envs {
		bytes += env.Memory.Used()
	}
	return bytes
}

func (c *twelve) spillFiles() (count int64) {
	for _, env := range c.envs {
		files, err := os.ReadDir(env.TempDir)
		if err != nil {
			c.t.Error(err)
		}
		count += int64(len(files))
	}
	return count
}

func (c *twelve) eventually(what string, holds func() bool) {
	c.t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			c.t.Fatalf("it never happens that %s", what)
		}
	}
}

// digest identifies the rows of a result, in any order and in theirs.
type digest struct{ rows, sum, sequence uint64 }

// readDigest runs a plan. If pause is not nil, it is called after the first batch, while the client reads nothing.
func readDigest(t *testing.T, s *scatter.Scatter, p *fragment.Plan, pause func()) (d digest, _ *operator.Stats) {
	t.Helper()
	stream, err := s.Run(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()

	var hasher kernel.Hasher
	for {
		b, err := stream.Next(t.Context())
		if err != nil {
			t.Fatalf("after %d rows: %.600v", d.rows, err)
		}
		if b == nil {
			return d, stream.Stats()
		}
		if d.rows == 0 && pause != nil {
			pause()
		}

		b = b.Compact()
		hashes := make([]uint64, b.Len)
		for i, column := range b.Cols {
			hasher.Hash(hashes, column, nil, i > 0)
		}
		for _, h := range hashes {
			d.rows++
			d.sum += h
			d.sequence = d.sequence*31 + h
		}
	}
}

// check compares the result of a plan with that of a single node. No node may have read a segment that it lacks.
func (c *twelve) check(p *fragment.Plan, pause func()) *operator.Stats {
	c.t.Helper()
	alone := scatter.NewLocal("alone", operator.Env{Storage: numbers{}, TempDir: c.t.TempDir()}, nil)
	want, _ := readDigest(c.t, scatter.New(scatter.Config{Local: alone}), p, nil)
	got, stats := readDigest(c.t, c.scatter, p, pause)
	if in := fragment.Find[*fragment.Receive](p.Stages[0].Root)[0]; len(in.Keys) == 0 {
		got.sequence = want.sequence
	}
	if got != want || want.rows == 0 {
		c.t.Errorf("the result is %+v, want %+v", got, want)
	}
	if n := c.downloads.Load(); n > 0 {
		c.t.Errorf("%d segments were read by nodes that do not store them", n)
	}
	return stats
}

// scanOf claims such large segments that a task takes three, whose rows are too many to send to the coordinator.
func scanOf(segments int) *fragment.Scan {
	s := &fragment.Scan{Table: table, Columns: []uint32{1, 2}, Output: 2}
	widen(s, segments)
	for i := range s.Segments {
		s.Segments[i].Rows = 200_000
	}
	return s
}

// stages builds a plan from its leaves up.
type stages []fragment.Fragment

func (s *stages) add(root fragment.Node, kind fragment.DistributionKind, keys ...int) *fragment.Receive {
	stage := len(*s) + 1
	*s = append(*s, fragment.Fragment{Stage: stage, Root: root, Output: fragment.Distribution{Kind: kind, Keys: keys}})
	return &fragment.Receive{Stage: stage, Output: root.Fields()}
}

// plan brings the rows of root to the coordinator, in order if it is a sort.
func (s *stages) plan(root fragment.Node) *fragment.Plan {
	result := s.add(root, fragment.Single)
	if sort, ok := root.(*fragment.Sort); ok {
		result.Keys = sort.Keys
	}
	return &fragment.Plan{Fields: root.Fields(), Stages: append([]fragment.Fragment{{Root: result}}, *s...)}
}

// shuffled returns the rows of some segments, after a shuffle by each of the listed columns.
func shuffled(segments int, columns ...int) *fragment.Plan {
	var s stages
	var rows fragment.Node = scanOf(segments)
	for _, column := range columns {
		rows = s.add(rows, fragment.Hash, column)
	}
	return s.plan(rows)
}

func sortedBy(in fragment.Node, limit int64) *fragment.Sort {
	return &fragment.Sort{Input: in, Keys: []fragment.SortKey{{Column: 0}}, Limit: limit}
}

// broadcastJoin joins some segments to the first six, in which no key repeats.
func broadcastJoin(segments int) *fragment.Plan {
	var s stages
	key := []expr.Expr{&expr.Column{Index: 0, Name: "k", Typ: schema.TypeInt64}}
	build := s.add(scanOf(6), fragment.Broadcast)
	return s.plan(&fragment.HashJoin{Probe: scanOf(segments), Build: build, ProbeKeys: key, BuildKeys: key})
}

func withMemory(p *fragment.Plan, bytes int64) *fragment.Plan {
	for i := range p.Stages {
		p.Stages[i].MemoryLimit = bytes
	}
	return p
}
