package forecast

import (
	"context"
	"fmt"
	"hash/fnv"
	"math"

	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// cluster is a simulated cluster. It is not safe for concurrent use.
type cluster struct {
	deployment scale.Deployment
	hardware   Hardware
	store      ObjectStore
	measured   *Measurement
	catalog    *catalog.Machine
	seed       uint64
	all        segmentList // the segments of the large table
	placed     placementCache
}

// placementCache remembers each segment's holders. Computing them is half the cost of assigning a segment.
type placementCache map[schema.ID][maxCachedReplicas]int16

const maxCachedReplicas = 3

// clusterView is the scheduler's view of the members. The first is the coordinator.
type clusterView struct {
	rule    *placement.Rule
	nodes   []scatter.Transport
	choices int // replicas to choose from; 0 if diskless

	placed placementCache // nil disables caching
}

func (c *clusterView) View() scatter.View         { return c }
func (c *clusterView) Nodes() []scatter.Transport { return c.nodes }

func (c *clusterView) Holders(seg *schema.Segment, to []int) []int {
	if c.choices == 0 {
		return to
	}

	before := len(to)
	if at, ok := c.placed[seg.ID]; ok {
		for _, n := range at[:c.rule.Replicas()] {
			to = append(to, int(n))
		}
	} else {
		to = c.rule.Ordinals(seg.ID, to)
		if c.placed != nil {
			for i, n := range to[before:] {
				at[i] = int16(n)
			}
			c.placed[seg.ID] = at
		}
	}
	return to[:min(len(to), before+c.choices)]
}

// stubTransport names a simulated node.
type stubTransport string

func (d stubTransport) Node() string { return string(d) }

func (d stubTransport) Run(context.Context, *fragment.Fragment) (operator.Stream, error) {
	return nil, errs.New(errs.Unavailable, "no-node", "node %s is simulated", string(d))
}

// scheduler returns the real scheduler over the simulated nodes.
func (c *cluster) scheduler(cond Conditions) *scatter.Scatter {
	members := c.deployment.Members()
	replicas := c.deployment.Replicas
	if cond.Replicas > 0 {
		replicas = cond.Replicas
	}

	over := &clusterView{rule: placement.New(members, replicas), choices: replicas}
	if replicas == c.deployment.Replicas && replicas <= maxCachedReplicas {
		over.placed = c.placed
	}

	switch {
	case cond.Diskless:
		over.choices = 0
	case cond.OneChoice:
		over.choices = 1
	}

	local := scatter.NewLocal(members[0].ID, operator.Env{Parallelism: int(c.hardware.Cores)}, nil)
	over.nodes = []scatter.Transport{local}
	for _, m := range members[1:] {
		over.nodes = append(over.nodes, stubTransport(m.ID))
	}
	return scatter.New(scatter.Config{Local: local, Cluster: over})
}

// host holds one node's resources.
type host struct {
	cpu, disk, in *pool
	slow          float64
	lost          bool
}

// newHosts creates the resources for one run.
func (c *cluster) newHosts(clock *clock, cond Conditions) []*host {
	h := c.hardware
	one := &pool{clock: clock, capacity: h.Cores}
	nodes := make([]*host, c.deployment.Nodes)
	for i := range nodes {
		n := &host{
			cpu:  &pool{clock: clock, capacity: h.Cores},
			disk: &pool{clock: clock, capacity: h.Disk},
			in:   &pool{clock: clock, capacity: h.Net},
			slow: 1,
		}
		if h.Shared {
			n.cpu = one
		}
		if c.uniform("slow", i) < cond.Slow && i > 0 {
			n.slow = max(cond.SlowBy, 1)
		}
		nodes[i] = n
	}

	for i := range min(cond.Lost, len(nodes)-1) {
		nodes[len(nodes)-1-i].lost = true
	}
	return nodes
}

// uniform returns a number in [0, 1) determined by the seed and the arguments.
func (c *cluster) uniform(what ...any) float64 {
	h := fnv.New64a()
	fmt.Fprint(h, c.seed, what)
	x := h.Sum64()
	x = (x ^ x>>33) * 0xff51afd7ed558ccd
	return float64((x^x>>33)>>11) / (1 << 53)
}

// logNormal returns a deterministic log-normal factor with median 1.
func (c *cluster) logNormal(deviation float64, what ...any) float64 {
	p := min(max(c.uniform(what...), 1e-9), 1-1e-9)
	return math.Exp(deviation * math.Sqrt2 * math.Erfinv(2*p-1))
}
