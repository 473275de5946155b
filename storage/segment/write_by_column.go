package segment

import (
	"errors"
	"io"
	"slices"
)

// Rows arrive by row group, but a store is best asked for a whole column at once. So the row groups first go to a
// spool, and Close copies their parts into the file in this order:
//
//	spool   a0 b0 c0 | a1 b1 c1 | a2 b2 c2
//	file    a0 a1 a2 | b0 b1 b2 | c0 c1 c2
//
// Parquet locates each chunk by its own offset, so other engines and earlier releases read both orders.

// Spool is temporary space for one segment. It is read only after the last write.
type Spool interface {
	io.WriteCloser
	io.ReaderAt
}

// spoolCopyBytes fits the processor's cache.
const spoolCopyBytes = 256 << 10

// beginSpool diverts the row groups, once the first is full. A smaller segment goes straight into its file.
func (s *Writer) beginSpool() error {
	if s.opt.NewSpool == nil || s.spool != nil {
		return nil
	}
	spool, err := s.opt.NewSpool()
	if err == nil {
		s.spool, s.out = spool, &hashingWriter{w: spool}
	}
	return err
}

// Discard releases the spool of a segment that will not be closed.
func (s *Writer) Discard() error {
	spool := s.spool
	if s.spool = nil; spool == nil {
		return nil
	}
	return spool.Close()
}

// writeByColumn moves the spool into the file: all chunks, then all bloom filters, then all entry counts.
func (s *Writer) writeByColumn() error {
	if s.spool == nil {
		return nil
	}
	s.out = s.file
	err := s.writeMagic()

	buffer := make([]byte, spoolCopyBytes)
	move := func(from, size int64) (to int64) {
		if size == 0 || err != nil {
			return from
		}
		to = s.out.n
		_, err = io.CopyBuffer(s.out, io.NewSectionReader(s.spool, from, size), buffer)
		if err == nil && s.out.n != to+size {
			err = io.ErrUnexpectedEOF
		}
		return to
	}
	for c := range s.index.chunksByColumn {
		c.relocate(move(c.Offset, c.Bytes) - c.Offset)
	}
	for c := range s.index.chunksByColumn {
		c.bloom.offset = move(c.bloom.offset, int64(c.bloom.size))
	}
	for c := range s.index.chunksByColumn {
		c.counts.offset = move(c.counts.offset, int64(c.counts.size))
	}
	return errors.Join(err, s.Discard())
}

func (x *index) chunksByColumn(yield func(*chunk) bool) {
	for column := range x.columns {
		for _, g := range x.groups {
			if !yield(g.chunks[column]) {
				return
			}
		}
	}
}

// IsByColumn reports whether the chunks of each column lie next to each other.
func (f *File) IsByColumn() bool {
	var offsets []int64
	for c := range f.index.chunksByColumn {
		offsets = append(offsets, c.Offset)
	}
	return slices.IsSorted(offsets)
}
