package encoding

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// FuzzDecodeValues feeds the value decoders, each of which must give exactly the values asked for or an error.
func FuzzDecodeValues(f *testing.F) {
	e := NewEncoder()
	v := &batch.Vector{Type: schema.TypeInt64, Len: 3, I: []int64{1, 5, 1 << 40}}
	for _, kind := range []Kind{Plain, Delta} {
		out, err := e.Encode(kind, v, 0, 3)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(bytes.Clone(out), uint16(3), uint8(kind), uint8(schema.Int64))
	}

	s := &batch.Vector{Type: schema.TypeVarchar, Len: 2, Off: []uint32{0, 1, 3}, Data: []byte("abc")}
	for _, kind := range []Kind{Plain, DeltaLength} {
		out, err := e.Encode(kind, s, 0, 2)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(bytes.Clone(out), uint16(2), uint8(kind), uint8(schema.Varchar))
	}

	codes, err := e.EncodeCodes([]int32{1, 1, 2, 0, 7})
	if err != nil {
		f.Fatal(err)
	}

	f.Add(bytes.Clone(codes), uint16(5), uint8(Dictionary), uint8(schema.Varchar))
	f.Fuzz(func(t *testing.T, body []byte, n uint16, kind, typ uint8) {
		_ = decodeSome(t, Reserve(body, Padding), int(n), Kind(kind%4), typ) // errors are fine
	})
}

func decodeSome(t *testing.T, body []byte, n int, kind Kind, typ uint8) error {
	var d Decoder
	if kind == Dictionary {
		codes, _, err := d.DecodeCodes(body, n)
		if err == nil && len(codes) != n {
			t.Errorf("%d codes of %d", len(codes), n)
		}
		_, _, err = DecodeLevels(nil, body, n)
		return err
	}

	v := &batch.Vector{Type: schema.Type{Kind: schema.Kind(1 + typ%15), Precision: 9}, Len: n}
	if v.Type.Kind == schema.Null || v.Type.Kind > schema.JSON {
		return nil
	}
	if err := d.Decode(v, kind, body, n); err != nil {
		return err
	}
	if got := len(v.I) + len(v.W) + len(v.F) + max(0, len(v.Off)-1); got != n {
		t.Errorf("%d values of %d", got, n)
	}
	return nil
}
