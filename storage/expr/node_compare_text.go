package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// compareTexts decides most rows by the first eight bytes, and reads the whole texts only where those tie.
func (n *compareNode) compareTexts(dst []int64, va, vb *batch.Vector, rows []int32) {
	equality := n.op == kernel.EQ || n.op == kernel.NE
	if equality && rows == nil && va.Enc == batch.Flat && vb.Enc == batch.Const {
		kernel.EqualText(dst, va.Off, va.Data, vb.Bytes(0), n.op == kernel.NE)
		return
	}
	if rows == nil {
		rows = kernel.FirstRows(len(dst))
	}

	va, vb = expandRuns(va), expandRuns(vb)
	xs, ys, outcomes := n.heads[0].Load(va, rows), n.heads[1].Load(vb, rows), n.op.Outcomes()
	n.sel = resize(n.sel, len(rows))
	ties, k := n.sel, 0
	for i, r := range rows {
		x, y := xs[i], ys[i]
		dst[r], ties[k] = outcomes[2*boolInt(x > y)], r
		k += boolInt(x == y)
	}

	a, b := bindCell(va), bindCell(vb)
	for _, r := range ties[:k] {
		dst[r] = outcomes[(bytes.Compare(a.textAt(r), b.textAt(r))+1)&3]
	}
}
