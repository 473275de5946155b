package sortkey

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// TextHeads loads the first eight bytes of texts as numbers that order alike.
type TextHeads struct {
	words   []uint64
	codes   []int32
	dict    *batch.Dictionary
	rows    int      // seen with dict
	entries []uint64 // of dict, once there were as many rows as entries
}

// Load returns the heads of the listed rows, in their order. They are valid until the next call. v must not be
// encoded as runs or numbers.
func (h *TextHeads) Load(v *batch.Vector, rows []int32) []uint64 {
	h.words = resize(h.words, len(rows))
	switch v.Enc {
	case batch.Const:
		head := Text(v.Data[v.Off[0]:v.Off[1]])
		for i := range h.words {
			h.words[i] = head
		}
	case batch.Dict:
		h.codes = resize(h.codes, len(rows))
		batch.Take(h.codes, v.Codes, rows)
		h.loadEntries(v.Dict)
	default:
		loadHeads(h.words, v, rows)
	}
	return h.words
}

func (h *TextHeads) loadEntries(d *batch.Dictionary) {
	if h.dict != d {
		h.dict, h.rows, h.entries = d, 0, h.entries[:0]
	}
	if h.rows += len(h.codes); h.rows < d.Values.Len {
		loadHeads(h.words, d.Values, h.codes)
		return
	}
	if len(h.entries) == 0 {
		for code := range d.Values.Len {
			h.entries = append(h.entries, Text(d.Values.Data[d.Values.Off[code]:d.Values.Off[code+1]]))
		}
	}
	batch.Take(h.words, h.entries, h.codes)
}

func loadHeads(dst []uint64, v *batch.Vector, at []int32) {
	data, off := v.Data, v.Off
	for i, k := range at {
		from, to := off[k], off[k+1]
		if int(from)+8 > len(data) {
			dst[i] = Text(data[from:to])
			continue
		}
		// Masking what follows the text spares a branch on its length.
		dst[i] = binary.BigEndian.Uint64(data[from:]) &^ (math.MaxUint64 >> (8 * uint64(to-from)))
	}
}

// Bytes returns the memory held.
func (h *TextHeads) Bytes() int64 { return int64(8*(cap(h.words)+cap(h.entries)) + 4*cap(h.codes)) }

func resize[T any](s []T, n int) []T { return slices.Grow(s[:0], n)[:n] }
