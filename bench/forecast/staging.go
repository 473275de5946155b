package forecast

import (
	"iter"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/scatter"
)

// staging is one stage on its way over the nodes. It does what planner/scatter does with goroutines: as many shares are under way as the
// scheduler allows, a node does some at once, the first of two that do the same wins.
type staging struct {
	*query
	k            int
	real         *scatter.SimulatedStage
	then         func(rowsLeft)
	perNode, all int

	next    func() (*scatter.SimulatedTask, bool)
	stop    func()
	dealt   float64 // when the coordinator is free to deal the next
	ended   bool
	under   int // way: dealt and not done
	turns   []int
	waiting [][]*scatter.SimulatedTask
	running []*race // in the order of their beginning
	left    rowsLeft
}

// race is a share that one node works on, or several.
type race struct {
	share    *scatter.SimulatedTask
	node     int // whose turn it takes
	begun    float64
	attempts []*attempt
	over     bool
	number   int
}

// attempt is one node at a share.
type attempt struct {
	node  int
	jobs  []*job
	pools []*pool
	open  int // pools that are not through yet
}

func (s *staging) begin() {
	s.next, s.stop = iter.Pull(s.real.Tasks(s.ctx))
	s.dealt = s.clock.now
	s.glance()
	s.pump()
}

// pump deals shares while more may be under way.
func (s *staging) pump() {
	for !s.ended && s.under < s.all {
		x, ok := s.next()
		if !ok {
			s.ended = true
			s.stop()
			break
		}
		s.under++
		s.tally.shares++
		cost := s.measured.DealNS * float64(x.Segments) / 1e9
		s.tally.dealing += cost
		s.dealt = max(s.dealt, s.clock.now) + cost
		s.clock.after(s.dealt-s.clock.now, func() { s.queue(x) })
	}
	if s.ended && s.under == 0 && s.then != nil {
		then := s.then
		s.then = nil
		then(s.left)
	}
}

// queue waits for the node's turn.
func (s *staging) queue(x *scatter.SimulatedTask) {
	if s.turns[x.Node] == s.perNode {
		s.waiting[x.Node] = append(s.waiting[x.Node], x)
		return
	}
	s.turns[x.Node]++
	r := &race{share: x, node: x.Node, begun: s.clock.now, number: s.tally.shares}
	s.running = append(s.running, r)
	s.try(r, x.Node)
}

// glance looks at what is under way as often as the scheduler does.
func (s *staging) glance() {
	if s.cond.NoHedge {
		return
	}
	s.clock.after(s.over.CheckInterval().Seconds(), func() {
		for _, r := range slices.Clone(s.running) {
			if r.over || len(r.attempts) == 0 {
				continue
			}
			if n := s.real.HedgeTarget(r.share, seconds(s.clock.now-r.begun), len(r.attempts)); n >= 0 {
				s.tally.hedged++
				s.try(r, n)
			}
		}
		if s.then != nil {
			s.glance()
		}
	})
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// try has a node work on a share.
func (s *staging) try(r *race, at int) {
	s.real.Begin(r.share, at)
	a := &attempt{node: at}
	r.attempts = append(r.attempts, a)
	if n := s.nodes[at]; n.lost {
		s.tally.lost++
		// Whoever waits for it gives up when it is taken for dead; from then on nobody waits.
		s.clock.after(max(lostAfter-s.clock.now, s.hardware.RoundTripMS/1000), func() { s.fail(r, a) })
		return
	}
	s.clock.after(s.hardware.RoundTripMS/1000, func() {
		if !r.over {
			s.work(r, a)
		}
	})
}

// fail has another node do what a dead one was to do.
func (s *staging) fail(r *race, a *attempt) {
	if r.over {
		return
	}
	s.real.End(r.share, a.node)
	r.attempts = slices.DeleteFunc(r.attempts, func(o *attempt) bool { return o == a })
	if next := s.real.Next(r.share); next >= 0 {
		s.try(r, next)
	}
}

// demand is what a share wants of one pool.
type demand struct {
	of         *pool
	work, most float64
}

// work puts a share's demands to the node's pools. They are worked off side by side, as a scan reads ahead while it computes; the share is
// done when the last one is.
func (s *staging) work(r *race, a *attempt) {
	n := s.nodes[a.node]
	var wants []demand
	out := rowsLeft{}
	if s.k == s.main || len(s.over.Reads(s.k)) == 0 {
		wants, out = s.scan(r, a, n)
	} else {
		wants, out = s.receive(r, n)
	}
	a.open = len(wants)
	for _, d := range wants {
		a.pools = append(a.pools, d.of)
		a.jobs = append(a.jobs, d.of.add(d.work, d.most, func() {
			if a.open--; a.open == 0 && !r.over {
				s.won(r, a, out)
			}
		}))
	}
}

// won ends a race: others stop, the rows go where they are wanted.
func (s *staging) won(r *race, winner *attempt, out rowsLeft) {
	r.over = true
	for _, a := range r.attempts {
		s.real.End(r.share, a.node)
		for i, j := range a.jobs {
			if a != winner && j != nil {
				a.pools[i].drop(j)
			}
		}
	}
	s.running = slices.DeleteFunc(s.running, func(o *race) bool { return o == r })
	s.real.Done(r.share, seconds(s.clock.now-r.begun))
	s.leave(r.node)
	s.left.rows, s.left.bytes, s.left.pieces = s.left.rows+out.rows, s.left.bytes+out.bytes, s.left.pieces+1
	if s.keeps() || out.rows == 0 {
		s.done()
		return
	}
	// Rows that are gathered cross the coordinator's link and are merged by it.
	s.nodes[0].in.add(out.bytes, s.hardware.Net, func() {
		s.nodes[0].cpu.add(out.rows*s.mergeNS()/1e9, 1, s.done)
	})
}

func (s *staging) done() {
	s.under--
	s.pump()
}

// leave gives a node's turn to the next that waits for it.
func (s *staging) leave(node int) {
	s.turns[node]--
	if w := s.waiting[node]; len(w) > 0 {
		s.waiting[node] = w[1:]
		s.queue(w[0])
	}
}
