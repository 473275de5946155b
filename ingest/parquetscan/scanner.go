package parquetscan

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Limits.
const (
	// MaxPageMemory bounds the decompressed size of the current pages of all columns.
	MaxPageMemory = 256 << 20

	pageRows      = 2048      // so that a chunk fits into the L2 cache
	maxEntries    = 1 << 20   // of the dictionaries that are handed over, in all columns
	maxEntryBytes = 8 << 20   // likewise; each chunk on its way may keep those of another row group
	maxFields     = 128 << 10 // of a chunk
	maxDataBytes  = 1 << 20   // of a chunk; may be exceeded by one record
)

// Scanner reads the rows of a Parquet file.
type Scanner struct {
	ctx     context.Context
	f       *segment.File
	size    int64
	columns []schema.Column
	readers []segment.ChunkReader
	pages   []page
	group   int   // current row group
	first   int64 // row within the group at which the pages start
	rows    int   // of the pages
	at      int   // next row of the pages
	row     int64 // next row of the file
	start   int64 // of the group in the file
	bytes   int64 // of the group
	done    int64 // bytes of the records returned
	all     int64 // bytes of all records

	wallClocks bool

	limit    int64 // see Head
	errLimit error
}

// Open reads a file's footer. Damage is reported as errs.Invalid, since the sender is at fault.
func Open(ctx context.Context, r io.ReaderAt, size int64) (*Scanner, error) {
	f, err := segment.OpenForeign(ctx, r, size, "the upload")
	if err != nil {
		return nil, damaged(err)
	}

	columns := f.Columns()
	s := &Scanner{ctx: ctx, size: size, columns: columns, limit: math.MaxInt64}
	s.f = f.WithPageRows(min(pageRows, maxFields/max(1, len(columns))))
	s.rewind()

	for g := range s.f.RowGroups() {
		_, n := s.extent(g)
		s.all += n
	}

	if s.all > size {
		return nil, errs.New(errs.Invalid, "bad-parquet",
			"the Parquet file's footer claims %d bytes of rows in a file of %d", s.all, size)
	}
	return s, nil
}

func (s *Scanner) rewind() {
	s.readers, s.pages = make([]segment.ChunkReader, len(s.columns)), make([]page, len(s.columns))
	for i := range s.readers {
		s.readers[i].NoStatistics, s.readers[i].NoCache, s.readers[i].NoRuns = true, true, true
	}
	s.group = -1
}

// Head returns another Scanner of an unread file, which fails with an error after about so many rows.
func (s *Scanner) Head(rows int64, end error) *Scanner {
	head := *s
	head.rewind()
	head.limit, head.errLimit = rows, end
	return &head
}

func damaged(err error) error {
	if errs.Is(err, errs.Corrupt) {
		hint := "export the file again and resend it"
		if errors.Is(err, segment.ErrNanoseconds) {
			hint = "declare subseconds=cut to drop these digits"
		}
		return errs.New(errs.Invalid, "bad-parquet", "the Parquet file cannot be read; nothing was loaded: %w", err).
			WithHint("%s", hint)
	}
	return err
}

// extent returns a row group's offset and the size of its column chunks.
func (s *Scanner) extent(group int) (start, bytes int64) {
	start = math.MaxInt64
	for i := range s.columns {
		at, n := s.f.ChunkRange(group, i)
		start, bytes = min(start, at), bytes+n
	}
	return start, bytes
}

// KeepWallClocks renders times that have no zone without one, instead of as UTC. Call it before Next.
func (s *Scanner) KeepWallClocks() { s.wallClocks = true }

// CutNanoseconds drops digits below a microsecond, which otherwise fail the file. Call it before Next.
func (s *Scanner) CutNanoseconds() { s.f.CutNanoseconds() }

// Columns lists the columns with the types that the file's schema gives them.
func (s *Scanner) Columns() []schema.Column { return s.columns }

// Refused lists the columns that cannot be read, and why.
func (s *Scanner) Refused() []segment.UnsupportedColumn { return s.f.UnsupportedColumns() }

// Overhead returns the bytes that belong to no row: magic, footer, indexes, filters and unread columns.
func (s *Scanner) Overhead() int64 { return s.size - s.all }

// Offset returns the bytes attributed to the records returned so far.
func (s *Scanner) Offset() int64 { return s.done }

// RowGroup returns the row group that contains a row. Both count from 1.
func (s *Scanner) RowGroup(row int64) int64 {
	for g := range s.f.RowGroups() {
		if row -= s.f.RowGroupRows(g); row <= 0 {
			return int64(g + 1)
		}
	}
	return int64(s.f.RowGroups())
}

// Next fills c with the next rows, as columns. At the end it keeps returning io.EOF and an empty chunk.
func (s *Scanner) Next(c *csvscan.Chunk) error {
	c.ResetColumns(0)
	if s.at == s.rows {
		if err := s.load(); err != nil {
			return err
		}
	}
	rows, size := s.rowsThatFit()
	if size > math.MaxInt32/2 {
		return errs.New(errs.Limit, "line-too-long", "row %d is longer than %d bytes",
			s.row+int64(rows), math.MaxInt32/2)
	}

	width, isFaulty := len(s.columns), false
	c.ResetColumns(width)
	for k := range c.Columns {
		isFaulty = s.setColumn(&c.Columns[k], k, s.at, s.at+rows) || isFaulty
	}

	n := s.f.RowGroupRows(s.group)
	before := prorate(s.bytes, s.first+int64(s.at), n)
	c.Records = slices.Grow(c.Records, rows)
	for i := range rows {
		s.at, s.row = s.at+1, s.row+1
		after := prorate(s.bytes, s.first+int64(s.at), n)
		c.Records = append(c.Records, csvscan.Record{
			Offset: s.start, Line: s.row, Span: after - before, First: uint32(i * width), Fields: uint32(width),
		})
		s.done, before = s.done+after-before, after
	}
	if isFaulty { // the converter rejects such rows
		c.JoinColumns()
	}
	return nil
}

// prorate returns the bytes attributed to the first i of n rows.
func prorate(bytes, i, n int64) int64 {
	return bytes/n*i + bytes%n*i/n
}

// load decodes the next rows of every column.
func (s *Scanner) load() error {
	if err := s.ctx.Err(); err != nil {
		return context.Cause(s.ctx)
	}

	if s.row >= s.limit && s.row < s.f.Rows() {
		return s.errLimit
	}
	s.first += int64(s.rows)
	s.at, s.rows = 0, 0
	if s.group < 0 || s.first == s.f.RowGroupRows(s.group) {
		if s.group+1 >= s.f.RowGroups() {
			return s.end()
		}
		s.group++
		s.first = 0
		s.start, s.bytes = s.extent(s.group)
		for k := range s.readers {
			s.readers[k].Reset(s.f, s.group, k)
			s.pages[k] = page{}
		}
	}

	number, memory := int(s.first/int64(s.f.PageRows())), int64(0)
	for k := range s.readers {
		r := &s.readers[k]
		v, err := r.Page(number)
		if err != nil {
			return damaged(err)
		}
		if memory += r.RetainedBytes(); memory > MaxPageMemory {
			return errs.New(errs.Limit, "parquet-memory",
				"the pages of row group %d take more than %d bytes unpacked (max-parquet-memory)",
				s.group+1, MaxPageMemory).
				WithHint("write the file with smaller pages, or with fewer columns")
		}
		s.setPage(k, v)
	}
	s.rows = int(min(int64(s.f.PageRows()), s.f.RowGroupRows(s.group)-s.first))
	return nil
}

// end checks the row count against the footer and returns io.EOF.
func (s *Scanner) end() error {
	if s.row != s.f.Rows() {
		return errs.New(errs.Internal, "not-conserved", "BUG: %d rows were read, the footer claims %d",
			s.row, s.f.Rows())
	}
	return io.EOF
}
