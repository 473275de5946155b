package mirror

import (
	"bytes"
	"crypto/sha256"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// A log entry in the store: "ASCL", version byte 1, uint64 catalog index, uint32 length, the command as raft/catalog
// encodes it, the SHA-256 of everything before; integers little-endian. Snapshots are as raft/catalog writes them,
// checksums included. A batch is several entries in a row.
const (
	logMagic   = "ASCL"
	logVersion = 1
)

// wire writes or reads an entry without its checksum.
func (e *logEntry) wire(w *wire.Codec) {
	magic := []byte(logMagic)
	if w.Raw(magic); string(magic) != logMagic {
		w.Failf("not a log entry")
	}
	w.Version(logVersion)
	wire.Fixed64(w, &e.index)

	size := uint32(len(e.command))
	wire.Fixed32(w, &size)
	if w.Reading() {
		e.command = w.Next(int(size))
	} else {
		w.Raw(e.command)
	}
}

// AppendEntry appends the stored form of a log entry.
func AppendEntry(dst []byte, index uint64, command []byte) []byte {
	w := wire.NewWriter(dst)
	(&logEntry{index, command}).wire(w)
	sum := sha256.Sum256(w.Output()[len(dst):])
	w.Raw(sum[:])
	return w.Output()
}

// readEntry reads the next entry from w, which reads b.
func readEntry(w *wire.Codec, b []byte) (e logEntry) {
	start := w.Offset()
	e.wire(w)
	if sum := sha256.Sum256(b[start:max(start, w.Offset())]); !bytes.Equal(sum[:], w.Next(len(sum))) {
		w.Failf("checksum mismatch")
	}
	return e
}

// decode returns the entries of a log object.
func (o logObject) decode(b []byte) (entries []logEntry, err error) {
	w := wire.NewReader(b)
	for index := o.first; index <= o.last && w.Err() == nil; index++ {
		e := readEntry(w, b)
		if w.Err() == nil && e.index != index {
			w.Failf("entry %d stands in place of %d", e.index, index)
		}
		entries = append(entries, e)
	}
	if err := w.End(); err != nil {
		return nil, errs.New(errs.Corrupt, "bad-log-entry", "object %s: %w", o.key(), err)
	}
	return entries, nil
}
