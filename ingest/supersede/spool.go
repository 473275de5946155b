package supersede

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Spool keeps rows in their order, in memory or in a temporary file. There each column of a batch is stored by itself,
// so that the keys can be read alone. It is a frame, or only its codes; see spool_codes.go.
type Spool struct {
	dir     string
	table   *schema.Table
	file    *tempfile.File
	encoded bytes.Buffer
	writers []*batch.FrameWriter // by column
	batches []spooledBatch
	bytes   int64
	rows    int64

	keptBytes int64
	reserved  tempfile.Reservation

	dictionaries []*batch.Dictionary // by column; see keepDictionary
}

// spooledBatch locates a batch in the file, and among the rows.
type spooledBatch struct {
	offset, firstRow, rows int64
	kept                   *batch.Batch // if it is not in the file
}

// NewSpool returns an empty spool for the rows of a table. It must be closed.
func NewSpool(dir string, t *schema.Table) *Spool { return &Spool{dir: dir, table: t} }

func (s *Spool) fields(column int) []batch.Field {
	return []batch.Field{{Type: s.table.Columns[column].Type}}
}

// headerBytes is the size of what precedes the columns of a batch: the offset of each and of their end, and then the
// form of each.
func (s *Spool) headerBytes() int { return s.formAt(len(s.table.Columns)) }

func (s *Spool) formAt(column int) int { return 8*(len(s.table.Columns)+1) + column }

// The forms of a spooled column.
const (
	asFrame byte = iota
	asCodes
)

// Keep takes ownership of a batch without a selection. It stays in memory as it is, if the budget allows.
func (s *Spool) Keep(b *batch.Batch, budget *tempfile.Budget) error {
	bytes := b.MemBytes() * 9 / 8 // with the spare capacity of its vectors
	if !s.reserved.GrowTo(budget, s.keptBytes+bytes) {
		return s.Add(b)
	}
	s.batches = append(s.batches, spooledBatch{firstRow: s.rows, rows: int64(b.Len), kept: b})
	s.keptBytes += bytes
	s.rows += int64(b.Len)
	return nil
}

// Add copies a batch without a selection.
func (s *Spool) Add(b *batch.Batch) error {
	if s.file == nil {
		s.file = tempfile.New(s.dir)
		for i := range s.table.Columns {
			s.writers = append(s.writers, batch.NewFrameWriter(&s.encoded, s.fields(i)))
		}
		s.dictionaries = make([]*batch.Dictionary, len(s.writers))
	}

	s.encoded.Reset()
	s.encoded.Write(binary.LittleEndian.AppendUint64(nil, uint64(s.headerBytes())))
	s.encoded.Write(make([]byte, s.headerBytes()-8))
	for i := range s.writers {
		before := s.encoded.Len()
		if err := s.encodeColumn(b, i); err != nil {
			return err
		}
		if s.encoded.Len()-before > batch.MaxFrameBytes && b.Len > 1 { // it may have become several frames
			return cmp.Or(s.Add(b.Slice(0, b.Len/2)), s.Add(b.Slice(b.Len/2, b.Len)))
		}
		binary.LittleEndian.PutUint64(s.encoded.Bytes()[8*(i+1):], uint64(s.encoded.Len()))
	}
	if _, err := s.file.Write(s.encoded.Bytes()); err != nil {
		return fmt.Errorf("write spool: %w", err)
	}
	s.batches = append(s.batches, spooledBatch{offset: s.bytes, firstRow: s.rows, rows: int64(b.Len)})
	s.bytes += int64(s.encoded.Len())
	s.rows += int64(b.Len)
	return nil
}

func (s *Spool) encodeColumn(b *batch.Batch, column int) error {
	v := b.Cols[column]
	if !s.keepDictionary(column, v) {
		s.encoded.Bytes()[s.formAt(column)] = asFrame
		return s.writers[column].Write(&batch.Batch{Len: b.Len, Cols: b.Cols[column : column+1]})
	}
	s.encoded.Bytes()[s.formAt(column)] = asCodes
	s.encoded.Write(appendCodes(s.encoded.AvailableBuffer(), v))
	return nil
}

// read returns some columns of some of the batches. Unless they are retained, each is valid until the next.
func (s *Spool) read(left []spooledBatch, columns []int, retained bool) storage.Stream {
	buffers := make([][]byte, len(s.table.Columns))
	header := make([]byte, s.headerBytes())
	offset := func(i int) int64 { return int64(binary.LittleEndian.Uint64(header[8*i:])) }
	return func(ctx context.Context) (*batch.Batch, error) {
		if len(left) == 0 || ctx.Err() != nil {
			return nil, ctx.Err()
		}
		start, rows, kept := left[0].offset, int(left[0].rows), left[0].kept
		if left = left[1:]; kept != nil {
			out := &batch.Batch{Len: rows, Cols: make([]*batch.Vector, len(columns))}
			for k, i := range columns {
				out.Cols[k] = kept.Cols[i]
			}
			return out, nil
		}
		if _, err := s.file.ReadAt(header, start); err != nil {
			return nil, fmt.Errorf("read spool: %w", err)
		}

		cols, failures := make([]*batch.Vector, len(columns)), make([]error, len(columns))
		spread.Each(len(columns), rows, func(k int) {
			i := columns[k]
			size := int(offset(i+1) - offset(i))
			if cap(buffers[i]) < size {
				buffers[i] = make([]byte, size, size+size/16)
			}
			if header[s.formAt(i)] == asCodes {
				cols[k], failures[k] = s.readCodes(buffers[i][:size], start+offset(i), i, rows)
				return
			}
			cols[k], failures[k] = s.readFrame(buffers[i][:size], start+offset(i), i)
			if retained { // the vector points into the buffer
				buffers[i] = nil
			}
		})
		if err := errors.Join(failures...); err != nil {
			return nil, fmt.Errorf("read spool: %w", err)
		}
		out := &batch.Batch{Cols: cols}
		if len(cols) > 0 {
			out.Len = cols[0].Len
		}
		return out, nil
	}
}

func (s *Spool) readFrame(buf []byte, at int64, column int) (*batch.Vector, error) {
	frames := batch.NewFrameReader(io.NewSectionReader(s.file, at, int64(len(buf))), s.fields(column))
	b, err := frames.NextInto(buf)
	if b == nil || err != nil {
		return nil, cmp.Or(err, io.ErrUnexpectedEOF)
	}
	return b.Cols[0], nil
}

// Close removes the file, and gives the memory back. s may be nil.
func (s *Spool) Close() {
	if s != nil {
		s.file.Close()
		s.reserved.Release()
	}
}
