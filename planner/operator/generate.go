package operator

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// maxGeneratedBytes bounds the text in one batch, which is not reserved. A long text is repeated for each of its parts.
const maxGeneratedBytes = 4 << 20

// generateOp emits the rows of table functions for each input row. It holds one input batch and one output batch,
// however many rows a function returns.
type generateOp struct {
	rt        *Runtime
	in        Operator
	node      *fragment.Generate
	calls     []runningCall
	arity     int           // of all calls
	generated []batch.Field // the row number and the results
	stats     *Counters

	input   *batch.Batch
	pending []int32 // the unfinished rows of input
	number  int64   // results so far of the first of them
	width   int64   // bytes of text that each of these repeats
	origins []int32 // the input row of each output row
}

type runningCall struct {
	tablefunc.Generator
	firstArg, endArg       int
	firstColumn, endColumn int
	active                 bool // it has a current row
}

// NewGenerate calls the functions of n for every row of in.
func NewGenerate(r *Runtime, n *fragment.Generate, in *Pipe) (*Pipe, error) {
	arity := tablefunc.Arity(n.Calls)
	if arity > len(in.Fields) {
		return nil, ColumnError("a table function", arity-1, len(in.Fields))
	}
	zone := r.ExprEnv.Zone
	if n.Zone != "" {
		var err error
		if zone, err = expr.Location(n.Zone); err != nil {
			return nil, err
		}
	}

	c := &Counters{Name: "Generate", Inputs: []*Counters{in.Stats}}
	p := &Pipe{Fields: n.Fields(), Stats: c}
	for _, worker := range in.Workers {
		op := &generateOp{rt: r, in: worker, node: n, arity: arity, generated: tablefunc.Fields(n.Calls, nil), stats: c}
		last := runningCall{endColumn: 1}
		for _, call := range n.Calls {
			next := runningCall{
				firstArg: last.endArg, endArg: last.endArg + call.Arity(),
				firstColumn: last.endColumn, endColumn: last.endColumn + len(call.Fields()),
			}
			var err error
			if next.Generator, err = tablefunc.New(call, in.Fields[next.firstArg:next.endArg], zone); err != nil {
				return nil, err
			}
			op.calls, last = append(op.calls, next), next
		}
		p.Workers = append(p.Workers, op)
	}
	return p, nil
}

func (g *generateOp) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		if err := g.rt.Err(); err != nil { // one input row can keep this operator busy for hours
			return nil, err
		}
		if len(g.pending) == 0 {
			b, err := g.in.Next(ctx)
			if b == nil || err != nil {
				return nil, err
			}
			g.input, g.pending = b, b.Sel
			if b.Sel == nil {
				g.pending = AllRows(b.Len)
			}
		}

		begin := time.Now()
		out, err := g.nextBatch()
		g.stats.CountTime(begin)
		if err != nil {
			return nil, err
		}
		if out.Len > 0 {
			g.stats.CountOutput(out)
			return out, nil
		}
	}
}

// nextBatch generates rows until the output is full or the input batch is finished.
func (g *generateOp) nextBatch() (*batch.Batch, error) {
	var columns, texts []*batch.Builder
	for i, f := range g.generated {
		columns = append(columns, batch.NewBuilder(f.Type, len(g.origins)))
		if f.Type.Class() == schema.ClassBytes {
			texts = append(texts, columns[i])
		}
	}

	g.origins = g.origins[:0]
	for repeated := int64(0); len(g.pending) > 0 && len(g.origins) < g.rt.Env.Debug.BatchRows; {
		row := g.pending[0]
		found, err := g.advance(int(row))
		if err != nil {
			return nil, err
		}

		if found || g.node.Outer && g.number == 0 {
			g.write(columns, found)
			g.origins = append(g.origins, row)
			repeated += g.width
		}
		if !found {
			g.pending, g.number = g.pending[1:], 0
		}

		bytes := repeated
		for _, text := range texts {
			bytes += text.MemBytes()
		}
		if bytes > maxGeneratedBytes {
			break
		}
	}

	out := &batch.Batch{Len: len(g.origins)}
	if out.Len == 0 {
		return out, nil
	}
	for _, column := range columns {
		out.Cols = append(out.Cols, column.Finish())
	}
	for _, v := range g.input.Cols[g.arity:] {
		out.Cols = append(out.Cols, v.Gather(g.origins))
	}
	return out, nil
}

// advance moves every call to its next result for an input row, and reports whether any has one.
func (g *generateOp) advance(row int) (found bool, err error) {
	if g.number == 0 {
		if err := g.start(row); err != nil {
			return false, err
		}
	}

	for i := range g.calls {
		c := &g.calls[i]
		if !c.active {
			continue
		}
		if c.active, err = c.Next(); err != nil && !g.node.Lenient {
			return false, err
		}
		found = found || c.active
	}
	if found {
		g.number++
	}
	return found, nil
}

func (g *generateOp) start(row int) error {
	for i := range g.calls {
		c := &g.calls[i]
		err := c.Start(g.input.Cols[c.firstArg:c.endArg], row)
		if err != nil && !g.node.Lenient {
			return err
		}
		c.active = err == nil
	}

	g.width = 0
	for _, v := range g.input.Cols[g.arity:] {
		if v.Type.Class() == schema.ClassBytes && !v.IsNull(row) {
			g.width += int64(len(v.Bytes(row)))
		}
	}
	return nil
}

func (g *generateOp) write(columns []*batch.Builder, found bool) {
	if found {
		columns[0].Int64(g.number)
	} else {
		columns[0].Null()
	}

	for i := range g.calls {
		c := &g.calls[i]
		own := columns[c.firstColumn:c.endColumn]
		if c.active {
			c.Write(own)
			continue
		}
		for _, column := range own {
			column.Null()
		}
	}
}
