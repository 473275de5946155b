package wire_test

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
	"testing/quick"

	"github.com/assaydb/assay/storage/wire"
)

// record has a field of every kind.
type record struct {
	Kind    uint8
	A, B, C bool
	Size    uint64
	Delta   int64
	CRC     uint32
	Ratio   float64
	ID      [4]byte
	Name    string
	Blob    []byte
	Columns []uint32
	Tags    []string
	Parent  *int16
	Count   int64
	Owner   string
}

func (r *record) wire(w *wire.Codec) {
	w.Version(3)
	wire.Unsigned64(w, &r.Count)
	w.OwnedString(&r.Owner)
	wire.Byte(w, &r.Kind)
	w.Bool(&r.A)
	w.Flags(&r.B, &r.C)
	wire.Uvarint(w, &r.Size)
	wire.Varint(w, &r.Delta)
	wire.Fixed32(w, &r.CRC)
	w.Float64(&r.Ratio)
	w.Raw(r.ID[:])
	w.String(&r.Name)
	w.Bytes(&r.Blob)
	for i := range wire.Slice(w, &r.Columns, 1, wire.NoLimit) {
		wire.Uvarint(w, &r.Columns[i])
	}

	wire.List(w, &r.Tags, 1, wire.NoLimit, w.String)
	if wire.Optional(w, &r.Parent) {
		wire.Varint(w, r.Parent)
	}
}

func (r *record) encode(dst []byte) []byte {
	w := wire.NewWriter(dst)
	r.wire(w)
	return w.Output()
}

func decode(w *wire.Codec) (r record, err error) {
	r.wire(w)
	return r, w.End()
}

func sample() *record {
	return &record{Name: "name", Size: 300, Columns: []uint32{1}, Tags: []string{"x"}, Parent: new(int16)}
}

func Example() {
	name, size, columns := "a", 3, []uint32{1, 300}

	w := wire.NewWriter(nil)
	w.String(&name)
	wire.Varint(w, &size)
	for i := range wire.Slice(w, &columns, 1, wire.NoLimit) {
		wire.Uvarint(w, &columns[i])
	}

	fmt.Printf("% x\n", w.Output())
	// Output: 01 61 06 02 01 ac 02
}

func TestRecordsRoundTripAndPrefixesFail(t *testing.T) {
	property := func(want record) bool {
		want.Columns = append([]uint32(nil), want.Columns...) // empty lists decode as nil
		want.Tags = append([]string(nil), want.Tags...)
		b := want.encode(nil)

		for n := range min(len(b), 300) {
			if _, err := decode(wire.NewReader(b[:n])); err == nil {
				return false
			}
		}
		for _, w := range []*wire.Codec{wire.NewReader(b), wire.NewStringReader(string(b))} {
			if got, err := decode(w); err != nil || !reflect.DeepEqual(got, want) {
				return false
			}
		}
		return true
	}
	if err := quick.Check(property, nil); err != nil {
		t.Fatal(err)
	}
}

func TestReaderRejects(t *testing.T) {
	readInt := func(w *wire.Codec) { wire.Uvarint(w, new(int64)) }
	for _, c := range []struct {
		input, want string
		read        func(*wire.Codec)
	}{
		{"\x80", "truncated", readInt},
		{"\x80\x00", "minimally", readInt},
		{"\x01\x01", "trailing", readInt},
		{strings.Repeat("\xff", 9) + "\x01", "out of range", readInt},
		{strings.Repeat("\xff", 9) + "\x02", "overflows", readInt},
		{"\x80\x02", "out of range", func(w *wire.Codec) { wire.Varint(w, new(int8)) }},
		{"\x05", "limit", func(w *wire.Codec) { wire.Bounded(w, new(int), 4) }},
		{"\x02", "boolean", func(w *wire.Codec) { w.Bool(new(bool)) }},
		{"\x02", "flags", func(w *wire.Codec) { w.Flags(new(bool)) }},
		{"\x02abc", "too long", func(w *wire.Codec) { w.Count(0, 2, wire.NoLimit) }},
		{"\x02abc", "too long", func(w *wire.Codec) { w.Count(0, 1, 1) }},
	} {
		w := wire.NewStringReader(c.input)
		c.read(w)
		first := w.End()
		if first == nil || !strings.Contains(first.Error(), c.want) {
			t.Fatalf("%q: got %v, want %q", c.input, first, c.want)
		}

		r := sample()
		r.wire(w)
		if w.Err().Error() != first.Error() || !bytes.Equal(r.encode(nil), new(record).encode(nil)) {
			t.Errorf("%q: after the error, read %+v with %v", c.input, r, w.Err())
		}
	}
}

// The race detector fails this test if a writer stores through a pointer.
func TestConcurrentWritersShareAValue(t *testing.T) {
	r := sample()
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() { r.encode(nil) })
	}
	wg.Wait()

	if !reflect.DeepEqual(r, sample()) {
		t.Errorf("writing changed the value to %+v", r)
	}
}

func TestFieldsDoNotAllocate(t *testing.T) {
	r := &record{Name: "name", Size: 1 << 40}
	buf := r.encode(nil)
	input := string(buf)

	allocs := testing.AllocsPerRun(10, func() {
		r.encode(buf[:0])
		r.wire(wire.NewStringReader(input))
	})
	if allocs != 0 {
		t.Errorf("%v allocations, want 0", allocs)
	}
}

func TestReuseSliceClearsInPlace(t *testing.T) {
	old := []int{7, 8, 9}
	s := old
	wire.ReuseSlice(wire.NewStringReader("\x02ab"), &s, 1, wire.NoLimit)
	if len(s) != 2 || !reflect.DeepEqual(old, []int{0, 0, 9}) {
		t.Errorf("got %v in %v", s, old)
	}
}

func FuzzEncodingIsCanonical(f *testing.F) {
	f.Add(sample().encode(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, err := decode(wire.NewReader(b)); err == nil && !bytes.Equal(r.encode(nil), b) {
			t.Fatalf("%x re-encodes as %x", b, r.encode(nil))
		}
	})
}
