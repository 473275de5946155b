package batch

import "github.com/assaydb/assay/storage/schema"

// Hasher computes the schema.ColumnHash of each payload of a vector, a tile at a time. The zero value is ready to use.
type Hasher struct{ tile [256]schema.ColumnHash }

// Tile returns the hashes of some payloads of a Flat vector, starting at from. They are valid until the next call.
func (h *Hasher) Tile(v *Vector, from int) []schema.ColumnHash {
	out := h.tile[:min(len(h.tile), v.Len-from)]
	switch v.Type.Class() {
	case schema.ClassInt64:
		schema.HashInt64s(out, v.I[from:])
	case schema.ClassBytes:
		schema.HashTexts(out, v.Off[from:], v.Data)
	case schema.ClassFloat64:
		for i, x := range v.F[from:][:len(out)] {
			out[i] = schema.HashFloat64(x)
		}
	default:
		for i, x := range v.W[from:][:len(out)] {
			out[i] = schema.HashInt128(x.Hi, x.Lo)
		}
	}
	return out
}
