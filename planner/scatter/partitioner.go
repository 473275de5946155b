package scatter

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// partitioner maps rows to shuffle partitions. All nodes must agree on the mapping.
type partitioner struct {
	keys       []int
	byNumber   bool // see fragment.Distribution
	partitions int
	hasher     kernel.Hasher
	hashes     []uint64
	rows       [][]int32
}

func (buf *exchangeBuffer) newPartitioner() *partitioner {
	return &partitioner{keys: buf.keys, byNumber: buf.byNumber, partitions: buf.partitions}
}

// partitionOf rehashes first: operators partition by the top bits too, so the rows of one shuffle partition must not
// share them.
func partitionOf(hash uint64, parts int) int {
	return int(kernel.HashUint64(hash) >> 32 * uint64(parts) >> 32)
}

// split returns the row indexes of each partition, valid until the next call.
func (p *partitioner) split(b *batch.Batch) [][]int32 {
	if p.rows == nil {
		p.rows = make([][]int32, p.partitions)
	}

	for i := range p.rows {
		p.rows[i] = p.rows[i][:0]
	}

	if len(p.hashes) < b.Len {
		p.hashes = make([]uint64, max(b.Len, batch.MaxRows))
	}

	clear(p.hashes[:b.Len])
	for i, c := range p.keys {
		if i == 0 && p.byNumber {
			wayByNumber.Hit()
			hashIdentifiers(p.hashes[:b.Len], b.Cols[c])
		} else {
			p.hasher.Hash(p.hashes, b.Cols[c], nil, i > 0)
		}
	}

	for r, h := range p.hashes[:b.Len] {
		k := partitionOf(h, p.partitions)
		p.rows[k] = append(p.rows[k], int32(r))
	}
	return p.rows
}
