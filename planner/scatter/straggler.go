package scatter

import (
	"slices"
	"sync"
	"time"
)

// latencyTracker estimates task durations within a stage to detect stragglers.
//
// If the median task took 10 ns per byte, a 100 MB task is expected to take 1 s and is hedged after 4 s.
type latencyTracker struct {
	initialDelay time.Duration

	mu        sync.Mutex
	rates     []float64 // nanoseconds per byte of recent tasks; a ring
	completed int
	median    float64 // cached median of rates; 0 if stale
	hedges    int
}

// latencySamples bounds the history. A stage may have 100,000 tasks, and each running one polls several times a second.
// It covers the 200 tasks that 100 nodes run at once.
const latencySamples = 256

// A straggler takes stragglerFactor times the median. Below minTaskBytes the request overhead dominates, so no task
// counts as smaller.
const (
	stragglerFactor = 4
	minTaskBytes    = 1 << 20
)

func (p *latencyTracker) observe(bytes int64, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	rate := float64(took) / float64(max(bytes, minTaskBytes))
	if len(p.rates) < latencySamples {
		p.rates = append(p.rates, rate)
	} else {
		p.rates[p.completed%latencySamples] = rate
	}
	p.completed++
	p.median = 0
}

// hedgeAfter returns how long a task may run before it is hedged. Without samples it assumes a slow disk.
func (p *latencyTracker) hedgeAfter(bytes int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.rates) == 0 {
		return p.initialDelay + time.Duration(bytes)*20 // 50 MB/s
	}
	if p.median == 0 {
		sorted := slices.Clone(p.rates)
		slices.Sort(sorted)
		p.median = sorted[len(sorted)/2]
	}
	return max(p.initialDelay/8, time.Duration(stragglerFactor*p.median*float64(max(bytes, minTaskBytes))))
}

// tryHedge draws on the hedging budget: one task plus an eighth of the completed ones. force overrides it for a node
// that may never respond.
func (p *latencyTracker) tryHedge(force bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.hedges > p.completed/8 && !force {
		return false
	}
	p.hedges++
	return true
}
