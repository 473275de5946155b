package operator

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/priority"
)

// Go has no CPU clock for a goroutine, and an operator's elapsed time includes its waits for a processor or a lock. So
// the CPU time of the process is divided among the fragments in proportion to their elapsed times. If all operators
// took 8 seconds while a fragment ran, and the process used 2, three quarters of that fragment's time were waits.

// allElapsed is the nanoseconds in all operators of the process, without their waits for the store.
var allElapsed atomic.Int64

const (
	// minSharedTime spares a tiny fragment a second look at the clock.
	minSharedTime = 5 * time.Millisecond
	// crowdedLoad is the share of its processors from which a node counts as full. Those kept for small queries idle.
	crowdedLoad = 0.7
)

// processClocks is a reading of the clocks from which a fragment's share is computed.
type processClocks struct {
	at           time.Time
	cpu, elapsed time.Duration
}

func readProcessClocks() processClocks {
	return processClocks{time.Now(), priority.ProcessCPU(), time.Duration(allElapsed.Load())}
}

// CountTime records that a worker has been in the operator since begin.
func (c *Counters) CountTime(begin time.Time) {
	elapsed := int64(time.Since(begin))
	c.nanos.Add(elapsed)
	allElapsed.Add(elapsed)
}

// discountStoreWait takes the latest waits of the fragment's scans out of allElapsed.
func (r *Runtime) discountStoreWait() {
	if waited := r.storeWait.Load(); waited != r.discountedWait.Load() {
		allElapsed.Add(r.discountedWait.Swap(waited) - waited)
	}
}

// ownElapsed adds up a fragment's operators, without the stages that feed it.
func (c *Counters) ownElapsed() time.Duration {
	sum := time.Duration(c.nanos.Load())
	for _, in := range c.Inputs {
		sum += in.ownElapsed()
	}
	return sum
}

// shareCPU sets Stalled and CrowdedCPU of a fragment's root.
func (r *Runtime) shareCPU(root *Counters, into *Stats) {
	if time.Since(r.began.at) < minSharedTime {
		return
	}
	own, now := root.ownElapsed()-into.StoreWait, readProcessClocks()
	cpu, all := now.cpu-r.began.cpu, max(now.elapsed-r.began.elapsed, own)
	if own > 0 && cpu > 0 && cpu < all {
		into.Stalled = time.Duration(float64(own) * (1 - cpu.Seconds()/all.Seconds()))
	}
	if cpu.Seconds() > crowdedLoad*float64(runtime.GOMAXPROCS(0))*now.at.Sub(r.began.at).Seconds() {
		into.CrowdedCPU = cpu
	}
}
