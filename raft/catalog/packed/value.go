package packed

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// nullBit marks a NULL in a value's type byte.
const nullBit = 0x80

func wireType(w *wire.Codec, t *schema.Type, null *bool) {
	tag := byte(t.Kind)
	if *null {
		tag |= nullBit
	}
	wire.Byte(w, &tag)
	if w.Reading() {
		t.Kind, *null = schema.Kind(tag&^nullBit), tag&nullBit != 0
	}

	switch {
	case t.Kind > schema.Binary:
		w.Failf("unknown type %d", t.Kind)
	case t.Kind == schema.Decimal:
		wire.Byte(w, &t.Precision)
		wire.Byte(w, &t.Scale)
		if t.Precision > 38 || t.Scale > t.Precision {
			w.Failf("invalid type DECIMAL(%d,%d)", t.Precision, t.Scale)
		}
	}
}

// wireValue codes a value with its type. A reader requires *v to be zero.
func wireValue(w *wire.Codec, v *schema.Value) {
	wireType(w, &v.Type, &v.Null)
	if v.Null {
		return
	}

	switch v.Type.Class() {
	case schema.ClassInt128:
		wire.Fixed64(w, &v.W.Lo)
		wire.Fixed64(w, &v.W.Hi)
	case schema.ClassFloat64:
		w.Float64(&v.F)
	case schema.ClassBytes:
		w.String(&v.S)
	default:
		wire.Varint(w, &v.I)
	}
}

// WireValues codes a list of values. A reader reuses the slice's capacity.
func WireValues(w *wire.Codec, values *[]schema.Value) {
	for i := range wire.ReuseSlice(w, values, 1, wire.NoLimit) {
		wireValue(w, &(*values)[i])
	}
}

func wireBounds(w *wire.Codec, bounds *[]schema.Bound) {
	const minBoundBytes = 5
	for i := range wire.ReuseSlice(w, bounds, minBoundBytes, wire.NoLimit) {
		b := &(*bounds)[i]
		wire.Uvarint(w, &b.Column)
		w.Bool(&b.Exact)
		wireValue(w, &b.Min)
		wireValue(w, &b.Max)
		wire.Varint(w, &b.Nulls)
	}
}

// PartitionKey encodes a partition's values. Keys with the same first value have a common prefix.
func PartitionKey(values []schema.Value) string { return string(appendPartitionKey(nil, values)) }

func appendPartitionKey(dst []byte, values []schema.Value) []byte {
	w := wire.NewWriter(dst)
	WireValues(w, &values)
	return w.Output()
}

// PartitionValues decodes a valid partition key, reusing buf.
func PartitionValues(key string, buf []schema.Value) []schema.Value {
	WireValues(wire.NewStringReader(key), &buf)
	return buf
}

// FirstValue returns the first value of a valid partition key and the key prefix that ends with it. It returns false if
// the key has fewer than two values.
func FirstValue(key string) (first schema.Value, prefix string, ok bool) {
	r := wire.NewStringReader(key)
	if r.Count(0, 1, wire.NoLimit) < 2 {
		return first, "", false
	}

	wireValue(r, &first)
	return first, key[:r.Offset()], true
}

// IsShelf reports whether a valid partition key is that of a shelf: one value of type Binary.
func IsShelf(key string) bool { return len(key) > 1 && key[0] == 1 && key[1] == byte(schema.Binary) }
