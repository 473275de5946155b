package forecast

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/scatter"
)

// query is one that runs in a simulation.
type query struct {
	*cluster
	ctx     context.Context
	clock   *clock
	nodes   []*host
	cond    Conditions
	service Service
	plan    *fragment.Plan
	over    *scatter.Simulation
	main    int     // stage that scans the large table
	read    float64 // bytes that the scan reads of a row
	part    float64 // of the table's rows are in segments that are read

	kept   map[int]rowsLeft
	tally  *tally
	number int
}

// rowsLeft is what a stage gave.
type rowsLeft struct {
	rows, bytes float64
	pieces      int // in which they lie
}

// tally counts over all queries of a run.
type tally struct {
	shares, hedged, lost int
	fetched              float64 // bytes that were not at hand
	gets                 float64
	dealing              float64 // seconds of the coordinator's one core
}

// run does the whole query, then calls done.
func (q *query) run(done func()) {
	more := max(q.estate.Hospitals*q.estate.Months-measuredHospitals*measuredMonths, 0)
	begin := (q.measured.AnswerMS + q.service.AskMS + q.measured.PlanMS*float64(more)/1e3) / 1000
	if _, scan := scanOf(q.plan); scan != nil && scan.Source == nil { // of many segments a plan knows no more than the source
		begin += q.service.SegmentMS * float64(max(len(scan.Segments)-q.service.Segments, 0)) / 1000
	}
	q.nodes[0].cpu.add(begin, 1, func() {
		if q.over.RunsLocally(q.cond.Again) {
			q.here(done)
			return
		}
		q.stage(0, func(rowsLeft) { done() })
	})
}

// here runs everything in the coordinator's process.
func (q *query) here(done func()) {
	rows := 0.0
	if _, scan := scanOf(q.plan); scan != nil {
		rows = rowsOf(scan.Listed().Segments)
	}
	given := q.service.Groups.of(rows, people)
	work, left := q.service.Whole.of(rows, given), 2
	if !q.cond.Again {
		work *= q.service.Cold.of(rows, given) / max(q.service.Warm.of(rows, given), 1e-9)
		left++
		q.nodes[0].disk.add(rows*q.read, q.hardware.Disk, func() { q.through(&left, done) })
	}
	// What runs in parallel here does so on more cores, too.
	cores := max(q.service.Cores, 1) * q.hardware.Cores / float64(max(q.measured.Machine.Cores, 1))
	q.nodes[0].cpu.add(work, max(cores, 1), func() { q.through(&left, done) })
	q.through(&left, done)
}

// through notes that a part is done, and calls done after the last.
func (q *query) through(left *int, done func()) {
	if *left--; *left == 0 {
		done()
	}
}

// stage has those run that a stage reads, one after the other, and then itself.
func (q *query) stage(k int, then func(rowsLeft)) {
	for _, in := range q.over.Reads(k) {
		if _, ok := q.kept[in]; !ok {
			q.stage(in, func(left rowsLeft) {
				q.kept[in] = left
				q.over.RecordOutput(in, int64(left.rows), int64(left.bytes))
				q.stage(k, then)
			})
			return
		}
	}
	if !q.over.Distributed(k) {
		q.finish(k, then)
		return
	}
	s := &staging{query: q, k: k, real: q.over.Stage(k), then: then, turns: make([]int, len(q.nodes)), waiting: make([][]*scatter.SimulatedTask, len(q.nodes))}
	s.perNode, s.all = q.over.Concurrency()
	s.begin()
}

// finish runs a stage on the coordinator, over rows that have arrived there: their merging was counted as they came.
func (q *query) finish(_ int, then func(rowsLeft)) {
	q.nodes[0].cpu.add(0.0001, 1, func() {
		then(rowsLeft{rows: float64(q.service.Answer), bytes: float64(q.service.Answer) * 32, pieces: 1})
	})
}

// mergeNS is the cost of a row where it arrives.
func (q *query) mergeNS() float64 {
	if q.service.MergeNS > 0 {
		return q.service.MergeNS
	}
	return q.measured.MergeNS
}
