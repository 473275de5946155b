package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// timeBinNode is DATE_BIN or DATE_TRUNC of a TIMESTAMP by a constant length of wall-clock time, a column at a time. If
// a result may be out of range, the row node takes the batch.
type timeBinNode struct {
	slow           *rowNode
	length, origin int64
	zone           *timefmt.Zone
	buf            buffer
	x, wall        []int64
}

// newTimeBinNode returns slow for bins of months, for dates, and if the call has an origin of its own.
func newTimeBinNode(c *Call, b bins, origin int64, slow *rowNode, env *Env) node {
	if b.months != 0 || len(c.Operands) != 2 || c.Operands[1].Type().Kind != schema.Timestamp {
		return slow
	}
	return &timeBinNode{slow: slow, length: b.micros, origin: origin, zone: zoneOf(env)}
}

func (n *timeBinNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	length, err := n.slow.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	v, err := n.slow.args[1].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc == batch.Const || v.Len == 0 {
		return n.slow.evalWith(b, rows, length, v)
	}

	wall := n.zone.Walls(&n.wall, flatInts(v, &n.x))
	lo, hi := kernel.Bounds(wall)
	if !timefmt.WallInRange(lo) || !timefmt.WallInRange(lo-n.length) || !timefmt.WallInRange(hi) {
		return n.slow.evalWith(b, rows, length, v)
	}

	out := n.buf.reset(schema.TypeTimestamp, v.Len)
	out.Valid = rowValid(v)
	for i, us := range wall {
		out.I[i] = us - n.origin
	}
	kernel.DivConst(out.I, out.I, n.length, kernel.Floor)
	for i, bin := range out.I {
		out.I[i] = n.origin + bin*n.length
	}
	if !n.zone.IsUTC() {
		for i, start := range out.I {
			out.I[i] = n.zone.Instant(start)
		}
	}
	return out, nil
}
