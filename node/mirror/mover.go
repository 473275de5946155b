package mirror

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

// A rename, a drop, a truncation or a retype moves all objects of a table. Passes leave such steps to the mover, and so
// stay short. Each segment belongs to one of the two at a time: a pass takes it out of the queue before it plans for
// it, and plans around one that is being moved. The queue is only a cache of plans, so a new leader simply plans again.

// movesPerTransfer is how many moves run for each transfer of a pass. They are the store's work, not this node's.
const movesPerTransfer = 4

// maxMoves ends their growth with the members. A move takes five requests and about a second, so these move 7 million
// segments in 15 hours, with a tenth of the requests that S3 admits.
const maxMoves = 128

// mover is safe for concurrent use.
type mover struct {
	mu     sync.Mutex
	moves  map[schema.ID]*move // by segment
	queues map[uint32][]*move  // by table; those that are no longer in moves are skipped
	left   map[schema.ID]int   // by entry
	failed map[schema.ID]bool  // segments whose next step a pass runs itself, and so reports
	bytes  int64
	wake   chan struct{}

	// These count what has yet to leave live/.
	evicting map[slot]int // a merged segment counts as any slot
	tables   map[uint32]int
	prefixes map[string]int // of tables that have lost that name
}

type move struct {
	step
	evicts, running bool
	awaited         bool // a pass has planned around it
	executor        *executor
	surplus         []string // if set, the segment is in its place, and these copies are to be deleted
}

func (q *mover) reset() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.moves, q.queues = map[schema.ID]*move{}, map[uint32][]*move{}
	q.left, q.failed = map[schema.ID]int{}, map[schema.ID]bool{}
	q.evicting, q.tables = map[slot]int{}, map[uint32]int{}
	q.prefixes, q.bytes = map[string]int{}, 0
	q.wake = make(chan struct{}, 1)
}

func tally[K comparable](counts map[K]int, key K, n int) {
	if counts[key] += n; counts[key] == 0 {
		delete(counts, key)
	}
}

// countLocked adds (n = 1) or removes (n = -1) a move.
func (q *mover) countLocked(mv *move, n int) {
	if q.moves[mv.segment.ID] = mv; n < 0 {
		delete(q.moves, mv.segment.ID)
	}
	tally(q.left, mv.segment.Delivery, n)
	q.bytes += int64(n) * mv.segment.Bytes
	if mv.vacates != "" {
		tally(q.prefixes, mv.vacates, n)
	}
	if mv.evicts {
		own := mv.slot
		own.any = mv.merged
		tally(q.evicting, own, n)
		tally(q.tables, own.table, n)
	}
}

// reclaim takes a segment out of the queue, unless it is being moved.
func (q *mover) reclaim(id schema.ID) (queued, running bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	mv := q.moves[id]
	if mv != nil && !mv.running {
		q.countLocked(mv, -1)
	} else if mv != nil {
		mv.awaited = true
	}
	return mv != nil, mv != nil && mv.running
}

// blocks reports whether live/ still has rows that must not be seen beside those of a step.
func (q *mover) blocks(s step) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	table := s.slot.table
	return q.evicting[s.slot]+q.evicting[slot{table: table, any: true}] > 0 || s.merged && q.tables[table] > 0 ||
		len(s.live) == 0 && q.prefixes[tablePrefixOf(s.key)] > 0 // two tables may be swapping their names
}

// tablePrefixOf returns the LivePrefix within a key of live/.
func tablePrefixOf(key string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(key, livePrefix), "/")
	return livePrefix + name + "/"
}

// takeOver moves the upkeep of a plan to the queue, for the tables that have more than a pass does at once.
func (q *mover) takeOver(p *plan, e *executor) {
	steps := map[uint32]int{}
	for _, s := range slices.Concat(p.evictions, p.additions) {
		if s.upkeep {
			steps[s.slot.table]++
		}
	}

	taken := map[schema.ID]bool{}
	take := func(s step, evicts bool) bool {
		if !s.upkeep || steps[s.slot.table] <= e.parallel && !s.queued || !evicts && p.awaitsEviction(s) ||
			e.stalls.outcome(s.segment.ID.String()) != nil {
			return false
		}
		taken[s.segment.ID] = q.add(&move{step: s, evicts: evicts, executor: e})
		return taken[s.segment.ID]
	}
	p.evictions = slices.DeleteFunc(p.evictions, func(s step) bool { return take(s, true) })
	p.additions = slices.DeleteFunc(p.additions, func(s step) bool { return take(s, false) })
	p.deletes = slices.DeleteFunc(p.deletes, func(d deletion) bool { return d.segment != nil && taken[d.segment.ID] })
	q.takeOverSurplus(p, e)
}

// takeOverSurplus queues the deletion of surplus copies, if there are more than a pass deletes at once. They cannot go
// in batches, because the copy that stays is checked first. Deliveries with other steps in the plan stay with the pass.
func (q *mover) takeOverSurplus(p *plan, e *executor) {
	hasSteps := map[schema.ID]bool{}
	for _, s := range slices.Concat(p.evictions, p.additions) {
		hasSteps[s.segment.Delivery] = true
	}

	moves := map[schema.ID]*move{}
	for _, d := range p.deletes {
		s := d.segment
		staysWithPass := s == nil || hasSteps[s.Delivery] || p.failed[s.Delivery] != nil
		if staysWithPass || e.stalls.outcome(s.ID.String()) != nil {
			continue
		}
		if moves[s.ID] == nil {
			moves[s.ID] = &move{step: step{segment: *s, slot: slot{table: s.Table}, key: d.keeper}, executor: e}
		}
		moves[s.ID].surplus = append(moves[s.ID].surplus, d.key)
	}
	if len(moves) <= e.parallel {
		return
	}

	taken := map[schema.ID]bool{}
	for id, mv := range moves {
		taken[id] = slices.Contains(e.inventory.completeCopies(&mv.segment), mv.key) && q.add(mv)
	}
	p.deletes = slices.DeleteFunc(p.deletes, func(d deletion) bool { return d.segment != nil && taken[d.segment.ID] })
}

// awaitsEviction reports whether an addition may have to follow an eviction, which only a pass can see to.
func (p *plan) awaitsEviction(s step) bool {
	sameTable := func(evicted step) bool { return evicted.slot.table == s.slot.table || evicted.vacates != "" }
	return len(s.live) == 0 &&
		(p.isBlocked(s) || slices.ContainsFunc(p.evictions, sameTable) ||
			slices.ContainsFunc(p.staleRemainders, sameTable))
}

func (q *mover) add(mv *move) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.failed[mv.segment.ID] {
		delete(q.failed, mv.segment.ID)
		return false
	}
	q.countLocked(mv, 1)
	q.queues[mv.slot.table] = append(q.queues[mv.slot.table], mv)
	signal(q.wake)
	return true
}

// next returns a move of any table, so that a small one need not wait for a large one, or nil. A table moves into a
// directory only once the last one has left it, unless they wait for each other.
func (q *mover) next() *move {
	q.mu.Lock()
	defer q.mu.Unlock()
	var found *move
	for table, queue := range q.queues {
		for len(queue) > 0 && (queue[0].running || q.moves[queue[0].segment.ID] != queue[0]) {
			queue = queue[1:]
		}
		if q.queues[table] = queue; len(queue) == 0 {
			delete(q.queues, table)
		} else if found = queue[0]; found.evicts || q.prefixes[tablePrefixOf(found.key)] == 0 {
			break
		}
	}
	if found != nil {
		found.running = true
	}
	return found
}

// finish reports whether a pass should look at the move's entry again.
func (q *mover) finish(mv *move, err error) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.countLocked(mv, -1); err != nil {
		q.failed[mv.segment.ID] = true
	}
	return err != nil || mv.awaited || q.left[mv.segment.Delivery] == 0
}

func (q *mover) backlog() (objects int, bytes int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.moves), q.bytes
}

// runMoves works through the queue until ctx ends. While a pass has transfers of its own, it keeps to one move.
func (m *Mirror) runMoves(ctx context.Context) {
	var moves sync.WaitGroup
	defer moves.Wait()
	var running atomic.Int64
	for ctx.Err() == nil {
		limit := int64(min(movesPerTransfer*m.concurrency(), maxMoves))
		if m.transferring.Load() {
			limit = 1
		}
		var mv *move
		if running.Load() < limit {
			mv = m.mover.next()
		}
		if mv == nil {
			loop.SleepOrWake(ctx, time.Minute, m.mover.wake)
			continue
		}

		running.Add(1)
		moves.Go(func() {
			m.runMove(ctx, mv)
			running.Add(-1)
			signal(m.mover.wake)
		})
	}
}

func (mv *move) run(ctx context.Context) error {
	e := mv.executor
	switch {
	case mv.evicts:
		return e.evict(ctx, mv.step)
	case len(mv.surplus) == 0:
		return e.add(ctx, mv.step)
	}

	for _, key := range mv.surplus {
		if !slices.Contains(e.inventory.completeCopies(&mv.segment), mv.key) { // found damaged since it was queued
			return errBadCopy(key, mv.key)
		}
		if err := e.deleteCopy(ctx, &mv.segment, key, mv.key); err != nil {
			return err
		}
	}
	return nil
}

func (m *Mirror) runMove(ctx context.Context, mv *move) {
	err := mv.run(ctx)

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.mover.finish(mv, err) {
		m.dirty[mv.segment.Delivery], m.moved = true, true
		m.retryDue = m.retryDue || mv.awaited
		m.notify()
	}
}
