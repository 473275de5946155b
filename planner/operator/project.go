package operator

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// projectPull computes expressions; plain columns pass through untouched.
type projectPull struct {
	in    puller
	once  []projection // what several expressions hold; they read it behind the input's columns
	exprs []projection
	stats *counters
	out   batch.Batch
	todo  []batch.Batch // parts of the last input, the next one last
}

type projection struct {
	column int // pass this column through; -1: evaluate
	prog   *expr.Program
}

func (r *runner) project(n *fragment.Project) (*pipe, error) {
	in, err := r.build(n.Input)
	if err != nil {
		return nil, err
	}
	c := &counters{name: "Project", inputs: []*counters{in.stats}}
	p := &pipe{fields: n.Fields(), stats: c}
	once, exprs := r.common(n.Exprs, len(in.fields))
	for _, pull := range in.pulls {
		pp := &projectPull{in: pull, stats: c}
		if pp.once, err = r.projections(once, len(in.fields), &r.expr); err != nil {
			return nil, err
		}
		if pp.exprs, err = r.projections(exprs, len(in.fields)+len(once), &r.expr); err != nil {
			return nil, err
		}
		p.pulls = append(p.pulls, pp)
	}
	return p, nil
}

// common takes out of expressions what several of them hold, or one of them more than once.
func (r *runner) common(list []expr.Expr, columns int) (once, rest []expr.Expr) {
	if r.env.Debug.NoCommon {
		return nil, list
	}
	folded := slices.Clone(list)
	for i, e := range list {
		if f := expr.Fold(e, &r.expr); f.Type() == e.Type() {
			folded[i] = f
		}
	}
	if once, rest = expr.Common(folded, columns); len(once) == 0 {
		return nil, list
	}
	wayCommon.Hit()
	return once, rest
}

func (r *runner) projections(list []expr.Expr, columns int, env *expr.Env) ([]projection, error) {
	out := make([]projection, len(list))
	for i, e := range list {
		out[i].column = -1
		if c, ok := e.(*expr.Column); ok {
			if c.Index < 0 || c.Index >= columns {
				return nil, columnError("a projection", c.Index, columns)
			}
			out[i].column = c.Index
			continue
		}
		prog, err := expr.Compile(e, env)
		if err != nil {
			return nil, err
		}
		out[i].prog = prog
	}
	return out, nil
}

func (p *projectPull) next(ctx context.Context) (*batch.Batch, error) {
	if len(p.todo) == 0 {
		b, err := p.in.next(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		p.todo = append(p.todo, *b)
	}
	begin := time.Now()
	for {
		last := len(p.todo) - 1
		b := p.todo[last]
		cols, err := p.eval(&b)
		if expr.TooMuch(err) && b.Alive() > 1 {
			p.halve(b)
			continue
		}
		if err != nil {
			return nil, err
		}
		p.todo = p.todo[:last]
		p.out = batch.Batch{Cols: cols, Len: b.Len, Sel: b.Sel}
		p.stats.nanos.Add(int64(time.Since(begin)))
		p.stats.emitted(&p.out)
		return &p.out, nil
	}
}

func (p *projectPull) eval(b *batch.Batch) ([]*batch.Vector, error) {
	if len(p.once) > 0 {
		once, err := computed(p.once, b)
		if err != nil {
			return nil, err
		}
		b = &batch.Batch{Cols: slices.Concat(b.Cols, once), Len: b.Len, Sel: b.Sel}
	}
	return computed(p.exprs, b)
}

// halve puts two halves in the place of a part whose texts are too much at once: what a projection makes is not reserved, so it must be
// small beside the query's memory.
func (p *projectPull) halve(b batch.Batch) {
	rows := b.Sel
	if rows == nil {
		rows = everyRow(b.Len)
	}
	first, second := b, b
	first.Sel, second.Sel = rows[:len(rows)/2], rows[len(rows)/2:]
	p.todo = append(p.todo[:len(p.todo)-1], second, first)
}

func computed(list []projection, b *batch.Batch) ([]*batch.Vector, error) {
	cols := make([]*batch.Vector, len(list))
	for i, e := range list {
		if e.column >= 0 {
			cols[i] = b.Cols[e.column]
			continue
		}
		v, err := e.prog.Eval(b)
		if err != nil {
			return nil, err
		}
		cols[i] = v
	}
	return cols, nil
}
