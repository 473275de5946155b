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

// maxCompactDepth bounds nesting; Parquet's deepest structure has about ten levels.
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

// fields says where the fields of a structure go, by field ID. Those without a destination are skipped. A destination
// is a pointer to an int32, int64, bool, string or []byte, another fields, a union, a list, or a function that is
// called when the field is present and returns the destination.
type fields []any

// union is a function that notes which member is present and returns its destination.
type union func(id int) any

// list is a function that appends an element and returns its destination.
type list func() any

// listOf returns the destination of a list whose elements are plain values.
func listOf[T any](all *[]T) list { return structsOf(all, func(x *T) any { return x }) }

// structsOf returns the destination of a list, given that of an element.
func structsOf[T any](all *[]T, destination func(*T) any) list {
	return func() any {
		var x T
		*all = append(*all, x)
		return destination(&(*all)[len(*all)-1])
	}
}

// marking returns a destination that sets a flag when its field is present.
func marking(present *bool, destination any) func() any {
	return func() any {
		*present = true
		return destination
	}
}

// decode reads the structure at the start of b, which may hold more, and returns its size.
func decode(b []byte, into fields) (size int, err error) {
	r := &thriftReader{b: b}
	r.value(compactStruct, into)
	return r.pos, r.err
}

func (r *thriftReader) value(k compactKind, into any) {
	switch to := into.(type) {
	case nil:
		r.skip(k)
	case func() any:
		r.value(k, to())
	case *int64:
		*to = r.int(k)
	case *int32:
		v := r.int(k)
		if *to = int32(v); v != int64(*to) {
			r.fail("the number %d does not fit 32 bits", v)
		}
	case *bool:
		r.expect(k == compactTrue || k == compactFalse, "a boolean", k)
		*to = k == compactTrue
	case *[]byte: // not nil, even if empty
		r.expect(k == compactBinary, "bytes", k)
		*to = r.next(r.uvarint())
	case *string:
		r.expect(k == compactBinary, "bytes", k)
		*to = string(r.next(r.uvarint()))
	case fields:
		r.expect(k == compactStruct, "a struct", k)
		r.structure(func(id int) any {
			if id < 0 || id >= len(to) {
				return nil
			}
			return to[id]
		})
	case union:
		r.expect(k == compactStruct, "a struct", k)
		r.structure(to)
	case list:
		r.elements(k, to)
	default:
		panic(fmt.Sprintf("BUG: %T is no destination", into))
	}
}

func (r *thriftReader) expect(ok bool, what string, found compactKind) {
	if !ok {
		r.fail("expected %s, found kind %d", what, found)
	}
}

// nest guards the stack. The caller decrements depth afterwards.
func (r *thriftReader) nest() {
	if r.depth++; r.depth > maxCompactDepth {
		r.fail("structures are nested more than %d deep", maxCompactDepth)
	}
}

func (r *thriftReader) structure(destination func(id int) any) {
	r.nest()
	for id := 0; r.err == nil; {
		h := r.byte()
		if compactKind(h&0x0f) == compactStop {
			break
		}
		if id += int(h >> 4); h>>4 == 0 {
			id = int(int16(r.zigzag()))
		}
		r.value(compactKind(h&0x0f), destination(id))
	}
	r.depth--
}

func (r *thriftReader) elements(k compactKind, next list) {
	r.expect(k == compactList || k == compactSet, "a list", k)
	h := r.byte()
	n := uint64(h >> 4)
	if n == 15 {
		n = r.uvarint()
	}
	r.repeat(n, func() { r.element(compactKind(h&0x0f), next()) })
}

// repeat reads n elements, each of which takes at least a byte.
func (r *thriftReader) repeat(n uint64, read func()) {
	if n > uint64(len(r.b)-r.pos) {
		r.fail("a list of %d elements in %d bytes", n, len(r.b)-r.pos)
	}
	for r.nest(); n > 0 && r.err == nil; n-- {
		read()
	}
	r.depth--
}

// element is value within a list or map, where a boolean takes a byte: 1 is true, 0 (or 2, by other writers) false.
func (r *thriftReader) element(k compactKind, into any) {
	if k == compactTrue || k == compactFalse {
		if k = compactFalse; r.byte() == 1 {
			k = compactTrue
		}
	}
	r.value(k, into)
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

func (r *thriftReader) next(n uint64) []byte {
	if n > uint64(len(r.b)-r.pos) {
		r.fail("%d bytes announced, %d left", n, len(r.b)-r.pos)
		return nil
	}
	r.pos += int(n)
	return r.b[r.pos-int(n) : r.pos : r.pos]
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
		r.elements(k, func() any { return nil })
	case compactMap:
		if n := r.uvarint(); n > 0 {
			kinds := compactKind(r.byte())
			r.repeat(n, func() { r.element(kinds>>4, nil); r.element(kinds&0x0f, nil) })
		}
	case compactStruct:
		r.value(k, fields{})
	default:
		r.fail("unknown kind %d", k)
	}
}
