package rangecache

import (
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"github.com/zeebo/xxh3"
)

// A file is a sequence of records, whose ranges never overlap. Numbers have 8 bytes and are little-endian.
//
//	| from | to | checksum of both | a checksum for each block of the data | data |
//
// Checksums are seeded with the segment and the offset in it, so intact bytes in the wrong place fail them too.
const (
	sumBytes    = 8
	headerBytes = 16 + sumBytes
	blockBytes  = 32 << 10 // lets a reader check one page of a range of megabytes
)

var errDamaged = errors.New("checksum mismatch")

// span is the range [from, to) of a segment.
type span struct{ from, to int64 }

func (s span) length() int64 { return s.to - s.from }

func (s span) recordBytes() int64 { return headerBytes + blocksIn(s.length())*sumBytes + s.length() }

func blocksIn(bytes int64) int64 { return (bytes + blockBytes - 1) / blockBytes }

// record locates a span in its file.
type record struct {
	span
	position int64
}

func (r record) end() int64 { return r.position + r.recordBytes() }

func (r record) dataPosition() int64 { return r.end() - r.length() }

func (k Key) checksum(data []byte, offset int64) uint64 {
	return xxh3.HashSeed(data, xxh3.HashSeed(k.Segment[:], uint64(offset)))
}

func (r record) write(w io.WriterAt, key Key, data []byte) error {
	head := binary.LittleEndian.AppendUint64(nil, uint64(r.from))
	head = binary.LittleEndian.AppendUint64(head, uint64(r.to))
	head = binary.LittleEndian.AppendUint64(head, key.checksum(head, r.from))
	offset := r.from
	for block := range slices.Chunk(data, blockBytes) {
		head = binary.LittleEndian.AppendUint64(head, key.checksum(block, offset))
		offset += blockBytes
	}

	if _, err := w.WriteAt(head, r.position); err != nil {
		return err
	}
	_, err := w.WriteAt(data, r.dataPosition())
	return err
}

// readHeader returns the record at a position, and whether there is one.
func readHeader(h io.ReaderAt, key Key, position int64) (record, bool) {
	var head [headerBytes]byte
	if _, err := h.ReadAt(head[:], position); err != nil {
		return record{}, false
	}
	s := span{int64(binary.LittleEndian.Uint64(head[:])), int64(binary.LittleEndian.Uint64(head[8:]))}
	return record{s, position}, binary.LittleEndian.Uint64(head[16:]) == key.checksum(head[:16], s.from)
}

// read fills p from an offset of the segment. Whole blocks go straight into p, and a cut one at either end through a
// buffer.
func (r record) read(h io.ReaderAt, key Key, p []byte, offset int64) error {
	for len(p) > 0 {
		skip := (offset - r.from) % blockBytes
		n := len(p)
		if offset+int64(n) < r.to { // only the record's last block may be short
			n -= n % blockBytes
		}

		var err error
		if skip == 0 && n > 0 {
			err = r.readBlocks(h, key, p[:n], offset)
		} else {
			start := offset - skip
			block := make([]byte, min(blockBytes, r.to-start))
			err = r.readBlocks(h, key, block, start)
			n = copy(p, block[skip:])
		}
		if err != nil {
			return err
		}
		p, offset = p[n:], offset+int64(n)
	}
	return nil
}

func (r record) readBlocks(h io.ReaderAt, key Key, p []byte, offset int64) error {
	sums := make([]byte, blocksIn(int64(len(p)))*sumBytes)
	if _, err := h.ReadAt(sums, r.position+headerBytes+blocksIn(offset-r.from)*sumBytes); err != nil {
		return err
	}
	if _, err := h.ReadAt(p, r.dataPosition()+offset-r.from); err != nil {
		return err
	}

	for block := range slices.Chunk(p, blockBytes) {
		if binary.LittleEndian.Uint64(sums) != key.checksum(block, offset) {
			return errDamaged
		}
		sums, offset = sums[sumBytes:], offset+blockBytes
	}
	return nil
}
