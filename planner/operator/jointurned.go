package operator

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// turnedJoin is a join that tests rows or keeps those without a partner, with its sides exchanged: these rows are fewer and are held in
// memory, the others pass along and mark what they meet. When the grant refuses, both sides lie in spill partitions, which are joined as
// written.
type turnedJoin struct {
	join *joining // as written
	held *joining // an inner join that holds the tested rows
	at   atomic.Int64

	mu    sync.Mutex
	seen  []byte // 1 for held rows that met a partner
	still int    // workers of an outer join that still give pairs
}

// fewerTimes is how many times as many rows the other side must have: marking takes a step more than testing.
const fewerTimes = 2

// turns reports whether a join is run with its sides exchanged. One that nodes do side by side sees a part of the other side only.
func (r *runner) turns(n *fragment.HashJoin) bool {
	if r.share || r.env.Debug.NoTurnedJoins || n.Kind == fragment.InnerJoin || n.Kind == fragment.NotInJoin || len(n.ProbeKeys) == 0 {
		return false
	}
	computed := func(e expr.Expr) bool { _, ok := e.(*expr.Column); return !ok }
	return n.ProbeRows > 0 && n.BuildRows/fewerTimes >= n.ProbeRows && !slices.ContainsFunc(n.ProbeKeys, computed) && !slices.ContainsFunc(n.BuildKeys, computed)
}

// turned makes the pipeline of a join whose sides are exchanged.
func (j *joining) turned() (*pipe, error) {
	n, tested, other := j.node, len(j.probe.fields), len(j.build.fields)
	mirror := &fragment.HashJoin{Kind: fragment.InnerJoin, Probe: n.Build, Build: n.Probe, ProbeKeys: n.BuildKeys, BuildKeys: n.ProbeKeys}
	if n.Cond != nil {
		mirror.Cond = expr.Remap(n.Cond, func(c int) int {
			if c < tested {
				return c + other
			}
			return c - tested
		})
	}
	h := &joining{run: j.run, node: mirror, probe: j.build, build: j.probe, fields: mirror.Fields(), stats: j.stats, filters: j.filters}
	h.makes = make([]bool, other)
	h.holds, h.nullToo = j.makes[:tested], n.Kind != fragment.SemiJoin
	if n.Kind == fragment.LeftJoin {
		copy(h.makes, j.makes[tested:])
		h.makes = append(h.makes, j.makes[:tested]...)
	} else {
		h.makes = marked(append(h.makes, make([]bool, tested)...), 0, mirror.Cond)
	}
	t := &turnedJoin{join: j, held: h, still: len(j.build.pulls)}
	if n.Kind == fragment.LeftJoin {
		return t.outer()
	}
	p := &pipe{fields: j.fields, stats: j.stats}
	for range j.probe.pulls {
		w, err := j.worker(nil)
		if err != nil {
			return nil, err
		}
		p.pulls = append(p.pulls, &turnedPull{turnedJoin: t, spilled: w})
	}
	return p, nil
}

// prepare holds the tested rows and has the others pass, once, whoever asks first.
func (t *turnedJoin) prepare(ctx context.Context) error {
	j := t.join
	j.once.Do(func() {
		if j.failed = t.held.gather(ctx); j.failed != nil {
			return
		}
		if s := t.held.spilled; s != nil {
			wayJoinSwappedSpilled.Hit()
			j.spilled = &joinSpill{level: s.level, build: s.probe, probe: s.build}
			return
		}
		wayJoinSwapped.Hit()
		t.seen = make([]byte, t.held.table.rows)
		if j.node.Kind != fragment.LeftJoin {
			j.failed = t.pass(ctx)
		}
	})
	return j.failed
}

// pass reads the other side, each of its pullers by a goroutine with marks of its own.
func (t *turnedJoin) pass(ctx context.Context) error {
	return t.held.run.each(len(t.held.probe.pulls), func(i int) error {
		p, err := t.held.newProbe()
		if err != nil {
			return err
		}
		p.table, p.marks = t.held.table, make([]byte, t.held.table.rows)
		if err := t.passPart(ctx, p, t.held.probe.pulls[i]); err != nil {
			return err
		}
		t.met(p.marks)
		return nil
	})
}

// met adds what one worker's rows met, and says how many workers are left.
func (t *turnedJoin) met(marks []byte) (still int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, bit := range marks {
		t.seen[i] |= bit
	}
	t.still--
	return t.still
}

func (t *turnedJoin) passPart(ctx context.Context, p *joinProbe, in puller) error {
	groups := make([]byte, len(p.table.first))
	for {
		b, err := in.next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			break
		}
		begin := time.Now()
		if p.cond == nil {
			err = p.markGroups(b, groups)
		} else {
			err = p.markPairs(b)
		}
		t.join.stats.nanos.Add(int64(time.Since(begin)))
		if err != nil {
			return err
		}
		if err := t.join.run.stopped(); err != nil {
			return err
		}
	}
	for g, bit := range groups {
		if bit == 1 {
			for _, row := range p.table.list[p.table.first[g]:p.table.first[g+1]] {
				p.marks[row] = 1
			}
		}
	}
	return nil
}

// markGroups marks the groups that the rows of a batch meet.
func (p *joinProbe) markGroups(b *batch.Batch, groups []byte) error {
	p.in = b
	if err := p.keys.eval(b); err != nil {
		return err
	}
	p.size(b.Len)
	p.lookup(b)
	for i := range b.Alive() {
		if g := p.group[p.living(i)]; g >= 0 {
			groups[g] = 1
		}
	}
	return nil
}

// markPairs marks the rows that meet a row of the batch under the condition.
func (p *joinProbe) markPairs(b *batch.Batch) error {
	if err := p.begin(b); err != nil {
		return err
	}
	for p.stage == probePairs {
		if _, err := p.pairs(); err != nil {
			return err
		}
	}
	return nil
}

// turnedPull gives the tested rows, a batch at a time of those that are left.
type turnedPull struct {
	*turnedJoin
	spilled *joinWorker
	out     batch.Batch
	sel     []int32
}

func (p *turnedPull) next(ctx context.Context) (*batch.Batch, error) {
	if err := p.prepare(ctx); err != nil {
		return nil, err
	}
	if p.join.spilled != nil {
		return p.spilled.nextSpilled(ctx)
	}
	return p.left(), nil
}

// left gives held rows by whether they met a partner, nil at the end.
func (p *turnedPull) left() *batch.Batch {
	wanted := byte(0)
	if p.join.node.Kind == fragment.SemiJoin {
		wanted = 1
	}
	for size := p.join.run.env.Debug.BatchRows; ; {
		lo := int(p.at.Add(int64(size))) - size
		if lo >= len(p.seen) {
			return nil
		}
		hi := min(lo+size, len(p.seen))
		p.sel = p.sel[:0]
		for i, bit := range p.seen[lo:hi] {
			if bit == wanted {
				p.sel = append(p.sel, int32(i))
			}
		}
		if len(p.sel) == 0 {
			continue
		}
		p.out = batch.Batch{Len: hi - lo, Sel: p.sel}
		for _, c := range p.held.table.cols {
			p.out.Cols = append(p.out.Cols, c.Slice(lo, hi))
		}
		if len(p.sel) == hi-lo {
			p.out.Sel = nil
		}
		p.join.stats.emitted(&p.out)
		return &p.out
	}
}
