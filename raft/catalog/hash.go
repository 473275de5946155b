package catalog

import (
	"encoding/binary"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/wire"
	"github.com/zeebo/xxh3"
)

// StateHash is a 128-bit hash of the catalog's contents, independent of how the state was reached.
type StateHash [16]byte

func hashOf(b []byte) btree.Sum { return btree.Sum(xxh3.Hash128(b)) }

// hashWriter returns a writer for the hash input of one item.
func hashWriter(kind frameKind) *wire.Codec {
	return wire.NewWriter(append(make([]byte, 0, 48), byte(kind)))
}

// itemHasher returns a function that hashes items as the snapshot file encodes them.
func itemHasher[K, V any](kind frameKind, code itemCodec[K, V]) func(K, V) btree.Sum {
	return func(k K, v V) btree.Sum {
		w := hashWriter(kind)
		code(w, k, v)
		return hashOf(w.Output())
	}
}

// hashPartition avoids itemHasher's allocations, because a commit rehashes every partition it touches.
func hashPartition(k partitionKey, p partition) btree.Sum {
	w := hashWriter(framePartitions)
	wirePartitionItem(w, k, p)
	return hashOf(w.Output())
}

func hashMember(_ stringKey, m Member) btree.Sum {
	w := hashWriter(m.frame())
	wireMemberItem(w, m.frame(), &m)
	return hashOf(w.Output())
}

func hashEntry(k entryKey, e entry) btree.Sum {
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
		h.Add(hashOf(w.Output()))
	}
	for _, sum := range [...]btree.Sum{
		s.tables.versions.Sum, s.members.Sum, s.entries.Sum, s.partitions.Sum, s.purgeQueue.Sum,
		s.intervals.Sum, s.compacted.Sum, s.options.digests.Sum, s.documents.bodies.Sum,
	} {
		h.Add(sum)
	}

	binary.BigEndian.PutUint64(out[:8], h.Hi)
	binary.BigEndian.PutUint64(out[8:], h.Lo)
	return out
}
