package segment

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/panics"
)

// encodedColumn is one column of a row group, ready to be written; its chunk's bytes are in the column.
type encodedColumn struct {
	chunk       *chunk
	bloom       []byte
	bloomHeader int    // header bytes in bloom
	counts      []byte // encoded row counts per dictionary entry, or nil
	err         error
}

// flush writes the buffered row group: all chunks, then their bloom filters, then their entry counts.
func (s *Writer) flush() error {
	if len(s.index.groups) == maxRowGroups {
		return errs.New(errs.Internal, "segment-too-large", "segment %s has %d row groups, which is the maximum",
			s.opt.ID, maxRowGroups)
	}
	if rows := s.columns[0].rows; s.copyRows != 0 && s.copyRows != rows {
		return fmt.Errorf("BUG: segment %s: %d rows stand beside copied chunks of %d", s.opt.ID, rows, s.copyRows)
	}
	if err := s.writeMagic(); err != nil {
		return err
	}

	s.copyRows = 0
	s.peakBytes = max(s.peakBytes, s.memBytes())
	s.markSlices()
	g := rowGroup{rows: int64(s.columns[0].rows), chunks: make([]*chunk, 0, len(s.columns))}
	done := make([]encodedColumn, len(s.columns))
	for lo := 0; lo < len(done); lo += encodeAtOnce {
		hi := min(lo+encodeAtOnce, len(done))
		if err := s.writeColumns(s.columns[lo:hi], done[lo:hi]); err != nil {
			return fmt.Errorf("write segment %s: %w", s.opt.ID, err)
		}
	}

	for i, c := range s.columns {
		g.chunks = append(g.chunks, done[i].chunk)
		if err := s.finishChunk(c, &done[i]); err != nil {
			return fmt.Errorf("write segment %s: %w", s.opt.ID, err)
		}
	}

	if err := s.writeCounts(&g, done); err != nil {
		return fmt.Errorf("write segment %s: %w", s.opt.ID, err)
	}

	s.index.groups = append(s.index.groups, g)
	s.index.rows += g.rows
	return nil
}

// encodeAtOnce is the number of columns encoded before their chunks are written, so that a very wide row group is never
// in memory twice.
const encodeAtOnce = 512

// writeChunk writes an encoded column. In a wide table its memory is not kept for the next row group.
func (s *Writer) writeChunk(c *columnBuffer, e *encodedColumn) error {
	if e.err != nil {
		return e.err
	}
	e.chunk.relocate(s.out.n)
	_, err := s.out.Write(c.out)
	if c.wideTable {
		c.release()
	}
	return err
}

// writeColumns encodes columns in parallel and writes each as soon as those before it are written. The output does not
// depend on the parallelism.
func (s *Writer) writeColumns(columns []*columnBuffer, done []encodedColumn) error {
	var (
		next    atomic.Int64
		group   sync.WaitGroup
		encoded = make([]sync.WaitGroup, len(columns))
	)
	for i := range encoded {
		encoded[i].Add(1)
	}
	order := largestFirst(columns)
	encode := func(e *chunkEncoder) {
		for n := next.Add(1) - 1; int(n) < len(columns); n = next.Add(1) - 1 {
			i := order[n]
			if err := panics.Run(func() {
				s.collectSubjects(columns[i])
				done[i] = e.encodeColumn(columns[i])
			}); err != nil {
				done[i].err = err
			}
			encoded[i].Done()
		}
	}

	if len(s.encoders) == 1 || columns[0].rows*len(columns) < parallelCells {
		encode(s.encoders[0])
	} else {
		for _, e := range s.encoders {
			group.Go(func() { encode(e) })
		}
		defer group.Wait()
	}

	for i, c := range columns {
		encoded[i].Wait()
		if err := s.writeChunk(c, &done[i]); err != nil {
			return err
		}
	}
	return nil
}

// largestFirst returns the order in which to encode columns, so that no encoder starts on a large one when the others
// are about to finish.
func largestFirst(columns []*columnBuffer) []int {
	order := make([]int, len(columns))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(columns[b].memBytes(), columns[a].memBytes())
	})
	return order
}

// Minimum sizes for which encoding (cells) and verification (rows) run in parallel.
const (
	parallelCells = 64 << 10
	parallelRows  = 8 << 10
)

// encodeColumn encodes one column and its bloom filter.
func (e *chunkEncoder) encodeColumn(c *columnBuffer) (out encodedColumn) {
	if c.stored != nil {
		c.out = c.stored.pages
		return c.stored.encodedColumn
	}
	if out.chunk, out.err = e.encode(c); out.err != nil {
		return out
	}
	if c.wantsBloom() {
		if out.bloom, out.bloomHeader, out.err = encodeBloom(c.values()); out.err != nil {
			out.err = fmt.Errorf("bloom filter of column %q: %w", c.Name, out.err)
			return out
		}
	}

	var counts []uint64
	if c.dictEncoded {
		counts = e.codes.counts
		out.counts = encodeCounts(counts, c.rows)
	}

	out.chunk.sum, out.chunk.hasSum = c.sum(counts)
	return out
}

// finishChunk writes the bloom filter, adds the chunk to the file's statistics and readies the column for the next row
// group.
func (s *Writer) finishChunk(c *columnBuffer, e *encodedColumn) error {
	if e.bloom != nil {
		e.chunk.bloom = bloomRef{
			offset:   s.out.n,
			size:     uint32(len(e.bloom)),
			header:   uint32(e.bloomHeader),
			checksum: xxh3.Hash(e.bloom),
		}
		if _, err := s.out.Write(e.bloom); err != nil {
			return err
		}
	}

	if s.expected != nil {
		s.expected.copied = append(s.expected.copied, c.stored != nil)
	}
	c.summary.addChunk(e.chunk)
	c.reset()
	return nil
}
