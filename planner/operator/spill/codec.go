package spill

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"slices"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// maxColumns allows for computed keys and partial states beside a table's columns.
const maxColumns = 4 * schema.MaxColumns

var errTextLengths = errors.New("invalid text lengths")

// appendBatch appends the selected rows of b, flattened.
func appendBatch(dst []byte, b *batch.Batch) []byte {
	w := wire.NewWriter(dst)
	wireBatch(w, b.Compact())
	return w.Output()
}

// decodeBatch returns a batch that shares no memory with src.
func decodeBatch(src []byte) (*batch.Batch, error) {
	b := &batch.Batch{}
	w := wire.NewReader(src)
	wireBatch(w, b)
	return b, w.Err()
}

func wireBatch(w *wire.Codec, b *batch.Batch) {
	wire.Bounded(w, &b.Len, math.MaxInt32)
	for i, v := range wire.Slice(w, &b.Cols, 4, maxColumns) {
		if w.Reading() {
			v = &batch.Vector{Len: b.Len}
			b.Cols[i] = v
		} else {
			v = v.Flatten()
		}
		wireVector(w, v, b.Len)
	}
}

func wireVector(w *wire.Codec, v *batch.Vector, rows int) {
	wire.Byte(w, &v.Type.Kind)
	wire.Byte(w, &v.Type.Precision)
	wire.Byte(w, &v.Type.Scale)

	hasValidity := v.Valid != nil
	w.Bool(&hasValidity)
	if hasValidity {
		wireValues(w, &v.Valid, rows)
	}

	switch v.Type.Class() {
	case schema.ClassInt64:
		wireValues(w, &v.I, rows)
	case schema.ClassInt128:
		wireValues(w, &v.W, rows)
	case schema.ClassFloat64:
		wireValues(w, &v.F, rows)
	case schema.ClassBytes:
		if w.Reading() {
			readTexts(w, v, rows)
		} else {
			writeTexts(w, v, rows)
		}
	}
}

// wireValues codes n values in native byte order: the process that writes them also reads them.
func wireValues[T byte | int64 | float64 | decimal.Int128](w *wire.Codec, values *[]T, n int) {
	var zero T
	size := n * int(unsafe.Sizeof(zero))
	if w.Reading() {
		if size > w.Remaining() {
			w.Fail(io.ErrUnexpectedEOF)
			return
		}
		*values = make([]T, n)
	}
	w.Raw(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData((*values)[:n]))), size))
}

// writeTexts writes the total size and each length as uvarints, then the bytes. Like readTexts, it works on the buffer
// directly to avoid a call per row.
func writeTexts(w *wire.Codec, v *batch.Vector, rows int) {
	var data []byte
	if rows > 0 {
		data = v.Data[v.Off[0]:v.Off[rows]]
	}

	buf := binary.AppendUvarint(w.Output(), uint64(len(data)))
	for i := range rows {
		buf = binary.AppendUvarint(buf, uint64(v.Off[i+1]-v.Off[i]))
	}
	*w = *wire.NewWriter(append(buf, data...))
}

func readTexts(w *wire.Codec, v *batch.Vector, rows int) {
	var total int
	wire.Bounded(w, &total, math.MaxInt32)
	if rows > w.Remaining() {
		w.Fail(io.ErrUnexpectedEOF)
		return
	}

	v.Off = make([]uint32, rows+1)
	rest, end := w.Rest(), 0
	for i := range rows {
		length, n := binary.Uvarint(rest)
		if n <= 0 || length > uint64(total-end) {
			w.Fail(errTextLengths)
			return
		}
		rest = rest[n:]
		end += int(length)
		v.Off[i+1] = uint32(end)
	}
	if end != total {
		w.Fail(errTextLengths)
		return
	}

	w.Next(w.Remaining() - len(rest))
	v.Data = slices.Clone(w.Next(total))
}
