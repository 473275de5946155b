package logstore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/wire"
)

const entryVersion = 1

const entryHeaderBytes = 1 + 8

// appendEntry encodes an entry into the empty buffer b:
//
//	version | XXH3-64 of the rest, seeded by the index | term | type | time | extensions | data
func appendEntry(b []byte, l *raft.Log) []byte {
	w := wire.NewWriter(append(b, make([]byte, entryHeaderBytes)...))
	wireEntryFields(w, l)

	b = append(w.Output(), l.Data...)
	b[0] = entryVersion
	binary.LittleEndian.PutUint64(b[1:], xxh3.HashSeed(b[entryHeaderBytes:], l.Index))
	return b
}

func wireEntryFields(w *wire.Codec, l *raft.Log) {
	at := unixNano(l.AppendedAt)
	wire.Uvarint(w, &l.Term)
	wire.Byte(w, &l.Type)
	wire.Varint(w, &at)
	w.Bytes(&l.Extensions)
	if w.Reading() && at != 0 {
		l.AppendedAt = time.Unix(0, at)
	}
}

func unixNano(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

// decodeEntry verifies and decodes an entry. The result does not alias v.
func (s *Store) decodeEntry(k, v []byte, l *raft.Log) error {
	if len(k) != 8 {
		return corruptLog(s.path, "a key of %d bytes", len(k))
	}
	index := binary.BigEndian.Uint64(k)
	if len(v) < entryHeaderBytes || binary.LittleEndian.Uint64(v[1:]) != xxh3.HashSeed(v[entryHeaderBytes:], index) {
		return corruptLog(s.path, "entry %d does not match its checksum", index)
	}
	if v[0] != entryVersion {
		return corruptLog(s.path, "entry %d has format version %d, this node reads %d", index, v[0], entryVersion)
	}
	return parseEntry(v[entryHeaderBytes:], index, l)
}

func parseEntry(v []byte, index uint64, l *raft.Log) error {
	entry := raft.Log{Index: index}
	r := wire.NewReader(v)
	wireEntryFields(r, &entry)
	if err := r.Err(); err != nil {
		return fmt.Errorf("entry %d cannot be parsed: %w", index, err)
	}

	entry.Extensions = append([]byte(nil), entry.Extensions...)
	entry.Data = bytes.Clone(r.Rest())
	*l = entry
	return nil
}
