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

func (c *thriftReader) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf("at byte %d: %s", c.pos, fmt.Sprintf(format, args...))
	}
	c.pos = len(c.b)
}

func (c *thriftReader) byte() byte {
	if c.pos >= len(c.b) {
		c.fail("input is truncated")
		return 0
	}
	c.pos++
	return c.b[c.pos-1]
}

func (c *thriftReader) uvarint() uint64 {
	v, n := binary.Uvarint(c.b[c.pos:])
	if n <= 0 {
		c.fail("truncated varint")
		return 0
	}
	c.pos += n
	return v
}

func (c *thriftReader) zigzag() int64 {
	u := c.uvarint()
	return int64(u>>1) ^ -int64(u&1)
}

// fields calls read with every field of a structure. read returns false for a field that it does not know, which is
// then skipped.
func (c *thriftReader) fields(read func(id int, k compactKind) bool) {
	if c.depth++; c.depth > maxCompactDepth {
		c.fail("structures are nested more than %d deep", maxCompactDepth)
	}

	last := 0
	for c.err == nil {
		h := c.byte()
		k := compactKind(h & 0x0f)
		if k == compactStop {
			break
		}
		if d := int(h >> 4); d != 0 {
			last += d
		} else {
			last = int(int16(c.zigzag()))
		}

		if c.err == nil && !read(last, k) {
			c.skip(k)
		}
	}
	c.depth--
}

// list calls read for every element of a list whose elements have the wanted kind and take at least size bytes each.
func (c *thriftReader) list(k, want compactKind, size int, read func()) {
	n, of := c.listHeader(k)
	if n > 0 && of != want {
		c.fail("a list holds elements of kind %d, not %d", of, want)
	}
	if n > (len(c.b)-c.pos)/size {
		c.fail("a list of %d elements in %d bytes", n, len(c.b)-c.pos)
	}
	for ; n > 0 && c.err == nil; n-- {
		read()
	}
}

func (c *thriftReader) listHeader(k compactKind) (n int, of compactKind) {
	if k != compactList && k != compactSet {
		c.fail("expected a list, found kind %d", k)
		return 0, 0
	}

	h := c.byte()
	if n = int(h >> 4); n == 15 {
		u := c.uvarint()
		if u > uint64(len(c.b)) {
			c.fail("a list of %d elements", u)
			return 0, 0
		}
		n = int(u)
	}
	return n, compactKind(h & 0x0f)
}

func (c *thriftReader) int(k compactKind) int64 {
	switch k {
	case compactI16, compactI32, compactI64:
		return c.zigzag()
	case compactByte:
		return int64(int8(c.byte()))
	}
	c.fail("expected a number, found kind %d", k)
	return 0
}

// int32 is a number that Parquet declares as i32.
func (c *thriftReader) int32(k compactKind) int32 {
	v := c.int(k)
	if v != int64(int32(v)) {
		c.fail("the number %d does not fit 32 bits", v)
	}
	return int32(v)
}

func (c *thriftReader) bool(k compactKind) bool {
	if k != compactTrue && k != compactFalse {
		c.fail("expected a boolean, found kind %d", k)
	}
	return k == compactTrue
}

// bytes returns a binary field without copying it.
func (c *thriftReader) bytes(k compactKind) []byte {
	if k != compactBinary {
		c.fail("expected bytes, found kind %d", k)
		return nil
	}
	return c.next(c.uvarint())
}

func (c *thriftReader) next(n uint64) []byte {
	if n > uint64(len(c.b)-c.pos) {
		c.fail("%d bytes announced, %d left", n, len(c.b)-c.pos)
		return nil
	}
	c.pos += int(n)
	return c.b[c.pos-int(n) : c.pos : c.pos]
}

// structure reads a nested structure.
func (c *thriftReader) structure(k compactKind, read func(id int, k compactKind) bool) {
	if k != compactStruct {
		c.fail("expected a struct, found kind %d", k)
		return
	}
	c.fields(read)
}

func (c *thriftReader) skip(k compactKind) {
	switch k {
	case compactTrue, compactFalse:
	case compactByte:
		c.byte()
	case compactI16, compactI32, compactI64:
		c.uvarint()
	case compactDouble:
		c.next(8)
	case compactUUID:
		c.next(16)
	case compactBinary:
		c.next(c.uvarint())
	case compactList, compactSet:
		n, of := c.listHeader(k)
		c.skipElements(n, of)
	case compactMap:
		c.skipMap()
	case compactStruct:
		c.fields(func(int, compactKind) bool { return false })
	default:
		c.fail("unknown kind %d", k)
	}
}

// skipElements skips the elements of a list, where a boolean takes a whole byte.
func (c *thriftReader) skipElements(n int, of compactKind) {
	if c.depth++; c.depth > maxCompactDepth {
		c.fail("lists are nested more than %d deep", maxCompactDepth)
	}
	if of == compactTrue || of == compactFalse {
		of = compactByte
	}
	for ; n > 0 && c.err == nil; n-- {
		c.skip(of)
	}
	c.depth--
}

func (c *thriftReader) skipMap() {
	n := c.uvarint()
	if n == 0 {
		return
	}
	if n > uint64(len(c.b)) {
		c.fail("a map of %d entries", n)
		return
	}

	kinds := c.byte()
	for ; n > 0 && c.err == nil; n-- {
		c.skipElements(1, compactKind(kinds>>4))
		c.skipElements(1, compactKind(kinds&0x0f))
	}
}

// bools reads a list of booleans, a byte each: 1 is true, 0 (or 2, by other writers) false.
func (c *thriftReader) bools(k compactKind) (out []bool) {
	n, of := c.listHeader(k)
	if n > 0 && of != compactTrue && of != compactFalse || n > len(c.b)-c.pos {
		c.fail("a list of %d booleans of kind %d", n, of)
		return nil
	}
	for ; n > 0 && c.err == nil; n-- {
		out = append(out, c.byte() == 1)
	}
	return out
}
