package forecast

import (
	"iter"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/scatter"
)

// stageRun simulates a distributed stage. It mirrors the goroutines of planner/scatter: tasks in flight are limited
// overall and per node, and the first attempt to finish wins.
type stageRun struct {
	*query
	k                    int
	sched                *scatter.SimulatedStage
	then                 func(outputSize)
	perNode, maxInFlight int

	next       func() (*scatter.SimulatedTask, bool)
	stop       func()
	nextAssign float64 // when the coordinator can assign the next task
	ended      bool
	inFlight   int // tasks assigned but not done
	active     []int
	waiting    [][]*scatter.SimulatedTask
	running    []*taskRun // in start order
	output     outputSize
}

// taskRun is a running task and its competing attempts.
type taskRun struct {
	task     *scatter.SimulatedTask
	node     int // node whose concurrency limit it counts against
	begun    float64
	attempts []*attempt
	finished bool
	number   int
}

// attempt is one node's execution of a task.
type attempt struct {
	node  int
	jobs  []*job
	pools []*pool
	open  int // unfinished jobs
}

func (s *stageRun) begin() {
	s.next, s.stop = iter.Pull(s.sched.Tasks(s.ctx))
	s.nextAssign = s.clock.now
	s.watchStragglers()
	s.dispatch()
}

// dispatch assigns tasks up to the concurrency limit.
func (s *stageRun) dispatch() {
	for !s.ended && s.inFlight < s.maxInFlight {
		x, ok := s.next()
		if !ok {
			s.ended = true
			s.stop()
			break
		}
		s.inFlight++
		s.counters.tasks++
		cost := s.measured.AssignNS * float64(x.Segments) / 1e9
		s.counters.assigning += cost
		s.nextAssign = max(s.nextAssign, s.clock.now) + cost
		s.clock.after(s.nextAssign-s.clock.now, func() { s.enqueue(x) })
	}
	if s.ended && s.inFlight == 0 && s.then != nil {
		then := s.then
		s.then = nil
		then(s.output)
	}
}

// enqueue starts a task, or queues it if its node is full.
func (s *stageRun) enqueue(x *scatter.SimulatedTask) {
	if s.active[x.Node] == s.perNode {
		s.waiting[x.Node] = append(s.waiting[x.Node], x)
		return
	}
	s.active[x.Node]++
	r := &taskRun{task: x, node: x.Node, begun: s.clock.now, number: s.counters.tasks}
	s.running = append(s.running, r)
	s.startAttempt(r, x.Node)
}

// watchStragglers hedges slow tasks at the scheduler's check interval.
func (s *stageRun) watchStragglers() {
	if s.cond.NoHedge {
		return
	}
	s.clock.after(s.sim.CheckInterval().Seconds(), func() {
		for _, r := range slices.Clone(s.running) {
			if r.finished || len(r.attempts) == 0 {
				continue
			}
			if n := s.sched.HedgeTarget(r.task, seconds(s.clock.now-r.begun), len(r.attempts)); n >= 0 {
				s.counters.hedged++
				s.startAttempt(r, n)
			}
		}
		if s.then != nil {
			s.watchStragglers()
		}
	})
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func (s *stageRun) startAttempt(r *taskRun, at int) {
	s.sched.Begin(r.task, at)
	a := &attempt{node: at}
	r.attempts = append(r.attempts, a)
	if n := s.nodes[at]; n.lost {
		s.counters.lost++
		// Attempts wait until the node is declared dead; later ones fail after a round trip.
		s.clock.after(max(lostAfter-s.clock.now, s.hardware.RoundTripMS/1000), func() { s.fail(r, a) })
		return
	}

	s.clock.after(s.hardware.RoundTripMS/1000, func() {
		if !r.finished {
			s.work(r, a)
		}
	})
}

// fail retries a dead node's task elsewhere.
func (s *stageRun) fail(r *taskRun, a *attempt) {
	if r.finished {
		return
	}
	s.sched.End(r.task, a.node)
	r.attempts = slices.DeleteFunc(r.attempts, func(o *attempt) bool { return o == a })
	if next := s.sched.Next(r.task); next >= 0 {
		s.startAttempt(r, next)
	}
}

// demand is the work a task needs from one pool.
type demand struct {
	pool          *pool
	work, maxRate float64
}

// work submits a task's demands to the node's pools. They overlap, because a scan reads ahead while it computes; the
// task ends with the last.
func (s *stageRun) work(r *taskRun, a *attempt) {
	n := s.nodes[a.node]
	var demands []demand
	out := outputSize{}
	if s.k == s.main || len(s.sim.Reads(s.k)) == 0 {
		demands, out = s.scan(r, a, n)
	} else {
		demands, out = s.receive(r, n)
	}

	a.open = len(demands)
	for _, d := range demands {
		a.pools = append(a.pools, d.pool)
		a.jobs = append(a.jobs, d.pool.add(d.work, d.maxRate, func() {
			if a.open--; a.open == 0 && !r.finished {
				s.complete(r, a, out)
			}
		}))
	}
}

// complete cancels the losing attempts and delivers the output.
func (s *stageRun) complete(r *taskRun, winner *attempt, out outputSize) {
	r.finished = true
	for _, a := range r.attempts {
		s.sched.End(r.task, a.node)
		for i, j := range a.jobs {
			if a != winner && j != nil {
				a.pools[i].cancel(j)
			}
		}
	}

	s.running = slices.DeleteFunc(s.running, func(o *taskRun) bool { return o == r })
	s.sched.Done(r.task, seconds(s.clock.now-r.begun))
	s.release(r.node)
	s.output.rows, s.output.bytes, s.output.buffers = s.output.rows+out.rows, s.output.bytes+out.bytes,
		s.output.buffers+1
	if s.buffered() || out.rows == 0 {
		s.done()
		return
	}

	// Rows that are gathered cross the coordinator's link and are merged by it.
	s.nodes[0].in.add(out.bytes, s.hardware.Net, func() {
		s.nodes[0].cpu.add(out.rows*s.mergeNS()/1e9, 1, s.done)
	})
}

func (s *stageRun) done() {
	s.inFlight--
	s.dispatch()
}

// release frees a task's place on a node and starts the next queued task.
func (s *stageRun) release(node int) {
	s.active[node]--
	if w := s.waiting[node]; len(w) > 0 {
		s.waiting[node] = w[1:]
		s.enqueue(w[0])
	}
}
