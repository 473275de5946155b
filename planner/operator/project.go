package operator

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// projectOp evaluates expressions. Plain columns pass through untouched.
type projectOp struct {
	in      Operator
	common  []Projection // common subexpressions, appended to the input columns
	exprs   []Projection
	stats   *Counters
	out     batch.Batch
	pending []batch.Batch // stack of unprocessed parts of the last input batch
}

// Projection computes one output column. It is not safe for concurrent use.
type Projection struct {
	Column  int // the input ordinal to pass through, or -1 to evaluate Program
	Program *expr.Program
}

// NewProject evaluates n.Exprs for every row of in.
func NewProject(r *Runtime, n *fragment.Project, in *Pipe) (*Pipe, error) {
	c := &Counters{Name: "Project", Inputs: []*Counters{in.Stats}}
	p := &Pipe{Fields: n.Fields(), Stats: c}
	common, exprs := r.extractCommon(n.Exprs, len(in.Fields))
	for _, worker := range in.Workers {
		var err error
		pp := &projectOp{in: worker, stats: c}
		if pp.common, err = CompileProjections(common, len(in.Fields), &r.ExprEnv); err != nil {
			return nil, err
		}
		if pp.exprs, err = CompileProjections(exprs, len(in.Fields)+len(common), &r.ExprEnv); err != nil {
			return nil, err
		}
		p.Workers = append(p.Workers, pp)
	}
	return p, nil
}

// extractCommon factors out the subexpressions that occur more than once.
func (r *Runtime) extractCommon(list []expr.Expr, columns int) (common, rest []expr.Expr) {
	if r.Env.Debug.NoCommon {
		return nil, list
	}

	folded := slices.Clone(list)
	for i, e := range list {
		if f := expr.Fold(e, &r.ExprEnv); f.Type() == e.Type() {
			folded[i] = f
		}
	}

	if common, rest = expr.ExtractCommon(folded, columns); len(common) == 0 {
		return nil, list
	}
	wayCommon.Hit()
	return common, rest
}

// CompileProjections compiles expressions over an input with the given number of columns. They must be evaluated in
// order.
func CompileProjections(list []expr.Expr, columns int, env *expr.Env) ([]Projection, error) {
	out, programs := make([]Projection, len(list)), make([]*expr.Program, len(list))
	for i, e := range list {
		out[i].Column = -1
		if c, ok := e.(*expr.Column); ok {
			if c.Index < 0 || c.Index >= columns {
				return nil, ColumnError("a projection", c.Index, columns)
			}
			out[i].Column = c.Index
			continue
		}

		prog, err := expr.Compile(e, env)
		if err != nil {
			return nil, err
		}
		out[i].Program, programs[i] = prog, prog
	}
	expr.ShareDivisions(list, programs, env)
	return out, nil
}

func (p *projectOp) Next(ctx context.Context) (*batch.Batch, error) {
	if len(p.pending) == 0 {
		b, err := p.in.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		p.pending = append(p.pending, *b)
	}

	begin := time.Now()
	for {
		last := len(p.pending) - 1
		b := p.pending[last]
		cols, err := p.eval(&b)
		if expr.IsBatchTooLarge(err) && b.NumSelected() > 1 {
			p.halve(b)
			continue
		}
		if err != nil {
			return nil, err
		}

		p.pending = p.pending[:last]
		p.out = batch.Batch{Cols: cols, Len: b.Len, Sel: b.Sel}
		p.stats.CountTime(begin)
		p.stats.CountOutput(&p.out)
		return &p.out, nil
	}
}

func (p *projectOp) eval(b *batch.Batch) ([]*batch.Vector, error) {
	if len(p.common) > 0 {
		common, err := evalProjections(p.common, b)
		if err != nil {
			return nil, err
		}
		b = &batch.Batch{Cols: slices.Concat(b.Cols, common), Len: b.Len, Sel: b.Sel}
	}
	return evalProjections(p.exprs, b)
}

// halve replaces the pending batch b, whose results are too large, with its two halves. The output of a projection is
// not reserved, so it must stay small relative to the grant.
func (p *projectOp) halve(b batch.Batch) {
	rows := b.Sel
	if rows == nil {
		rows = AllRows(b.Len)
	}
	first, second := b, b
	first.Sel, second.Sel = rows[:len(rows)/2], rows[len(rows)/2:]
	p.pending = append(p.pending[:len(p.pending)-1], second, first)
}

func evalProjections(list []Projection, b *batch.Batch) ([]*batch.Vector, error) {
	cols := make([]*batch.Vector, len(list))
	for i, e := range list {
		if e.Column >= 0 {
			cols[i] = b.Cols[e.Column]
			continue
		}
		v, err := e.Program.Eval(b)
		if err != nil {
			return nil, err
		}
		cols[i] = v
	}
	return cols, nil
}

// MarkColumns returns a copy of cols in which the columns that e reads are set. cols[0] stands for column shift.
func MarkColumns(cols []bool, shift int, e expr.Expr) []bool {
	out := append([]bool(nil), cols...)
	if e == nil {
		return out
	}
	for _, c := range expr.Columns(e) {
		if c -= shift; c >= 0 && c < len(out) {
			out[c] = true
		}
	}
	return out
}
