package compression

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
	"github.com/klauspost/compress/zstd"
)

// identifiers returns fixed-length strings of digits with a prefix and a suffix.
func identifiers(r *rand.Rand, before, behind string, digits, n int) (off []uint32, data []byte) {
	off = append(off, 0)
	for range n {
		data = fmt.Appendf(data, "%s%0*d%s", before, digits, r.IntN(pow10(digits)), behind)
		off = append(off, uint32(len(data)))
	}
	return off, data
}

func pow10(n int) int {
	if n == 0 {
		return 1
	}
	return 10 * pow10(n-1)
}

func TestRecordsAreZstd(t *testing.T) {
	testtier.Integration(t, "takes long")

	r := rand.New(rand.NewPCG(31, 32))
	d, err := zstd.NewReader(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()

	var p RecordCompressor
	packed := 0
	for n := range 400 {
		before, behind := "PATIENT-00000000000000000000000000"[:r.IntN(34)], "-2025-suffix"[:r.IntN(12)]
		off, data := identifiers(r, before, behind, 1+r.IntN(14), []int{1024, 1500, 5000, 16384, 50_000}[n%5])
		from := r.IntN(3)
		f := DetectLayout(off, data, from, len(off)-1)
		if f.Size == 0 {
			continue
		}

		texts := data[off[from]:]
		src := append(bytes.Repeat([]byte{7, 0, 1}, r.IntN(60)), texts...)
		out, ok := p.Compress(nil, src, len(texts), f)
		if !ok {
			continue
		}

		packed++
		back, err := d.DecodeAll(out, nil)
		if err != nil || !bytes.Equal(back, src) {
			t.Fatalf("%q and %q around digits, form %+v: %v, %d bytes of %d",
				before, behind, f, err, len(back), len(src))
		}
		if clear(back); !decompressRecords(back, out) || !bytes.Equal(back, src) {
			t.Fatalf("%q and %q around digits, form %+v: not read back", before, behind, f)
		}
	}

	if packed < 250 {
		t.Fatalf("only %d of 400 pages were packed", packed)
	}
}

// checkAgainstZstd reports whether decompressRecords accepts a frame, which zstd must then read alike or refuse.
func checkAgainstZstd(t *testing.T, frame []byte, size int) bool {
	got := make([]byte, size)
	if !decompressRecords(got, frame) {
		return false
	}
	if want, err := codecs[Zstd].Decode(nil, frame); err == nil && !bytes.Equal(got, want) {
		t.Fatalf("the decoders differ on %x", frame)
	}
	return true
}

func sampleFrame(r *rand.Rand) (frame []byte, size int) {
	off, data := identifiers(r, "MRN-000-0000-0000-00"[:3+r.IntN(17)], "-A"[:r.IntN(3)], 4+r.IntN(5), minRecords)
	frame, _ = new(RecordCompressor).Compress(nil, data, len(data), DetectLayout(off, data, 0, minRecords))
	return frame, len(data)
}

func TestDamagedRecords(t *testing.T) {
	r, accepted := rand.New(rand.NewPCG(35, 36)), 0
	for range 20 {
		frame, size := sampleFrame(r)
		for range 200 {
			at := (len(frame) - 12 + r.IntN(100)) % len(frame) // where the headers are
			damaged := bytes.Clone(frame)
			damaged[at] ^= 1 << r.IntN(8)
			if checkAgainstZstd(t, damaged, size) {
				accepted++
			}
			if checkAgainstZstd(t, frame[:at], size) {
				t.Fatalf("%d of %d bytes are accepted", at, len(frame))
			}
		}
	}
	if accepted < 200 {
		t.Errorf("only %d frames were compared", accepted)
	}
}

func FuzzRecords(f *testing.F) {
	frame, size := sampleFrame(rand.New(rand.NewPCG(37, 38)))
	f.Add(frame, uint16(size))
	f.Fuzz(func(t *testing.T, frame []byte, size uint16) { checkAgainstZstd(t, frame, int(size)) })
}

func TestRecordLayout(t *testing.T) {
	for _, c := range []struct {
		texts []string
		want  RecordLayout
	}{
		{[]string{"P000123456", "P000654321"}, RecordLayout{Size: 10, common: 4, end: 4}},
		{[]string{"12-2025-AB34", "21-2025-AB43"}, RecordLayout{Size: 12, common: 8, end: 10}},
		{[]string{"1234-A", "4321-A"}, RecordLayout{}},
		{[]string{"B1234-A", "B4321-A"}, RecordLayout{Size: 7, common: 3, end: 1}},
		{[]string{"P000123456", "P00123456"}, RecordLayout{}},
		{[]string{"", ""}, RecordLayout{}},
	} {
		off, data := []uint32{0}, []byte(nil)
		for i := range minRecords {
			data = append(data, c.texts[i%2]...)
			off = append(off, uint32(len(data)))
		}
		if got := DetectLayout(off, data, 0, minRecords); got != c.want {
			t.Errorf("%q: %+v, want %+v", c.texts, got, c.want)
		}
	}
}

func BenchmarkRecords(b *testing.B) {
	off, data := identifiers(rand.New(rand.NewPCG(33, 34)), "P000", "", 6, 16384)
	b.Run("records", func(b *testing.B) {
		var p RecordCompressor
		var out []byte
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			out, _ = p.Compress(out[:0], data, len(data), DetectLayout(off, data, 0, len(off)-1))
		}
		b.ReportMetric(float64(len(out)), "bytes")
	})
	b.Run("general", func(b *testing.B) {
		var out []byte
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			out, _ = Zstd.Compress(out, data)
		}
		b.ReportMetric(float64(len(out)), "bytes")
	})
	var p RecordCompressor
	own, _ := p.Compress(nil, data, len(data), DetectLayout(off, data, 0, len(off)-1))
	general, _ := Zstd.Compress(nil, data)
	for name, packed := range map[string][]byte{"read records": own, "read general": general} {
		b.Run(name, func(b *testing.B) {
			out := make([]byte, len(data))
			b.SetBytes(int64(len(data)))
			for b.Loop() {
				if _, err := Zstd.Decompress(out, packed, len(data)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
