package segment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// columnBuffer accumulates one column of the row group being written. It starts with dictionary encoding and falls back
// to plain values if most of them are distinct. As in Parquet pages, NULL rows have no code or value:
//
//	rows    "Hb"  NULL  "Na"  "Hb"
//	valid   1     0     1     1
//	codes   0 1 0
//	dict    "Hb" "Na"
type columnBuffer struct {
	schema.Column
	optional        bool
	wideTable       bool // see wideTableColumns
	sorted          bool // leads the sort key, so its bounds make a bloom filter redundant
	ofSortedResults bool // the table has a subject and a sort key
	readInSlices    bool // see Writer.markSlices

	rows        int
	valid       []byte // per row; nil while no row is NULL
	spareValid  []byte // the previous row group's valid, for reuse
	dictEncoded bool
	hadDict     bool // in the previous row group
	codes       []int32
	dict        *encoding.DictBuilder
	flat        *batch.Vector     // all values, or under dictEncoded the pending ones that follow codes
	plainFor    int               // row groups to go before a dictionary is tried again
	remap       []int32           // code in source -> code in dict; -1 if not yet seen
	source      *batch.Dictionary // the input dictionary

	stored  *StoredChunk  // set if the chunk is copied; its rows are then only counted
	out     []byte        // the encoded chunk
	summary columnSummary // over the whole file
}

func (c *columnBuffer) reset() {
	if c.valid != nil {
		c.spareValid = c.valid
	}
	c.hadDict = len(c.codes) > 0
	c.rows, c.valid, c.codes, c.source, c.stored = 0, nil, c.codes[:0], nil, nil
	c.dictEncoded = encoding.PhysicalOf(c.Type) != encoding.Bool && c.plainFor == 0 // booleans take only one bit anyway
	if c.ID == schema.RowLineID {                                                   // lines never repeat
		c.dictEncoded = false
	}
	c.plainFor = max(0, c.plainFor-1)
	c.dict.Reset(c.Type)
	encoding.Truncate(c.flat)
}

// release frees the buffers of an encoded row group.
func (c *columnBuffer) release() {
	c.codes, c.valid, c.spareValid, c.remap, c.out = nil, nil, nil, nil, nil
	c.flat = &batch.Vector{Type: c.Type}
	c.dict.Release()
}

func (c *columnBuffer) nonNullRows() int { return len(c.codes) + c.flat.Len }

func (c *columnBuffer) memBytes() int64 {
	return int64(4*len(c.codes)+len(c.valid)+16*c.dict.Len()+len(c.dict.Entries.Data)) + c.flat.MemBytes()
}

// appendRows appends rows [lo, hi) of v, which must not be run-length encoded.
func (c *columnBuffer) appendRows(v *batch.Vector, lo, hi int, dense *encoding.Compactor) {
	if c.stored != nil {
		c.rows += hi - lo
		return
	}
	c.appendValid(v, lo, hi)
	if v.Enc != batch.Flat {
		c.internPending()
	}
	switch v.Enc {
	case batch.Const:
		if v.Valid == nil || v.Valid[0] == 1 {
			c.appendConst(v, hi-lo)
		}
	case batch.Dict:
		c.appendDict(dense.NonNull(v, lo, hi))
	default:
		appendValues(c.flat, dense.NonNull(v, lo, hi))
	}

	c.reviewDict()
}

func (c *columnBuffer) appendValid(v *batch.Vector, lo, hi int) {
	n := hi - lo
	if v.Valid != nil && c.valid == nil {
		c.valid = encoding.AppendOnes(slices.Grow(c.spareValid[:0], c.rows+n), c.rows)
	}

	switch {
	case c.valid == nil:
	case v.Valid == nil:
		c.valid = encoding.AppendOnes(c.valid, n)
	case v.Enc == batch.Const:
		for range n {
			c.valid = append(c.valid, v.Valid[0])
		}
	default:
		c.valid = append(encoding.Grow(c.valid, n), v.Valid[lo:hi]...)
	}
	c.rows += n
}

// extendCodes adds n codes and returns them for the caller to set.
func (c *columnBuffer) extendCodes(n int) []int32 {
	at := len(c.codes)
	c.codes = encoding.Grow(c.codes, n)[:at+n]
	return c.codes[at:]
}

func (c *columnBuffer) appendConst(v *batch.Vector, n int) {
	if !c.dictEncoded {
		var zeros [stepRows]int32
		appendEntries(c.flat, v, zeros[:n])
		return
	}
	codes := c.extendCodes(n)
	codes[0] = c.dict.Intern(v, 0)
	for k := 1; k < n; k *= 2 {
		copy(codes[k:], codes[:k])
	}
}

// appendDict translates input codes to the buffer's own. Each input entry is interned once per row group.
func (c *columnBuffer) appendDict(v *batch.Vector) {
	if !c.dictEncoded {
		appendEntries(c.flat, v.Dict.Values, v.Codes)
		return
	}

	c.prepareRemap(v.Dict)
	codes := c.extendCodes(v.Len)
	if !encoding.Translate(codes, c.remap, v.Codes) {
		return
	}
	for i, k := range v.Codes {
		if codes[i] < 0 {
			if c.remap[k] < 0 {
				c.remap[k] = c.dict.Intern(v.Dict.Values, int(k))
			}
			codes[i] = c.remap[k]
		}
	}
}

// prepareRemap sizes remap for d. Existing translations stay valid for dictionaries of the same batch.Family.
func (c *columnBuffer) prepareRemap(d *batch.Dictionary) {
	switch {
	case c.source != nil && c.source.Extends(d):
		return
	case c.source == nil || !d.Extends(c.source):
		c.remap = c.remap[:0]
	}
	c.source = d
	for len(c.remap) < d.Values.Len {
		c.remap = append(c.remap, -1)
	}
}

// appendEntries appends the payloads of src that codes refer to.
func appendEntries(dst, src *batch.Vector, codes []int32) {
	switch dst.Type.Class() {
	case schema.ClassInt64:
		dst.I = appendGathered(dst.I, src.I, codes)
	case schema.ClassInt128:
		dst.W = appendGathered(dst.W, src.W, codes)
	case schema.ClassFloat64:
		dst.F = appendGathered(dst.F, src.F, codes)
		canonicalize(dst.F[dst.Len:])
	case schema.ClassBytes:
		data, off := dst.Data, encoding.Grow(dst.Off, len(codes))
		for _, code := range codes {
			text := encoding.PayloadBytes(src, int(code))
			data = append(encoding.Grow(data, len(text)), text...)
			off = append(off, uint32(len(data)))
		}
		dst.Data, dst.Off = data, off
	}
	dst.Len += len(codes)
}

func appendGathered[T any](dst, src []T, codes []int32) []T {
	dst = encoding.Grow(dst, len(codes))
	out := dst[len(dst):][:len(codes)]
	for i, code := range codes {
		out[i] = src[code]
	}
	return dst[:len(dst)+len(codes)]
}

func canonicalize(values []float64) {
	for i, x := range values {
		values[i] = encoding.CanonicalFloat(x)
	}
}

// appendValues appends all payloads of a flat vector of the same class.
func appendValues(dst, src *batch.Vector) {
	switch n := src.Len; dst.Type.Class() {
	case schema.ClassInt64:
		dst.I = append(encoding.Grow(dst.I, n), src.I...)
	case schema.ClassInt128:
		dst.W = append(encoding.Grow(dst.W, n), src.W...)
	case schema.ClassFloat64:
		dst.F = append(encoding.Grow(dst.F, n), src.F...)
		canonicalize(dst.F[dst.Len:])
	case schema.ClassBytes:
		shift, text := uint32(len(dst.Data))-src.Off[0], src.Data[src.Off[0]:src.Off[n]]
		off := encoding.Grow(dst.Off, n)
		for _, end := range src.Off[1:] {
			off = append(off, end+shift)
		}
		dst.Data, dst.Off = append(encoding.Grow(dst.Data, len(text)), text...), off
	}
	dst.Len += src.Len
}

// values returns the dictionary's entries or the values themselves.
func (c *columnBuffer) values() *batch.Vector {
	if c.dictEncoded {
		return c.dict.Entries
	}
	return c.flat
}

// textBytes estimates the string data that rows [lo, hi) will add to the buffer.
func (c *columnBuffer) textBytes(v *batch.Vector, lo, hi int) (n int64) {
	switch {
	case v.Type.Class() != schema.ClassBytes:
	case v.Enc == batch.Flat:
		n = int64(v.Off[hi] - v.Off[lo])
	case c.dictEncoded:
	case v.Enc == batch.Const:
		n = int64(hi-lo) * int64(len(v.Data))
	case v.Enc == batch.Dict && len(v.Dict.Values.Data) > smallDictBytes:
		for _, code := range v.Codes[lo:hi] {
			n += int64(v.Dict.Values.Off[code+1] - v.Dict.Values.Off[code])
		}
	}
	return n
}

// smallDictBytes is the dictionary size up to which stepRows rows cannot fill a row group, whichever entries they use.
const smallDictBytes = DefaultRowGroupBytes / 2 / stepRows
