package background

import (
	"os"
	"path/filepath"
	"time"
)

// expire deletes a result but retains the query's status. The caller holds mu.
func (r *Runner) expire(q *trackedQuery) {
	q.Expired = true
	left, _ := filepath.Glob(r.path(q.ID, "result.*"))
	for _, name := range left {
		os.Remove(name)
	}
	if err := r.save(q); err != nil {
		r.cfg.Logger.Warn("cannot record result expiry", "query", q.ID.String(), "error", err)
	}
}

// sweep expires results periodically until Close.
func (r *Runner) sweep() {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		r.expireOld(time.Now())
		select {
		case <-tick.C:
		case <-r.ctx.Done():
			return
		}
	}
}

func (r *Runner) expireOld(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, q := range r.byID {
		switch {
		case !q.ended():
		case now.Sub(*q.Ended) > r.cfg.ResultRetention+statusRetention:
			os.RemoveAll(r.path(id, ""))
			delete(r.byID, id)
		case !q.Expired && now.After(*q.Expires):
			r.expire(q)
		}
	}
}
