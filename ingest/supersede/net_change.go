package supersede

import (
	"context"
	"math/bits"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/kernel"
)

// netChange finds the keys that a statement has really changed, among all those of the segments that it has rewritten,
// unless it has listed them in Rows.Only.
// Each key belongs to a bucket, to which a row that arrives adds its hash, and from which one that leaves subtracts it.
// The buckets of unchanged rows end at zero, so an UPDATE of one row in a million leaves about two keys to be ranked.
// A nil netChange takes every key for changed.
type netChange []uint64

func (n netChange) bucket(key xxh3.Uint128) *uint64 {
	i, _ := bits.Mul64(key.Hi, uint64(len(n)))
	return &n[i]
}

func (n netChange) mayAffect(key xxh3.Uint128) bool { return n == nil || *n.bucket(key) != 0 }

// findNetChange returns nil unless a statement rewrites rows. It must precede the inputs that stay.
func (c *Comparison) findNetChange(ctx context.Context, keys *keyHasher) (netChange, error) {
	isUnlisted := func(rows Rows) bool { return rows.Only == nil }
	if c.req.Cause != Statement || !slices.ContainsFunc(c.req.Leaving, isUnlisted) {
		return nil, nil
	}

	var cells []int // a DELETE changes none
	if c.req.Updates {
		cells = c.comparedColumns()
	}
	net := make(netChange, 1+min(c.rows/2, c.req.Sort.MemoryBytes/64))
	var hashes []uint64
	for _, in := range c.inputs {
		// A key that moves to another delivery has changed.
		delivery, hashers := xxh3.Hash(in.delivery.ID[:]), make([]kernel.Hasher, len(cells))
		err := c.req.eachBatch(ctx, in, slices.Concat(keys.ordinals, cells), func(b *cursor) error {
			rowKeys := keys.all(b)
			hashes = hashes[:0]
			for _, key := range rowKeys {
				hashes = append(hashes, kernel.Combine(key.Lo, delivery))
			}
			for i, at := range cells {
				hashers[i].Hash(hashes, b.columns[at], nil, true)
			}
			for row, key := range rowKeys {
				if in.role == leaving {
					hashes[row] = -hashes[row]
				}
				*net.bucket(key) += hashes[row]
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return net, nil
}
