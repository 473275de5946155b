package rows

import (
	"sync"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/batch"
)

// Chunk is a run of consecutive data records.
type Chunk struct {
	csvscan.Chunk
	Result *convert.Result // set if the Reader converts

	skipped Counts        // header, filler and trailer records removed from the chunk
	regular bool          // see dialect.Normalizer.Regular
	ready   chan struct{} // closed once Result or err is set
	err     error         // of a converter that has panicked
}

// spareChunks has the chunks of closed Readers. A small file fills each chunk only once.
var spareChunks = sync.Pool{New: func() any { return new(Chunk) }}

// maxSpareBytes is exceeded only by the chunk of a very long record.
const maxSpareBytes = 1 << 20

func orNewChunk(c *Chunk) *Chunk {
	if c == nil {
		return spareChunks.Get().(*Chunk)
	}
	return c
}

// recycle keeps the memory of the scanned text. A Result may have been retained.
func (c *Chunk) recycle() {
	if cap(c.Data) <= maxSpareBytes {
		clear(c.Data) // so that a caller who has kept a cell fails every test, and not by chance
		spareChunks.Put(&Chunk{Chunk: csvscan.Chunk{Data: c.Data[:0], Fields: c.Fields[:0], Records: c.Records[:0]}})
	}
}

func (c *Chunk) countRemoved(r dialect.Removed) {
	c.skipped.add(Counts{Header: r.Header, Blank: r.Blank, Bytes: r.Bytes})
}

// Span returns the length of the chunk's records in the text.
func (c *Chunk) Span() (bytes int64) {
	for i := range c.Records {
		bytes += c.Records[i].Span
	}
	return bytes
}

// Batch returns the converted rows. Unless retain is set, their memory is reused after the next call to Reader.Next.
func (c *Chunk) Batch(retain bool) *batch.Batch {
	b := c.Result.Batch
	if retain {
		c.Result = nil
	}
	return b
}

// Counts accounts for the scanned text.
type Counts struct {
	Records, Blank, Header, Trailer int64

	Derived int64 // the Records of a wide file that are not the first of their line

	Bytes       int64 // all scanned bytes
	RecordBytes int64 // bytes of the data records
}

func (n *Counts) addChunk(c *Chunk) {
	span := c.Span()
	n.add(Counts{Records: int64(len(c.Records)), Blank: c.Blank, Bytes: c.BlankBytes + span, RecordBytes: span})
	n.add(c.skipped)
	n.Derived += int64(len(c.Records) - len(c.AsSent().Records))
}

// Lines returns the number of data records as the sender wrote them.
func (n *Counts) Lines() int64 { return n.Records - n.Derived }

func (n *Counts) add(other Counts) {
	n.Records += other.Records
	n.Derived += other.Derived
	n.Blank += other.Blank
	n.Header += other.Header
	n.Trailer += other.Trailer
	n.Bytes += other.Bytes
	n.RecordBytes += other.RecordBytes
}
