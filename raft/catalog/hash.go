package catalog

import (
	"encoding/binary"
	"math/bits"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/wire"
	"github.com/zeebo/xxh3"
)

// StateHash is a 128-bit hash of the catalog's contents, independent of how the state was reached.
type StateHash [16]byte

// hash128 is a sum of item hashes modulo 2^128. An update subtracts the old item and adds the new one, so its cost does
// not depend on the size of the catalog.
type hash128 struct{ hi, lo uint64 }

func hashOf(b []byte) hash128 {
	u := xxh3.Hash128(b)
	return hash128{u.Hi, u.Lo}
}

func (h *hash128) add(o hash128) {
	var carry uint64
	h.lo, carry = bits.Add64(h.lo, o.lo, 0)
	h.hi, _ = bits.Add64(h.hi, o.hi, carry)
}

func (h *hash128) sub(o hash128) {
	var borrow uint64
	h.lo, borrow = bits.Sub64(h.lo, o.lo, 0)
	h.hi, _ = bits.Sub64(h.hi, o.hi, borrow)
}

// hashedTree is a tree that maintains the sum of its items' hashes.
type hashedTree[K btree.Ordered[K], V any] struct {
	btree.Tree[K, V]
	sum  hash128
	hash func(K, V) hash128
}

// Set inserts or replaces the value at k.
func (t *hashedTree[K, V]) Set(k K, v V) {
	if old, ok := t.Get(k); ok {
		t.sum.sub(t.hash(k, old))
	}
	t.Tree.Set(k, v)
	t.sum.add(t.hash(k, v))
}

// Delete removes k if it is present.
func (t *hashedTree[K, V]) Delete(k K) {
	if old, ok := t.Get(k); ok {
		t.sum.sub(t.hash(k, old))
		t.Tree.Delete(k)
	}
}

// deleteWhile deletes consecutive keys, starting at from, as long as they match.
func (t *hashedTree[K, V]) deleteWhile(from K, match func(K) bool) {
	var keys []K
	t.Ascend(from, func(k K, _ V) bool {
		if !match(k) {
			return false
		}
		keys = append(keys, k)
		return true
	})
	for _, k := range keys {
		t.Delete(k)
	}
}

// hashWriter returns a writer for the hash input of one item.
func hashWriter(kind frameKind) *wire.Codec {
	return wire.NewWriter(append(make([]byte, 0, 48), byte(kind)))
}

// itemHasher returns a function that hashes items as the snapshot file encodes them.
func itemHasher[K, V any](kind frameKind, code itemCodec[K, V]) func(K, V) hash128 {
	return func(k K, v V) hash128 {
		w := hashWriter(kind)
		code(w, k, v)
		return hashOf(w.Output())
	}
}

// hashPartition avoids itemHasher's allocations, because a commit rehashes every partition it touches.
func hashPartition(k partitionKey, p partition) hash128 {
	w := hashWriter(framePartitions)
	wirePartitionItem(w, k, p)
	return hashOf(w.Output())
}

func hashMember(_ stringKey, m Member) hash128 {
	w := hashWriter(m.frame())
	wireMemberItem(w, m.frame(), &m)
	return hashOf(w.Output())
}

func hashEntry(k entryKey, e entry) hash128 {
	return hashOf(appendEntryHashInput(make([]byte, 0, 48), k, &e))
}

// appendEntryHashInput represents the blob by its own hash, to avoid copying it.
func appendEntryHashInput(dst []byte, k entryKey, e *entry) []byte {
	blob := xxh3.HashString128(e.blob)
	w := wire.NewWriter(append(dst, byte(frameEntries)))
	k.wire(w)
	e.wireLifecycle(w)
	wire.Fixed64(w, &blob.Lo)
	wire.Fixed64(w, &blob.Hi)
	return w.Output()
}

func (s *state) hash() (out StateHash) {
	w := hashWriter(frameScalars)
	s.wireScalars(w)
	h := hashOf(w.Output())

	if s.replicas != 0 {
		w = hashWriter(frameReplicas)
		wire.Uvarint(w, &s.replicas)
		h.add(hashOf(w.Output()))
	}
	for _, sum := range [...]hash128{
		s.tables.versions.sum, s.members.sum, s.entries.sum, s.partitions.sum, s.purgeQueue.sum,
		s.intervals.sum, s.compacted.sum, s.options.digests.sum, s.documents.bodies.sum,
	} {
		h.add(sum)
	}

	binary.BigEndian.PutUint64(out[:8], h.hi)
	binary.BigEndian.PutUint64(out[8:], h.lo)
	return out
}
