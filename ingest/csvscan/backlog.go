package csvscan

import (
	"encoding/binary"
	"encoding/gob"
	"io"
	"math"
	"slices"
)

// Backlog keeps chunks in a file, with any repairs that were made to their records, and returns them in order. All
// calls of Add must precede those of Next.
type Backlog struct {
	encoder *gob.Encoder
	decoder *gob.Decoder
	bounds  []byte
}

// storedChunk has the fields as bytes, because gob would be slow and could not see their flags.
type storedChunk struct {
	Chunk  Chunk
	Bounds []byte
}

// Spool is the temporary file of a Backlog.
type Spool interface {
	io.Writer
	io.ReaderAt
}

// NewBacklog returns a Backlog in an empty file, which the caller removes.
func NewBacklog(f Spool) *Backlog {
	return &Backlog{encoder: gob.NewEncoder(f), decoder: gob.NewDecoder(io.NewSectionReader(f, 0, math.MaxInt64))}
}

// Add appends a copy of a chunk.
func (b *Backlog) Add(ch *Chunk) error {
	b.bounds = b.bounds[:0]
	for _, f := range ch.Fields {
		b.bounds = binary.LittleEndian.AppendUint64(b.bounds, uint64(f.end)<<32|uint64(f.Start))
	}

	stored := storedChunk{*ch, b.bounds}
	stored.Chunk.Fields = nil
	return b.encoder.Encode(&stored)
}

// Next fills a chunk. It returns io.EOF at the end.
func (b *Backlog) Next(ch *Chunk) error {
	stored := storedChunk{Chunk{Data: ch.Data[:0], Fields: ch.Fields[:0]}, b.bounds[:0]}
	if err := b.decoder.Decode(&stored); err != nil {
		return err
	}

	*ch = stored.Chunk
	for f := range slices.Chunk(stored.Bounds, 8) {
		ch.Fields = append(ch.Fields, Field{binary.LittleEndian.Uint32(f), binary.LittleEndian.Uint32(f[4:])})
	}
	return nil
}
