package forecast

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/scatter"
)

// query is a running simulated query.
type query struct {
	*cluster
	ctx     context.Context
	clock   *clock
	nodes   []*host
	cond    Conditions
	service Service
	plan    *fragment.Plan
	sim     *scatter.Simulation
	main    int     // stage that scans the large table
	read    float64 // bytes scanned per row
	part    float64 // fraction of the table left after pruning

	outputs  map[int]outputSize
	counters *counters
	number   int
}

// outputSize is the size of a stage's or task's output.
type outputSize struct {
	rows, bytes float64
	buffers     int
}

// counters are totals over all queries of a run.
type counters struct {
	tasks, hedged, lost int
	fetched             float64 // bytes
	gets                float64
	assigning           float64 // seconds spent assigning segments
}

// run does the whole query, then calls done.
func (q *query) run(done func()) {
	more := max(q.deployment.Hospitals*q.deployment.Months-measuredHospitals*measuredMonths, 0)
	begin := (q.measured.AnswerMS + q.service.OverheadMS + q.measured.PlanMS*float64(more)/1e3) / 1000
	if _, scan := scanOf(q.plan); scan != nil && scan.Source == nil { // large scans have a Source instead of a list
		begin += q.service.SegmentMS * float64(max(len(scan.Segments)-q.service.Segments, 0)) / 1000
	}
	q.nodes[0].cpu.add(begin, 1, func() {
		if q.sim.RunsLocally(q.cond.Warm) {
			q.runLocally(done)
			return
		}
		q.stage(0, func(outputSize) { done() })
	})
}

// runLocally runs the whole query on the coordinator.
func (q *query) runLocally(done func()) {
	rows := 0.0
	if _, scan := scanOf(q.plan); scan != nil {
		rows = rowsOf(scan.Listed().Segments)
	}

	output := q.service.Groups.estimate(rows, maxPatients)
	work, left := q.service.Whole.seconds(rows, output), 2
	if !q.cond.Warm {
		work *= q.service.Cold.seconds(rows, output) / max(q.service.Warm.seconds(rows, output), 1e-9)
		left++
		q.nodes[0].disk.add(rows*q.read, q.hardware.Disk, func() { q.countDown(&left, done) })
	}

	// Assume that the measured parallelism scales with the core count.
	cores := max(q.service.Cores, 1) * q.hardware.Cores / float64(max(q.measured.Machine.Cores, 1))
	q.nodes[0].cpu.add(work, max(cores, 1), func() { q.countDown(&left, done) })
	q.countDown(&left, done)
}

// countDown decrements left and calls done at zero.
func (q *query) countDown(left *int, done func()) {
	if *left--; *left == 0 {
		done()
	}
}

// stage runs the inputs of stage k in order, then the stage itself.
func (q *query) stage(k int, then func(outputSize)) {
	for _, in := range q.sim.Reads(k) {
		if _, ok := q.outputs[in]; !ok {
			q.stage(in, func(left outputSize) {
				q.outputs[in] = left
				q.sim.RecordOutput(in, int64(left.rows), int64(left.bytes))
				q.stage(k, then)
			})
			return
		}
	}

	if !q.sim.Distributed(k) {
		q.finish(k, then)
		return
	}

	s := &stageRun{
		query:   q,
		k:       k,
		sched:   q.sim.Stage(k),
		then:    then,
		active:  make([]int, len(q.nodes)),
		waiting: make([][]*scatter.SimulatedTask, len(q.nodes)),
	}
	s.perNode, s.maxInFlight = q.sim.Concurrency()
	s.begin()
}

// finish runs a coordinator stage. Merging was already charged as the rows arrived.
func (q *query) finish(_ int, then func(outputSize)) {
	q.nodes[0].cpu.add(0.0001, 1, func() {
		then(outputSize{rows: float64(q.service.ResultRows), bytes: float64(q.service.ResultRows) * 32, buffers: 1})
	})
}

// mergeNS returns the cost of merging one received row.
func (q *query) mergeNS() float64 {
	if q.service.MergeNS > 0 {
		return q.service.MergeNS
	}
	return q.measured.MergeNS
}
