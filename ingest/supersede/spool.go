package supersede

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Spool keeps rows in a temporary file, in their order. Each column of a batch is a frame of its own, so that the keys
// can be read alone.
type Spool struct {
	dir     string
	table   *schema.Table
	file    *os.File
	encoded bytes.Buffer
	writers []*batch.FrameWriter // by column
	batches []int64              // where each begins
	bytes   int64
	rows    int64
}

// NewSpool returns an empty spool for the rows of a table. It must be closed.
func NewSpool(dir string, t *schema.Table) *Spool { return &Spool{dir: dir, table: t} }

func (s *Spool) fields(column int) []batch.Field {
	return []batch.Field{{Type: s.table.Columns[column].Type}}
}

// headerBytes is the size of what precedes the frames of a batch: the offset of each, and of their end.
func (s *Spool) headerBytes() int { return 8 * (len(s.table.Columns) + 1) }

// Add copies a batch without a selection.
func (s *Spool) Add(b *batch.Batch) (err error) {
	if s.file == nil {
		if s.file, err = createTemp(s.dir); err != nil {
			return err
		}
		for i := range s.table.Columns {
			s.writers = append(s.writers, batch.NewFrameWriter(&s.encoded, s.fields(i)))
		}
	}

	s.encoded.Reset()
	s.encoded.Write(binary.LittleEndian.AppendUint64(nil, uint64(s.headerBytes())))
	s.encoded.Write(make([]byte, 8*len(s.writers)))
	for i, w := range s.writers {
		before := s.encoded.Len()
		if err := w.Write(&batch.Batch{Len: b.Len, Cols: b.Cols[i : i+1]}); err != nil {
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
	s.batches = append(s.batches, s.bytes)
	s.bytes += int64(s.encoded.Len())
	s.rows += int64(b.Len)
	return nil
}

// read returns some columns of all rows. Unless the batches are retained, each is valid until the next.
func (s *Spool) read(columns []int, retained bool) storage.Stream {
	buffers := make([][]byte, len(s.table.Columns))
	left, header := s.batches, make([]byte, s.headerBytes())
	offset := func(i int) int64 { return int64(binary.LittleEndian.Uint64(header[8*i:])) }
	return func(ctx context.Context) (*batch.Batch, error) {
		if len(left) == 0 || ctx.Err() != nil {
			return nil, ctx.Err()
		}
		start := left[0]
		left = left[1:]
		if _, err := s.file.ReadAt(header, start); err != nil {
			return nil, fmt.Errorf("read spool: %w", err)
		}

		cols, failures := make([]*batch.Vector, len(columns)), make([]error, len(columns))
		spread.Each(len(columns), int(s.rows)/len(s.batches), func(k int) {
			i := columns[k]
			size := int(offset(i+1) - offset(i))
			if retained || cap(buffers[i]) < size {
				buffers[i] = make([]byte, size, size+size/8)
			}
			cols[k], failures[k] = s.readFrame(buffers[i][:size], start+offset(i), i)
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

// Close removes the file. s may be nil.
func (s *Spool) Close() {
	if s != nil {
		removeTemp(s.file)
		s.file = nil
	}
}

func createTemp(dir string) (*os.File, error) {
	f, err := os.CreateTemp(dir, "spool-*")
	if err != nil {
		return nil, fmt.Errorf("create spool: %w", err)
	}
	return f, nil
}

func removeTemp(f *os.File) {
	if f != nil {
		f.Close()
		os.Remove(f.Name())
	}
}
