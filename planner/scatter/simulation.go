package scatter

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
)

// Simulation makes the same scheduling, retry and hedging decisions as Run without executing anything. The caller owns
// the clock and supplies durations. It is not safe for concurrent use.
type Simulation struct{ q *queryRun }

// Simulate starts a simulation on the current view of the cluster.
func (s *Scatter) Simulate(p *fragment.Plan) (*Simulation, error) {
	if err := checkPlan(p); err != nil {
		return nil, err
	}
	return &Simulation{s.newQuery(p)}, nil
}

// RunsLocally reports whether Run would execute the whole plan on this node. For a repeated query, missing segments
// count as prefetched.
func (r *Simulation) RunsLocally(repeated bool) bool {
	if r.q.fusionDisabled() || len(r.q.nodes) == 0 {
		return false
	}
	if len(r.q.nodes) == 1 {
		return true
	}
	missing, ok := r.q.isSmall()
	return ok && (repeated || len(missing) == 0)
}

// Reads lists the stages whose rows a stage reads.
func (r *Simulation) Reads(stage int) []int {
	var out []int
	for _, in := range receives(r.q.plan.Stages[stage].Root, nil) {
		if k := r.q.plan.Origin(in.Stage); !slices.Contains(out, k) {
			out = append(out, k)
		}
	}
	return out
}

// Distributed reports whether a stage runs on many nodes.
func (r *Simulation) Distributed(stage int) bool {
	return r.q.plan.Origin(stage) == stage && r.q.isDistributed(&r.q.plan.Stages[stage])
}

// Buffered reports whether a stage's output stays in exchange buffers.
func (r *Simulation) Buffered(stage int) bool {
	if r.q.plan.SharedNumber(stage) > 0 {
		return true
	}
	for k := range r.q.plan.Stages {
		if r.Distributed(k) && slices.Contains(r.Reads(k), stage) {
			return true
		}
	}
	return false
}

// RecordOutput records the size of a stage's buffered output.
func (r *Simulation) RecordOutput(stage int, rows, bytes int64) {
	r.q.exchangeFor(stage).addOutput(&taskOutput{size: BufferSize{Rows: rows, Bytes: bytes}})
}

// Stage starts scheduling a distributed stage.
func (r *Simulation) Stage(stage int) *SimulatedStage {
	return &SimulatedStage{r.q.newStageRun(&r.q.plan.Stages[stage])}
}

// Concurrency returns a stage's task limits, per node and in total.
func (r *Simulation) Concurrency() (node, all int) { return tasksPerNode, r.q.maxTasksInFlight() }

// CheckInterval returns how often to check a running task for hedging.
func (r *Simulation) CheckInterval() time.Duration { return r.q.stragglerCheckInterval() }

// SimulatedStage schedules one stage.
type SimulatedStage struct{ run *stageRun }

// SimulatedTask is one node's part of a stage.
type SimulatedTask struct {
	Node     int // the node to try first
	Segments int
	Rows     int64 // in the segments
	Bytes    int64 // to read
	task     *task
}

// Tasks splits the stage into tasks.
func (s *SimulatedStage) Tasks(ctx context.Context) iter.Seq[*SimulatedTask] {
	return func(yield func(*SimulatedTask) bool) {
		for t := range s.run.q.splitStage(ctx, s.run.f, false) {
			x := &SimulatedTask{Node: t.node, Segments: len(t.segments), Bytes: t.bytes, task: t}
			for i := range t.segments {
				x.Rows += t.segments[i].Rows
			}
			if !yield(x) {
				return
			}
		}
	}
}

// Begin records that a node has started a task.
func (s *SimulatedStage) Begin(x *SimulatedTask, node int) {
	x.task.tried[node] = true
	s.run.q.addLoad(s.run.q.nodes[node].Node(), x.Bytes)
}

// End records that a node has stopped working on a task.
func (s *SimulatedStage) End(x *SimulatedTask, node int) {
	s.run.q.addLoad(s.run.q.nodes[node].Node(), -x.Bytes)
}

// Done records a task's duration since its first attempt, for straggler detection.
func (s *SimulatedStage) Done(x *SimulatedTask, took time.Duration) {
	s.run.latency.observe(x.Bytes, took)
	s.run.q.sched.release(x.task.node, x.Bytes)
}

// HedgeTarget returns the node for a hedged request, or -1.
func (s *SimulatedStage) HedgeTarget(x *SimulatedTask, since time.Duration, running int) int {
	return s.run.hedgeTarget(x.task, since, running)
}

// Next returns the node on which to retry a task, or -1 if all have been tried.
func (s *SimulatedStage) Next(x *SimulatedTask) int { return s.run.q.nextNode(x.task) }

// Locality estimates the fraction of a task's segments that a node stores.
func (s *SimulatedStage) Locality(x *SimulatedTask, node int) float64 {
	some := x.task.segments[:min(len(x.task.segments), 16)]
	if len(some) == 0 {
		return 1
	}
	n := 0
	for i := range some {
		if s.run.q.sched.storesSegment(&some[i], node) {
			n++
		}
	}
	return float64(n) / float64(len(some))
}
