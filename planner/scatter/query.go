package scatter

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
)

// queryRun is the execution of one plan on one view of the cluster.
type queryRun struct {
	*Scatter
	plan  *fragment.Plan
	view  View
	nodes []Transport
	sched scheduler

	sources func() *sourceMap // for the stages by source

	holdback *operator.Grant // for the rows of incomplete tasks

	// runLocalStage lets an exchange run its stage on the coordinator, where it may open further exchanges.
	runLocalStage func(context.Context, *fragment.Fragment) (operator.Stream, error)

	// Used only by plans with common subplans.
	fused         bool            // everything runs in this process
	memory        *operator.Grant // shared by all local stages; if nil, each has its own grant
	subplanMemory *operator.Grant // for the buffered rows of common subplans
	ctx           context.Context // governs their computation
	cancel        context.CancelFunc
	wg            sync.WaitGroup

	mu        sync.Mutex
	exchanges map[int]*exchangeStage
}

func (s *Scatter) newQuery(p *fragment.Plan) *queryRun {
	v := s.cluster.View()
	q := &queryRun{
		Scatter:   s,
		plan:      p,
		view:      v,
		nodes:     v.Nodes(),
		exchanges: map[int]*exchangeStage{},
		holdback:  s.local.env.Memory.Child(holdbackBytes),
	}
	q.sources = sync.OnceValue(q.mapSources)
	q.sched = scheduler{view: v, load: make([]int64, len(q.nodes)), used: make([]bool, len(q.nodes))}
	for i, n := range q.nodes {
		q.sched.load[i] = s.addLoad(n.Node(), 0)
	}
	return q
}

// isDistributed reports whether a stage runs on many nodes, because it reads either segments or a shuffle.
func (q *queryRun) isDistributed(f *fragment.Fragment) bool {
	if q.fused {
		return false
	}
	switch n := drivingLeaf(f.Root).(type) {
	case *fragment.Scan:
		return true
	case *fragment.Receive:
		return q.plan.Stages[n.Stage].Output.Kind == fragment.Hash
	}
	return false
}

// exchangeFor returns a stage's exchange, creating it on first use.
func (q *queryRun) exchangeFor(stage int) *exchangeStage {
	stage = q.plan.Origin(stage)
	q.mu.Lock()
	defer q.mu.Unlock()

	k := q.exchanges[stage]
	if k == nil {
		f := &q.plan.Stages[stage]
		k = &exchangeStage{
			q:          q,
			f:          f,
			partitions: 1,
			run:        q.newStageRun(f),
			shared:     q.plan.SharedNumber(stage) > 0,
			done:       make(chan struct{}),
		}
		if k.f.Output.Kind == fragment.Hash {
			k.partitions = q.shufflePartitions()
		}
		q.exchanges[stage] = k
	}
	return k
}

// partitionWork is the estimated CPU time that justifies another partition: that of a few hundred thousand rows.
const partitionWork = 30 * time.Millisecond

// shufflePartitions is the same for all shuffles of a query, as the sides of a join need. Many partitions bound the
// receivers' tasks, but the senders' rows then fill their frames in small pieces, and outside the CPU's cache.
func (q *queryRun) shufflePartitions() int {
	nodes := len(q.nodes)
	most := max(64, 4*nodes)
	if q.plan.Work == 0 || slices.ContainsFunc(q.plan.Stages, q.returnsShuffledRows) {
		return most
	}
	perNode := 1 + int(q.plan.Work/partitionWork)/nodes
	return min(nodes*perNode, most)
}

// returnsShuffledRows reports whether the coordinator holds back about as many rows as each task of a stage reads.
func (q *queryRun) returnsShuffledRows(f fragment.Fragment) bool {
	_, receives := drivingLeaf(f.Root).(*fragment.Receive)
	shuffled := receives && q.isDistributed(&f)
	return shuffled && f.Output.Kind == fragment.Single && !reduces(f.Root)
}

// taskFragment builds the fragment to send for a task. Its input stages must be complete.
func (q *queryRun) taskFragment(f *fragment.Fragment, t *task) *fragment.Fragment {
	if f.BySource {
		return q.sourceFragment(f, t)
	}

	out := *f
	out.Root = t.root
	for _, r := range fragment.Find[*fragment.Receive](t.root) {
		k := q.exchangeFor(r.Stage)
		first, end := 0, k.partitions
		if r == t.root || r == drivingLeaf(t.root) || q.plan.Stages[r.Stage].Output.Kind == fragment.Hash {
			// the last case is the build side of a shuffle join
			first, end = t.first, t.end
		}
		out.Buffers = append(out.Buffers, k.bufferRefs(r.Stage, first, end)...)
	}
	return &out
}

// newStageRun is the state shared by the tasks of one stage.
type stageRun struct {
	q       *queryRun
	f       *fragment.Fragment
	stats   stageStats
	latency latencyTracker
}

func (q *queryRun) newStageRun(f *fragment.Fragment) *stageRun {
	return &stageRun{q: q, f: f, latency: latencyTracker{initialDelay: q.hedgeDelay}}
}

// exchangeStage is a stage whose output stays in exchange buffers on the producing nodes until the query ends. The next
// stage fetches it from there. Small outputs are moved to the coordinator.
//
// In a GROUP BY over 3 nodes, each task may hash its partial groups into 64 partitions. When all tasks are complete,
// three receivers fetch partitions 0-20, 21-41 and 42-63 from every buffer.
type exchangeStage struct {
	q          *queryRun
	f          *fragment.Fragment
	partitions int
	run        *stageRun

	once   sync.Once
	err    error
	shared bool          // several stages read it
	done   chan struct{} // closed when a shared stage is complete

	mu      sync.Mutex
	outputs []*taskOutput
}

// taskOutput locates the exchange buffer of one task.
type taskOutput struct {
	recomputeMu sync.Mutex // serializes recomputation

	task   *task
	ref    fragment.BufferRef
	size   BufferSize
	stream operator.Stream // keeps a remote buffer alive; nil for a local one
	cancel context.CancelFunc
	buffer *exchangeBuffer
}

// partitions refers to a range of the buffer, as the input from a stage.
func (s *taskOutput) partitions(stage, first, end int) fragment.BufferRef {
	return fragment.BufferRef{Stage: stage, Node: s.ref.Node, ID: s.ref.ID, First: first, End: end}
}

func (ex *exchangeStage) addOutput(s *taskOutput) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.outputs = append(ex.outputs, s)
}

// bufferRefs returns references to partitions [first, end) of every buffer. The list is rotated so that different
// receivers start on different nodes.
func (ex *exchangeStage) bufferRefs(stage, first, end int) []fragment.BufferRef {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	out := make([]fragment.BufferRef, 0, len(ex.outputs))
	for i := range ex.outputs {
		at := ex.outputs[(i+first*len(ex.outputs)/ex.partitions)%len(ex.outputs)]
		out = append(out, at.partitions(stage, first, end))
	}
	return out
}

// bufferAt returns the current location of output i, or false past the end.
func (ex *exchangeStage) bufferAt(i int) (fragment.BufferRef, bool) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	if i >= len(ex.outputs) {
		return fragment.BufferRef{}, false
	}
	at := ex.outputs[i].ref
	at.First, at.End = 0, ex.partitions
	return at, true
}

func (ex *exchangeStage) totalSize() (rows, bytes int64) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	for _, s := range ex.outputs {
		rows, bytes = rows+s.size.Rows, bytes+s.size.Bytes
	}
	return rows, bytes
}
