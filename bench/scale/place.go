package scale

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Routed is a statement whose segments were dealt to the nodes, and not run.
type Routed struct {
	Name     string  `json:"name"`
	Nodes    int     `json:"nodes"` // that got any
	Shares   int     `json:"shares"`
	Segments int64   `json:"segments"`
	Uneven   float64 `json:"uneven"` // bytes of the node with most over the mean
	First    Cost    `json:"first"`  // until the first share can leave
	All      Cost    `json:"all"`
}

// Loss is the plan for the removal of a node.
type Loss struct {
	Cost    Cost    `json:"cost"`
	Copies  int64   `json:"copies"` // that the others must make
	Bytes   int64   `json:"bytes"`
	Targets int     `json:"targets"` // nodes that get some
	Uneven  float64 `json:"uneven"`  // bytes of the node that gets most over the mean
	Alone   int64   `json:"alone"`   // files that would be nowhere else: none
}

// observer is the id of a node that only runs queries: what is measured is asked of it.
const observer = "q001"

// still is a cluster in which nothing changes and nobody needs to be asked.
type still struct{ Local }

func (still) Alive(string) bool        { return true }
func (still) Changed() <-chan struct{} { return nil }
func (still) Call(context.Context, string, *http.Request) (*http.Response, error) {
	return nil, errs.New(errs.Unavailable, "no-network", "there is no network here")
}

// place measures routing and repairs as a node does them that knows where everything is.
func (s *Survey) place(ctx context.Context, m *catalog.Machine, dir string, runs int) error {
	store, err := storage.Open(storage.Config{Dir: filepath.Join(dir, "store")})
	if err != nil {
		return err
	}
	defer func() { _ = store.Close(ctx) }() // nothing was written
	r, err := repair.New(repair.Config{Node: observer, Store: store, Catalog: still{Local{m}}, Call: still{}, Gossip: still{}})
	if err != nil {
		return err
	}
	r.Suppose()
	if err := s.route(ctx, m, r, runs); err != nil {
		return err
	}
	if s.Estate.Nodes < 2 {
		return nil
	}
	var plan *repair.Plan
	cost, _ := Timed(func() error { plan = r.Plan("n001"); return nil })
	s.Loss = &Loss{Cost: cost, Copies: plan.Copies.Files, Bytes: plan.Copies.Bytes, Targets: len(plan.Targets), Alone: plan.Alone.Files}
	for _, t := range plan.Targets {
		s.Loss.Uneven = max(s.Loss.Uneven, float64(t.Bytes)*float64(len(plan.Targets))/float64(plan.Copies.Bytes))
	}
	return nil
}

// crew is the members as a query sees them.
type crew struct {
	nodes []scatter.Transport
	at    interface {
		Holders(seg *schema.Segment, to []int) []int
	}
}

func (c *crew) View() scatter.View                          { return c }
func (c *crew) Nodes() []scatter.Transport                  { return c.nodes }
func (c *crew) Holders(seg *schema.Segment, to []int) []int { return c.at.Holders(seg, to) }

// absent is a node that nobody sends anything.
type absent string

func (a absent) Node() string { return string(a) }

func (a absent) Run(context.Context, *fragment.Fragment) (operator.Stream, error) {
	return nil, errs.New(errs.Unavailable, "no-node", "node %s is not there", string(a))
}

func (s *Survey) route(ctx context.Context, m *catalog.Machine, r *repair.Repair, runs int) error {
	ids := []string{observer}
	for _, n := range s.Estate.Members() {
		ids = append(ids, n.ID)
	}
	c := &crew{at: r.View(ids)}
	for _, id := range ids {
		c.nodes = append(c.nodes, absent(id))
	}
	over := scatter.New(scatter.Config{Local: scatter.NewLocal(observer, operator.Env{}, nil), Cluster: c})
	p := NewPlanner(Local{m}, len(ids))
	for _, q := range questions()[:3] {
		plan, err := p.Plan(ctx, q.SQL)
		if err != nil {
			return fmt.Errorf("plan %s: %w", q.Name, err)
		}
		if plan == nil {
			continue
		}
		var best Routed
		for run := range max(runs, 1) {
			one, err := deal(ctx, over, plan, len(ids))
			if err != nil {
				return fmt.Errorf("route %s: %w", q.Name, err)
			}
			if run == 0 || one.All.CPUMS < best.All.CPUMS {
				best = one
			}
		}
		best.Name = q.Name
		s.Route = append(s.Route, best)
	}
	return nil
}

// deal gives all segments of a plan's scan to nodes.
func deal(ctx context.Context, over *scatter.Scatter, plan *fragment.Plan, nodes int) (x Routed, err error) {
	reh, err := over.Simulate(plan)
	if err != nil {
		return x, err
	}
	bytes := make([]int64, nodes)
	w := start()
	for k := range plan.Stages {
		if !reh.Distributed(k) || len(reh.Reads(k)) > 0 {
			continue
		}
		for share := range reh.Stage(k).Tasks(ctx) {
			if x.Shares++; x.Shares == 1 {
				x.First = w.read()
			}
			x.Segments += int64(share.Segments)
			bytes[share.Node] += share.Bytes
		}
	}
	x.All = w.read()
	sum := int64(0)
	for _, b := range bytes {
		if sum += b; b > 0 {
			x.Nodes++
		}
	}
	x.Uneven = float64(slices.Max(bytes)) * float64(max(x.Nodes, 1)) / float64(max(sum, 1))
	return x, ctx.Err()
}
