package spill

import (
	"errors"
	"io"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/narrow"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// maxColumns allows for computed keys and partial states beside a table's columns.
const maxColumns = 4 * schema.MaxColumns

// maxFrameRows keeps a damaged frame from asking for much memory, since a column of equal numbers takes no bytes.
const maxFrameRows = 1 << 22

var errColumn = errors.New("invalid column")

// appendBatch appends the selected rows of b. Integers are narrowed and texts stay codes or numbers, which saves about
// as much as a general compressor does, in a fraction of its time.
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
	wire.Bounded(w, &b.Len, maxFrameRows)
	for i, v := range wire.Slice(w, &b.Cols, 4, maxColumns) {
		if w.Reading() {
			v = &batch.Vector{Len: b.Len}
			b.Cols[i] = v
		} else if !keepsEncoding(v) {
			v = v.Flatten()
		}
		wireVector(w, v, b.Len)
	}
}

// keepsEncoding allows only a dictionary that is smaller than its column, since every frame carries it.
func keepsEncoding(v *batch.Vector) bool {
	if v.Enc != batch.Dict || v.Type.Class() != schema.ClassBytes {
		return v.Enc == batch.Numbered
	}
	return 2*v.Dict.Values.Len <= v.Len && v.Dict.Values.TextBytes() <= longTextBytes*v.Len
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
		wireIntegers(w, &v.I, rows)
	case schema.ClassInt128:
		wireWide(w, v, rows)
	case schema.ClassFloat64:
		wireValues(w, &v.F, rows)
	case schema.ClassBytes:
		wireTextColumn(w, v, rows)
	}
}

func wireIntegers[T narrow.Integer](w *wire.Codec, values *[]T, n int) {
	switch {
	case !w.Reading():
		*w = *wire.NewWriter(narrow.Append(w.Output(), (*values)[:n]))
	case !narrow.Holds(w.Rest(), n):
		w.Fail(errColumn)
	default:
		*values = make([]T, n)
		w.Next(w.Remaining() - len(narrow.Read(w.Rest(), *values)))
	}
}

// wireWide codes the halves as integers of their own. Sums have 128 bits, and seldom use the upper half.
func wireWide(w *wire.Codec, v *batch.Vector, rows int) {
	var low, high []int64
	if !w.Reading() {
		low, high = make([]int64, rows), make([]int64, rows)
		for i, x := range v.W[:rows] {
			low[i], high[i] = int64(x.Lo), x.Hi
		}
	}
	wireIntegers(w, &low, rows)
	wireIntegers(w, &high, rows)
	if w.Reading() && w.Err() == nil {
		v.W = make([]decimal.Int128, rows)
		for i := range v.W {
			v.W[i] = decimal.Int128{Lo: uint64(low[i]), Hi: high[i]}
		}
	}
}

// wireValues codes n values in native byte order: the process that writes them also reads them.
func wireValues[T byte | float64](w *wire.Codec, values *[]T, n int) {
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
