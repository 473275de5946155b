package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// These nodes leave a batch to the row function if a result is out of range, since that has to warn.

// newSecondsNode computes FROM_UNIXTIME, or SEC_TO_TIME of integers: seconds as microseconds.
func newSecondsNode(c *Call, slow *rowNode) node {
	n := &exactNode{slow: slow, in: newNarrower(c.Operands[0].Type(), 6)}
	n.lo, n.hi = 1-timefmt.MaxTime, timefmt.MaxTime-1
	if c.Typ.Kind == schema.Timestamp {
		n.lo, n.hi = 0, kernel.Days(9999, 12, 31)*timefmt.MicrosPerDay
	}
	if n.in == nil {
		return slow
	}
	return n
}

// timeDiffNode computes TIMEDIFF where the clock is UTC.
type timeDiffNode struct {
	slow *rowNode
	buf  buffer
	x, y []int64
}

func (n *timeDiffNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	return n.slow.evalPair(b, rows, n.byColumn)
}

func (n *timeDiffNode) byColumn(a, b *batch.Vector) *batch.Vector {
	out := n.buf.reset(schema.TypeTime, a.Len)
	kernel.Sub(out.I, flatInts(a, &n.x), flatInts(b, &n.y))
	mergeValid(&n.buf, out, a, b)
	for i, valid := range out.Valid {
		out.I[i] *= int64(valid)
	}
	if lo, hi := kernel.Bounds(out.I); lo <= -timefmt.MaxTime || hi >= timefmt.MaxTime {
		return nil
	}
	return out
}
