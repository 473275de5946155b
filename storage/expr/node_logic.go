package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// logicNode evaluates AND, OR and NOT. An operand that decides a row suppresses the other operands' errors on it,
// regardless of order: FALSE and NULL beat an error under AND, TRUE and NULL under OR. Reordering, pruning and folding
// therefore never change whether a query fails.
type logicNode struct {
	op       LogicOp
	args     []node
	stop     func() error // Env.Stop
	failFast *bool        // Env.failFast
	buf      buffer
	open     []int32 // rows still undecided
	got      []int32
	rest     []int32
	parts    [2][]int32
	x        []int64
}

func newLogicNode(l *Logic, args []node, env *Env) *logicNode {
	return &logicNode{op: l.Op, args: args, stop: env.Stop, failFast: env.failFast}
}

func (n *logicNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	if n.op == Not {
		v, err := n.args[0].eval(b, rows)
		if err != nil {
			return nil, err
		}
		return n.inverse(b, v), nil
	}

	was := *n.failFast
	*n.failFast = true
	out, err := n.evalOnce(b, rows)
	*n.failFast = was
	if err == nil || was {
		return out, err
	}

	out, bad, err := n.evalWithErrors(b, rows)
	if err == nil && len(bad.rows) > 0 {
		err = bad.err
	}
	return out, err
}

// evalOnce short-circuits: each operand sees only the rows not yet FALSE under AND or TRUE under OR.
func (n *logicNode) evalOnce(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	out, open := n.undecided(b, rows)
	for i, a := range n.args {
		if len(open) == 0 {
			break
		}

		v, err := a.eval(b, selection(open, b))
		if err != nil && len(open) == 1 {
			open, _ = n.tryOperands(out, b, open, n.args[i+1:])
			if len(open) == 0 || out.IsNull(int(open[0])) {
				err = nil
			}
			return out, err
		}
		if err != nil {
			return nil, err
		}
		open = n.applyOperand(out, expandRuns(v), open, 0)
	}
	n.open = open[:0]
	return out, nil
}

// undecided returns the initial result and the rows to evaluate.
func (n *logicNode) undecided(b *batch.Batch, rows []int32) (out *batch.Vector, open []int32) {
	out = n.buf.reset(schema.TypeBoolean, b.Len)
	kernel.Fill(out.I, 1-n.decisiveValue())
	return out, kernel.SelectValid(n.open[:0], nil, rows, b.Len)
}

// decisiveValue is the operand value that decides a row.
func (n *logicNode) decisiveValue() int64 { return int64(boolInt(n.op == Or)) }

// selection returns rows, or nil if they cover the batch.
func selection(rows []int32, b *batch.Batch) []int32 {
	if len(rows) == b.Len {
		return nil
	}
	return rows
}

// applyOperand merges an operand's result v, which starts at row first, and returns the rows still undecided.
func (n *logicNode) applyOperand(out, v *batch.Vector, open []int32, first int32) []int32 {
	valid := rowValid(v)
	if v.AllNull() {
		valid = make([]byte, v.Len)
	}
	if valid != nil && out.Valid == nil {
		out.Valid = n.buf.allValid(out.Len)
	}

	// No branch depends on a value.
	x, undecided, k := flatInts(v, &n.x), 1-n.decisiveValue(), 0
	for _, r := range open {
		ok := byte(1)
		if valid != nil {
			ok = valid[r-first]
		}
		decided := byte(int64(boolInt(x[r-first] != 0))^undecided) & ok
		if out.I[r] = undecided ^ int64(decided); out.Valid != nil {
			out.Valid[r] = decided | out.Valid[r]&ok
		}
		open[k] = r
		k += int(decided ^ 1)
	}
	return open[:k]
}

// inverse is NOT of v.
func (n *logicNode) inverse(b *batch.Batch, v *batch.Vector) *batch.Vector {
	if v.Enc == batch.Const {
		if v.IsNull(0) {
			return v
		}
		return constant(schema.BoolValue(v.I[0] == 0), b.Len)
	}

	out := n.buf.reset(schema.TypeBoolean, b.Len)
	for i, x := range flatInts(v, &n.x) {
		out.I[i] = int64(boolInt(x == 0))
	}
	out.Valid = rowValid(v)
	return out
}

// filter narrows the selection operand by operand, falling back to eval on an error.
func (n *logicNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	if n.op != Not {
		was := *n.failFast
		*n.failFast = true
		narrow := n.filterAnd
		if n.op == Or {
			narrow = n.filterOr
		}
		out, err := narrow(b, rows, dst)
		*n.failFast = was
		if single := b.Len <= 1 || len(rows) == 1; err == nil || was && !single { // eval settles a single row
			return out, err
		}
	}

	v, err := n.eval(b, rows)
	if err != nil {
		return nil, err
	}
	return selectTrue(v, rows, dst), nil
}

func (n *logicNode) filterAnd(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	for i, a := range n.args {
		into := n.parts[i%2][:0]
		last := i == len(n.args)-1
		if last {
			into = dst
		}

		start := len(into)
		out, err := filterNode(a, b, rows, into)
		if err != nil {
			return nil, err
		}
		if last {
			return out, nil
		}

		n.parts[i%2] = out
		if len(out) == start {
			return dst, nil
		}
		rows = selection(out[start:], b)
	}
	return dst, nil
}

func (n *logicNode) filterOr(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	found := n.parts[0][:0]
	spare := n.parts[1]
	for _, a := range n.args {
		var err error
		if n.got, err = filterNode(a, b, rows, n.got[:0]); err != nil {
			return nil, err
		}
		if len(n.got) == 0 {
			continue
		}

		n.rest, n.open = kernel.Subtract(n.open[:0], rows, n.got, b.Len), n.rest
		rows = n.rest
		found, spare = kernel.Union(spare[:0], found, n.got), found
		if len(rows) == 0 {
			break
		}
	}
	n.parts = [2][]int32{found, spare}
	return append(dst, found...), nil
}
