package segment

import (
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// writerMemory is what one Writer leaves to the next. Growing these buffers anew would allocate twenty times the size
// of a small segment.
type writerMemory struct {
	columns  []*columnBuffer
	encoders []*chunkEncoder
}

var spareWriterMemory = sync.Pool{New: func() any { return new(writerMemory) }}

// maxRecycledBytes bounds the buffered row group of a Writer whose memory is kept. A larger one has amortized its
// buffers, which would only burden the heap.
const maxRecycledBytes = 4 << 20

// Recycle hands the buffers of a closed Writer to later ones. The Writer must not be used again.
func (s *Writer) Recycle() {
	if s.peakBytes <= maxRecycledBytes && len(s.columns) <= wideTableColumns {
		spareWriterMemory.Put(&writerMemory{s.columns, s.encoders})
	}
	s.columns, s.encoders = nil, nil
}

// column returns an empty buffer for the column at an ordinal.
func (m *writerMemory) column(ordinal int, c schema.Column, optional, wide bool) *columnBuffer {
	col := &columnBuffer{Column: c, optional: optional, wideTable: wide}
	if ordinal < len(m.columns) && m.columns[ordinal].Type == c.Type {
		old := m.columns[ordinal]
		col.dict, col.flat, col.out = old.dict, old.flat, old.out[:0]
		col.codes, col.remap, col.spareValid = old.codes[:0], old.remap[:0], old.spareValid
	} else {
		col.dict, col.flat = encoding.NewDictBuilder(c.Type), &batch.Vector{Type: c.Type}
	}
	col.reset()
	return col
}

// encoder returns the i-th encoder of a Writer.
func (m *writerMemory) encoder(i int, codec compression.Codec, pageRows int) *chunkEncoder {
	e := &chunkEncoder{values: encoding.NewEncoder()}
	if i < len(m.encoders) {
		e = m.encoders[i]
	}
	e.codec, e.pageRows = codec, pageRows
	return e
}
