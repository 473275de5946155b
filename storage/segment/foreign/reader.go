package foreign

import (
	"encoding/binary"
	"fmt"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// Source gives a Reader access to the file and to the dictionary cache of one chunk. In both dictionary methods, remap
// translates codes into the returned dictionary's order and is nil if they are unchanged.
type Source interface {
	// ReadFull fills p from the given file offset.
	ReadFull(p []byte, offset int64) error
	// CachedDictionary returns the cached dictionary if it has that many entries, and counts storedBytes as read.
	CachedDictionary(entries int, storedBytes int64) (d *batch.Dictionary, remap []int32)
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
func (x *Reader) Reset(src Source, c *Chunk) {
	x.pages.reset(src, c)
	x.column = c.Column
	x.dict, x.dictLoaded = nil, false
	x.indexLoaded = false
	x.rows = 0
}

// Read returns rows [first, first+n) of the chunk, valid until the next call. A single run is returned as a constant
// only if allowConst is set.
func (x *Reader) Read(first int64, n int, allowConst bool) (*batch.Vector, error) {
	if err := x.loadDictionary(); err != nil {
		return nil, err
	}
	if err := x.seek(first); err != nil {
		return nil, err
	}
	return x.assemble(n, allowConst)
}

// MemBytes returns the memory that the reader retains between calls.
func (x *Reader) MemBytes() int64 {
	n := int64(cap(x.pages.window)+cap(x.pages.body)+cap(x.valid)) + 4*int64(cap(x.codes)) + x.vec.MemBytes()
	if x.dict != nil {
		n += x.dict.values.MemBytes() + 4*int64(len(x.dict.remap))
	}
	return n
}

// loadDictionary reads the chunk's first page if it is a dictionary.
func (x *Reader) loadDictionary() error {
	if x.dictLoaded {
		return nil
	}

	p := &x.pages
	if p.chunk.Start == p.chunk.End {
		return fmt.Errorf("the column chunk has no bytes")
	}

	h, err := p.header()
	if err == nil && h.Kind == parquetmeta.PageDict {
		if x.dict, err = readDictionary(p, &h); err == nil {
			p.advance(&h)
		}
		if x.dict != nil {
			x.dict.adopt(p.src.ShareDictionary(x.dict.shared))
		}
	}
	x.dictLoaded = err == nil
	return err
}

// row is the next row to be read.
func (x *Reader) row() int64 { return x.first + int64(x.consumed) }

// seek moves to a row. Seeking backwards restarts from the beginning of the chunk.
func (x *Reader) seek(row int64) error {
	if x.rows > 0 && row < x.row() || x.rows == 0 && row < x.pages.firstRow {
		x.rows = 0
		x.pages.offset, x.pages.firstRow = x.pages.chunk.Start, 0
	}
	for x.rows == 0 || row >= x.first+int64(x.rows) {
		if err := x.nextPage(row); err != nil {
			return err
		}
	}
	return x.skip(int(row - x.row()))
}

// nextPage loads the next page that holds a row at or after the given one.
func (x *Reader) nextPage(row int64) error {
	p := &x.pages
	x.rows = 0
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

		data := h.Kind == parquetmeta.PageData || h.Kind == parquetmeta.PageDataV2
		if data && (h.Rows < 0 || h.Kind == parquetmeta.PageDataV2 && h.Rows != h.Values ||
			int64(h.Rows) > p.chunk.Rows-p.firstRow) {
			return fmt.Errorf("a page of %d rows and %d values, %d rows are left",
				h.Rows, h.Values, p.chunk.Rows-p.firstRow)
		}
		if data && p.firstRow+int64(h.Rows) > row {
			x.first = p.firstRow
			if err := x.loadPage(&h); err != nil {
				return fmt.Errorf("page at offset %d: %w", p.offset, err)
			}
			p.advance(&h)
			return nil
		}
		p.advance(&h)
	}
}

// loadPage decompresses a data page and prepares to decode it.
func (x *Reader) loadPage(h *parquetmeta.PageHeader) error {
	stored, err := x.pages.stored(h)
	if err != nil {
		return err
	}

	var levels, body []byte
	if h.Kind == parquetmeta.PageDataV2 {
		levels, body, err = x.splitV2(h, stored)
	} else {
		levels, body, err = x.splitV1(h, stored)
	}
	if err != nil {
		return err
	}
	if err := x.countNulls(h, levels); err != nil {
		return err
	}

	if err := x.values.begin(x.column, h.Encoding, body, int(h.Rows)-x.nulls); err != nil {
		return err
	}

	x.coded = x.values.kind == valueCodes
	if x.coded && x.dict == nil && int(h.Rows) > x.nulls {
		return fmt.Errorf("codes without a dictionary")
	}
	x.rows, x.consumed = int(h.Rows), 0
	return nil
}

// countNulls scans the levels once, so that they can be ignored in pages without NULLs.
func (x *Reader) countNulls(h *parquetmeta.PageHeader, levels []byte) error {
	x.nulls = 0
	if x.column.Optional && (len(levels) > 0 || h.Nulls != 0) {
		x.levels.Reset(levels, 1)
		ones, err := x.levels.SkipLevels(int(h.Rows))
		if err != nil {
			return fmt.Errorf("levels: %w", err)
		}
		x.levels.Reset(levels, 1)
		x.nulls = int(h.Rows) - ones
	}

	if h.Nulls >= 0 && int(h.Nulls) != x.nulls {
		return fmt.Errorf("levels indicate %d NULLs, but the header says %d", x.nulls, h.Nulls)
	}
	return nil
}

// splitV2 separates levels, which are never compressed, from values.
func (x *Reader) splitV2(h *parquetmeta.PageHeader, stored []byte) (levels, body []byte, err error) {
	before := int64(h.DefinitionBytes) + int64(h.RepetitionBytes)
	if before > int64(len(stored)) || before > int64(h.UncompressedSize) {
		return nil, nil, fmt.Errorf("levels of %d bytes in a page of %d", before, len(stored))
	}
	body, err = x.pages.decompress(stored[before:], int64(h.UncompressedSize)-before, h.Compressed)
	return stored[h.RepetitionBytes:before], body, err
}

// splitV1 decompresses the page and separates levels from values.
func (x *Reader) splitV1(h *parquetmeta.PageHeader, stored []byte) (levels, body []byte, err error) {
	body, err = x.pages.decompress(stored, int64(h.UncompressedSize), true)
	if err != nil || !x.column.Optional {
		return nil, body, err
	}
	if h.LevelEncoding == parquetmeta.EncBitPacked {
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
func (x *Reader) skip(n int) error {
	if n == 0 {
		return nil
	}
	x.consumed += n
	present := n
	if x.nulls > 0 {
		var err error
		if present, err = x.levels.SkipLevels(n); err != nil {
			return fmt.Errorf("levels: %w", err)
		}
	}
	return x.values.skip(present)
}

// assemble decodes the next n rows, which may span several pages.
func (x *Reader) assemble(n int, allowConst bool) (*batch.Vector, error) {
	x.vec = batch.Vector{Type: x.column.Type, Len: n}
	if v := x.constant(n); v != nil && allowConst {
		return v, x.skip(n)
	}

	x.valid, x.codes = x.valid[:0], x.codes[:0]
	x.flat.Reset()
	done, coded := 0, true // all pages so far were dictionary-encoded
	for done < n {
		if x.consumed == x.rows {
			if err := x.nextPage(x.first + int64(x.rows)); err != nil {
				return nil, err
			}
		}

		k := min(n-done, x.rows-x.consumed)
		present, err := x.readLevels(done, k)
		if err != nil {
			return nil, err
		}
		if coded && !x.coded && present > 0 {
			coded = false
			if len(x.codes) > 0 {
				x.flat.AppendCodes(x.dict.values, x.codes)
			}
		}

		if err := x.readValues(coded, present); err != nil {
			return nil, err
		}
		x.consumed += k
		done += k
	}
	x.finish(coded)
	return &x.vec, nil
}

// constant returns the next n rows if they are all NULL or a single run, and nil otherwise.
func (x *Reader) constant(n int) *batch.Vector {
	if x.rows-x.consumed < n {
		return nil
	}
	if x.nulls == x.rows {
		return batch.NewConst(schema.NullValue(x.column.Type), n)
	}
	if !x.coded || x.nulls > 0 || x.dict == nil {
		return nil
	}

	code, one := x.values.codes.PeekRun(n)
	if !one || uint32(code) >= uint32(x.dict.stored) {
		return nil
	}
	return batch.NewConst(x.dict.values.Value(int(x.dict.code(code))), n)
}

// readLevels appends the validity of k rows after the first done rows and returns how many are not NULL.
func (x *Reader) readLevels(done, k int) (present int, err error) {
	if x.nulls == 0 {
		if len(x.valid) > 0 {
			x.valid = encoding.AppendOnes(x.valid, k)
		}
		return k, nil
	}
	if len(x.valid) == 0 {
		x.valid = encoding.AppendOnes(x.valid, done)
	}
	if x.valid, present, err = x.levels.AppendLevels(x.valid, k); err != nil {
		return 0, fmt.Errorf("levels: %w", err)
	}
	return present, nil
}

// readValues appends n values to codes if coded is set, and to flat otherwise.
func (x *Reader) readValues(coded bool, n int) error {
	if n == 0 {
		return nil
	}
	if !x.coded {
		return x.values.append(&x.flat, n)
	}

	at := len(x.codes)
	if !coded {
		at = 0
	}
	if n > x.values.left {
		return fmt.Errorf("%d codes, but only %d remain", n, x.values.left)
	}

	var err error
	x.values.left -= n
	if x.codes, err = x.values.codes.Append(x.codes[:at], n); err != nil {
		return err
	}
	if err := encoding.CheckCodes(x.codes[at:], x.dict.stored); err != nil {
		return err
	}

	x.dict.translate(x.codes[at:])
	if !coded {
		x.flat.AppendCodes(x.dict.values, x.codes)
	}
	return nil
}

// finish builds vec from the decoded levels and values.
func (x *Reader) finish(coded bool) {
	v := &x.vec
	if len(x.valid) > 0 {
		v.Valid = x.valid
	}
	if coded && x.dict == nil { // all rows are NULL
		*v = *batch.NewConst(schema.NullValue(v.Type), v.Len)
		return
	}
	if coded {
		v.Enc, v.Dict, v.Codes = batch.Dict, x.dict.shared, x.codes
		if v.Valid != nil {
			x.codes = encoding.SpreadRows(x.codes, v.Valid)
			v.Codes = x.codes
		}
		return
	}
	x.flat.AssignTo(v)
	x.flat.Spread(v)
}
