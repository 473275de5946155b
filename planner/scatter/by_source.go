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
func (q *queryRun) sourceTasks(f *fragment.Fragment) iter.Seq[*task] {
	m := q.sources()
	var tasks []*task
	for bundle, node := range m.nodes {
		tasks = append(tasks, q.newSourceTask(bundle, node))
	}
	if !setsAside(f) {
		tasks = append(tasks, q.newSourceTask(lastBundle, 0))
	}

	for _, scan := range fragment.Find[*fragment.Scan](f.Root) {
		parts, read := make([]taskBuilder, len(m.nodes)), scanFraction(scan)
		for seg, ordinal := range scanSegments(scan) {
			bundle := m.sets[firstSource(seg)].bundle
			parts[bundle].addSegment(scan, seg, ordinal)
			tasks[bundle].bytes += read.scale(seg.Bytes)
		}
		for bundle, part := range parts {
			t := tasks[bundle]
			t.scans[scan] = part
			if len(part.segments) > len(t.segments) {
				t.segments = part.segments
			}
		}
	}

	return func(yield func(*task) bool) {
		for _, t := range tasks {
			if q.addBufferedInput(f, t) || len(t.segments) > 0 {
				q.sched.charge(t.node, t.bytes)
				if !yield(t) {
					return
				}
			}
		}
	}
}

func (q *queryRun) newSourceTask(bundle, node int) *task {
	return &task{bundle: bundle, node: node, scans: map[*fragment.Scan]taskBuilder{}, tried: make([]bool, len(q.nodes))}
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
		if out := q.exchangeFor(r.Stage).outputOf(t.bundle); out != nil {
			t.bytes += out.size.Bytes
			found = true
		}
	}
	return found
}

// outputOf returns nil if the bundle had no task.
func (ex *exchangeStage) outputOf(bundle int) *taskOutput {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	for _, out := range ex.outputs {
		if out.task != nil && out.task.bundle == bundle {
			return out
		}
	}
	return nil
}

// asideRefs locates the rows of the stage's k-th SetAside, as the input from a stage.
func (ex *exchangeStage) asideRefs(k, stage int) (refs []fragment.BufferRef) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	for _, out := range ex.outputs {
		if out.stream != nil && out.task.bundle != lastBundle { // a task that sets rows aside keeps its buffer
			refs = append(refs, out.partitions(stage, ex.partitions+k, ex.partitions+k+1))
		}
	}
	return refs
}

// runLastTask computes the rows that the stage's other tasks have set aside.
func (ex *exchangeStage) runLastTask(ctx context.Context) error {
	t := ex.q.newSourceTask(lastBundle, 0)
	if !ex.q.addBufferedInput(ex.f, t) && len(ex.asideRefs(0, 0)) == 0 {
		return nil
	}

	_, buffered := ex.totalSize()
	t.bytes += buffered
	out, err := ex.runTask(ctx, t)
	if err == nil {
		ex.addOutput(out)
	}
	return err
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
			part := t.scans[n]
			return part.buildScan(n)
		case *fragment.Receive:
			return receive(n, q.bundleRefs(n, t.bundle))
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
	out.Root = bind(f.Root)
	return &out
}

// bundleRefs locates what the task of a bundle reads through r.
func (q *queryRun) bundleRefs(r *fragment.Receive, bundle int) []fragment.BufferRef {
	ex := q.exchangeFor(r.Stage)
	if !q.readsBySource(r) { // a broadcast
		return ex.bufferRefs(r.Stage, 0, ex.partitions)
	}
	if out := ex.outputOf(bundle); out != nil {
		return []fragment.BufferRef{out.partitions(r.Stage, 0, ex.partitions)}
	}
	return nil
}

func noRows(like fragment.Node) *fragment.Values {
	v := &fragment.Values{}
	for _, f := range like.Fields() {
		v.Names, v.Types = append(v.Names, f.Name), append(v.Types, f.Type)
	}
	return v
}
