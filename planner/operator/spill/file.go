package spill

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"unsafe"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// File is a sequence of frames, one per batch:
//
//	length of the encoded batch (u32) | its XXH3 (u64) | the encoded batch
//
// Integers are little-endian. A file never outlives its query, so the format has no version.
type File struct {
	*diskFile
	extents   []extent
	discarded bool
}

// diskFile holds the frames of one File or of several, so that thousands of partitions need few descriptors.
type diskFile struct {
	mu    sync.Mutex // also guards its Files
	f     *os.File
	w     *bufio.Writer
	size  int64
	users int // the Files that are not discarded
}

// extent is the range of some adjacent frames.
type extent struct{ start, end int64 }

// Buffer is scratch space for File.Write. It belongs to the writer, so that many open files cost little memory. The
// zero value is ready to use.
type Buffer struct{ frame []byte }

// Bytes returns the memory that the buffer occupies.
func (b *Buffer) Bytes() int64 { return int64(cap(b.frame)) }

const (
	bufferBytes   = 8 << 10
	headerBytes   = 12
	maxFrameBytes = 1 << 30
)

// Write appends the selected rows of b and returns the bytes written. It is safe for concurrent use.
func (s *File) Write(b *batch.Batch, buf *Buffer) (int64, error) {
	if buf.frame = appendBatch(buf.frame[:0], b); len(buf.frame) > maxFrameBytes {
		return 0, errs.New(errs.Limit, "memory-limit-exceeded", "a spilled batch of %d bytes is too large",
			len(buf.frame))
	}
	return s.appendFrame(buf.frame)
}

// WriteWords is Write for rows that are packed already. Such a File is read by NextWords.
func (s *File) WriteWords(words []uint64) (int64, error) { return s.appendFrame(bytesOf(words)) }

func bytesOf(words []uint64) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), 8*len(words))
}

func (s *File) appendFrame(encoded []byte) (int64, error) {
	var head [headerBytes]byte
	binary.LittleEndian.PutUint32(head[:], uint32(len(encoded)))
	binary.LittleEndian.PutUint64(head[4:], xxh3.Hash(encoded))

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, part := range [][]byte{head[:], encoded} {
		if _, err := s.w.Write(part); err != nil {
			return 0, writeError(err)
		}
	}
	if n := len(s.extents); n == 0 || s.extents[n-1].end != s.size {
		s.extents = append(s.extents, extent{start: s.size})
	}
	size := int64(headerBytes + len(encoded))
	s.size += size
	s.extents[len(s.extents)-1].end = s.size
	return size, nil
}

func writeError(err error) error {
	return DiskError("write spill file", err)
}

// Rewind ends writing and returns a reader positioned at the first frame.
func (s *File) Rewind() (*Reader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.w.Flush(); err != nil {
		return nil, writeError(err)
	}
	r, sections := &Reader{name: s.f.Name()}, make([]io.Reader, len(s.extents))
	for i, x := range s.extents {
		sections[i] = io.NewSectionReader(s.f, x.start, x.end-x.start)
		r.unread += x.end - x.start
	}
	r.r = bufio.NewReaderSize(io.MultiReader(sections...), bufferBytes)
	return r, nil
}

// Discard frees the file's space without waiting for the query to end, once those that share it are discarded too.
func (s *File) Discard() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.discarded {
		return
	}
	s.discarded, s.extents = true, nil
	if s.users--; s.users == 0 {
		s.f.Close()
		os.Remove(s.f.Name())
	}
}

// Reader reads the batches of a File in order.
type Reader struct {
	r       *bufio.Reader
	name    string
	unread  int64
	encoded []byte
}

// Next returns the next batch in flat columns, or nil at the end. Damage is reported as errs.Corrupt.
func (s *Reader) Next() (*batch.Batch, error) {
	b, err := s.NextEncoded()
	if b != nil {
		for i, v := range b.Cols {
			b.Cols[i] = v.Flatten()
		}
	}
	return b, err
}

// NextEncoded is like Next, but texts that were written as codes or numbers may come back that way.
func (s *Reader) NextEncoded() (*batch.Batch, error) {
	if s.unread == 0 {
		return nil, nil
	}
	err := s.readFrame(func(n int) []byte {
		s.encoded = sized(s.encoded, n)
		return s.encoded
	})
	if err != nil {
		return nil, err
	}
	b, err := decodeBatch(s.encoded)
	if err != nil {
		return nil, s.corrupt(err)
	}
	return b, nil
}

// NextWords returns the next frame of WriteWords, in the memory of words if that suffices, or nil at the end.
func (s *Reader) NextWords(words []uint64) ([]uint64, error) {
	if s.unread == 0 {
		return nil, nil
	}
	err := s.readFrame(func(n int) []byte {
		words = slices.Grow(words[:0], n/8)[:n/8]
		return bytesOf(words)
	})
	return words, err
}

// readFrame reads into the memory that room returns for the frame's length.
func (s *Reader) readFrame(room func(n int) []byte) error {
	var head [headerBytes]byte
	if _, err := io.ReadFull(s.r, head[:]); err != nil {
		return s.corrupt(err)
	}

	n := int(binary.LittleEndian.Uint32(head[:]))
	if s.unread -= int64(headerBytes + n); s.unread < 0 || n > maxFrameBytes {
		return s.corrupt(errors.New("bad frame length"))
	}
	encoded := room(n)
	if _, err := io.ReadFull(s.r, encoded); err != nil {
		return s.corrupt(err)
	}
	if xxh3.Hash(encoded) != binary.LittleEndian.Uint64(head[4:]) {
		return s.corrupt(errors.New("checksum mismatch"))
	}
	return nil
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
