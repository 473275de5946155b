package foreign

import (
	"encoding/binary"
	"fmt"

	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// Source gives a Reader access to the file and to the dictionary cache of one chunk. In both dictionary methods, remap
// translates codes into the returned dictionary's order and is nil if they are unchanged.
type Source interface {
	// ReadFull fills p from the given file offset.
	ReadFull(p []byte, offset int64) error
	// CachedDictionary returns the cached dictionary if it has that many entries.
	CachedDictionary(entries int) (d *batch.Dictionary, remap []int32)
	// ShareDictionary offers d to the cache and returns the dictionary that all readers of the chunk should use.
	ShareDictionary(d *batch.Dictionary) (shared *batch.Dictionary, remap []int32)
}

// Reader returns arbitrary row ranges of a chunk, regardless of its page boundaries. Each stored page is decompressed
// once and decoded incrementally:
//
//	stored pages   |---- 20,000 ----|---- 20,000 ----|
//	calls of Read  |-- 16,384 --|-- 16,384 --|-7,232-|
//
// A range within dictionary-encoded pages is returned as codes, or as a constant if it is a single run. A range that
// touches any other page is flat. Call Reset before use; a Reader belongs to one goroutine.
type Reader struct {
	pages      pageCursor
	column     *Column
	dict       *dictionary
	dictLoaded bool // the dictionary page, if any, has been read

	index       *chunkIndex
	indexLoaded bool // loadIndex has run

	// The current stored page.
	first    int64 // its first row
	rows     int   // 0: none
	consumed int
	coded    bool
	nulls    int
	levels   encoding.Hybrid
	values   valueCursor

	// The vector being assembled.
	valid []byte
	codes []int32
	flat  encoding.Values
	vec   batch.Vector
}

// Reset points the reader at a chunk and retains its buffers.
func (r *Reader) Reset(src Source, c *Chunk) {
	r.pages.reset(src, c)
	r.column = c.Column
	r.dict, r.dictLoaded = nil, false
	r.indexLoaded = false
	r.rows = 0
}

// Read returns rows [first, first+n) of the chunk, valid until the next call. A single run is returned as a constant
// only if allowConst is set.
func (r *Reader) Read(first int64, n int, allowConst bool) (*batch.Vector, error) {
	if err := r.loadDictionary(); err != nil {
		return nil, err
	}
	if err := r.seek(first); err != nil {
		return nil, err
	}
	return r.assemble(n, allowConst)
}

// MemBytes returns the memory that the reader retains between calls.
func (r *Reader) MemBytes() int64 {
	n := int64(cap(r.pages.window)+cap(r.pages.body)+cap(r.valid)) + 4*int64(cap(r.codes)) + r.vec.MemBytes()
	if r.dict != nil {
		n += r.dict.values.MemBytes() + 4*int64(len(r.dict.remap))
	}
	return n
}

// loadDictionary reads the chunk's first page if it is a dictionary.
func (r *Reader) loadDictionary() error {
	if r.dictLoaded {
		return nil
	}

	p := &r.pages
	if p.chunk.Start == p.chunk.End {
		return fmt.Errorf("the column chunk has no bytes")
	}

	h, err := p.header()
	if err == nil && h.Kind == format.DictionaryPage {
		if r.dict, err = readDictionary(p, &h); err == nil {
			p.advance(&h)
		}
		if r.dict != nil {
			r.dict.adopt(p.src.ShareDictionary(r.dict.shared))
		}
	}
	r.dictLoaded = err == nil
	return err
}

// row is the next row to be read.
func (r *Reader) row() int64 { return r.first + int64(r.consumed) }

// seek moves to a row. Seeking backwards restarts from the beginning of the chunk.
func (r *Reader) seek(row int64) error {
	if r.rows > 0 && row < r.row() || r.rows == 0 && row < r.pages.firstRow {
		r.rows = 0
		r.pages.offset, r.pages.firstRow = r.pages.chunk.Start, 0
	}
	for r.rows == 0 || row >= r.first+int64(r.rows) {
		if err := r.nextPage(row); err != nil {
			return err
		}
	}
	return r.skip(int(row - r.row()))
}

// nextPage loads the next page that holds a row at or after the given one.
func (r *Reader) nextPage(row int64) error {
	p := &r.pages
	r.rows = 0
	for {
		if p.firstRow < row {
			p.seekByIndex(row)
		}
		if p.offset >= p.chunk.End {
			return fmt.Errorf("the pages end after %d of %d rows", p.firstRow, p.chunk.Rows)
		}

		h, err := p.header()
		if err != nil {
			return err
		}

		data := h.Kind == format.DataPage || h.Kind == format.DataPageV2
		if data && (h.Rows < 0 || h.Kind == format.DataPageV2 && h.Rows != h.Values ||
			int64(h.Rows) > p.chunk.Rows-p.firstRow) {
			return fmt.Errorf("a page of %d rows and %d values, %d rows are left",
				h.Rows, h.Values, p.chunk.Rows-p.firstRow)
		}
		if data && p.firstRow+int64(h.Rows) > row {
			r.first = p.firstRow
			if err := r.loadPage(&h); err != nil {
				return fmt.Errorf("page at offset %d: %w", p.offset, err)
			}
			p.advance(&h)
			return nil
		}
		p.advance(&h)
	}
}

// loadPage decompresses a data page and prepares to decode it.
func (r *Reader) loadPage(h *parquetmeta.PageHeader) error {
	stored, err := r.pages.stored(h)
	if err != nil {
		return err
	}

	var levels, body []byte
	if h.Kind == format.DataPageV2 {
		levels, body, err = r.splitV2(h, stored)
	} else {
		levels, body, err = r.splitV1(h, stored)
	}
	if err != nil {
		return err
	}
	if err := r.countNulls(h, levels); err != nil {
		return err
	}

	if err := r.values.begin(r.column, h.Encoding, body, int(h.Rows)-r.nulls); err != nil {
		return err
	}

	r.coded = r.values.kind == valueCodes
	if r.coded && r.dict == nil && int(h.Rows) > r.nulls {
		return fmt.Errorf("codes without a dictionary")
	}
	r.rows, r.consumed = int(h.Rows), 0
	return nil
}

// countNulls scans the levels once, so that they can be ignored in pages without NULLs.
func (r *Reader) countNulls(h *parquetmeta.PageHeader, levels []byte) error {
	r.nulls = 0
	if r.column.Optional && (len(levels) > 0 || h.Nulls != 0) {
		r.levels.Reset(levels, 1)
		ones, err := r.levels.SkipLevels(int(h.Rows))
		if err != nil {
			return fmt.Errorf("levels: %w", err)
		}
		r.levels.Reset(levels, 1)
		r.nulls = int(h.Rows) - ones
	}

	if h.Nulls >= 0 && int(h.Nulls) != r.nulls {
		return fmt.Errorf("levels indicate %d NULLs, but the header says %d", r.nulls, h.Nulls)
	}
	return nil
}

// splitV2 separates levels, which are never compressed, from values.
func (r *Reader) splitV2(h *parquetmeta.PageHeader, stored []byte) (levels, body []byte, err error) {
	before := int64(h.DefinitionBytes) + int64(h.RepetitionBytes)
	if before > int64(len(stored)) || before > int64(h.UncompressedSize) {
		return nil, nil, fmt.Errorf("levels of %d bytes in a page of %d", before, len(stored))
	}
	body, err = r.pages.decompress(stored[before:], int64(h.UncompressedSize)-before, h.Compressed)
	return stored[h.RepetitionBytes:before], body, err
}

// splitV1 decompresses the page and separates levels from values.
func (r *Reader) splitV1(h *parquetmeta.PageHeader, stored []byte) (levels, body []byte, err error) {
	body, err = r.pages.decompress(stored, int64(h.UncompressedSize), true)
	if err != nil || !r.column.Optional {
		return nil, body, err
	}
	if h.LevelEncoding == format.BitPacked {
		return splitBitPacked(body, int(h.Rows))
	}
	if len(body) < 4 || uint64(binary.LittleEndian.Uint32(body)) > uint64(len(body)-4) {
		return nil, nil, fmt.Errorf("levels are truncated in a page of %d bytes", len(body))
	}
	n := 4 + int(binary.LittleEndian.Uint32(body))
	return body[4:n], body[n:], nil
}

// splitBitPacked converts levels in the deprecated BIT_PACKED encoding, most significant bit first, to one hybrid run.
func splitBitPacked(body []byte, rows int) (levels, rest []byte, err error) {
	n := (rows + 7) / 8
	if n > len(body) {
		return nil, nil, fmt.Errorf("levels of %d rows in %d bytes", rows, len(body))
	}

	levels = binary.AppendUvarint(make([]byte, 0, n+10+encoding.Padding), uint64(n)<<1|1)
	for _, b := range body[:n] {
		var r byte
		for i := range 8 {
			r |= b >> (7 - i) & 1 << i
		}
		levels = append(levels, r)
	}
	return levels, body[n:], nil
}

// skip discards n rows of the current page.
func (r *Reader) skip(n int) error {
	if n == 0 {
		return nil
	}
	r.consumed += n
	present := n
	if r.nulls > 0 {
		var err error
		if present, err = r.levels.SkipLevels(n); err != nil {
			return fmt.Errorf("levels: %w", err)
		}
	}
	return r.values.skip(present)
}

// assemble decodes the next n rows, which may span several pages.
func (r *Reader) assemble(n int, allowConst bool) (*batch.Vector, error) {
	r.vec = batch.Vector{Type: r.column.Type, Len: n}
	if v := r.constant(n); v != nil && allowConst {
		return v, r.skip(n)
	}

	r.valid, r.codes = r.valid[:0], r.codes[:0]
	r.flat.Reset()
	done, coded := 0, true // all pages so far were dictionary-encoded
	for done < n {
		if r.consumed == r.rows {
			if err := r.nextPage(r.first + int64(r.rows)); err != nil {
				return nil, err
			}
		}

		k := min(n-done, r.rows-r.consumed)
		present, err := r.readLevels(done, k)
		if err != nil {
			return nil, err
		}
		if coded && !r.coded && present > 0 {
			coded = false
			if len(r.codes) > 0 {
				r.flat.AppendCodes(r.dict.values, r.codes)
			}
		}

		if err := r.readValues(coded, present); err != nil {
			return nil, err
		}
		r.consumed += k
		done += k
	}
	r.finish(coded)
	return &r.vec, nil
}

// constant returns the next n rows if they are all NULL or a single run, and nil otherwise.
func (r *Reader) constant(n int) *batch.Vector {
	if r.rows-r.consumed < n {
		return nil
	}
	if r.nulls == r.rows {
		return batch.NewConst(schema.NullValue(r.column.Type), n)
	}
	if !r.coded || r.nulls > 0 || r.dict == nil {
		return nil
	}

	code, one := r.values.codes.PeekRun(n)
	if !one || uint32(code) >= uint32(r.dict.stored) {
		return nil
	}
	return batch.NewConst(r.dict.values.Value(int(r.dict.code(code))), n)
}

// readLevels appends the validity of k rows after the first done rows and returns how many are not NULL.
func (r *Reader) readLevels(done, k int) (present int, err error) {
	if r.nulls == 0 {
		if len(r.valid) > 0 {
			r.valid = encoding.AppendOnes(r.valid, k)
		}
		return k, nil
	}
	if len(r.valid) == 0 {
		r.valid = encoding.AppendOnes(r.valid, done)
	}
	if r.valid, present, err = r.levels.AppendLevels(r.valid, k); err != nil {
		return 0, fmt.Errorf("levels: %w", err)
	}
	return present, nil
}

// readValues appends n values to codes if coded is set, and to flat otherwise.
func (r *Reader) readValues(coded bool, n int) error {
	if n == 0 {
		return nil
	}
	if !r.coded {
		return r.values.append(&r.flat, n)
	}

	at := len(r.codes)
	if !coded {
		at = 0
	}
	if n > r.values.left {
		return fmt.Errorf("%d codes, but only %d remain", n, r.values.left)
	}

	var err error
	r.values.left -= n
	if r.codes, err = r.values.codes.Append(r.codes[:at], n); err != nil {
		return err
	}
	if err := kernel.CheckCodes(r.codes[at:], r.dict.stored); err != nil {
		return err
	}

	r.dict.translate(r.codes[at:])
	if !coded {
		r.flat.AppendCodes(r.dict.values, r.codes)
	}
	return nil
}

// finish builds vec from the decoded levels and values.
func (r *Reader) finish(coded bool) {
	v := &r.vec
	if len(r.valid) > 0 {
		v.Valid = r.valid
	}
	if coded && r.dict == nil { // all rows are NULL
		*v = *batch.NewConst(schema.NullValue(v.Type), v.Len)
		return
	}
	if coded {
		v.Enc, v.Dict, v.Codes = batch.Dict, r.dict.shared, r.codes
		if v.Valid != nil {
			r.codes = encoding.SpreadRows(r.codes, v.Valid)
			v.Codes = r.codes
		}
		return
	}
	r.flat.AssignTo(v)
	r.flat.Spread(v)
}
