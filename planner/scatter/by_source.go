package scatter

import (
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// A task of a stage by source gets all segments of one bundle of sources, in each of its scans. Of a common subplan it
// reads what the task of the same bundle has left. It thus names all its input, and a retry or a hedged request
// returns the same rows on any node.

// lastBundle has no source. Its task gets the rows that the others have set aside.
const lastBundle = -1

func setsAside(f *fragment.Fragment) bool { return len(fragment.Find[*fragment.SetAside](f.Root)) > 0 }

// sourceTasks yields the tasks that have any input. It leaves out the last one if that must wait for the others.
func (q *queryRun) sourceTasks(f *fragment.Fragment, onePerNode bool) iter.Seq[*task] {
	m := q.sources()
	var tasks []*task
	byBundle := make([]*task, len(m.nodes))
	newest := make([]*task, len(q.nodes))
	for bundle, node := range m.nodes {
		if !onePerNode || newest[node] == nil {
			newest[node] = &task{bundle: bundle, node: node, allBundles: onePerNode}
			tasks = append(tasks, newest[node])
		}
		byBundle[bundle] = newest[node]
	}
	if !setsAside(f) {
		tasks = append(tasks, &task{bundle: lastBundle})
	}

	for _, scan := range fragment.Find[*fragment.Scan](f.Root) {
		read := scanFraction(scan)
		for seg, ordinal := range scanSegments(scan) {
			t := byBundle[m.sets[firstSource(seg)].bundle]
			t.addSegment(scan, seg, ordinal)
			t.bytes += read.scale(seg.Bytes)
		}
	}

	return func(yield func(*task) bool) {
		for _, t := range tasks {
			if q.addBufferedInput(f, t) || len(t.scans) > 0 {
				q.sched.charge(t.node, t.bytes)
				if !yield(t) {
					return
				}
			}
		}
	}
}

// readsBySource reports whether each task reads only its own bundle's rows through r.
func (q *queryRun) readsBySource(r *fragment.Receive) bool {
	return q.plan.Origin(r.Stage) != r.Stage && q.plan.Stages[r.Stage].BySource
}

// addBufferedInput adds what a task reads of common subplans to its size, and reports whether there is anything.
func (q *queryRun) addBufferedInput(f *fragment.Fragment, t *task) (found bool) {
	for _, r := range fragment.Find[*fragment.Receive](f.Root) {
		if !q.readsBySource(r) {
			continue
		}
		for _, out := range q.exchangeFor(r.Stage).outputsOf(t) {
			t.bytes += out.size.Bytes
			found = true
		}
	}
	return found
}

// outputsOf returns the buffers with the rows of a reader's bundles. A bundle has none if it had no task, and several
// if its task was split.
func (ex *exchangeStage) outputsOf(reader *task) []*taskOutput {
	nodeOf := ex.q.sources().nodes
	return ex.findOutputs(func(o *taskOutput) bool {
		if len(o.tasks) == 0 {
			return false
		}
		bundle := o.tasks[0].bundle
		if reader.allBundles && bundle != lastBundle {
			return nodeOf[bundle] == nodeOf[reader.bundle]
		}
		return bundle == reader.bundle
	})
}

// asideRefs locates the rows of the stage's k-th SetAside, as the input from a stage.
func (ex *exchangeStage) asideRefs(k, stage int) (refs []fragment.BufferRef) {
	for _, o := range ex.allOutputs() {
		if !o.collected && o.tasks[0].bundle != lastBundle { // a task that sets rows aside keeps its buffer
			refs = append(refs, ex.q.refTo(o, stage, ex.partitions+k, ex.partitions+k+1))
		}
	}
	return refs
}

// runLastTask computes the rows that the stage's other tasks have set aside.
func (ex *exchangeStage) runLastTask(ctx context.Context) error {
	t := &task{bundle: lastBundle}
	if !ex.q.addBufferedInput(ex.f, t) && len(ex.asideRefs(0, 0)) == 0 {
		return nil
	}

	_, buffered := ex.totalSize()
	t.bytes += buffered
	collector := &outputCollector{ex: ex}
	defer collector.close()
	if err := ex.runTask(ctx, t, collector); err != nil {
		return err
	}
	return ex.addCollected(collector)
}

// sourceFragment is taskFragment for a stage by source.
func (q *queryRun) sourceFragment(f *fragment.Fragment, t *task) *fragment.Fragment {
	out, asides := *f, fragment.Find[*fragment.SetAside](f.Root)
	receive := func(r *fragment.Receive, from []fragment.BufferRef) fragment.Node {
		if len(from) == 0 {
			return noRows(r)
		}
		out.Buffers = append(out.Buffers, from...)
		return r
	}

	var bind func(fragment.Node) fragment.Node
	bind = func(n fragment.Node) fragment.Node {
		switch n := n.(type) {
		case *fragment.Scan:
			return t.bindScan(n)
		case *fragment.Receive:
			return receive(n, q.bundleRefs(n, t))
		case *fragment.SetAside:
			if t.bundle == lastBundle {
				k := slices.Index(asides, n)
				r := &fragment.Receive{Stage: len(q.plan.Stages) + k, Output: n.Fields()} // a number that is free
				others := receive(r, q.exchangeFor(f.Stage).asideRefs(k, r.Stage))
				return &fragment.Union{Branches: []fragment.Node{bind(n.Input), others}}
			}
		}
		return fragment.MapInputs(n, bind)
	}
	out.Broadcasts = q.broadcastsOf(f)
	out.Root = bind(f.Root)
	return &out
}

// bundleRefs locates what the task of a bundle reads through r.
func (q *queryRun) bundleRefs(r *fragment.Receive, t *task) []fragment.BufferRef {
	ex := q.exchangeFor(r.Stage)
	if !q.readsBySource(r) { // a broadcast
		return ex.bufferRefs(r.Stage, 0, ex.partitions)
	}
	var refs []fragment.BufferRef
	for _, o := range ex.outputsOf(t) {
		refs = append(refs, q.refTo(o, r.Stage, 0, ex.partitions))
	}
	return refs
}

func noRows(like fragment.Node) *fragment.Values {
	v := &fragment.Values{}
	for _, f := range like.Fields() {
		v.Names, v.Types = append(v.Names, f.Name), append(v.Types, f.Type)
	}
	return v
}
