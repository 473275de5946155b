package spill

import (
	"slices"

	"github.com/pierrec/lz4/v4"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

const (
	// longTextBytes is the mean length above which texts are compressed. Identifiers and UUIDs are shorter, and would
	// gain little.
	longTextBytes = 40
	// maxCompression is the most that LZ4 can reach.
	maxCompression = 256
)

func wireTextColumn(w *wire.Codec, v *batch.Vector, rows int) {
	switch wire.Byte(w, &v.Enc); v.Enc {
	case batch.Flat:
		wireTexts(w, v, rows)
	case batch.Dict:
		wireCodes(w, v, rows)
	case batch.Numbered:
		wireNumbered(w, v, rows)
	default:
		w.Fail(errColumn)
	}
}

func wireCodes(w *wire.Codec, v *batch.Vector, rows int) {
	if w.Reading() {
		v.Dict = &batch.Dictionary{Values: &batch.Vector{Type: v.Type}}
	}
	entries := v.Dict.Values
	wire.Bounded(w, &entries.Len, rows)
	wireTexts(w, entries, entries.Len)
	wireIntegers(w, &v.Codes, rows)
	if w.Reading() && len(v.Codes) > 0 && (slices.Min(v.Codes) < 0 || int(slices.Max(v.Codes)) >= entries.Len) {
		w.Fail(errColumn)
	}
}

func wireNumbered(w *wire.Codec, v *batch.Vector, rows int) {
	if w.Reading() {
		v.Digits = &batch.Digits{}
	}
	w.OwnedString(&v.Digits.Prefix)
	wire.Uvarint(w, &v.Digits.Width)
	wireIntegers(w, &v.N, rows)
	if !w.Reading() || w.Err() != nil {
		return
	}

	for row, isValid := range v.Valid {
		if isValid == 0 {
			v.N[row] = 0
		}
	}
	if rows > 0 && !v.Digits.CanFormat(slices.Max(v.N)) {
		w.Fail(errColumn)
	}
}

// wireTexts codes the lengths, the size of the compressed bytes or 0, and the bytes.
func wireTexts(w *wire.Codec, v *batch.Vector, rows int) {
	if w.Reading() {
		readTexts(w, v, rows)
		return
	}

	lengths := make([]uint32, rows+1) // with a spare one, so that the reader can turn them into offsets in place
	var data []byte
	if rows > 0 {
		for i := range rows {
			lengths[i] = v.Off[i+1] - v.Off[i]
		}
		lengths[rows], data = lengths[0], v.Data[v.Off[0]:v.Off[rows]]
	}
	wireIntegers(w, &lengths, rows+1)

	compressed := 0
	if v.Type.Kind == schema.Varchar && len(data) > longTextBytes*rows {
		block := make([]byte, lz4.CompressBlockBound(len(data)))
		if n, err := lz4.CompressBlock(data, block, nil); err == nil && n > 0 && n < len(data) {
			compressed, data = n, block[:n]
		}
	}
	wire.Uvarint(w, &compressed)
	w.Raw(data)
}

func readTexts(w *wire.Codec, v *batch.Vector, rows int) {
	var compressed, total int
	wireIntegers(w, &v.Off, rows+1)
	if wire.Bounded(w, &compressed, maxFrameBytes); w.Err() != nil {
		return
	}
	for i, length := range v.Off[:rows] {
		v.Off[i] = uint32(total)
		total += int(length)
	}
	v.Off[rows] = uint32(total)

	if compressed == 0 {
		v.Data = slices.Clone(w.Next(total))
		return
	}
	block := w.Next(compressed)
	v.Data = make([]byte, min(total, maxCompression*len(block)))
	if n, err := lz4.UncompressBlock(block, v.Data); err != nil || n != total {
		w.Fail(errColumn)
	}
}
