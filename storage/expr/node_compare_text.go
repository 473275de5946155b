package expr

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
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
	xs, ys, outcomes := n.heads[0].load(va, rows), n.heads[1].load(vb, rows), n.op.Outcomes()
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

// textHeads loads the first eight bytes of texts as numbers that order alike.
type textHeads struct {
	words   []uint64
	codes   []int32
	dict    *batch.Dictionary
	rows    int      // seen with dict
	entries []uint64 // of dict, once there were as many rows as entries
}

// load returns the heads of the listed rows, in their order.
func (h *textHeads) load(v *batch.Vector, rows []int32) []uint64 {
	h.words = resize(h.words, len(rows))
	switch v.Enc {
	case batch.Const:
		kernel.Fill(h.words, sortkey.Text(v.Data[v.Off[0]:v.Off[1]]))
	case batch.Dict:
		h.codes = resize(h.codes, len(rows))
		batch.Take(h.codes, v.Codes, rows)
		h.loadEntries(v.Dict)
	default:
		loadHeads(h.words, v, rows)
	}
	return h.words
}

func (h *textHeads) loadEntries(d *batch.Dictionary) {
	if h.dict != d {
		h.dict, h.rows, h.entries = d, 0, h.entries[:0]
	}
	if h.rows += len(h.codes); h.rows < d.Values.Len {
		loadHeads(h.words, d.Values, h.codes)
		return
	}
	if len(h.entries) == 0 {
		h.entries = resize(h.entries, d.Values.Len)
		loadHeads(h.entries, d.Values, kernel.FirstRows(d.Values.Len))
	}
	batch.Take(h.words, h.entries, h.codes)
}

func loadHeads(dst []uint64, v *batch.Vector, at []int32) {
	data, off := v.Data, v.Off
	for i, k := range at {
		from, to := off[k], off[k+1]
		if int(from)+8 > len(data) {
			dst[i] = sortkey.Text(data[from:to])
			continue
		}
		// Masking what follows the text spares a branch on its length.
		dst[i] = binary.BigEndian.Uint64(data[from:]) &^ (math.MaxUint64 >> (8 * uint64(to-from)))
	}
}
