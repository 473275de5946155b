package spill

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/pierrec/lz4/v4"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// File is a sequence of frames, one per batch:
//
//	block length (u32) | encoded batch length (u32) | XXH3 of the block (u64) | LZ4 block
//
// Integers are little-endian. If the lengths are equal, the block is uncompressed. A file never outlives its query, so
// the format has no version.
type File struct {
	mu sync.Mutex
	f  *os.File
	w  *bufio.Writer
}

// Buffer is scratch space for File.Write. It belongs to the writer, so that many open files cost little memory. The
// zero value is ready to use.
type Buffer struct{ raw, block []byte }

// Bytes returns the memory that the buffer occupies.
func (b *Buffer) Bytes() int64 { return int64(cap(b.raw) + cap(b.block)) }

const (
	bufferBytes   = 8 << 10
	headerBytes   = 16
	maxFrameBytes = 1 << 30
)

// Write appends the selected rows of b and returns the bytes written. It is safe for concurrent use.
func (s *File) Write(b *batch.Batch, buf *Buffer) (int64, error) {
	buf.raw = appendBatch(buf.raw[:0], b)
	if len(buf.raw) > maxFrameBytes {
		return 0, errs.New(errs.Limit, "memory-limit-exceeded", "a spilled batch of %d bytes is too large",
			len(buf.raw))
	}

	buf.block = sized(buf.block, lz4.CompressBlockBound(len(buf.raw)))
	n, err := lz4.CompressBlock(buf.raw, buf.block, nil)
	block := buf.block[:n]
	if err != nil || n == 0 || n >= len(buf.raw) {
		block = buf.raw
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	var head [headerBytes]byte
	binary.LittleEndian.PutUint32(head[0:], uint32(len(block)))
	binary.LittleEndian.PutUint32(head[4:], uint32(len(buf.raw)))
	binary.LittleEndian.PutUint64(head[8:], xxh3.Hash(block))
	if _, err := s.w.Write(head[:]); err != nil {
		return 0, writeError(err)
	}
	if _, err := s.w.Write(block); err != nil {
		return 0, writeError(err)
	}
	return int64(headerBytes + len(block)), nil
}

func writeError(err error) error {
	return DiskError("write spill file", err)
}

// Rewind ends writing and returns a reader positioned at the first frame.
func (s *File) Rewind() (*Reader, error) {
	if err := s.w.Flush(); err != nil {
		return nil, writeError(err)
	}
	if _, err := s.f.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("read spill file: %w", err)
	}
	return &Reader{r: bufio.NewReaderSize(s.f, bufferBytes), name: s.f.Name()}, nil
}

// Discard deletes the file without waiting for the query to end.
func (s *File) Discard() {
	s.f.Close()
	os.Remove(s.f.Name())
}

// Reader reads the batches of a File in order.
type Reader struct {
	r     *bufio.Reader
	name  string
	block []byte
	raw   []byte
}

// Next returns the next batch, or nil at the end. Damage is reported as errs.Corrupt.
func (s *Reader) Next() (*batch.Batch, error) {
	var head [headerBytes]byte
	if _, err := io.ReadFull(s.r, head[:]); err == io.EOF {
		return nil, nil
	} else if err != nil {
		return nil, s.corrupt(err)
	}

	n, m := int(binary.LittleEndian.Uint32(head[0:])), int(binary.LittleEndian.Uint32(head[4:]))
	if n > m || m > maxFrameBytes {
		return nil, s.corrupt(errors.New("bad frame length"))
	}

	s.block, s.raw = sized(s.block, n), sized(s.raw, m)
	if _, err := io.ReadFull(s.r, s.block); err != nil {
		return nil, s.corrupt(err)
	}
	if xxh3.Hash(s.block) != binary.LittleEndian.Uint64(head[8:]) {
		return nil, s.corrupt(errors.New("checksum mismatch"))
	}
	if n == m {
		copy(s.raw, s.block)
	} else if k, err := lz4.UncompressBlock(s.block, s.raw); err != nil || k != m {
		return nil, s.corrupt(errors.New("bad LZ4 block"))
	}

	b, err := decodeBatch(s.raw)
	if err != nil {
		return nil, s.corrupt(err)
	}
	return b, nil
}

func (s *Reader) corrupt(err error) error {
	return errs.New(errs.Corrupt, "corrupt-spill", "spill file %s: %w", filepath.Base(s.name), err)
}

func sized(b []byte, n int) []byte {
	if cap(b) < n {
		return make([]byte, n)
	}
	return b[:n]
}
