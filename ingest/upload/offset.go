package upload

import (
	"fmt"
	"io"
	"os"

	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/wire"
	"github.com/zeebo/xxh3"
)

// The offset file has two 24-byte slots: a version byte, 7 zero bytes, the little-endian offset, and the XXH3-64 of
// those 16 bytes, seeded with the slot number. Writes alternate, so a torn write destroys only the older offset. The
// larger valid offset wins.
const (
	offsetVersion = 1
	slotBytes     = 24
)

// offsetSlot is the content of one slot.
type offsetSlot struct {
	offset   int64
	checksum uint64
}

func (s *offsetSlot) wire(w *wire.Codec) {
	var padding [7]byte
	w.Version(offsetVersion)
	w.Raw(padding[:])
	wire.Fixed64(w, &s.offset)
	wire.Fixed64(w, &s.checksum)
}

func (s *offsetSlot) appendTo(b []byte) []byte {
	w := wire.NewWriter(b)
	s.wire(w)
	return w.Output()
}

func slotChecksum(encoded []byte, slot uint64) uint64 { return xxh3.HashSeed(encoded[:16], slot) }

func appendSlot(b []byte, slot uint64, offset int64) []byte {
	s := offsetSlot{offset: offset}
	s.checksum = slotChecksum(s.appendTo(nil), slot)
	return s.appendTo(b)
}

// readOffset returns the largest valid offset and the slot to write next.
func readOffset(raw []byte) (offset int64, next uint64, err error) {
	offset = -1
	for slot := range uint64(2) {
		if len(raw) < int(slot+1)*slotBytes {
			break
		}

		var s offsetSlot
		b := raw[slot*slotBytes : (slot+1)*slotBytes]
		w := wire.NewReader(b)
		s.wire(w)
		if w.End() == nil && s.checksum == slotChecksum(b, slot) && s.offset > offset {
			offset, next = s.offset, 1-slot
		}
	}

	if offset < 0 {
		return 0, 0, fmt.Errorf("the offset file (%d bytes) has no slot that can be read", len(raw))
	}
	return offset, next, nil
}

// writeOffset makes an offset durable.
func (u *upload) writeOffset(offset int64) error {
	f, err := os.OpenFile(u.store.path(u.ID, offsetSuffix), os.O_RDWR|os.O_CREATE, 0o640)
	if err != nil {
		return fmt.Errorf("write the offset: %w", err)
	}
	defer f.Close()

	if _, err := f.WriteAt(appendSlot(nil, u.slot, offset), int64(u.slot)*slotBytes); err != nil {
		return fmt.Errorf("write the offset: %w", err)
	}

	failpoint.Hit("upload/offset-written")
	if err := f.Sync(); err != nil {
		return fmt.Errorf("write the offset: %w", err)
	}

	u.slot = 1 - u.slot
	failpoint.Hit("upload/offset-noted")
	return nil
}

// loadOffset restores the offset at startup.
func (u *upload) loadOffset() error {
	f, err := os.Open(u.store.path(u.ID, offsetSuffix))
	if err != nil {
		return fmt.Errorf("read the offset: %w", err)
	}
	defer f.Close()

	st, err := f.Stat()
	if err != nil {
		return fmt.Errorf("read the offset: %w", err)
	}

	raw, err := io.ReadAll(io.LimitReader(f, 2*slotBytes))
	if err != nil {
		return fmt.Errorf("read the offset: %w", err)
	}

	u.offset, u.slot, err = readOffset(raw)
	u.touched = st.ModTime()
	return err
}
