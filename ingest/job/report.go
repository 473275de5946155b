package job

import (
	"slices"
	"time"
)

// publishInterval throttles progress events within a phase.
const publishInterval = 100 * time.Millisecond

// Reporter reports a job's progress. It never blocks on watchers.
type Reporter struct {
	registry *Registry
	e        *entry
}

// Report sets the progress. Watchers see every new phase, but only the latest state within a phase.
func (r *Reporter) Report(p Progress) {
	reg, e := r.registry, r.e
	reg.mu.Lock()
	defer reg.mu.Unlock()

	phase := p.Phase != e.Phase
	e.Progress = p
	e.Event++
	if phase && len(e.Phases) < maxPhases {
		e.Phases = append(slices.Clip(e.Phases), PhaseStart{p, now()})
		e.history = append(e.history, e.Job)
	}
	if phase || time.Since(e.published) > publishInterval {
		reg.publish(e)
	}
}

// Count reports progress as a number of items.
func (r *Reporter) Count(done, total int64) { r.Report(Progress{Done: done, Total: total}) }
