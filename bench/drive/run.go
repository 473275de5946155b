package drive

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Config configures Run.
type Config struct {
	Mix         Mix
	Name        string        // name of the mix in the report
	Rate        float64       // requests per second in an open loop; 0 selects a closed loop
	Clients     int           // maximum requests in flight
	Duration    time.Duration // length of the measurement
	Warmup      time.Duration // unmeasured load before it
	GracePeriod time.Duration // grace period after it; requests still pending then count as unanswered
	Seed        uint64

	// Stop ends a closed loop before its duration is over. It may be nil.
	Stop <-chan struct{}

	// Cold skips the warm-up and visits every (hospital, month) pair before repeating one.
	Cold       bool
	Hospitals  int
	Months     int
	FirstMonth time.Time

	Logf func(format string, args ...any)
}

// Check validates the configuration.
func (c *Config) Check() error {
	switch {
	case len(c.Mix) == 0:
		return errs.New(errs.Invalid, "bad-mix", "the mix has no queries")
	case c.Rate < 0 || c.Rate > 1e6:
		return errs.New(errs.Invalid, "bad-rate", "%g requests per second: must be 0 (closed loop) to 1000000",
			c.Rate)
	case c.Clients < 1 || c.Clients > 100_000:
		return errs.New(errs.Invalid, "bad-clients", "%d clients: must be 1 to 100000", c.Clients)
	case c.Duration <= 0 || c.Warmup < 0 || c.GracePeriod < 0:
		return errs.New(errs.Invalid, "bad-duration",
			"duration %s, warm-up %s, grace period %s: the duration must be positive and the others not negative",
			c.Duration, c.Warmup, c.GracePeriod)
	case c.Hospitals < 1 || c.Months < 1:
		return errs.New(errs.Invalid, "bad-data", "%d hospitals and %d months: at least one is needed",
			c.Hospitals, c.Months)
	}
	return nil
}

// Request is a query with its parameters.
type Request struct {
	Query  int // index into the mix
	Params map[string]string
}

// Response is the outcome of a Request.
type Response struct {
	Node         int   // index of the node that served it
	Rows         int64 // rows returned
	BytesScanned int64
}

// Executor runs queries. It must be safe for concurrent use.
type Executor interface {
	// Execute returns once the whole response has been read.
	Execute(ctx context.Context, q *Query, r Request) (Response, error)
}

// Run generates load for the configured duration and waits for outstanding responses.
func Run(ctx context.Context, cfg Config, executor Executor) (*Result, error) {
	if cfg.Cold {
		cfg.Warmup = 0
	}
	if err := cfg.Check(); err != nil {
		return nil, err
	}

	r := &driver{
		cfg:      &cfg,
		executor: executor,
		begin:    time.Now(),
		recorder: newRecorder(&cfg),
		sampler:  newSampler(&cfg),
	}
	r.from = r.begin.Add(cfg.Warmup)
	r.until = r.from.Add(cfg.Duration)
	runCtx, cancel := context.WithDeadline(ctx, r.until.Add(cfg.GracePeriod))
	defer cancel()

	if cfg.Rate > 0 {
		r.openLoop(runCtx)
	} else {
		r.closedLoop(runCtx)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if cfg.Stop != nil {
		cfg.Duration = min(cfg.Duration, time.Since(r.from))
	}
	return r.recorder.result(r.from, time.Now()), nil
}

type driver struct {
	cfg                *Config
	executor           Executor
	recorder           *recorder
	begin, from, until time.Time

	mu      sync.Mutex
	sampler *sampler
}

func (r *driver) next() Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sampler.request()
}

type scheduledRequest struct {
	at time.Time
	Request
}

// openLoop schedules Poisson arrivals at the configured rate. Time spent waiting for a free client counts as latency.
func (r *driver) openLoop(ctx context.Context) {
	queue := make(chan scheduledRequest, r.backlog())
	var work sync.WaitGroup
	for range r.cfg.Clients {
		work.Go(func() {
			for d := range queue {
				r.send(ctx, d)
			}
		})
	}

	gaps := rand.New(rand.NewPCG(r.cfg.Seed, 0x61727269))
	for at := r.begin; at.Before(r.until); {
		if !sleepUntil(ctx, at) {
			break
		}
		queue <- scheduledRequest{at, r.next()} // clients drain the queue even after the deadline
		at = at.Add(time.Duration(gaps.ExpFloat64() / r.cfg.Rate * float64(time.Second)))
	}
	close(queue)
	work.Wait()
}

// backlog sizes the queue for the whole run, up to a cap, so that a slow cluster does not delay the schedule.
func (r *driver) backlog() int {
	all := r.cfg.Rate * (r.cfg.Warmup + r.cfg.Duration).Seconds()
	return int(min(2*all+100, 1<<20))
}

// closedLoop has each client send requests back to back.
func (r *driver) closedLoop(ctx context.Context) {
	var work sync.WaitGroup
	for range r.cfg.Clients {
		work.Go(func() {
			for ctx.Err() == nil && time.Now().Before(r.until) {
				r.send(ctx, scheduledRequest{time.Now(), r.next()})
				select {
				case <-r.cfg.Stop:
					return
				default:
				}
			}
		})
	}
	work.Wait()
}

// send executes and records a request. One that expires unsent is recorded too; dropping it would hide tail latency.
func (r *driver) send(ctx context.Context, d scheduledRequest) {
	sent := time.Now()
	a, err := Response{}, context.Cause(ctx)
	if err == nil {
		a, err = r.executor.Execute(ctx, &r.cfg.Mix[d.Query], d.Request)
	}
	if d.at.Before(r.from) {
		return
	}

	now := time.Now()
	r.recorder.add(d.Query, sample{
		at:       d.at.Sub(r.from),
		latency:  now.Sub(d.at),
		service:  now.Sub(sent),
		response: a,
		err:      err,
	})
}

func sleepUntil(ctx context.Context, at time.Time) bool {
	wait := time.Until(at)
	if wait <= 0 {
		return ctx.Err() == nil
	}
	t := time.NewTimer(wait)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
