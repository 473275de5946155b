package batch

import (
	"fmt"
	"io"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// Batches travel between nodes in self-contained, little-endian frames:
//
//	| version 2 | 3 zero bytes | length u32 | XXH3-64 of the payload u64 | payload |
//
// An empty frame ends the stream, so truncation is detected. The payload uses the in-memory layout of the columns
// (frame_payload.go): encoding is a copy, and decoding only validates.
const (
	frameVersion     = 2
	frameHeaderBytes = 16
)

type frameHeader struct {
	version  uint32 // includes the three zero bytes
	length   uint32
	checksum uint64
}

func (h *frameHeader) wire(w *wire.Codec) {
	wire.Fixed32(w, &h.version)
	wire.Fixed32(w, &h.length)
	wire.Fixed64(w, &h.checksum)
}

// MaxFrameBytes is the longest payload a FrameReader accepts.
const MaxFrameBytes = 256 << 20

// FrameWriter writes batches as frames.
type FrameWriter struct {
	w       io.Writer
	fields  []Field
	buf     []byte
	noReuse bool
}

// NewFrameWriter returns a writer of batches with the given columns.
func NewFrameWriter(w io.Writer, fields []Field) *FrameWriter {
	return &FrameWriter{w: w, fields: fields}
}

// WithoutBufferReuse makes f allocate a new buffer for every frame, so that the underlying writer may retain it. It
// returns f.
func (f *FrameWriter) WithoutBufferReuse() *FrameWriter {
	f.noReuse = true
	return f
}

// Write sends the selected rows of b, in several frames if they exceed MaxFrameBytes.
func (f *FrameWriter) Write(b *Batch) error {
	b = b.Compact()
	if need := frameSize(b); cap(f.buf) < need {
		f.buf = make([]byte, 0, need)
	}

	frame, err := appendPayload(append(f.buf[:0], make([]byte, frameHeaderBytes)...), b, f.fields)
	if f.buf = frame; f.noReuse {
		f.buf = nil
	}
	if err != nil {
		return err
	}
	if len(frame)-frameHeaderBytes <= MaxFrameBytes {
		return f.send(frame)
	}
	return f.writeHalves(b)
}

// frameSize estimates the bytes of a batch's frame.
func frameSize(b *Batch) int {
	size := frameHeaderBytes + 8
	for _, v := range b.Cols {
		size += int(v.MemBytes()) - len(v.Data) + min(v.TextBytes(), len(v.Data)) + 64
		if v.Enc == Dict && minRowsPerEntry*v.Dict.Values.Len <= b.Len {
			size += int(v.Dict.Values.MemBytes())
		}
	}
	return size
}

func (f *FrameWriter) writeHalves(b *Batch) error {
	if b.Len < 2 {
		return errs.New(errs.Limit, "frame-too-large", "one row is larger than %d bytes", MaxFrameBytes)
	}

	for _, cut := range [][2]int{{0, b.Len / 2}, {b.Len / 2, b.Len}} {
		if err := f.Write(b.Slice(cut[0], cut[1])); err != nil {
			return err
		}
	}
	return nil
}

func (f *FrameWriter) send(frame []byte) error {
	payload := frame[frameHeaderBytes:]
	h := frameHeader{version: frameVersion, length: uint32(len(payload)), checksum: xxh3.Hash(payload)}
	h.wire(wire.NewWriter(frame[:0])) // fills the space reserved before the payload
	_, err := f.w.Write(frame)
	return err
}

// Close writes the end of the stream. It does not close the underlying writer.
func (f *FrameWriter) Close() error { return f.send(make([]byte, frameHeaderBytes)) }

// FrameReader reads what a FrameWriter wrote.
type FrameReader struct {
	r      io.Reader
	fields []Field
	done   bool
}

// NewFrameReader returns a reader of batches with the given columns.
func NewFrameReader(r io.Reader, fields []Field) *FrameReader {
	return &FrameReader{r: r, fields: fields}
}

// Next returns the next batch, which owns its memory, or nil once the stream has ended.
func (f *FrameReader) Next() (*Batch, error) { return f.NextInto(nil) }

// NextInto is Next with a batch that points into buf, if that is large enough.
func (f *FrameReader) NextInto(buf []byte) (*Batch, error) {
	if f.done {
		return nil, nil
	}
	payload, err := f.readPayload(buf)
	if err != nil || payload == nil {
		return nil, err
	}
	return DecodePayload(payload, f.fields)
}

func (f *FrameReader) readPayload(buf []byte) ([]byte, error) {
	var head [frameHeaderBytes]byte
	if _, err := io.ReadFull(f.r, head[:]); err != nil {
		return nil, fmt.Errorf("read frame: %w", noEOF(err))
	}

	var h frameHeader
	h.wire(wire.NewReader(head[:]))
	n := int(h.length)
	switch {
	case h.version != frameVersion:
		return nil, errs.New(errs.Corrupt, "bad-frame", "a frame has version %d, this node reads %d",
			h.version, frameVersion)
	case n > MaxFrameBytes:
		return nil, errs.New(errs.Corrupt, "bad-frame", "a frame of %d bytes is longer than %d", n, MaxFrameBytes)
	}

	payload, err := f.readGrowing(buf, n)
	if err != nil {
		return nil, err
	}
	if xxh3.Hash(payload) != h.checksum {
		return nil, errs.New(errs.Corrupt, "bad-frame", "a frame does not match its checksum")
	}
	if n == 0 {
		f.done = true
		return nil, nil
	}
	return payload, nil
}

// readGrowing reads n bytes into a buffer that grows as they arrive, so a corrupt length cannot force a huge
// allocation.
func (f *FrameReader) readGrowing(buf []byte, n int) ([]byte, error) {
	out := buf[:min(n, cap(buf))]
	if buf == nil || len(out) < n {
		out = make([]byte, min(n, 1<<20))
	}
	for at := 0; ; {
		if _, err := io.ReadFull(f.r, out[at:]); err != nil {
			return nil, fmt.Errorf("read frame: %w", noEOF(err))
		}
		if at = len(out); at == n {
			return out, nil
		}
		more := make([]byte, min(n, 4*at))
		copy(more, out)
		out = more
	}
}

func noEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// DecodeFrame decodes a frame that never left this process, without verifying its checksum. The batch points into
// frame.
func DecodeFrame(frame []byte, fields []Field) (*Batch, error) {
	return DecodePayload(frame[frameHeaderBytes:], fields)
}
