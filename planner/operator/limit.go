package operator

import (
	"context"
	"fmt"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
)

// limitOp skips offset rows, emits count rows and then stops pulling. Closing the stream ends any remaining work.
type limitOp struct {
	in            Operator
	offset, count int64
	unlimited     bool
	stats         *Counters
	out           batch.Batch
	senders       []Stopper // stopped once the limit is reached
}

// NewLimit returns a single worker that applies n to the rows of in, and then stops the senders.
func NewLimit(r *Runtime, n *fragment.Limit, in *Pipe, senders []Stopper) *Pipe {
	c := &Counters{Name: "Limit", Detail: fmt.Sprintf("%d offset %d", n.Count, n.Offset), Inputs: []*Counters{in.Stats}}
	op := &limitOp{
		in:        r.Gather(in).Workers[0],
		offset:    n.Offset,
		count:     n.Count,
		unlimited: n.Count < 0,
		stats:     c,
		senders:   senders,
	}
	return &Pipe{Workers: []Operator{op}, Fields: in.Fields, Stats: c}
}

// Truncate applies an offset and a limit to one worker, without appearing in Stats. A negative count means no limit.
func Truncate(in Operator, offset, count int64) Operator {
	return &limitOp{in: in, offset: offset, count: count, unlimited: count < 0, stats: &Counters{}}
}

func (l *limitOp) Next(ctx context.Context) (*batch.Batch, error) {
	for l.unlimited || l.count > 0 {
		b, err := l.in.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}

		n := int64(b.NumSelected())
		if l.offset >= n {
			l.offset -= n
			continue
		}

		lo, hi := l.offset, n
		if !l.unlimited {
			hi = min(n, lo+l.count)
			l.count -= hi - lo
		}

		l.offset = 0
		l.sliceRows(b, int(lo), int(hi))
		l.stats.CountOutput(&l.out)
		return &l.out, nil
	}

	for _, s := range l.senders {
		s.Stop()
	}
	l.senders = nil
	return nil, nil
}

func (l *limitOp) sliceRows(b *batch.Batch, lo, hi int) {
	l.out = *b
	switch {
	case b.Sel != nil:
		l.out.Sel = b.Sel[lo:hi]
	case lo > 0 || hi < b.Len:
		l.out.Cols = make([]*batch.Vector, len(b.Cols))
		for i, c := range b.Cols {
			l.out.Cols[i] = c.Slice(lo, hi)
		}
		l.out.Len = hi - lo
	}
}
