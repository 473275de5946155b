package window

import (
	"bytes"
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Block describes whole partitions of sorted rows. Rows of a partition with equal ORDER BY values are peers. The rows
// (a,1) (a,1) (a,2) (b,1) give Partitions = [3 4] and Peers = [2 3 4].
type Block struct {
	Len        int
	Partitions []int32 // end of each partition
	Peers      []int32 // end of each peer group; includes all partition ends
}

// NewBlock finds the boundaries in n rows that are sorted by the partition columns and then the order columns. All
// vectors must be flat.
func NewBlock(n int, partition, order []*batch.Vector) *Block {
	b := &Block{Len: n}
	if n == 0 {
		return b
	}

	begins := make([]byte, n)
	for _, v := range partition {
		markChanges(begins, v, 2)
	}

	for _, v := range order {
		markChanges(begins, v, 1)
	}

	b.Peers = make([]int32, 0, n+1-bytes.Count(begins, []byte{0}))
	for i := 1; i < n; i++ {
		if begins[i] == 0 {
			continue
		}
		b.Peers = append(b.Peers, int32(i))
		if begins[i]&2 != 0 {
			b.Partitions = append(b.Partitions, int32(i))
		}
	}
	b.Peers, b.Partitions = append(b.Peers, int32(n)), append(b.Partitions, int32(n))
	return b
}

// markChanges sets a bit for every row that differs from the one before it.
func markChanges(dst []byte, v *batch.Vector, bit byte) {
	switch v.Type.Class() {
	case schema.ClassInt64:
		markChangedNumbers(dst, v.I, v.Valid, bit)
	case schema.ClassInt128:
		markChangedNumbers(dst, v.W, v.Valid, bit)
	case schema.ClassFloat64:
		markChangedNumbers(dst, v.F, v.Valid, bit)
	default:
		for i := 1; i < len(dst); i++ {
			if dst[i]&bit == 0 && compare(v, i, v, i-1) != 0 {
				dst[i] |= bit
			}
		}
	}
}

func markChangedNumbers[T comparable](dst []byte, values []T, valid []byte, bit byte) {
	for i := 1; i < len(dst); i++ {
		x, y := values[i], values[i-1]
		changed := x != y && (x == x || y == y) // NaNs are peers
		if valid != nil {
			changed = valid[i] != valid[i-1] || changed && valid[i] != 0
		}
		if changed {
			dst[i] |= bit
		}
	}
}

// eachPartition calls f with the row range of each partition, stopping at the first error.
func (b *Block) eachPartition(f func(lo, hi int) error) error {
	lo := 0
	for _, hi := range b.Partitions {
		if err := f(lo, int(hi)); err != nil {
			return err
		}
		lo = int(hi)
	}
	return nil
}

// compare orders two values of flat vectors of one type: NULL first, NaN last, -0 as 0.
func compare(a *batch.Vector, i int, b *batch.Vector, j int) int {
	if an, bn := a.IsNull(i), b.IsNull(j); an || bn {
		switch {
		case an && bn:
			return 0
		case an:
			return -1
		}
		return 1
	}

	switch a.Type.Class() {
	case schema.ClassBytes:
		return bytes.Compare(a.Bytes(i), b.Bytes(j))
	case schema.ClassInt128:
		return a.W[i].Cmp(b.W[j])
	case schema.ClassFloat64:
		return schema.CompareFloat(a.F[i], b.F[j])
	}

	if a.Type.Kind == schema.Uint64 {
		return cmp.Compare(uint64(a.I[i]), uint64(b.I[j]))
	}
	return cmp.Compare(a.I[i], b.I[j])
}
