package segment

import (
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// Writer writes one segment. It buffers at most one row group.
type Writer struct {
	opt      Options
	file     *hashingWriter
	spool    Spool           // see write_by_column.go
	out      *hashingWriter  // file, or one for the spool
	columns  []*columnBuffer // the table's, then _delivery, the labels and the lines
	labels   labeler
	index    *index
	encoders []*chunkEncoder // at least one
	dense    encoding.Compactor
	order    orderCheck
	subjects *encoding.DictBuilder // the distinct probes for the filter of subjects; may be nil
	err      error                 // sticky; the file is unusable after a failure

	peakBytes int64 // of the largest row group that was buffered

	// These are for a patch; see write_copy.go.
	expected     *Expected
	copyRows     int           // of the buffered row group, if it has copied chunks
	storedFilter *StoredFilter // replaces subjects
}

// hashingWriter counts and hashes the bytes written to the file.
type hashingWriter struct {
	w     io.Writer
	n     int64
	sum   hash.Hash // optional
	quick xxh3.Hasher
}

func (o *hashingWriter) Write(b []byte) (int, error) {
	n, err := o.w.Write(b)
	o.n += int64(n)
	if o.sum != nil {
		o.sum.Write(b[:n])
	}
	_, _ = o.quick.Write(b[:n])
	return n, err
}

// NewWriter returns a writer of one segment to w. Nothing is written before the first row group is full or Close.
func NewWriter(w io.Writer, opt Options) *Writer {
	opt = opt.withDefaults()
	t := opt.Table
	s := &Writer{opt: opt}
	s.order.reset(t)
	s.setFile(w)
	s.index = &index{segment: opt.ID, delivery: opt.Delivery, table: t.ID, version: t.Version, pageRows: opt.PageRows}
	spare := spareWriterMemory.Get().(*writerMemory)
	for _, c := range t.Columns {
		s.addColumn(spare, c, true)
		s.columns[len(s.columns)-1].sorted = len(t.SortBy) > 0 && t.SortBy[0] == c.ID
		s.columns[len(s.columns)-1].ofSortedResults = len(t.SortBy) > 0 && t.HasSubject()
	}

	if !opt.Bare {
		s.addColumn(spare, deliveryColumn(), false)
	}
	if s.labels.of = opt.Labels; opt.Labels != nil {
		for _, c := range LabelColumns() {
			s.addColumn(spare, c, false)
		}
	}
	if opt.Lines {
		s.addColumn(spare, schema.LineColumn(), true)
	}

	for i := range min(opt.Parallel, len(s.columns)) {
		s.encoders = append(s.encoders, spare.encoder(i, compression.CodecOf(t.Codec), opt.PageRows))
	}
	return s
}

func (s *Writer) setFile(w io.Writer) {
	s.file = &hashingWriter{w: w}
	if !s.opt.NoDigest {
		s.file.sum = sha256.New()
	}
	s.out = s.file
}

// Checksum returns the XXH3 of the bytes written, for VerifyChecksum.
func (s *Writer) Checksum() xxh3.Uint128 { return s.out.quick.Sum128() }

// Reset prepares a closed or failed writer for another segment of the same table and delivery, reusing its buffers.
func (s *Writer) Reset(w io.Writer, id schema.ID) {
	s.opt.ID, s.err = id, nil
	s.order.reset(s.opt.Table)
	s.subjects, s.expected, s.copyRows, s.storedFilter = nil, nil, 0, nil
	s.setFile(w)
	s.index = &index{
		segment:  id,
		delivery: s.index.delivery,
		table:    s.index.table,
		version:  s.index.version,
		pageRows: s.index.pageRows,
		columns:  s.index.columns,
		optional: s.index.optional,
	}
	for _, c := range s.columns {
		c.plainFor, c.summary = 0, columnSummary{}
		c.reset()
	}
}

func (s *Writer) addColumn(spare *writerMemory, c schema.Column, optional bool) {
	isWide := len(s.opt.Table.Columns) > wideTableColumns
	s.columns = append(s.columns, spare.column(len(s.columns), c, optional, isWide))
	s.index.columns, s.index.optional = append(s.index.columns, c), append(s.index.optional, optional)
}

// Write appends the selected rows of b and does not retain it. b has the table's columns in order, optionally followed
// by _delivery, which compaction supplies, and optionally by the lines.
func (s *Writer) Write(b *batch.Batch) error {
	if s.err != nil {
		return s.err
	}

	b = b.Compact()
	cols, err := s.inputs(b)
	if err != nil {
		return err
	}

	if s.copyRows > 0 && s.columns[0].rows+b.Len > s.copyRows {
		if err := s.endRowGroup(); err != nil {
			return err
		}
	}
	if s.copyRows == 0 {
		s.order.observe(cols, b.Len)
	}
	s.hashInput(cols)

	for lo := 0; lo < b.Len; {
		hi := s.stepEnd(cols, lo, b.Len)
		for i, v := range cols {
			s.columns[i].appendRows(v, lo, hi, &s.dense)
		}
		lo = hi
		if s.copyRows == 0 && (s.columns[0].rows >= s.opt.RowGroupRows || s.outOfMemory()) {
			if err := s.endRowGroup(); err != nil {
				return err
			}
		}
	}
	return nil
}

// endRowGroup writes the buffered rows, which more may follow.
func (s *Writer) endRowGroup() error {
	if s.err = s.beginSpool(); s.err == nil {
		s.err = s.flush()
	}
	return s.err
}

// inputs checks the batch against the table and supplies _delivery and the labels.
func (s *Writer) inputs(b *batch.Batch) ([]*batch.Vector, error) {
	n := len(s.opt.Table.Columns)
	given, lines := CutLines(s.opt.Table, b.Cols)
	if len(given) != n && (s.opt.Bare || len(given) != n+1) {
		return nil, errs.New(errs.Internal, "segment-columns", "segment %s: a batch has %d columns, table %q has %d",
			s.opt.ID, len(b.Cols), s.opt.Table.Name, n)
	}

	cols := make([]*batch.Vector, 0, len(s.columns))
	for i, v := range given {
		if v.Type.Class() != s.columns[i].Type.Class() || v.Len != b.Len {
			return nil, errs.New(errs.Internal, "segment-columns",
				"segment %s: column %q has type %s and %d rows in a batch, want %s and %d",
				s.opt.ID, s.columns[i].Name, v.Type, v.Len, s.columns[i].Type, b.Len)
		}
		if v.Enc == batch.Runs {
			v = v.Flatten()
		}
		cols = append(cols, v)
	}

	if len(cols) == n && !s.opt.Bare {
		cols = append(cols, batch.NewConst(schema.TextValue(s.opt.Delivery.String()), b.Len))
	}
	if s.labels.of != nil {
		source, period := s.labels.derive(cols[n])
		cols = append(cols, source, period)
	}
	if s.opt.Lines && lines == nil {
		cols = append(cols, NoLines(b.Len))
	} else if s.opt.Lines {
		cols = append(cols, lines.Flatten())
	}
	return cols, nil
}

// stepRows is the number of rows appended between checks of the row group's size.
const stepRows = 1024

// stepEnd returns the end of the next range of rows to append. The range is shortened, to no less than one row, if long
// strings would take the row group far past its size limit.
func (s *Writer) stepEnd(cols []*batch.Vector, lo, n int) int {
	hi := min(n, lo+stepRows, lo+s.opt.RowGroupRows-s.columns[0].rows)
	for i, v := range cols {
		for hi > lo+1 && s.columns[i].textBytes(v, lo, hi) > s.opt.RowGroupBytes {
			hi = lo + (hi-lo)/2
		}
	}
	return hi
}

// outOfMemory reports whether the buffers have reached their limit and cannot be made much smaller.
func (s *Writer) outOfMemory() bool {
	if s.memBytes() < s.opt.RowGroupBytes {
		return false
	}
	for _, c := range s.columns {
		c.shrink()
	}
	return s.memBytes() >= s.opt.RowGroupBytes-s.opt.RowGroupBytes/16
}

// memBytes leaves out the labels, which take 8 bytes a row, so that they do not move the ends of row groups.
func (s *Writer) memBytes() (n int64) {
	for _, c := range s.columns[:min(len(s.columns), len(s.opt.Table.Columns)+1)] {
		n += c.memBytes()
	}
	return n
}

// Rows returns the rows written so far.
func (s *Writer) Rows() int64 { return s.index.rows + int64(s.columns[0].rows) }

// IndexFull reports whether the segment should be closed to limit the memory of its index. Only wide tables get there.
func (s *Writer) IndexFull() bool {
	return len(s.opt.Table.Columns) > wideTableColumns && len(s.index.groups)*len(s.columns) >= maxChunks
}

// EncodedBytes returns the size of the row groups that are complete.
func (s *Writer) EncodedBytes() int64 { return s.out.n }

// Bytes estimates the current file size as the bytes written plus the uncompressed bytes buffered.
func (s *Writer) Bytes() int64 { return s.out.n + s.memBytes() }

// maxRowGroups is the limit of Parquet's 16-bit row group ordinal.
const maxRowGroups = math.MaxInt16

func (s *Writer) writeMagic() error {
	if s.out.n > 0 {
		return nil
	}
	if _, err := io.WriteString(s.out, parquetmeta.Magic); err != nil {
		return fmt.Errorf("write segment %s: %w", s.opt.ID, err)
	}
	return nil
}

// Close writes the last row group, the indexes and the footer. It does not close the underlying writer.
func (s *Writer) Close() (Info, error) {
	if s.err != nil {
		return Info{}, s.err
	}

	s.err = errs.New(errs.Internal, "segment-closed", "segment %s is closed", s.opt.ID)
	if s.columns[0].rows > 0 {
		if err := s.flush(); err != nil {
			return Info{}, err
		}
	}
	if err := s.writeByColumn(); err != nil {
		return Info{}, fmt.Errorf("write segment %s: %w", s.opt.ID, err)
	}
	if err := s.writeFooter(); err != nil {
		return Info{}, fmt.Errorf("write segment %s: %w", s.opt.ID, err)
	}
	return s.info(), nil
}

func (s *Writer) writeFooter() error {
	if err := s.writeMagic(); err != nil {
		return err
	}

	if err := s.writeSubjectFilter(); err != nil {
		return err
	}

	b := &footerBuilder{index: s.index, positiveFieldIDs: s.opt.PositiveFieldIDs, fieldIDs: s.opt.FieldIDs}
	b.sortedBy = s.order.declaration()
	if s.opt.Metadata != nil {
		b.metadata = s.opt.Metadata()
	}
	if err := b.writePageIndexes(s.out); err != nil {
		return err
	}

	footer, err := b.footer()
	if err != nil {
		return err
	}

	s.index.footer = xxh3.Hash128(footer)
	if _, err := s.out.Write(s.index.append(nil)); err != nil {
		return err
	}
	_, err = s.out.Write(footer)
	return err
}

func (s *Writer) info() Info {
	in := Info{Rows: s.index.rows, Bytes: s.out.n}
	if !s.opt.NoDigest {
		s.out.sum.Sum(in.SHA256[:0])
	}
	n := len(s.opt.Table.Columns)
	for _, c := range s.columns[:n] {
		st := c.summary.ColumnStats
		st.Column = c.ID
		if !c.summary.seen {
			st.Min, st.Max, st.Exact = schema.NullValue(c.Type), schema.NullValue(c.Type), true
		}
		in.Columns = append(in.Columns, st)
	}

	if n > wideTableColumns {
		return in
	}

	for _, g := range s.index.groups {
		r := RowGroupStats{Rows: g.rows, Chunks: make([]ChunkStats, 0, n)}
		for _, c := range g.chunks[:n] {
			r.Chunks = append(r.Chunks, c.ChunkStats)
		}
		in.RowGroups = append(in.RowGroups, r)
	}
	return in
}
