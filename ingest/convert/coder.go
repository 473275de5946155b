package convert

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// coder maps the cells of one column to dictionary codes. It caches codes by raw bytes, so a repeated cell is not
// parsed, validated or hashed again. Different bytes can share a code: in a DECIMAL column, 1.5 and 1.50 occupy two
// slots and one dictionary entry.
type coder struct {
	dict  *dictionary
	slots []slot
	used  int
	data  []byte // bytes of the cells longer than maxCachedCell
	off   []uint32
	code  func(cell []byte) (int32, Reason) // called on a cache miss
	sums  []schema.ColumnHash               // hashes of the last vector's dictionary entries
}

// slot is an entry of the open-addressing cache.
type slot struct {
	head, tail uint64 // its first and last eight bytes
	size       uint32 // length, with quotedCell set if quoted; 0 marks an empty slot
	code       int32
	long       int32 // index into off, for cells longer than maxCachedCell
}

const (
	quotedCell = 1 << 31
	nullCode   = -2 // the cell is NULL
	noCode     = -1 // the dictionary is full
	minSlots   = 4
	maxSlots   = 2 * maxEntries

	maxLongCellBytes = 4 << 20 // per column; a number can have a million leading zeros
)

// cellKey returns the first and last eight bytes of a cell. A shorter cell is zero-padded and has a zero tail.
func cellKey(data []byte, start, end uint32) (head, tail uint64) {
	if int(start)+8 <= len(data) && end >= 8 {
		return cellKeyWithin(data, start, end)
	}
	return cellKeyAtEdge(data, start, end)
}

// cellKeyWithin is cellKey for a cell at least eight bytes from both ends of data. It is branch-free because cell
// lengths are unpredictable.
func cellKeyWithin(data []byte, start, end uint32) (head, tail uint64) {
	n := end - start
	head = binary.LittleEndian.Uint64(data[start:]) & (1<<(8*n) - 1) // the mask is all ones for n >= 8
	tail = binary.LittleEndian.Uint64(data[end-8:]) & uint64((7-int64(n))>>63)
	return head, tail
}

func cellKeyAtEdge(data []byte, start, end uint32) (head, tail uint64) {
	if end-start >= 8 {
		return binary.LittleEndian.Uint64(data[start:]), binary.LittleEndian.Uint64(data[end-8:])
	}
	for i, c := range data[start:end] {
		head |= uint64(c) << (8 * i)
	}
	return head, 0
}

func mixKey(head, tail uint64, size uint32) uint64 {
	h := (head ^ tail*0x9E3779B97F4A7C15 ^ uint64(size)*0xC2B2AE3D27D4EB4F) * 0x9FB21C651E98DF25
	return h ^ h>>32
}

// find returns the slot of a cell: its own, or the empty one where it belongs.
func (c *coder) find(cell []byte, head, tail uint64, size uint32) *slot {
	mask := uint64(len(c.slots) - 1)
	for h := mixKey(head, tail, size); ; h++ {
		s := &c.slots[h&mask]
		if s.size == 0 || s.head == head && s.tail == tail && s.size == size &&
			(len(cell) <= maxCachedCell || bytes.Equal(cell, c.longCell(s))) {
			return s
		}
	}
}

func (c *coder) longCell(s *slot) []byte { return c.data[c.off[s.long]:c.off[s.long+1]] }

// remember caches the code of a cell unless the cache is full.
func (c *coder) remember(s *slot, cell []byte, head, tail uint64, size uint32, code int32) {
	if c.used >= maxSlots/2 || len(cell) > maxCachedCell && len(c.data)+len(cell) > maxLongCellBytes {
		return
	}
	*s = slot{head: head, tail: tail, size: size, code: code}
	if len(cell) > maxCachedCell {
		s.long = int32(len(c.off) - 1)
		c.data = append(c.data, cell...)
		c.off = append(c.off, uint32(len(c.data)))
	}
	if c.used++; 2*c.used > len(c.slots) {
		c.grow()
	}
}

func (c *coder) grow() {
	old := c.slots
	c.slots = make([]slot, 4*len(old))
	mask := uint64(len(c.slots) - 1)
	for _, s := range old {
		if s.size == 0 {
			continue
		}
		h := mixKey(s.head, s.tail, s.size)
		for c.slots[h&mask].size != 0 {
			h++
		}
		c.slots[h&mask] = s
	}
}

// coded converts a column to codes. ok is false if the dictionary is full and the column must be converted flat.
func (c *Converter) coded(ch *csvscan.Chunk, rows []rowRef, j int) (v *batch.Vector, bad, ok bool) {
	k, text := &c.coders[j], c.plan.Types[j].Class() == schema.ClassBytes
	if !k.dict.isOpen() {
		k.slots, k.data, k.off = nil, nil, nil
		return nil, false, false
	}
	if k.slots == nil {
		k.slots, k.off = make([]slot, minSlots), []uint32{0}
	}

	v = &batch.Vector{
		Type:  c.plan.Types[j],
		Enc:   batch.Dict,
		Len:   len(rows),
		Codes: reuse(c, len(rows), func(o *batch.Vector) []int32 { return o.Codes }),
	}
	nulls := 0
	field, data, fields := uint32(c.plan.Fields[j]), ch.Data, ch.Fields
	for i := range rows {
		f := fields[rows[i].first+field]
		size := f.End() - f.Start
		if f.Quoted() {
			size |= quotedCell
		}
		if size == 0 || size == quotedCell && !text {
			v.Codes[i] = 0
			c.setNull(v, i)
			nulls++
			continue
		}

		var head, tail uint64
		start, end := f.Start, f.End()
		if int(start)+8 <= len(data) && end >= 8 { // as cellKey, which is too large to be inlined
			head, tail = cellKeyWithin(data, start, end)
		} else {
			head, tail = cellKeyAtEdge(data, start, end)
		}

		cell := data[start:end]
		s := &k.slots[mixKey(head, tail, size)&uint64(len(k.slots)-1)]
		if s.head != head || s.tail != tail || s.size != size || len(cell) > maxCachedCell {
			s = k.find(cell, head, tail, size)
		}

		code := s.code
		if s.size == 0 {
			var why Reason
			code, why = c.cacheMiss(j, s, cell, f, slot{head: head, tail: tail, size: size})
			if why != OK {
				c.fault(i, j, why)
				code, bad = 0, true
			}
			if code == noCode {
				return nil, false, false
			}
		}

		v.Codes[i] = code
		if code == nullCode {
			v.Codes[i] = 0
			c.setNull(v, i)
			nulls++
		}
	}
	return k.finish(v, len(rows)-nulls), bad, true
}

// codeOf returns the code of one cell, nullCode for NULL, or noCode if the dictionary is full.
func (c *Converter) codeOf(data []byte, f csvscan.Field, j int) (int32, Reason) {
	k, size := &c.coders[j], f.End()-f.Start
	if f.Quoted() {
		size |= quotedCell
	}
	if size == 0 || size == quotedCell && k.dict.typ.Class() != schema.ClassBytes {
		return nullCode, OK
	}

	cell := data[f.Start:f.End()]
	head, tail := cellKey(data, f.Start, f.End())
	s := k.find(cell, head, tail, size)
	if s.size != 0 {
		return s.code, OK
	}
	return c.cacheMiss(j, s, cell, f, slot{head: head, tail: tail, size: size})
}

// cacheMiss converts a new cell and caches its code in the empty slot s.
func (c *Converter) cacheMiss(j int, s *slot, cell []byte, f csvscan.Field, key slot) (int32, Reason) {
	k := &c.coders[j]
	code, why := c.encodeCell(j, cell, f)

	if why == OK && code != noCode {
		k.remember(s, cell, key.head, key.tail, key.size, code)
	}
	return code, why
}

func (c *Converter) encodeCell(j int, cell []byte, f csvscan.Field) (int32, Reason) {
	r := &c.readers[j]
	null := r.rules.isNull(cell)
	if r.typ.Class() == schema.ClassBytes {
		cell, null = r.text(cell, f)
	}
	if null {
		return nullCode, OK
	}
	return c.coders[j].code(cell)
}

// finish gives a coded vector its dictionary.
func (k *coder) finish(v *batch.Vector, values int) *batch.Vector {
	if v.Dict, k.sums = k.dict.snapshot(values); v.Dict == nil {
		return batch.NewConst(schema.NullValue(v.Type), v.Len)
	}
	return v
}

// newCode returns the function that converts a new cell of column j to a code.
func (c *Converter) newCode(j int) func(cell []byte) (int32, Reason) {
	r, d := &c.readers[j], c.coders[j].dict
	switch r.typ.Class() {
	case schema.ClassBytes:
		return func(cell []byte) (int32, Reason) {
			if r.typ.Kind == schema.JSON && !json.Valid(cell) {
				return 0, NotJSON
			}
			return d.text(cell), OK
		}
	case schema.ClassFloat64:
		return codeOf(r, r.doubleParser(), func(x float64) int32 { return d.word(canonicalBits(x)) })
	}
	return codeOf(r, r.int64Parser(), func(x int64) int32 { return d.word(uint64(x)) })
}

func codeOf[T any](r *cellReader, parse func([]byte) (T, Reason), code func(T) int32) func([]byte) (int32, Reason) {
	return func(cell []byte) (int32, Reason) {
		x, why := parse(cell)
		if why == OK {
			r.watch(cell)
		} else {
			x, why = retry(r, cell, parse, why)
		}

		switch why {
		case OK:
			return code(x), OK
		case storeNull:
			return nullCode, OK
		}
		return 0, why
	}
}

// canonicalBits normalizes zero and NaN, because dictionary entries must be distinct.
func canonicalBits(f float64) uint64 {
	switch {
	case f == 0:
		return 0
	case f != f:
		return math.Float64bits(math.NaN())
	}
	return math.Float64bits(f)
}
