package scatter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/errs"
)

// stageRun is what the shares of one stage have in common.
type stageRun struct {
	q     *query
	f     *fragment.Fragment
	stats tally
	pace  pace
}

func (q *query) stageRun(f *fragment.Fragment) *stageRun {
	return &stageRun{q: q, f: f, pace: pace{first: q.patience}}
}

// won is what the first node to finish gave. Cancel ends what it may still hold there.
type won[T any] struct {
	got    T
	node   int
	cancel context.CancelFunc
	err    error
}

// mostRounds is how often all nodes are asked again when none could do a share.
const mostRounds = 2

// mostLosses bounds how often rows that nodes had kept are made again for one share.
const mostLosses = 8

// race has a share done: by its node, by another when that one fails for a reason of its own, and by a second one beside it when it takes
// much longer than others did. The first to finish wins, the others are cancelled and waited for, and drop gets what they had.
func race[T any](ctx context.Context, r *stageRun, w *work, try func(context.Context, Transport) (T, error), drop func(T)) (won[T], error) {
	results := make(chan won[T])
	running := map[int]context.CancelFunc{}
	start := func(node int) {
		w.tried[node] = true
		c, cancel := context.WithCancel(ctx)
		running[node] = cancel
		name := r.q.nodes[node].Node()
		r.q.load(name, w.bytes)
		go func() {
			got, err := try(c, r.q.nodes[node])
			r.q.load(name, -w.bytes)
			results <- won[T]{got, node, cancel, err}
		}()
	}
	leave := func() {
		for _, cancel := range running {
			cancel()
		}
		for range running {
			if x := <-results; x.err == nil {
				drop(x.got)
			}
		}
	}
	begin, failed, losses := time.Now(), failures{}, 0
	tick := time.NewTicker(r.q.glance())
	defer tick.Stop()
	start(w.node)
	for {
		select {
		case x := <-results:
			delete(running, x.node)
			if x.err == nil {
				leave()
				r.pace.done(w.bytes, time.Since(begin))
				return x, nil
			}
			x.cancel()
			if ctx.Err() != nil || !elsewhere(x.err) {
				leave()
				return won[T]{}, x.err
			}
			r.q.log.Warn("a share of a query failed on a node", "query", r.f.Query, "stage", r.f.Stage, "node", r.q.nodes[x.node].Node(), "error", x.err)
			failed = append(failed, failure{r.q.nodes[x.node].Node(), x.err})
			if lost := (*LostError)(nil); errors.As(x.err, &lost) && losses < mostLosses {
				losses++
				if err := r.q.again(ctx, lost.Output); err != nil {
					leave()
					return won[T]{}, err
				}
				w.tried[x.node] = false
			}
			if next := r.q.another(w); next >= 0 {
				start(next)
			} else if len(running) == 0 {
				if !w.anew(ctx) {
					if ctx.Err() != nil {
						return won[T]{}, context.Cause(ctx)
					}
					return won[T]{}, failed.error(w)
				}
				start(r.q.another(w))
			}
		case <-tick.C:
			if next := r.late(w, time.Since(begin), len(running)); next >= 0 {
				start(next)
			}
		case <-ctx.Done():
			leave()
			return won[T]{}, context.Cause(ctx)
		}
	}
}

// glance is how often a share that is under way is looked at.
func (s *Scatter) glance() time.Duration { return max(s.patience/8, time.Millisecond) }

// late returns the node that should do a share as well, since those that run it take so long; -1 when none should.
func (r *stageRun) late(w *work, since time.Duration, running int) int {
	late := float64(since) / float64(r.pace.patience(w.bytes)) / float64(running)
	if late <= 1 {
		return -1
	}
	if next := r.q.another(w); next >= 0 && r.pace.hedge(late > 4) {
		return next
	}
	return -1
}

// anew lets all nodes try once more, after a moment: a network or a node that starts anew may only have hiccuped.
func (w *work) anew(ctx context.Context) bool {
	if w.rounds == mostRounds {
		return false
	}
	w.rounds++
	clear(w.tried)
	pause := time.NewTimer(time.Duration(w.rounds) * 100 * time.Millisecond)
	defer pause.Stop()
	select {
	case <-pause.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// another returns the node that should do a share next: the one with most of its segments at hand, then with least to do; -1 when all
// have tried.
func (q *query) another(w *work) int {
	held := make([]int, len(q.nodes))
	for i := range w.segments[:min(len(w.segments), 64)] {
		for n := range held {
			if !w.tried[n] && q.deal.at(&w.segments[i], n) {
				held[n]++
			}
		}
	}
	best, least := -1, int64(0)
	for n := range q.nodes {
		if w.tried[n] {
			continue
		}
		if load := q.load(q.nodes[n].Node(), 0); best < 0 || held[n] > held[best] || held[n] == held[best] && load < least {
			best, least = n, load
		}
	}
	return best
}

// elsewhere reports whether another node may do what failed on one: the statement and its limits are the same everywhere.
func elsewhere(err error) bool {
	switch errs.KindOf(err) {
	case errs.Unavailable, errs.Corrupt, errs.Busy, errs.DiskFull, errs.Canceled:
		return true
	}
	// During an upgrade, an older node refuses functions that it does not know with this code.
	e := errs.As(err)
	return e != nil && e.Code == "bad-expression"
}

type failure struct {
	node string
	err  error
}

type failures []failure

// error names the nodes and some segments.
func (f failures) error(w *work) error {
	var told []string
	for _, x := range f {
		if s := x.node + ": " + x.err.Error(); !slices.Contains(told, s) {
			told = append(told, s)
		}
	}
	last := f[len(f)-1].err
	what := "a part of the query"
	if n := len(w.segments); n > 0 {
		what = "the part of the query that reads segment " + w.segments[0].ID.String()
		if n > 1 {
			what += fmt.Sprintf(" and %d more", n-1)
		}
	}
	e := errs.New(errs.Unavailable, "no-node", "no node could run %s: %s", what, strings.Join(told, "; "))
	if k := errs.As(last); k != nil && k.Kind == errs.Corrupt {
		e.Kind, e.Code = k.Kind, k.Code
	}
	e.Cause = quiet{last}
	return e.WithHint("look at the nodes named, and try again")
}

// quiet keeps a cause whose text is in the detail already.
type quiet struct{ error }

func (quiet) Error() string   { return "" }
func (q quiet) Unwrap() error { return q.error }

// pace knows how long the shares of a stage take.
type pace struct {
	first time.Duration

	mu     sync.Mutex
	rates  []float64 // nanoseconds a byte, of the last shares
	shares int       // that are done
	median float64   // of rates; 0: not known
	extra  int
}

// paceRates is how many shares are remembered. A stage may have a hundred thousand, and each that is under way asks several times a second.
const paceRates = 256

// Of the time that others took a share may take slowFactor times as much. Shares are never counted as smaller than paceBytes: below that
// the time is that of the request.
const (
	slowFactor = 4
	paceBytes  = 1 << 20
)

func (p *pace) done(bytes int64, took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	rate := float64(took) / float64(max(bytes, paceBytes))
	if len(p.rates) < paceRates {
		p.rates = append(p.rates, rate)
	} else {
		p.rates[p.shares%paceRates] = rate
	}
	p.shares++
	p.median = 0
}

// patience is how long a share may run before another node gets the same. Without others to compare with it is that of a slow disk.
func (p *pace) patience(bytes int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.rates) == 0 {
		return p.first + time.Duration(bytes)*20 // 50 MB/s
	}
	if p.median == 0 {
		sorted := slices.Clone(p.rates)
		slices.Sort(sorted)
		p.median = sorted[len(sorted)/2]
	}
	return max(p.first/8, time.Duration(slowFactor*p.median*float64(max(bytes, paceBytes))))
}

// hedge takes from the budget of work done twice: one share, and an eighth of those done. What is far too late is not bound by it: its
// node may never answer.
func (p *pace) hedge(must bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.extra > p.shares/8 && !must {
		return false
	}
	p.extra++
	return true
}
