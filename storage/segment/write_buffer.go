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
	optional bool
	sorted   bool // leads the sort key, so its bounds make a bloom filter redundant

	rows        int
	valid       []byte // per row; nil while no row is NULL
	spareValid  []byte // the previous row group's valid, for reuse
	dictEncoded bool
	codes       []int32
	dict        *encoding.DictBuilder
	flat        *batch.Vector     // values once coded is false
	plainFor    int               // row groups to go before a dictionary is tried again
	remap       []int32           // code in source -> code in dict; -1 if not yet seen
	source      *batch.Dictionary // the input dictionary

	out     []byte         // the encoded chunk
	summary *columnSummary // over the whole file
}

func newColumnBuffer(c schema.Column, optional, wide bool) *columnBuffer {
	col := &columnBuffer{
		Column:   c,
		optional: optional,
		dict:     encoding.NewDictBuilder(c.Type),
		flat:     &batch.Vector{Type: c.Type},
		summary:  &columnSummary{wideTable: wide},
	}
	col.reset()
	return col
}

func (c *columnBuffer) reset() {
	if c.valid != nil {
		c.spareValid = c.valid
	}
	c.rows, c.valid, c.codes, c.source = 0, nil, c.codes[:0], nil
	c.dictEncoded = encoding.PhysicalOf(c.Type) != encoding.Bool && c.plainFor == 0 // booleans take only one bit anyway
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

func (c *columnBuffer) nonNullRows() int {
	if c.dictEncoded {
		return len(c.codes)
	}
	return c.flat.Len
}

func (c *columnBuffer) memBytes() int64 {
	return int64(4*len(c.codes)+len(c.valid)+16*c.dict.Len()+len(c.dict.Entries.Data)) + c.flat.MemBytes()
}

// appendRows appends rows [lo, hi) of v, which must not be run-length encoded.
func (c *columnBuffer) appendRows(v *batch.Vector, lo, hi int) {
	c.appendValid(v, lo, hi)
	switch v.Enc {
	case batch.Const:
		if v.Valid == nil || v.Valid[0] == 1 {
			c.appendConst(v, hi-lo)
		}
	case batch.Dict:
		c.appendDict(v, lo, hi)
	default:
		c.appendFlat(v, lo, hi)
	}

	if c.dictEncoded && c.shouldAbandonDict() && c.canExpand() {
		c.abandonDict()
	}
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
		c.valid = append(c.valid, v.Valid[lo:hi]...)
	}
	c.rows += n
}

func (c *columnBuffer) appendConst(v *batch.Vector, n int) {
	if !c.dictEncoded {
		for range n {
			appendPayload(c.flat, v, 0)
		}
		return
	}
	code := c.dict.Intern(v, 0)
	at := len(c.codes)
	c.codes = slices.Grow(c.codes, n)[:at+n]
	for i := range c.codes[at:] {
		c.codes[at+i] = code
	}
}

// appendDict translates input codes to the buffer's own. Each input entry is interned once per row group.
func (c *columnBuffer) appendDict(v *batch.Vector, lo, hi int) {
	if !c.dictEncoded {
		for r := lo; r < hi; r++ {
			if v.Valid == nil || v.Valid[r] == 1 {
				appendPayload(c.flat, v.Dict.Values, int(v.Codes[r]))
			}
		}
		return
	}

	c.prepareRemap(v.Dict)
	at := len(c.codes)
	c.codes = slices.Grow(c.codes, hi-lo)[:at+hi-lo]
	for i, k := range v.Codes[lo:hi] {
		if v.Valid != nil && v.Valid[lo+i] == 0 {
			continue
		}
		code := c.remap[k]
		if code < 0 {
			code = c.dict.Intern(v.Dict.Values, int(k))
			c.remap[k] = code
		}
		c.codes[at] = code
		at++
	}
	c.codes = c.codes[:at]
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

func (c *columnBuffer) appendFlat(v *batch.Vector, lo, hi int) {
	noNulls := v.Valid == nil // no row is NULL
	switch {
	case !c.dictEncoded && noNulls:
		appendPayloads(c.flat, v, lo, hi)
		return
	case c.dictEncoded && noNulls && c.dict.Class == schema.ClassInt64:
		c.codes = slices.Grow(c.codes, hi-lo)
		for _, x := range v.I[lo:hi] {
			c.codes = append(c.codes, c.dict.InternInt64(x))
		}
		return
	}

	for r := lo; r < hi; r++ {
		if !noNulls && v.Valid[r] == 0 {
			continue
		}
		if c.dictEncoded {
			c.codes = append(c.codes, c.dict.Intern(v, r))
		} else {
			appendPayload(c.flat, v, r)
		}
	}
}

// A dictionary is evaluated after dictTrialValues values; with fewer, every column looks distinct. After a fallback the
// column stays plain for plainGroups row groups, because wasted interning is the most expensive part of writing.
const (
	dictTrialValues     = 64 << 10
	dictTrialValuesWide = 64 // row groups of wide tables have few rows
	plainGroups         = 7
	maxDictEntries      = 1 << 17
	maxDictBytes        = 16 << 20
)

// shouldAbandonDict reports whether the dictionary is too large, or more than half of the numbers or three quarters of
// the strings so far are distinct. Strings get more slack because their codes save more.
func (c *columnBuffer) shouldAbandonDict() bool {
	d, n := c.dict.Len(), len(c.codes)
	if d > maxDictEntries || len(c.dict.Entries.Data) > maxDictBytes {
		return true
	}
	if n < dictTrialValues && (!c.summary.wideTable || n < dictTrialValuesWide) {
		return false
	}
	if c.dict.Class == schema.ClassBytes {
		return 4*d > 3*n
	}
	return 2*d > n
}

// dictPaysOff reports whether the finished chunk should be stored with its dictionary. Codes also speed up filtering
// and grouping, so two rows per entry are enough for strings, and four for numbers.
func (c *columnBuffer) dictPaysOff() bool {
	d, n := c.dict.Len(), len(c.codes)
	if c.dict.Class == schema.ClassBytes {
		return 2*d <= n
	}
	return 4*d <= n
}

// maxExpandedBytes limits the memory of a fallback to plain values, which copies a string for every row that has it.
const maxExpandedBytes = 2 * DefaultRowGroupBytes

// canExpand reports whether the plain values would fit in maxExpandedBytes.
func (c *columnBuffer) canExpand() bool {
	if c.dict.Class != schema.ClassBytes {
		return true
	}
	off, bytes := c.dict.Entries.Off, int64(0)
	for _, code := range c.codes {
		bytes += int64(off[code+1] - off[code])
	}
	return bytes <= maxExpandedBytes
}

// abandonDict replaces the buffered codes with their values.
func (c *columnBuffer) abandonDict() {
	c.dictEncoded = false
	if len(c.codes) >= dictTrialValues {
		c.plainFor = plainGroups
	}
	for _, code := range c.codes {
		appendPayload(c.flat, c.dict.Entries, int(code))
	}
	c.codes = c.codes[:0]
	c.dict.Reset(c.Type)
}

// appendPayload appends payload k of a vector of the same class.
func appendPayload(dst, src *batch.Vector, k int) {
	dst.Len++
	switch dst.Type.Class() {
	case schema.ClassInt64:
		dst.I = append(dst.I, src.I[k])
	case schema.ClassInt128:
		dst.W = append(dst.W, src.W[k])
	case schema.ClassFloat64:
		dst.F = append(dst.F, encoding.CanonicalFloat(src.F[k]))
	case schema.ClassBytes:
		dst.Data = append(dst.Data, src.Data[src.Off[k]:src.Off[k+1]]...)
		dst.Off = append(dst.Off, uint32(len(dst.Data)))
	}
}

// appendPayloads appends payloads lo to hi (exclusive) of a flat vector of the same class.
func appendPayloads(dst, src *batch.Vector, lo, hi int) {
	switch dst.Type.Class() {
	case schema.ClassInt64:
		dst.I = append(dst.I, src.I[lo:hi]...)
	case schema.ClassInt128:
		dst.W = append(dst.W, src.W[lo:hi]...)
	case schema.ClassFloat64:
		for _, x := range src.F[lo:hi] {
			dst.F = append(dst.F, encoding.CanonicalFloat(x))
		}
	case schema.ClassBytes:
		shift := uint32(len(dst.Data)) - src.Off[lo]
		dst.Data = append(dst.Data, src.Data[src.Off[lo]:src.Off[hi]]...)
		dst.Off = slices.Grow(dst.Off, hi-lo)
		for _, end := range src.Off[lo+1 : hi+1] {
			dst.Off = append(dst.Off, end+shift)
		}
	}
	dst.Len += hi - lo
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
