package catalog

import (
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// frameKind identifies the contents of a snapshot frame. It also prefixes each item's input to the state hash.
type frameKind byte

// Frame kinds, in file order: append only.
const (
	frameScalars frameKind = 1 + iota
	frameTables
	frameMembers
	framePartitions
	frameOptions // must precede the entries, which refer to them
	frameEntries
	framePurgeQueue
	frameIntervals
	frameDocuments
	frameCompacted
	frameDetailedMembers
	frameReplicas

	frameEnd   frameKind = 0xff
	frameEndV2 frameKind = 9 // the end marker of version 2, which had no documents
)

var frameNames = [...]string{
	"?", "scalars", "tables", "members", "partitions", "options", "deliveries", "removed", "spans", "documents",
	"compacted", "members", "replicas",
}

func (k frameKind) String() string {
	switch {
	case int(k) < len(frameNames):
		return frameNames[k]
	case k == frameEnd:
		return "end"
	}
	return "unknown"
}

func (s *scalars) wireScalars(w *wire.Codec) {
	wire.Uvarint(w, &s.epoch)
	wire.Uvarint(w, &s.index)
	wire.Uvarint(w, &s.horizon)
	wire.Varint(w, &s.clock)
	wire.Varint(w, &s.lastCommit)
	wire.Varint(w, &s.retention)
	wire.Uvarint(w, &s.nextTable)
	wire.Uvarint(w, &s.nextSeq)
	wire.Uvarint(w, &s.nextPartition)
}

// An itemCodec codes one key and value of a tree, for snapshot frames and for the state hash. A writer gets the pair; a
// reader gets zeros and returns the pair. Pointers would force every item onto the heap.
type itemCodec[K, V any] func(*wire.Codec, K, V) (K, V)

func readItem[K, V any](r *wire.Codec, code itemCodec[K, V]) (k K, v V) { return code(r, k, v) }

func wireTableItem(w *wire.Codec, _ tableKey, e tableEntry) (tableKey, tableEntry) {
	if w.Reading() {
		e.def = new(schema.Table)
	}
	packed.WireTable(w, e.def)
	wire.Uvarint(w, &e.added)
	wire.Uvarint(w, &e.removed)
	wire.Varint(w, &e.removedAt)
	w.Bool(&e.dropped)
	return e.key(), e
}

func wirePartitionItem(w *wire.Codec, k partitionKey, p partition) (partitionKey, partition) {
	wire.Uvarint(w, &k.table)
	w.OwnedString(&k.values)
	wire.Uvarint(w, &p.number)
	wire.Uvarint(w, &p.changed)
	return k, p
}

func wireOptionsItem(w *wire.Codec, n uintKey, digest schema.Digest) (uintKey, schema.Digest) {
	wire.Uvarint(w, &n)
	w.Raw(digest[:])
	return n, digest
}

func (k *entryKey) wire(w *wire.Codec) {
	wire.Uvarint(w, &k.table)
	wire.Uvarint(w, &k.seq)
}

func (e *entry) wireLifecycle(w *wire.Codec) {
	wire.Uvarint(w, &e.added)
	wire.Uvarint(w, &e.removed)
	wire.Uvarint(w, &e.successor)
	w.Bool(&e.restored)
	w.Bool(&e.purged)
}

func wireEntryItem(w *wire.Codec, k entryKey, e entry) (entryKey, entry) {
	k.wire(w)
	e.wireLifecycle(w)
	w.OwnedString(&e.blob) // allocated separately so that a purge frees it
	return k, e
}

func wirePurgeItem(w *wire.Codec, k purgeKey, at int64) (purgeKey, int64) {
	wire.Uvarint(w, &k.index)
	k.wire(w)
	wire.Varint(w, &at)
	return k, at
}

func wireIntervalItem(w *wire.Codec, k intervalKey, end uint64) (intervalKey, uint64) {
	k.wire(w)
	wire.Uvarint(w, &k.added)
	wire.Uvarint(w, &end)
	return k, end
}

func wireDocumentItem(w *wire.Codec, k documentKey, body string) (documentKey, string) {
	d := Document{Kind: k.kind, Table: k.table, Name: k.name, Body: body}
	d.wire(w)
	return d.key(), d.Body
}

func wireCompactedItem(w *wire.Codec, g groupKey, mark compactionMark) (groupKey, compactionMark) {
	wire.Uvarint(w, &mark.table)
	wire.Uvarint(w, &g.seq)
	wire.Uvarint(w, &g.partition)
	wire.Uvarint(w, &mark.at)
	return g, mark
}

func wireMemberItem(w *wire.Codec, kind frameKind, m *Member) {
	m.wire(w)
	if kind == frameDetailedMembers {
		m.wireDetails(w)
	}
}
