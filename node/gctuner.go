package node

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// gcTuner keeps the process's footprint close to its live data. By default the collector allows as much garbage as live
// data, which doubles the cost of the page cache even though pages have no pointers and are almost free to mark. The
// tuner resets the GC percentage after each collection, and releases unused memory when the node is idle.
//
// For example, with 1000 MiB live, 600 MiB of it cached pages, the tuner allows half of the other 400 MiB as garbage
// and sets the percentage to 20.
//
// The collector is per process, so with several nodes in one process the last update wins.
type gcTuner struct {
	limit      int64
	stats      func() heapStats
	setPercent func(int) // debug.SetGCPercent; nil if the operator has set GOGC
	free       func()    // debug.FreeOSMemory
	busy       func() bool

	gcPercent int       // current GC percentage
	allocated uint64    // as of the last poll
	idleSince time.Time // zero while the node is busy
	freed     bool      // release was already considered in this idle period
	baseline  uint64    // lowest retained size since the last release
}

// heapStats is a sample of heap usage, in bytes.
type heapStats struct {
	live      uint64 // in use after the last collection
	retained  uint64 // live data, garbage, and free memory not yet returned to the OS
	allocated uint64 // cumulative
	pages     uint64 // page cache size, included in live
}

const (
	busyPollInterval = time.Second
	idlePollInterval = 5 * time.Second
	// releaseDelay is how long the node must be idle before memory is released. Releasing sooner would make the next
	// query fault it all back in.
	releaseDelay = 5 * time.Second
	// busyAllocBytes is the allocation between two polls above which the node counts as busy.
	busyAllocBytes = 8 << 20
	// minReleaseBytes is the smallest gain that justifies a forced collection.
	minReleaseBytes = 64 << 20
	// minGarbageBytes is the garbage always allowed between collections, scaled down for low memory limits. Without it
	// a small heap would be collected hundreds of times a second.
	minGarbageBytes            = 256 << 20
	minGCPercent, maxGCPercent = 10, 400
)

func (n *Node) newGCTuner() *gcTuner {
	use := func() heapStats {
		u := readHeapStats()
		u.pages = uint64(n.store.PageCacheBytes())
		return u
	}
	h := &gcTuner{
		limit: n.memoryLimit(),
		stats: use,
		free:  debug.FreeOSMemory,
		busy:  func() bool { return len(n.engine.Running()) > 0 || n.store.Drafts() > 0 },
	}
	if os.Getenv("GOGC") == "" {
		h.setPercent = func(p int) { debug.SetGCPercent(p) }
	}
	return h
}

// run tunes the collector until ctx is canceled.
func (h *gcTuner) run(ctx context.Context) {
	tick := time.NewTicker(busyPollInterval)
	defer tick.Stop()
	collected := make(chan struct{}, 1)
	notifyAfterGC(collected)
	for {
		select {
		case <-collected:
			h.pace(h.stats())
			notifyAfterGC(collected)
		case now := <-tick.C:
			h.releaseIfIdle(now)
			if h.freed {
				tick.Reset(idlePollInterval)
			} else {
				tick.Reset(busyPollInterval)
			}
		case <-ctx.Done():
			return
		}
	}
}

// notifyAfterGC sends on collected after the next collection.
func notifyAfterGC(collected chan<- struct{}) {
	type sentinel struct{ _ *sentinel } // the pointer avoids the tiny allocator, whose objects are freed together
	runtime.AddCleanup(new(sentinel), func(c chan<- struct{}) {
		select {
		case c <- struct{}{}:
		default:
		}
	}, collected)
}

// pace sets the garbage allowed before the next collection to half the working set, or minGarbageBytes if that is more.
// Cached pages are excluded because they produce no garbage. A quarter would cut peak memory by another 10%, but slow
// grouping queries by as much.
func (h *gcTuner) pace(use heapStats) {
	if h.setPercent == nil {
		return
	}
	working := use.live - min(use.pages, use.live)
	garbage := max(uint64(min(minGarbageBytes, h.limit/16)), working/2)
	p := int(min(max(garbage*100/max(use.live, 1), minGCPercent), maxGCPercent))
	// Skip changes of up to 10%: each one briefly stops the world.
	if d := p - h.gcPercent; d*10 > h.gcPercent || -d*10 > h.gcPercent {
		h.setPercent(p)
		h.gcPercent = p
	}
}

// releaseIfIdle returns memory to the OS once per idle period. Allocation counts as activity, which catches queries
// that start and finish between two polls.
func (h *gcTuner) releaseIfIdle(now time.Time) {
	use := h.stats()
	worked := use.allocated-h.allocated > busyAllocBytes
	h.allocated, h.baseline = use.allocated, min(h.baseline, use.retained)
	if worked || h.busy() {
		h.idleSince, h.freed = time.Time{}, false
		return
	}
	if h.idleSince.IsZero() {
		h.idleSince = now
	}

	if h.freed || now.Sub(h.idleSince) < releaseDelay {
		return
	}

	h.freed = true
	// The live size is no guide here: it may include a query that has since finished.
	if use.retained >= h.baseline+minReleaseBytes {
		h.free()
		h.baseline = h.stats().retained
	}
}

// readHeapStats samples the runtime's metrics without stopping the world.
func readHeapStats() heapStats {
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/unused:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/gc/heap/allocs:bytes"},
	}
	metrics.Read(s)
	return heapStats{
		live:      s[0].Value.Uint64(),
		retained:  s[1].Value.Uint64() + s[2].Value.Uint64() + s[3].Value.Uint64(),
		allocated: s[4].Value.Uint64(),
	}
}
