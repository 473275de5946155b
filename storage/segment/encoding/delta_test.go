package encoding

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parquet-go/parquet-go/encoding/delta"
)

func TestDeltaReadsParquetGo(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	var enc delta.BinaryPackedEncoding
	for round := range 3000 {
		values := make([]int64, []int{0, 1, 2, 33, 129, r.IntN(2000)}[r.IntN(6)])
		narrow := make([]int32, len(values))
		for i := range values {
			if values[i] = int64(r.Uint64() >> (round % 65)); i > 0 && round%3 == 0 {
				values[i] += values[i-1]
			}
			narrow[i] = int32(values[i])
		}

		body, _ := enc.EncodeInt64(nil, values)
		got := make([]int64, len(values))
		if rest, err := DecodeDelta(got, append(body, "rest"...)); err != nil || string(rest) != "rest" ||
			!slices.Equal(got, values) {
			t.Fatalf("round %d: %v, %d bytes remain", round, err, len(rest))
		}
		if _, err := DecodeDelta(make([]int64, len(values)+1), body); err == nil {
			t.Fatalf("round %d: a wrong count is accepted", round)
		}
		if _, err := DecodeDelta(got, body[:r.IntN(len(body))]); err == nil && !slices.Equal(got, values) {
			t.Fatalf("round %d: a truncated page gives other values", round)
		}

		body, _ = enc.EncodeInt32(nil, narrow)
		if _, err := DecodeDelta(got, body); err != nil ||
			!slices.Equal(Widen32(got, got, false), Widen32(values, narrow, false)) {
			t.Fatalf("round %d, 32 bits: %v", round, err)
		}
	}
}

func TestDeltaKernelsAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(11, 12))
	for round := range uint(2000) {
		n, width, last, least := 1+r.IntN(300), round%65, int64(r.Uint64()), int64(r.Uint64())
		packed := make([]byte, (n*int(width)+7)/8+r.IntN(32))
		for i := range packed {
			packed[i] = byte(r.Uint32())
		}

		got, want := make([]int64, n), make([]int64, n)
		addDeltas(want, packed, width, last, least)
		clear(want[addDeltasSIMD(got, packed, width, last, least):])
		if !slices.Equal(got, want) {
			t.Fatalf("%d values of %d bits differ", n, width)
		}
	}
}

// Other writers have other block sizes. The pages here are written bit by bit from the format's definition.
func TestDeltaBlockSizes(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 10))
	for range 1000 {
		per, minis, n := 8*(1+r.IntN(32)), 1+r.IntN(8), 1+r.IntN(1500)
		want := []int64{int64(r.Uint64())}
		var body []byte
		for _, field := range []int{per * minis, minis, n} {
			body = binary.AppendUvarint(body, uint64(field))
		}

		for body = binary.AppendVarint(body, want[0]); len(want) < n; {
			least, widths := int64(r.Uint64()), make([]byte, minis)
			for i := range widths {
				widths[i] = byte(r.IntN(65))
			}
			body = append(binary.AppendVarint(body, least), widths...)
			for i := 0; i < minis && len(want) < n; i++ {
				width := int(widths[i])
				packed := make([]byte, per/8*width)
				for k := range per {
					x := r.Uint64() >> (64 - width)
					for b := range width {
						packed[(k*width+b)/8] |= byte(x>>b&1) << ((k*width + b) % 8)
					}
					want = append(want, want[len(want)-1]+least+int64(x))
				}
				body = append(body, packed...)
			}
		}

		got := make([]int64, n)
		if rest, err := DecodeDelta(got, body); err != nil || len(rest) > 0 || !slices.Equal(got, want[:n]) {
			t.Fatalf("%d values in %d miniblocks of %d: %v", n, minis, per, err)
		}
	}
}
