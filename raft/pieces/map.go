package pieces

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
	"golang.org/x/sync/errgroup"
)

// piece is a [Piece] without its type.
type piece struct {
	input   any
	prepare func() (input any, _ error) // optional
	key     string
	fresh   bool
	bytes   int64
	near    schema.ID
	node    string
}

const (
	retryInterval = 200 * time.Millisecond
	// failoverTime outlasts an election, and restartTime the restart of a node that nobody can stand in for.
	failoverTime = 15 * time.Second
	restartTime  = 2 * time.Minute
	maxPatience  = time.Hour

	overheadBytes = 64 << 10 // what any piece costs
)

// mapping is one call of Map.
type mapping struct {
	*step
	job       *Run
	began     time.Time
	preparing sync.Mutex

	left, worked int64 // weights; guarded by job.mu
}

// each implements [Step.Each].
func (s *step) each(ctx context.Context, phase string, all []piece, done func(int, any, error) error) error {
	m := &mapping{step: s, job: Of(ctx), began: time.Now()}
	group, ctx := errgroup.WithContext(ctx)
	for node, queue := range m.assign(phase, all) {
		var next atomic.Int64
		for range min(s.runner.slots(), len(queue)) {
			group.Go(panics.Guard(func() error {
				for n := next.Add(1); int(n) <= len(queue) && ctx.Err() == nil; n = next.Add(1) {
					i := queue[n-1]
					out, err := m.runPiece(ctx, node, all[i])
					if err := m.serially(func() error { return done(i, out, err) }); err != nil {
						return err
					}
				}
				return context.Cause(ctx)
			}))
		}
	}
	return group.Wait()
}

// serially runs a callback of the job, while no other one runs.
func (m *mapping) serially(callback func() error) (err error) {
	m.preparing.Lock()
	defer m.preparing.Unlock()
	defer panics.Recover(m.runner.cfg.Logger, &err)
	return callback()
}

// Workers returns the nodes that share pieces now.
func (r *Runner) Workers() []string {
	if r.cfg.Peers != nil && r.started.Load() {
		if live := r.cfg.Peers.Workers(); len(live) > 0 {
			return live
		}
	}
	return []string{r.cfg.Node}
}

// Self returns this node's ID.
func (r *Runner) Self() string { return r.cfg.Node }

// nearest returns those of some nodes that hold something, or else all of them.
func (r *Runner) nearest(nodes []string, id schema.ID) []string {
	if r.cfg.Peers != nil && !id.IsZero() {
		isAway := func(node string) bool { return !slices.Contains(nodes, node) }
		if holders := slices.DeleteFunc(r.cfg.Peers.Holders(id), isAway); len(holders) > 0 {
			return holders
		}
	}
	return nodes
}

// assign gives each piece, the largest first, to the one of its nodes that has had the least of the job.
func (m *mapping) assign(phase string, all []piece) map[string][]int {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(all[b].bytes, all[a].bytes) })

	run, workers := m.job, m.runner.Workers()
	run.mu.Lock()
	defer run.mu.Unlock()
	byLoad := func(a, b string) int { return cmp.Compare(run.assigned[a], run.assigned[b]) }
	queues := map[string][]int{}
	for _, i := range order {
		p := &all[i]
		node := p.node
		if node == "" {
			node = slices.MinFunc(m.runner.nearest(workers, p.near), byLoad)
		}
		queues[node] = append(queues[node], i)
		run.assigned[node] += p.bytes + overheadBytes
		m.left += p.bytes + overheadBytes

		run.progress.Phase, run.dirty = phase, true
		run.progress.Total++
		run.progress.BytesTotal += p.bytes
	}
	return queues
}

func (m *mapping) runPiece(ctx context.Context, node string, p piece) (out any, err error) {
	if p.prepare != nil {
		err = m.serially(func() (err error) {
			p.input, err = p.prepare()
			return err
		})
	}
	key := []byte(p.key)
	if p.key == "" && !p.fresh && err == nil {
		key, err = json.Marshal(p.input)
	}
	if err != nil {
		return out, err
	}

	name := m.job.pieceName(m.name, key)
	if !p.fresh {
		found := false
		out, err = m.decodeResult(func(into any) (err error) {
			found, err = m.job.recall(name, into)
			return err
		})
		if found {
			m.count(p.bytes, "", false)
			return out, err
		}
	}
	if out, node, err = m.runSomewhere(ctx, node, p); err != nil {
		return out, err
	}
	if !p.fresh {
		m.job.store(name, out, publicForm(out))
	}
	m.count(p.bytes, node, true)
	return out, nil
}

// runSomewhere tries the other nodes if one fails, and all of them again while there is hope.
func (m *mapping) runSomewhere(ctx context.Context, node string, p piece) (any, string, error) {
	r := m.runner
	var tried []string
	var failedAt time.Time
	for {
		var out any
		err := errNoWorker(node, errors.New("it is down"))
		if node == r.cfg.Node || r.cfg.Peers.Alive(node) {
			out, err = m.runOn(ctx, node, p.input, turn{r.shareOf(m.job.job.Spec), m.job.job.Urgent})
		}
		// A node of another release may be unable to decode a piece's plan, for example because of its time zones.
		declined := node != r.cfg.Node && errcode.Is(err, "bad-fragment")
		passing := declined || errs.Is(err, errs.Unavailable) || errs.Is(err, errs.Busy)
		if !passing && !errs.Is(err, errs.DiskFull) || ctx.Err() != nil {
			return out, node, err
		}

		tried, failedAt = append(tried, node), cmp.Or(failedAt, time.Now())
		others := slices.DeleteFunc(append(r.Workers(), r.cfg.Node), func(n string) bool {
			return slices.Contains(tried, n)
		})
		if len(others) > 0 && p.node == "" {
			others = r.nearest(others, p.near)
			node = others[rand.IntN(len(others))]
			continue
		}
		if !passing || time.Since(failedAt) >= m.patience(p, failedAt) || !loop.Sleep(ctx, retryInterval) {
			return out, node, err
		}
		tried = nil
	}
}

// patience grows with the work that a failure would waste.
func (m *mapping) patience(p piece, failedAt time.Time) (d time.Duration) {
	if p.node != "" && p.node != m.runner.cfg.Node {
		return restartTime
	} else if m.runner.cfg.Peers != nil {
		d = failoverTime
	}
	if age := failedAt.Sub(m.job.Started()); age > restartTime {
		d = min(age, maxPatience)
	}
	return d
}

func (m *mapping) count(bytes int64, node string, ran bool) {
	m.job.mu.Lock()
	defer m.job.mu.Unlock()
	p := &m.job.progress
	p.Done++
	p.Bytes += bytes
	m.job.dirty = true
	if report := m.job.job.Report; report != nil {
		report(p.Done, p.Total)
	}

	if m.left -= bytes + overheadBytes; ran {
		m.worked += bytes + overheadBytes
		p.ByNode[node]++
		p.Remaining = math.Ceil(time.Since(m.began).Seconds() * float64(m.left) / float64(m.worked))
	}
}
