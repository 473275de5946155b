package parquetmeta

import (
	"encoding/binary"
	"fmt"
)

// thriftReader reads Thrift's compact protocol. The first error is sticky, and all later reads return zero.
//
// Source: https://github.com/apache/thrift/blob/master/doc/specs/thrift-compact-protocol.md
type thriftReader struct {
	b     []byte
	pos   int
	depth int
	err   error
}

// compactKind is the wire type of a field or list element.
type compactKind byte

const (
	compactStop compactKind = iota
	compactTrue
	compactFalse
	compactByte
	compactI16
	compactI32
	compactI64
	compactDouble
	compactBinary
	compactList
	compactSet
	compactMap
	compactStruct
	compactUUID
)

// maxCompactDepth bounds nesting; Parquet's deepest structure has nine levels.
const maxCompactDepth = 32

func (r *thriftReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("at byte %d: %s", r.pos, fmt.Sprintf(format, args...))
	}
	r.pos = len(r.b)
}

func (r *thriftReader) byte() byte {
	if r.pos >= len(r.b) {
		r.fail("input is truncated")
		return 0
	}
	r.pos++
	return r.b[r.pos-1]
}

func (r *thriftReader) uvarint() uint64 {
	v, n := binary.Uvarint(r.b[r.pos:])
	if n <= 0 {
		r.fail("truncated varint")
		return 0
	}
	r.pos += n
	return v
}

func (r *thriftReader) zigzag() int64 {
	u := r.uvarint()
	return int64(u>>1) ^ -int64(u&1)
}

// fields calls read with every field of a structure. read returns false for a field that it does not know, which is
// then skipped.
func (r *thriftReader) fields(read func(id int, k compactKind) bool) {
	if r.depth++; r.depth > maxCompactDepth {
		r.fail("structures are nested more than %d deep", maxCompactDepth)
	}

	last := 0
	for r.err == nil {
		h := r.byte()
		k := compactKind(h & 0x0f)
		if k == compactStop {
			break
		}
		if d := int(h >> 4); d != 0 {
			last += d
		} else {
			last = int(int16(r.zigzag()))
		}

		if r.err == nil && !read(last, k) {
			r.skip(k)
		}
	}
	r.depth--
}

// list calls read for every element of a list whose elements have the wanted kind and take at least size bytes each.
func (r *thriftReader) list(k, want compactKind, size int, read func()) {
	n, of := r.listHeader(k)
	if n > 0 && of != want {
		r.fail("a list holds elements of kind %d, not %d", of, want)
	}
	if n > (len(r.b)-r.pos)/size {
		r.fail("a list of %d elements in %d bytes", n, len(r.b)-r.pos)
	}
	for ; n > 0 && r.err == nil; n-- {
		read()
	}
}

func (r *thriftReader) listHeader(k compactKind) (n int, of compactKind) {
	if k != compactList && k != compactSet {
		r.fail("expected a list, found kind %d", k)
		return 0, 0
	}

	h := r.byte()
	if n = int(h >> 4); n == 15 {
		u := r.uvarint()
		if u > uint64(len(r.b)) {
			r.fail("a list of %d elements", u)
			return 0, 0
		}
		n = int(u)
	}
	return n, compactKind(h & 0x0f)
}

func (r *thriftReader) int(k compactKind) int64 {
	switch k {
	case compactI16, compactI32, compactI64:
		return r.zigzag()
	case compactByte:
		return int64(int8(r.byte()))
	}
	r.fail("expected a number, found kind %d", k)
	return 0
}

// int32 is a number that Parquet declares as i32.
func (r *thriftReader) int32(k compactKind) int32 {
	v := r.int(k)
	if v != int64(int32(v)) {
		r.fail("the number %d does not fit 32 bits", v)
	}
	return int32(v)
}

func (r *thriftReader) bool(k compactKind) bool {
	if k != compactTrue && k != compactFalse {
		r.fail("expected a boolean, found kind %d", k)
	}
	return k == compactTrue
}

// bytes returns a binary field without copying it.
func (r *thriftReader) bytes(k compactKind) []byte {
	if k != compactBinary {
		r.fail("expected bytes, found kind %d", k)
		return nil
	}
	return r.next(r.uvarint())
}

func (r *thriftReader) next(n uint64) []byte {
	if n > uint64(len(r.b)-r.pos) {
		r.fail("%d bytes announced, %d left", n, len(r.b)-r.pos)
		return nil
	}
	r.pos += int(n)
	return r.b[r.pos-int(n) : r.pos : r.pos]
}

// structure reads a nested structure.
func (r *thriftReader) structure(k compactKind, read func(id int, k compactKind) bool) {
	if k != compactStruct {
		r.fail("expected a struct, found kind %d", k)
		return
	}
	r.fields(read)
}

func (r *thriftReader) skip(k compactKind) {
	switch k {
	case compactTrue, compactFalse:
	case compactByte:
		r.byte()
	case compactI16, compactI32, compactI64:
		r.uvarint()
	case compactDouble:
		r.next(8)
	case compactUUID:
		r.next(16)
	case compactBinary:
		r.next(r.uvarint())
	case compactList, compactSet:
		n, of := r.listHeader(k)
		r.skipElements(n, of)
	case compactMap:
		r.skipMap()
	case compactStruct:
		r.fields(func(int, compactKind) bool { return false })
	default:
		r.fail("unknown kind %d", k)
	}
}

// skipElements skips the elements of a list, where a boolean takes a whole byte.
func (r *thriftReader) skipElements(n int, of compactKind) {
	if r.depth++; r.depth > maxCompactDepth {
		r.fail("lists are nested more than %d deep", maxCompactDepth)
	}
	if of == compactTrue || of == compactFalse {
		of = compactByte
	}
	for ; n > 0 && r.err == nil; n-- {
		r.skip(of)
	}
	r.depth--
}

func (r *thriftReader) skipMap() {
	n := r.uvarint()
	if n == 0 {
		return
	}
	if n > uint64(len(r.b)) {
		r.fail("a map of %d entries", n)
		return
	}

	kinds := r.byte()
	for ; n > 0 && r.err == nil; n-- {
		r.skipElements(1, compactKind(kinds>>4))
		r.skipElements(1, compactKind(kinds&0x0f))
	}
}

// bools reads a list of booleans, a byte each: 1 is true, 0 (or 2, by other writers) false.
func (r *thriftReader) bools(k compactKind) (out []bool) {
	n, of := r.listHeader(k)
	if n > 0 && of != compactTrue && of != compactFalse || n > len(r.b)-r.pos {
		r.fail("a list of %d booleans of kind %d", n, of)
		return nil
	}
	for ; n > 0 && r.err == nil; n-- {
		out = append(out, r.byte() == 1)
	}
	return out
}
