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

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
	"golang.org/x/sync/errgroup"
)

// Piece is one call of a step.
type Piece[In any] struct {
	Input In
	// Prepare, if set, completes the input when its turn has come. Calls never overlap, and have no effect on Input.
	Prepare func(*In) error
	// Key identifies the work within its step and job. If it is empty, the whole input does.
	Key string
	// Fresh keeps the result from being recorded or recalled.
	Fresh bool

	Bytes int64     // that it reads, for sharing and for the remaining time
	Near  schema.ID // a segment or delivery whose holders should run it; zero for any node
	Node  string    // the only node that can run it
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
type mapping[In, Out any] struct {
	*Step[In, Out]
	job       *Run
	began     time.Time
	preparing sync.Mutex

	left, worked int64 // weights; guarded by job.mu
}

// Map runs the pieces of the context's job, and returns their results in order. It stops at the first failure that
// neither another node nor waiting cures.
func (s *Step[In, Out]) Map(ctx context.Context, phase string, all []Piece[In]) ([]Out, error) {
	results := make([]Out, len(all))
	return results, s.Each(ctx, phase, all, func(i int, out Out, err error) error {
		results[i] = out
		return err
	})
}

// Each is Map that passes each outcome to done, and stops if that fails. Calls of done never overlap, with each other
// or with Prepare.
func (s *Step[In, Out]) Each(
	ctx context.Context, phase string, all []Piece[In], done func(int, Out, error) error,
) error {
	m := &mapping[In, Out]{Step: s, job: Of(ctx), began: time.Now()}
	group, ctx := errgroup.WithContext(ctx)
	for node, queue := range m.assign(phase, all) {
		var next atomic.Int64
		for range min(s.runner.slots(), len(queue)) {
			group.Go(func() error {
				for n := next.Add(1); int(n) <= len(queue) && ctx.Err() == nil; n = next.Add(1) {
					i := queue[n-1]
					out, err := m.runPiece(ctx, node, all[i])
					m.preparing.Lock()
					err = done(i, out, err)
					m.preparing.Unlock()
					if err != nil {
						return err
					}
				}
				return context.Cause(ctx)
			})
		}
	}
	return group.Wait()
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
func (m *mapping[In, Out]) assign(phase string, all []Piece[In]) map[string][]int {
	order := make([]int, len(all))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(all[b].Bytes, all[a].Bytes) })

	run, workers := m.job, m.runner.Workers()
	run.mu.Lock()
	defer run.mu.Unlock()
	byLoad := func(a, b string) int { return cmp.Compare(run.assigned[a], run.assigned[b]) }
	queues := map[string][]int{}
	for _, i := range order {
		p := &all[i]
		node := p.Node
		if node == "" {
			node = slices.MinFunc(m.runner.nearest(workers, p.Near), byLoad)
		}
		queues[node] = append(queues[node], i)
		run.assigned[node] += p.Bytes + overheadBytes
		m.left += p.Bytes + overheadBytes

		run.progress.Phase, run.dirty = phase, true
		run.progress.Total++
		run.progress.BytesTotal += p.Bytes
	}
	return queues
}

func (m *mapping[In, Out]) runPiece(ctx context.Context, node string, p Piece[In]) (out Out, err error) {
	if p.Prepare != nil {
		m.preparing.Lock()
		_, err = guarded(m.runner, func() (any, error) { return nil, p.Prepare(&p.Input) })
		m.preparing.Unlock()
	}
	key := []byte(p.Key)
	if p.Key == "" && !p.Fresh && err == nil {
		key, err = json.Marshal(p.Input)
	}
	if err != nil {
		return out, err
	}

	name := m.job.pieceName(m.name, key)
	if !p.Fresh {
		if found, err := m.job.recall(name, &out); found {
			m.count(p.Bytes, "", false)
			return out, err
		}
	}
	if out, node, err = m.runSomewhere(ctx, node, p); err != nil {
		return out, err
	}
	if !p.Fresh {
		m.job.store(name, out, publicForm(out))
	}
	m.count(p.Bytes, node, true)
	return out, nil
}

// runSomewhere tries the other nodes if one fails, and all of them again while there is hope.
func (m *mapping[In, Out]) runSomewhere(ctx context.Context, node string, p Piece[In]) (Out, string, error) {
	r := m.runner
	var tried []string
	var failedAt time.Time
	for {
		var out Out
		err := errNoWorker(node, errors.New("it is down"))
		if node == r.cfg.Node || r.cfg.Peers.Alive(node) {
			out, err = m.runOn(ctx, node, p.Input, m.job.job.Urgent)
		}
		passing := errs.Is(err, errs.Unavailable) || errs.Is(err, errs.Busy)
		if !passing && !errs.Is(err, errs.DiskFull) || ctx.Err() != nil {
			return out, node, err
		}

		tried, failedAt = append(tried, node), cmp.Or(failedAt, time.Now())
		others := slices.DeleteFunc(append(r.Workers(), r.cfg.Node), func(n string) bool {
			return slices.Contains(tried, n)
		})
		if len(others) > 0 && p.Node == "" {
			others = r.nearest(others, p.Near)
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
func (m *mapping[In, Out]) patience(p Piece[In], failedAt time.Time) (d time.Duration) {
	if p.Node != "" && p.Node != m.runner.cfg.Node {
		return restartTime
	} else if m.runner.cfg.Peers != nil {
		d = failoverTime
	}
	if age := failedAt.Sub(m.job.Started()); age > restartTime {
		d = min(age, maxPatience)
	}
	return d
}

func (m *mapping[In, Out]) count(bytes int64, node string, ran bool) {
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
