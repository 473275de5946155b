package batch_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/batch/batchtest"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"pgregory.net/rapid"
)

var rewriteGolden = flag.Bool("rewrite", false, "write the golden files anew")

// TestFramesRoundTrip sends batches of every type, with and without selections, and reads them back.
func TestFramesRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b, fields, want := batchtest.Draw(t)
		var buf bytes.Buffer
		w := batch.NewFrameWriter(&buf, fields)
		if err := w.Write(b); err != nil {
			t.Fatal(err)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}

		r := batch.NewFrameReader(&buf, fields)
		got, err := r.Next()
		if err != nil {
			t.Fatal(err)
		}

		batchtest.SameRows(t, got, b, fields, want)
		for range 2 {
			if end, err := r.Next(); end != nil || err != nil {
				t.Fatalf("after the end: %v %v", end, err)
			}
		}
	})
}

func goldenFrame(t testing.TB) ([]byte, []batch.Field) {
	t.Helper()
	fields := []batch.Field{
		{Name: "n", Type: schema.TypeInt32},
		{Name: "s", Type: schema.TypeVarchar},
		{Name: "dict", Type: schema.TypeVarchar},
		{Name: "const", Type: schema.DecimalType(38, 2)},
		{Name: "numbered", Type: schema.TypeVarchar},
	}
	n, s, entries := batch.NewBuilder(fields[0].Type, 2), batch.NewBuilder(fields[1].Type, 2),
		batch.NewBuilder(schema.TypeVarchar, 1)
	n.Int64(-7)
	n.Null()
	s.Text("assay")
	s.Text("")
	entries.Text("mmol/L")
	cols := []*batch.Vector{
		n.Finish(),
		s.Finish(),
		{
			Type: schema.TypeVarchar, Enc: batch.Dict, Len: 2, Codes: []int32{0, 0}, Valid: []byte{1, 0},
			Dict: &batch.Dictionary{Values: entries.Finish()},
		},
		batch.NewConst(schema.Value{Type: schema.DecimalType(38, 2), W: decimal.Int128{Hi: -1, Lo: 1}}, 2),
		{
			Type: schema.TypeVarchar, Enc: batch.Numbered, Len: 2, N: []uint32{7, 4711},
			Digits: &batch.Digits{Prefix: "P", Width: 6},
		},
	}
	var buf bytes.Buffer
	w := batch.NewFrameWriter(&buf, fields)
	if err := w.Write(&batch.Batch{Len: 2, Cols: cols}); err != nil {
		t.Fatal(err)
	}

	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return buf.Bytes(), fields
}

// TestGoldenFrame pins the wire format.
func TestGoldenFrame(t *testing.T) {
	got, fields := goldenFrame(t)
	path := filepath.Join("testdata", "frame-v2.hex")
	if *rewriteGolden {
		if err := os.WriteFile(path, []byte(hex.EncodeToString(got)), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	want, err := hex.DecodeString(string(bytes.TrimSpace(text)))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("the frame of version 2 changed:\n got %x\nwant %x", got, want)
	}

	b, err := batch.NewFrameReader(bytes.NewReader(want), fields).Next()
	if err != nil || b.Len != 2 || b.Cols[0].Int64(0) != -7 || !b.Cols[0].IsNull(1) {
		t.Fatalf("read back %+v, %v", b, err)
	}
	if s := string(b.Cols[2].Bytes(0)) + " " + string(b.Cols[4].Bytes(1)); s != "mmol/L P004711" ||
		!b.Cols[2].IsNull(1) || b.Cols[3].Int128(1).Lo != 1 {
		t.Fatalf("read back %q, %+v", s, b)
	}
}

// TestDamagedFrames checks that every truncation and bit flip is rejected.
func TestDamagedFrames(t *testing.T) {
	frame, fields := goldenFrame(t)
	read := func(b []byte) error {
		r := batch.NewFrameReader(bytes.NewReader(b), fields)
		for {
			if got, err := r.Next(); err != nil || got == nil {
				return err
			}
		}
	}
	if err := read(frame); err != nil {
		t.Fatal(err)
	}

	for n := range frame {
		if read(frame[:n]) == nil {
			t.Fatalf("a stream cut after %d of %d bytes looks whole", n, len(frame))
		}
	}

	for i := range frame {
		bad := bytes.Clone(frame)
		bad[i] ^= 1 << (i % 8)
		if read(bad) == nil {
			t.Fatalf("a flipped bit in byte %d was not seen", i)
		}
	}
}

// TestNullColumnsAlone round-trips a frame with more rows than bits.
func TestNullColumnsAlone(t *testing.T) {
	fields := []batch.Field{{Name: "n", Type: schema.Type{Kind: schema.Null}}}
	var buf bytes.Buffer
	w := batch.NewFrameWriter(&buf, fields)
	if err := w.Write(&batch.Batch{
		Cols: []*batch.Vector{batch.NewConst(schema.NullValue(fields[0].Type), 1<<20)}, Len: 1 << 20,
	}); err != nil {
		t.Fatal(err)
	}
	b, err := batch.NewFrameReader(&buf, fields).Next()
	if err != nil || b.Len != 1<<20 {
		t.Fatal(b, err)
	}
}

// TestFrameOfOtherColumns checks that frames with the wrong schema or a billion columns are rejected.
func TestFrameOfOtherColumns(t *testing.T) {
	frame, fields := goldenFrame(t)
	n := binary.LittleEndian.Uint32(frame[4:])
	payload := frame[16 : 16+n]
	if _, err := batch.DecodePayload(payload, fields[:1]); !errs.Is(err, errs.Corrupt) {
		t.Fatalf("fewer columns: %v", err)
	}
	for i := range payload {
		bad := bytes.Clone(payload)
		bad[i] = 0x40
		_, _ = batch.DecodePayload(bad, fields) // an error or other values, within bounded memory
	}
}

// FuzzFrame checks that any payload yields an error or a fully readable batch.
func FuzzFrame(f *testing.F) {
	frame, fields := goldenFrame(f)
	n := binary.LittleEndian.Uint32(frame[4:])
	f.Add(frame[16 : 16+n])
	f.Fuzz(func(t *testing.T, payload []byte) {
		b, err := batch.DecodePayload(payload, fields)
		if err == nil && b != nil {
			for _, c := range b.Cols {
				for i := range b.Len {
					c.Value(i)
				}
			}
		}
	})
}
