package segment

import (
	"bytes"
	"fmt"
	"hash/crc32"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// chunkEncoder writes a buffered column into the Parquet pages of one chunk. For 40,000 rows in pages of 16,384:
//
//  1. chooseEncoding picks dictionary, delta or plain encoding.
//  2. encodePages encodes three pages (16,384, 16,384 and 7,232 rows) into the arena and finds their bounds.
//  3. chooseCodec compresses the dictionary and pages 0 and 1 as a sample.
//  4. writePages appends each page with its header and checksums, compressed if the sample shrank by a tenth.
//
// Encoding and codec are chosen per chunk; parquet-go's column writers fix both for the whole file.
type chunkEncoder struct {
	values   *encoding.Encoder
	codec    compression.Codec // configured for the table
	pageRows int
	protocol thrift.CompactProtocol

	form    pageForm // of the current chunk
	codes   codeStats
	records compression.RecordCompressor
	pages   []encodedPage
	arena   []byte // uncompressed levels and values of all pages
	scratch []byte
	out     []byte   // the chunk's bytes; borrowed from the column
	trials  []trial  // pages that were compressed to choose the codec
	spare   [][]byte // buffers for trials
}

// trial is the result of a sample compression, identified by the address of its input.
type trial struct {
	input      *byte
	compressed []byte
}

// encodedPage is a data page before compression.
type encodedPage struct {
	page
	extremes      extremes
	begin, values int // offsets in the arena: levels begin, values begin
	layout        compression.RecordLayout
	textBytes     int // bytes of string data at the end of the values
}

// encode encodes the chunk into c.out. Offsets are relative to the chunk, so that chunks can be encoded in parallel.
func (e *chunkEncoder) encode(c *columnBuffer) (*chunk, error) {
	c.finishDict()
	ch := &chunk{encoding: e.chooseEncoding(c)}
	ch.Nulls = int64(c.rows - c.nonNullRows())
	var err error
	if e.form, err = e.chooseForm(c, ch.encoding); err != nil {
		return nil, fmt.Errorf("column %q: %w", c.Name, err)
	}
	if err := e.encodePages(c, ch); err != nil {
		return nil, fmt.Errorf("column %q: %w", c.Name, err)
	}

	e.setBounds(c, ch)
	e.out = c.out[:0]
	if err := e.writePages(c, ch); err != nil {
		return nil, fmt.Errorf("column %q: %w", c.Name, err)
	}

	c.out, e.out = e.out, nil
	ch.Bytes = int64(len(c.out))
	return ch, nil
}

// relocate makes the chunk's offsets absolute.
func (c *chunk) relocate(base int64) {
	c.Offset += base
	c.dict.offset += base
	for i := range c.pages {
		c.pages[i].offset += base
	}
}

// chooseEncoding prefers the delta encodings where there is no dictionary. DELTA_BINARY_PACKED is never much larger
// than PLAIN and shrinks clustered values; strings compress and decode better with their lengths stored separately.
func (e *chunkEncoder) chooseEncoding(c *columnBuffer) encoding.Kind {
	if c.dictEncoded {
		return encoding.Dictionary
	}
	switch encoding.PhysicalOf(c.Type) {
	case encoding.Int32, encoding.Int64:
		return encoding.Delta
	case encoding.ByteArray:
		return encoding.DeltaLength
	}
	return encoding.Plain
}

// setBounds merges the page bounds into the chunk's.
func (e *chunkEncoder) setBounds(c *columnBuffer, ch *chunk) {
	values, x := c.values(), extremes{lo: -1, hi: -1}
	for i := range e.pages {
		p := &e.pages[i].extremes
		x.nan = x.nan || p.nan
		if p.lo >= 0 {
			x.update(values, p.lo)
			x.update(values, p.hi)
		}
	}

	ch.Min, ch.Max, ch.Exact = x.bounds(values)
	ch.NaN = x.nan
	if c.dictEncoded {
		ch.Entries = values.Len
	}
}

// encodePages encodes the data pages into the arena.
func (e *chunkEncoder) encodePages(c *columnBuffer, ch *chunk) error {
	e.pages, e.arena = e.pages[:0], e.arena[:0]
	e.codes.reset(c.dict.Entries)
	dense := 0
	for row := 0; row < c.rows; row += e.pageRows {
		end := min(row+e.pageRows, c.rows)
		present := end - row
		if c.valid != nil {
			present = countOnes(c.valid[row:end])
		}
		if err := e.encodePage(c, ch.encoding, row, end, dense, dense+present); err != nil {
			return err
		}
		dense += present
	}
	return nil
}

func (e *chunkEncoder) encodePage(c *columnBuffer, kind encoding.Kind, row, end, from, to int) error {
	p := encodedPage{begin: len(e.arena)}
	p.rows, p.nulls = uint32(end-row), uint32(end-row-(to-from))
	if c.optional {
		levels, err := e.encodeLevels(c, row, end)
		if err != nil {
			return err
		}
		e.arena = append(e.arena, levels...)
		p.levels = uint32(len(levels))
	}

	p.values = len(e.arena)
	out, x, err := e.encodeValues(c, kind, from, to)
	if err != nil {
		return err
	}

	e.arena = append(encoding.Grow(e.arena, len(out)), out...)
	p.raw = uint32(len(out))
	asRecords := kind == encoding.DeltaLength && e.codec == compression.Zstd && !e.form.searchMatches
	if asRecords && from < to {
		p.layout, p.textBytes = compression.DetectLayout(c.flat.Off, c.flat.Data, from, to),
			int(c.flat.Off[to]-c.flat.Off[from])
	}

	p.min, p.max, _ = x.bounds(c.values())
	p.nan, p.extremes = x.nan, x
	e.pages = append(e.pages, p)
	return nil
}

func (e *chunkEncoder) encodeValues(c *columnBuffer, kind encoding.Kind, from, to int) ([]byte, extremes, error) {
	if kind == encoding.Dictionary {
		out, err := e.values.EncodeCodes(c.codes[from:to])
		return out, e.codes.addPage(c.codes[from:to]), err
	}
	if e.form.alignedDeltas {
		return e.values.EncodeAlignedDeltas(c.flat.I[from:to]), extremesOfRange(c.flat, from, to), nil
	}
	out, err := e.values.Encode(kind, c.flat, from, to)
	return out, extremesOfRange(c.flat, from, to), err
}

func (e *chunkEncoder) encodeLevels(c *columnBuffer, row, end int) ([]byte, error) {
	if c.valid != nil {
		return e.values.EncodeLevels(c.valid[row:end])
	}
	e.scratch = encoding.AppendOnes(e.scratch[:0], end-row)
	return e.values.EncodeLevels(e.scratch)
}

func countOnes(valid []byte) int { return bytes.Count(valid, []byte{1}) }

// writePages writes the dictionary page and the data pages, compressed when that shrinks them.
func (e *chunkEncoder) writePages(c *columnBuffer, ch *chunk) error {
	var dict []byte
	if c.dictEncoded {
		out, err := e.values.Encode(encoding.Plain, c.dict.Entries, 0, c.dict.Len())
		if err != nil {
			return err
		}
		dict = out
		ch.Digest = xxh3.Hash(dict)
	}
	if err := e.chooseCodec(ch, dict); err != nil {
		return err
	}

	if c.dictEncoded {
		if err := e.writeDictionaryPage(c, ch, dict); err != nil {
			return err
		}
	}

	ch.pages = make([]page, len(e.pages))
	for i := range e.pages {
		if err := e.writeDataPage(c, ch, &e.pages[i]); err != nil {
			return err
		}
		ch.pages[i] = e.pages[i].page
	}
	return nil
}

// minGain is the fraction that compression must save to justify its cost on every read.
const minGain = 0.1

// chooseCodec tries the table's codec on the dictionary and on two of the pages.
func (e *chunkEncoder) chooseCodec(ch *chunk, dict []byte) error {
	e.trials = e.trials[:0]
	if e.codec == compression.None || len(e.pages) == 0 {
		return nil
	}

	raw, packed := 0.0, 0.0
	try := func(src []byte, p *encodedPage, weight float64) error {
		if len(src) == 0 {
			return nil
		}
		out, err := e.compressSample(src, p)
		raw += weight * float64(len(src))
		packed += weight * float64(len(out))
		return err
	}
	if err := try(dict, nil, 1); err != nil {
		return err
	}

	n := len(e.pages)
	picks := []int{0, n / 2}
	if n == 1 {
		picks = picks[:1]
	}

	for _, i := range picks {
		if err := try(e.valuesOf(&e.pages[i]), &e.pages[i], float64(n)/float64(len(picks))); err != nil {
			return err
		}
	}

	if packed < raw*(1-minGain) {
		ch.codec = e.codec
	}
	return nil
}

// compress compresses the values of page p, or the dictionary if p is nil.
func (e *chunkEncoder) compress(k compression.Codec, dst, src []byte, p *encodedPage) ([]byte, error) {
	if p != nil && p.layout.Size > 0 {
		out, ok := e.records.Compress(dst[:0], src, p.textBytes, p.layout)
		if ok {
			return out, nil
		}
		dst = out
	}
	if e.form.onlyLiterals && len(src) > 0 {
		return e.records.CompressLiterals(dst[:0], src), nil
	}
	return k.Compress(dst, src)
}

// compressSample compresses a page and saves the result for pageBody.
func (e *chunkEncoder) compressSample(src []byte, p *encodedPage) ([]byte, error) {
	var into []byte
	if n := len(e.trials); n < len(e.spare) {
		into = e.spare[n]
	} else {
		e.spare = append(e.spare, nil)
	}
	out, err := e.compress(e.codec, into, src, p)
	e.spare[len(e.trials)] = out
	e.trials = append(e.trials, trial{&src[0], out})
	return out, err
}

func (e *chunkEncoder) valuesOf(p *encodedPage) []byte {
	return e.arena[p.values : p.values+int(p.raw)]
}

func (e *chunkEncoder) pageBody(ch *chunk, raw []byte, p *encodedPage) ([]byte, error) {
	if ch.codec == compression.None {
		return raw, nil
	}
	for _, t := range e.trials {
		if len(raw) > 0 && t.input == &raw[0] {
			return t.compressed, nil
		}
	}
	out, err := e.compress(ch.codec, e.scratch, raw, p)
	e.scratch = out
	return out, err
}

func (e *chunkEncoder) writeDictionaryPage(c *columnBuffer, ch *chunk, raw []byte) error {
	body, err := e.pageBody(ch, raw, nil)
	if err != nil {
		return err
	}
	ch.dict = page{raw: uint32(len(raw)), rows: uint32(c.dict.Len())}
	return e.appendPage(ch, &ch.dict, nil, body, format.PageHeader{
		Type: format.DictionaryPage,
		DictionaryPageHeader: thrift.New(
			format.DictionaryPageHeader{NumValues: int32(c.dict.Len()), Encoding: format.Plain}),
	})
}

func (e *chunkEncoder) writeDataPage(c *columnBuffer, ch *chunk, p *encodedPage) error {
	body, err := e.pageBody(ch, e.valuesOf(p), p)
	if err != nil {
		return err
	}

	return e.appendPage(ch, &p.page, e.arena[p.begin:p.values], body, format.PageHeader{
		Type: format.DataPageV2,
		DataPageHeaderV2: thrift.New(format.DataPageHeaderV2{
			NumValues: int32(p.rows), NumNulls: int32(p.nulls), NumRows: int32(p.rows),
			Encoding:                   ch.encoding.Parquet(),
			DefinitionLevelsByteLength: int32(p.levels),
			IsCompressed:               thrift.New(ch.codec != compression.None),
		}),
	})
}

// appendPage appends a page to the chunk and records its location and checksum.
func (e *chunkEncoder) appendPage(ch *chunk, p *page, levels, body []byte, h format.PageHeader) error {
	h.UncompressedPageSize = int32(p.levels + p.raw)
	h.CompressedPageSize = int32(len(levels) + len(body))
	h.CRC = int32(crc32.Update(crc32.ChecksumIEEE(levels), crc32.IEEETable, body))
	head, err := thrift.Marshal(&e.protocol, &h)
	if err != nil {
		return fmt.Errorf("encode page header: %w", err)
	}

	start := len(e.out)
	e.out = encoding.Grow(e.out, len(head)+len(levels)+len(body))
	e.out = append(append(append(e.out, head...), levels...), body...)
	p.offset, p.header = int64(start), uint32(len(head))
	p.size = uint32(len(e.out) - start)
	p.checksum = xxh3.Hash(e.out[start:])
	ch.raw += int64(len(head)) + int64(p.levels) + int64(p.raw)
	return nil
}
