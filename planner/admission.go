package planner

import (
	"context"
	"sync"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/admission"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/priority"
)

// An estimate is an upper bound: a question about a rare test may read a thousandth of it, and a join of two small
// tables may run for hours. So every statement begins as small. Once it has done more than priority.Scheduler.SmallWork
// on any node, it pauses until the cluster's gate admits it as heavy.

const (
	// A paused query keeps its memory. So once a user has maxPausedPerUser of them on a node, that user's next query
	// goes to the gate before it begins, if it may read more than smallQueryBytes.
	maxPausedPerUser = 2
	smallQueryBytes  = 64 << 20
)

// newAdmissionQueue returns the queue that limits concurrent queries. Each principal is a tenant.
func newAdmissionQueue(l Limits) *admission.Queue {
	return admission.New(admission.Limits{
		Running: l.MaxConcurrent, Waiting: l.MaxQueue, Wait: l.QueueWait, Busy: l.errTooManyQueries,
	})
}

func (l Limits) errTooManyQueries() error {
	return admission.Refused("too-many-queries", "%d queries are already running (max_concurrent)", l.MaxConcurrent)
}

// Waiting returns how many queries wait for admission.
func (e *Engine) Waiting() int {
	paused, _ := e.paused.add("", 0)
	return e.queue.Waiting() + paused
}

// admit acquires the statement's permit. One permit covers all the plans it runs.
func (s *execution) admit(plan *physical.Plan) error {
	s.describeActivity(true)
	if pieces.Of(s.ctx).IsDetached() { // a job would hold a permit for days
		s.ticket.MakeHeavy()
		return nil
	}
	if s.release != nil {
		return nil
	}
	waited := s.tracker.Wait(activity.ForNode)
	permit, err := s.queue.Acquire(s.ctx, s.ticket.User(), true)
	waited()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithCancel(s.untimed)
	a := &admitted{
		Engine: s.Engine, ticket: s.ticket, tracker: s.tracker, permit: permit, fail: s.cancel, onHeavy: s.req.OnHeavy,
	}
	if _, own := s.paused.add(s.ticket.User(), 0); own >= maxPausedPerUser && plan.Bytes > smallQueryBytes {
		a.becomeHeavy(ctx)
	}
	stopWatching := admission.Watch(func() bool { return a.checkWork(ctx) })
	s.release = func() {
		stopWatching()
		cancel()
		a.atGate.Wait()
		permit.Release()
	}
	return nil
}

// admitted is the part of a running statement that other goroutines may use.
type admitted struct {
	*Engine
	ticket  *priority.Ticket
	tracker *activity.Tracker
	permit  *admission.Permit
	fail    context.CancelCauseFunc
	onHeavy func()

	isHeavy bool
	atGate  sync.WaitGroup
}

// checkWork goes on after the statement has become heavy, since that keeps the figures of a canceled one current.
func (a *admitted) checkWork(ctx context.Context) (again bool) {
	if a.tracker.MostWork() > a.scheduler.SmallWork() && !a.isHeavy {
		a.becomeHeavy(ctx)
	}
	return true
}

// becomeHeavy pauses the statement until the gate admits it. It keeps its place there until ctx ends.
func (a *admitted) becomeHeavy(ctx context.Context) {
	a.isHeavy = true
	user := a.ticket.User()
	if all, own := a.paused.add(user, 1); all > a.limits.MaxQueue && own > 1 {
		a.paused.add(user, -1)
		a.fail(a.limits.errTooManyQueries())
		return
	}

	a.ticket.MakeHeavy()
	a.permit.MakeLong()
	if a.onHeavy != nil {
		a.onHeavy()
	}
	resume := a.ticket.Pause()
	waited := a.tracker.Wait(activity.ForHeavy)
	a.atGate.Go(func() {
		leave, err := a.gate.Enter(ctx, user)
		a.paused.add(user, -1)
		waited()
		resume()
		if err == nil { // otherwise the statement has ended
			<-ctx.Done()
			leave()
		}
	})
}

// pausedQueries counts a node's queries that wait at the gate. The zero value is ready for concurrent use.
type pausedQueries struct {
	mu     sync.Mutex
	all    int
	byUser map[string]int
}

// add returns the new counts.
func (p *pausedQueries) add(user string, n int) (all, own int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.byUser == nil {
		p.byUser = map[string]int{}
	}
	p.all += n
	if p.byUser[user] += n; p.byUser[user] == 0 {
		delete(p.byUser, user)
	}
	return p.all, p.byUser[user]
}
