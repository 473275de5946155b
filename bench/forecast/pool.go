package forecast

import "slices"

// pool is a resource (cores, a disk, a link) shared with max-min fairness. Capacity is in core seconds or bytes per
// second. With capacity 4, jobs capped at 1 and 4 run at rates 1 and 3.
type pool struct {
	clock    *clock
	capacity float64
	jobs     []*job
	at       float64 // time of the last advance
	version  int     // invalidates stale completion events
	busy     float64 // units completed
}

type job struct {
	left, maxRate float64 // units; units per second
	rate          float64
	done          func()
}

// epsilon absorbs rounding errors in a job's remaining work.
const epsilon = 1e-9

// add starts a job. An empty job completes immediately, through the event queue.
func (p *pool) add(work, limit float64, done func()) *job {
	if work <= 0 {
		p.clock.after(0, done)
		return nil
	}
	p.advance()
	j := &job{left: work, maxRate: limit, done: done}
	p.jobs = append(p.jobs, j)
	p.reschedule()
	return j
}

// cancel removes a job without calling its callback.
func (p *pool) cancel(j *job) {
	if i := slices.Index(p.jobs, j); i >= 0 {
		p.advance()
		p.jobs = slices.Delete(p.jobs, i, i+1)
		p.reschedule()
	}
}

// advance accounts for the work done up to now.
func (p *pool) advance() {
	passed := p.clock.now - p.at
	p.at = p.clock.now
	for _, j := range p.jobs {
		done := min(j.rate*passed, j.left)
		j.left -= done
		p.busy += done
	}
}

// reschedule divides the capacity among the jobs and schedules the next completion.
func (p *pool) reschedule() {
	p.version++
	if len(p.jobs) == 0 {
		return
	}

	rest, open := p.capacity, len(p.jobs)
	for _, j := range p.jobs {
		j.rate = -1
	}

	for again := true; again && open > 0; {
		again = false
		fair := rest / float64(open)
		for _, j := range p.jobs {
			if j.rate < 0 && j.maxRate <= fair {
				j.rate, again = j.maxRate, true
				rest -= j.maxRate
				open--
			}
		}
	}

	next := -1.0
	for _, j := range p.jobs {
		if j.rate < 0 {
			j.rate = rest / float64(open)
		}
		if end := j.left / j.rate; next < 0 || end < next {
			next = end
		}
	}

	version := p.version
	p.clock.after(next, func() {
		if version == p.version {
			p.finish()
		}
	})
}

// finish ends the jobs that have nothing left.
func (p *pool) finish() {
	p.advance()
	var ended []*job
	p.jobs = slices.DeleteFunc(p.jobs, func(j *job) bool {
		over := j.left <= epsilon*j.rate || j.left <= epsilon
		if over {
			ended = append(ended, j)
		}
		return over
	})
	p.reschedule()
	for _, j := range ended {
		j.done()
	}
}
