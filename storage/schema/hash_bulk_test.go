package schema_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// TestBulkHashes compares the bulk functions with the library.
func TestBulkHashes(t *testing.T) {
	const n = 5000
	r := rand.New(rand.NewPCG(3, 4))
	var numbers []int64
	var wantInts, wantTexts schema.ColumnHash
	off, data := []uint32{0}, []byte{}
	for i := range n {
		numbers = append(numbers, r.Int64()>>(i%64))
		u := xxh3.Hash128Seed(binary.LittleEndian.AppendUint64(nil, uint64(numbers[i])), 1)
		wantInts.Add(schema.ColumnHash{Hi: u.Hi, Lo: u.Lo})

		for range i % 40 {
			data = append(data, byte(r.IntN(256)))
		}
		off = append(off, uint32(len(data)))
		u = xxh3.Hash128Seed(data[off[i]:off[i+1]], 4)
		wantTexts.Add(schema.ColumnHash{Hi: u.Hi, Lo: u.Lo})
	}

	var ints, texts schema.ColumnHash
	hashes := make([]schema.ColumnHash, n)
	schema.HashInt64s(hashes, numbers)
	ints.AddAll(hashes)
	schema.HashTexts(hashes, off, data)
	texts.AddAll(hashes)
	if ints != wantInts || texts != wantTexts {
		t.Errorf("got %v and %v, want %v and %v", ints, texts, wantInts, wantTexts)
	}
}

func BenchmarkBulkHashes(b *testing.B) {
	const n = 4096
	ints := make([]int64, n)
	off, data := []uint32{0}, []byte{}
	for i := range n {
		ints[i] = int64(i) * 7919
		data = fmt.Appendf(data, "P%09d", i*7919)
		off = append(off, uint32(len(data)))
	}

	hashes := make([]schema.ColumnHash, n)
	b.Run("ints", func(b *testing.B) {
		b.SetBytes(8 * n)
		for b.Loop() {
			schema.HashInt64s(hashes, ints)
		}
	})
	b.Run("texts", func(b *testing.B) {
		b.SetBytes(int64(len(data)))
		for b.Loop() {
			schema.HashTexts(hashes, off, data)
		}
	})
}
