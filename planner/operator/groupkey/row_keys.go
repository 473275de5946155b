package groupkey

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// rowKeys stores keys as the leading words of a RowLayout.
type rowKeys struct {
	layout *RowLayout
	ids    *intern.Tuples
	rows   []uint64 // scratch for internFrom, as is texts
	texts  intern.Arena
}

func (w *rowKeys) bytes() int64 { return w.ids.Bytes() + int64(8*cap(w.rows)) + w.texts.Bytes() }

// emit appends column i of the listed groups.
func (w *rowKeys) emit(out *batch.Builder, i int, groups []int32) {
	c := &w.layout.cols[i]
	var buf [8 * intern.SpanWords]byte
	for _, g := range groups {
		id := uint32(g)
		switch {
		case w.ids.Word(id, 0)>>i&1 == 0:
			out.Null()
		case c.isText():
			out.Bytes(w.ids.Text(id, c.span(), &buf))
		case isNumber(c.typ):
			emitNumber(out, c.typ, int64(w.ids.Word(id, c.at)))
		default:
			out.Int128(decimal.Int128{Lo: w.ids.Word(id, c.at), Hi: int64(w.ids.Word(id, c.at+1))})
		}
	}
}

func (w *rowKeys) appendNull(i int) {
	for range w.layout.cols[i].words {
		w.rows = append(w.rows, 0)
	}
}

// appendText appends a text or the bytes of a 128-bit number.
func (w *rowKeys) appendText(i int, b []byte) {
	c := &w.layout.cols[i]
	if !c.isText() {
		w.rows = append(w.rows, binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:]))
		return
	}
	at := len(w.rows)
	w.appendNull(i)
	if words := w.rows[at:]; intern.PutSpan(words, b) {
		words[c.words-1] = intern.ExternalRef(w.texts.Add(b))
	}
}
