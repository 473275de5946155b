package consensus

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
	"github.com/zeebo/xxh3"
)

// logPosition identifies a log entry.
type logPosition struct{ index, term uint64 }

func (h *logPosition) wire(w *wire.Codec) {
	wire.Fixed64(w, &h.index)
	wire.Fixed64(w, &h.term)
}

// A Raft snapshot starts with the position of its last entry, because Raft's own meta.json has no checksum:
//
//	magic | version | index | term | XXH3-64 of the preceding bytes
const (
	snapshotMagic       = "ASSAYRFT"
	snapshotVersion     = 1
	snapshotHeaderBytes = len(snapshotMagic) + 1 + 8 + 8 + 8
)

func appendSnapshotHeader(b []byte, h logPosition) []byte {
	w := wire.NewWriter(append(append(b, snapshotMagic...), snapshotVersion))
	h.wire(w)
	b = w.Output()
	return binary.LittleEndian.AppendUint64(b, xxh3.Hash(b))
}

func readSnapshotHeader(r io.Reader) (h logPosition, err error) {
	b := make([]byte, snapshotHeaderBytes)
	if _, err := io.ReadFull(r, b); err != nil {
		return h, fmt.Errorf("read the header of a raft snapshot: %w", err)
	}

	body := b[:snapshotHeaderBytes-8]
	if string(b[:len(snapshotMagic)]) != snapshotMagic ||
		xxh3.Hash(body) != binary.LittleEndian.Uint64(b[snapshotHeaderBytes-8:]) {
		return h, errs.New(errs.Corrupt, "corrupt-snapshot",
			"the header of a raft snapshot does not match its checksum")
	}
	if v := b[len(snapshotMagic)]; v != snapshotVersion {
		return h, errs.New(errs.Corrupt, "snapshot-version",
			"raft snapshot has format version %d, this node reads %d", v, snapshotVersion)
	}

	fields := wire.NewReader(body[len(snapshotMagic)+1:])
	h.wire(fields)
	return h, fields.End()
}
