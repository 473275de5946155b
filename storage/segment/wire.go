package segment

import (
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// wireType codes a column type. A reader accepts only types that a table can have.
func wireType(w *wire.Codec, t *schema.Type) {
	wire.Enum(w, &t.Kind, schema.JSON, "column type")
	wire.Enum(w, &t.Precision, decimal.MaxDigits, "precision")
	wire.Byte(w, &t.Scale)
	require(w, t.Kind != schema.Null && t.Scale <= t.Precision, "column type")
}

// wireValue codes a value of type t. The type itself is not stored.
func wireValue(w *wire.Codec, v *schema.Value, t schema.Type) {
	present := !v.Null
	w.Bool(&present)
	if w.Reading() {
		v.Type, v.Null = t, !present
	}
	if !present {
		return
	}

	switch t.Class() {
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

// require makes a reader fail unless ok is true. It has no effect on a writer.
func require(w *wire.Codec, ok bool, field string) {
	if !ok {
		failInvalid(w, field)
	}
}

// failInvalid is separate so that require is inlined.
func failInvalid(w *wire.Codec, field string) {
	if w.Reading() {
		w.Failf("invalid %s", field)
	}
}
