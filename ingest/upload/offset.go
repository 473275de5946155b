package upload

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"os"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/failpoint"
)

// The offset file has two 24-byte slots: a version byte, 7 zero bytes, the little-endian offset, and the XXH3-64 of
// those 16 bytes, seeded with the slot number. Writes alternate, so a torn write destroys only the older offset. The
// larger valid offset wins.
const (
	offsetVersion = 1
	slotBytes     = 24
)

func appendSlot(b []byte, slot uint64, offset int64) []byte {
	start := len(b)
	b = binary.LittleEndian.AppendUint64(b, offsetVersion)
	b = binary.LittleEndian.AppendUint64(b, uint64(offset))
	return binary.LittleEndian.AppendUint64(b, xxh3.HashSeed(b[start:], slot))
}

// readOffset returns the largest valid offset and the slot to write next.
func readOffset(raw []byte) (offset int64, next uint64, err error) {
	offset = -1
	for slot := range uint64(2) {
		if len(raw) < int(slot+1)*slotBytes {
			break
		}

		b := raw[slot*slotBytes:][:slotBytes]
		if at := int64(binary.LittleEndian.Uint64(b[8:])); at > offset && bytes.Equal(b, appendSlot(nil, slot, at)) {
			offset, next = at, 1-slot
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
	path := u.store.path(u.ID, offsetSuffix)
	st, statErr := os.Stat(path)
	raw, err := os.ReadFile(path)
	if err := cmp.Or(err, statErr); err != nil {
		return fmt.Errorf("read the offset: %w", err)
	}

	u.offset, u.slot, err = readOffset(raw)
	u.touched = st.ModTime()
	return err
}
