package sorting

import (
	"context"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// tiesOp emits the first count rows of a sorted input, and any further rows that tie with the last of them.
type tiesOp struct {
	in    operator.Operator
	count int64
	order rowOrder
	stats *operator.Counters
	last  *batch.Batch // the last row within the limit, once emitted
}

func (p *tiesOp) Next(ctx context.Context) (*batch.Batch, error) {
	if p.count == 0 && p.last == nil {
		return nil, nil
	}

	b, err := p.in.Next(ctx)
	if b == nil || err != nil {
		return nil, err
	}

	b = b.Compact()
	n := int(min(p.count, int64(b.Len)))
	p.count -= int64(n)
	if p.count == 0 && p.last == nil {
		p.last = gatherRows(b, []int32{int32(n - 1)})
	}

	for p.last != nil && n < b.Len && p.order.compare(b, n, p.last, 0) == 0 {
		n++
	}

	if n == 0 {
		p.count, p.last = 0, nil
		return nil, nil
	}

	if n < b.Len {
		p.in = emptyOp{}
	}
	return b.Slice(0, n), nil
}

// emptyOp has no rows.
type emptyOp struct{}

func (emptyOp) Next(context.Context) (*batch.Batch, error) { return nil, nil }
