package window

import (
	"bytes"
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Block describes whole partitions of sorted rows. Rows of a partition with equal ORDER BY values are peers. The rows
// (a,1) (a,1) (a,2) (b,1) give Partitions = [3 4] and Peers = [2 3 4].
type Block struct {
	Len        int
	Partitions []int32 // end of each partition

	order func() []*batch.Vector
	peers []int32
}

// NewBlock returns the block whose partitions have the given ends. order returns its flat ORDER BY columns. Many
// functions have no use for them, so it is called on demand.
func NewBlock(partitions []int32, order func() []*batch.Vector) *Block {
	b := &Block{Partitions: partitions, order: order}
	if len(partitions) > 0 {
		b.Len = int(partitions[len(partitions)-1])
	}
	return b
}

// PartitionEnds returns the ends of the runs of equal rows in flat columns of n rows.
func PartitionEnds(n int, columns []*batch.Vector) []int32 { return runEnds(make([]byte, n), columns) }

// Peers returns the end of each peer group. They include all partition ends.
func (b *Block) Peers() []int32 {
	if b.peers == nil && b.Len > 0 {
		begins := make([]byte, b.Len+1)
		for _, end := range b.Partitions {
			begins[end] = 1
		}
		b.peers = runEnds(begins[:b.Len], b.order())
	}
	return b.peers
}

// runEnds returns the ends of the runs that begin where a row is marked, or differs from the one before it.
func runEnds(begins []byte, columns []*batch.Vector) []int32 {
	n := len(begins)
	if n == 0 {
		return nil
	}
	for _, v := range columns {
		kernel.MarkChanges(begins, v)
	}
	return append(kernel.Compact(nil, kernel.FirstRows(n)[1:], begins[1:]), int32(n))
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
