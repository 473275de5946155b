package pieces

import (
	"context"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/loop"
)

// gate makes a node's pieces yield. While queries or loads run, it admits half as many. If that is a single piece, it
// also rests after each for as long as it took. Jobs thus slow down, but never starve.
type gate struct {
	mu         sync.Mutex
	running    int
	restsUntil time.Time
}

const (
	gateInterval = 5 * time.Millisecond
	maxRest      = 5 * time.Second
)

// slots is how many pieces an idle node runs at once. Writing one segment keeps several cores busy.
func (r *Runner) slots() int { return max(2, r.cfg.Cores/4) }

func (r *Runner) admit(urgent bool) bool {
	g := &r.gate
	g.mu.Lock()
	defer g.mu.Unlock()

	busySlots := r.slots() / 2
	fitsBusyNode := g.running < busySlots && (busySlots > 1 || time.Now().After(g.restsUntil))
	if urgent || fitsBusyNode || g.running < r.slots() && !r.isBusy(g.running) {
		g.running++
		return true
	}
	return false
}

func (r *Runner) isBusy(running int) bool {
	return r.cfg.Busy != nil && r.started.Load() && r.cfg.Busy(running)
}

func inTurn(ctx context.Context, r *Runner, urgent bool, do func() (any, error)) (any, error) {
	for !r.admit(urgent) {
		if !loop.Sleep(ctx, gateInterval) {
			return nil, ctx.Err()
		}
	}
	defer func(began time.Time) {
		r.gate.mu.Lock()
		defer r.gate.mu.Unlock()
		r.gate.running--
		r.gate.restsUntil = time.Now().Add(min(time.Since(began), maxRest))
	}(time.Now())

	return guarded(r, do)
}
