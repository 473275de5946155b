package admission

import (
	"context"
	"sync"
	"time"
)

// Gate admits heavy queries. It must be safe for concurrent use.
type Gate interface {
	// Enter waits for a user's turn, for as long as ctx lasts.
	Enter(ctx context.Context, user string) (leave func(), err error)
}

// LocalGate is the Gate of one process. In a cluster, all nodes use the leader's.
type LocalGate struct{ queue *Queue }

// NewGate returns a gate for nodes that each run at most maxQueries queries of any class.
func NewGate(maxQueries int) LocalGate {
	return LocalGate{New(Limits{Running: LongPermits(maxQueries), ForNewcomers: true})}
}

// Enter implements Gate. Each node bounds its own waiting queries, so the gate refuses none.
func (g LocalGate) Enter(ctx context.Context, user string) (leave func(), err error) {
	permit := g.queue.Pending(user)
	return permit.Release, permit.Reacquire(ctx)
}

const watchInterval = 100 * time.Millisecond

// Watch calls check ten times a second, until it returns false or stop is called. stop waits for a call in progress.
// Work that ends before the first call costs only a timer.
func Watch(check func() (again bool)) (stop func()) {
	var mu sync.Mutex
	var timer *time.Timer
	stopped := false

	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(watchInterval, func() {
		mu.Lock()
		defer mu.Unlock()
		if !stopped && check() {
			timer.Reset(watchInterval)
		}
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		stopped = true
		timer.Stop()
	}
}
