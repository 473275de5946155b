package segment

import (
	"fmt"

	"github.com/parquet-go/parquet-go/bloom"
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/foreign"
)

// ChunkReader decodes the pages of one column, one row group after another. Its buffers are reused: a vector that Page
// returns is valid until the next Page or Reset. It belongs to one goroutine.
type ChunkReader struct {
	// NoStatistics makes Page read pages even where statistics show them to be constant. It is for untrusted files.
	NoStatistics bool
	// FlatCodes is NoStatistics, and also makes Page return flat values instead of dictionary codes. It is for tests.
	FlatCodes bool
	// NoCache bypasses the page cache.
	NoCache bool
	// NoRuns makes Page omit the run ends of dictionary codes. It is for tests.
	NoRuns bool

	file     *File
	cached   *cachedChunk // nil if the chunk is not cached
	group    int
	column   int
	typ      schema.Type
	chunk    *chunk
	pages    []page
	pageBuf  []page // backs pages unless they come from the cache
	prepared bool
	dict     *batch.Dictionary
	remap    []int32 // stored code -> code in dict; nil means identity

	raw, body []byte // the current page, as stored and decompressed
	dec       encoding.Decoder
	valid     []byte
	vec       batch.Vector
	ends      []int32 // run ends of vec
	codeBuf   []int32 // codes expanded from a cached page
	intBuf    []int64 // integers expanded from a cached page
	uuidText  batch.Vector
	bytesRead int64

	selectedText batch.Vector
	counted      int // a page that Selected has counted as read, or -1

	numberedOf *batch.Dictionary // the dictionary that numbered belongs to, when there is no cache
	numbered   *batch.Vector

	foreign *foreign.Reader // created on first use
}

// Reset points the reader at one column of one row group.
func (r *ChunkReader) Reset(f *File, group, column int) {
	r.file, r.group, r.column = f, group, column
	r.typ, r.chunk = f.index.columns[column].Type, f.index.groups[group].chunks[column]
	r.pages, r.prepared, r.dict, r.cached = nil, false, nil, nil
	r.remap, r.counted = nil, -1
	if !r.NoCache && !r.FlatCodes {
		r.cached = f.pageCache.chunk(f.index.segment, chunkKey{int32(group), int32(column)}, f.Pages(group))
	}
}

// Stats returns the chunk's statistics.
func (r *ChunkReader) Stats() ChunkStats { return r.chunk.ChunkStats }

func (r *ChunkReader) guard(fn func() error) error {
	return guard(r.file.location(r.group, r.column), fn)
}

// loadDirectory decodes the page directory on first use.
func (r *ChunkReader) loadDirectory() (err error) {
	if r.prepared {
		return nil
	}
	if r.cached != nil {
		if cached := r.cached.directory.Load(); cached != nil {
			r.pages, r.prepared = *cached, true
			return nil
		}
	}

	r.pageBuf, err = r.chunk.decodePages(r.pageBuf[:0], r.typ, r.file.index.groups[r.group].rows, r.file.index.pageRows)
	r.pages, r.prepared = r.pageBuf, err == nil
	if err == nil && r.cached != nil {
		cached := cloneExact(r.pages)
		r.cached.directory.CompareAndSwap(nil, &cached) // already charged through pageOverheadBytes
	}
	return err
}

// PageStats holds the statistics of one page.
type PageStats struct {
	Min, Max schema.Value
	Nulls    int64
	NaN      bool
	Rows     int
}

// PageStats returns the bounds of a page.
func (r *ChunkReader) PageStats(page int) (s PageStats, err error) {
	if r.chunk.foreign != nil {
		return r.foreignPageStats(page)
	}
	err = r.guard(func() error {
		if err := r.loadDirectory(); err != nil {
			return err
		}
		p := &r.pages[page]
		s = PageStats{Min: p.min, Max: p.max, Nulls: int64(p.nulls), NaN: p.nan, Rows: int(p.rows)}
		return nil
	})
	return s, err
}

// MayContain returns false if the chunk's bloom filter rules out all the values, which must have the column's type. It
// returns true if there is no filter.
func (r *ChunkReader) MayContain(values []schema.Value) (may bool, err error) {
	if r.chunk.foreign != nil {
		return r.foreignMayContain(values)
	}
	if r.chunk.bloom.size == 0 {
		return true, nil
	}

	err = r.guard(func() error {
		bits, err := r.bloomBits()
		if err != nil {
			return err
		}
		filter := bloom.MakeSplitBlockFilter(bits)
		for _, v := range values {
			if filter.Check(bloomHash(batch.NewConst(v, 1), 0)) {
				may = true
				return nil
			}
		}
		return nil
	})
	return may, err
}

func (r *ChunkReader) bloomBits() ([]byte, error) {
	b := r.chunk.bloom
	if r.cached != nil {
		if cached := r.cached.bloom.Load(); cached != nil {
			r.bytesRead += int64(b.size)
			return *cached, nil
		}
	}
	if err := r.fetch(b.offset, b.size, b.checksum, "bloom filter"); err != nil {
		return nil, err
	}

	bits := r.raw[b.header:]
	if r.cached != nil {
		bits = cloneExact(bits)
		storeOnce(r.cached, &r.cached.bloom, &bits, int64(len(bits)))
	}
	return bits, nil
}

// fetch reads stored bytes into raw and verifies them.
func (r *ChunkReader) fetch(offset int64, size uint32, sum uint64, what string) error {
	r.raw = encoding.Resize(r.raw, int(size)+encoding.Padding)[:size]
	if err := readAt(r.file.r, r.raw, offset); err != nil {
		return err
	}
	r.bytesRead += int64(size)
	if xxh3.Hash(r.raw) != sum {
		return fmt.Errorf("the %s at offset %d does not match its checksum", what, offset)
	}
	return nil
}

// Dictionary returns the chunk's dictionary, or nil if it has none. The pointer is the same for the whole row group and
// stays valid after Reset.
func (r *ChunkReader) Dictionary() (*batch.Dictionary, error) {
	if r.dict != nil || r.chunk.encoding != encoding.Dictionary {
		return r.dict, nil
	}
	if counted := r.file.counted; counted != nil { // statistics must not depend on how many readers share a row group
		if _, again := counted.LoadOrStore(r.chunk, true); again {
			defer func(before int64) { r.bytesRead = before }(r.bytesRead)
		}
	}
	if r.cached != nil {
		if cached := r.cached.dict.Load(); cached != nil {
			r.dict, r.remap = cached.Dictionary, cached.remap
			r.bytesRead += int64(r.chunk.dict.size)
			return r.dict, nil
		}
	}

	err := r.guard(func() error {
		d := &r.chunk.dict
		if err := r.fetch(d.offset, d.size, d.checksum, "dictionary"); err != nil {
			return err
		}

		body, err := r.decompress(d)
		if err != nil {
			return err
		}

		v, err := r.dec.DecodeDictionary(r.typ, body, int(d.rows))
		if err != nil {
			return err
		}
		if v.Len > 0 {
			r.dict = &batch.Dictionary{Values: v}
		}
		return nil
	})
	if err == nil && r.cached != nil && r.dict != nil {
		r.dict, r.remap = r.cached.storeDictionary(r.dict)
	}
	return r.dict, err
}

// decompress returns the values of the page that raw holds.
func (r *ChunkReader) decompress(p *page) ([]byte, error) {
	stored := r.raw[p.header+p.levels:]
	if r.chunk.codec == compression.None {
		if len(stored) != int(p.raw) {
			return nil, fmt.Errorf("%d bytes of values, expected %d", len(stored), p.raw)
		}
		return stored, nil
	}
	if err := compression.CheckRatio(len(stored), int64(p.raw)); err != nil {
		return nil, err
	}

	r.body = encoding.Resize(r.body, int(p.raw)+encoding.Padding)
	out, err := r.chunk.codec.Decompress(r.body, stored, int(p.raw))
	return encoding.Reserve(out, encoding.Padding), err
}

// Page returns the rows of one page: a Const vector if all are equal, Dict if the page stores codes, otherwise Flat.
func (r *ChunkReader) Page(i int) (*batch.Vector, error) {
	if v := r.constantPage(i); v != nil {
		return v, nil
	}
	if r.cached != nil {
		if v := r.cached.pages[i].Load(); v != nil {
			return r.expandCached(v), r.countCachedRead(i, v)
		}
	}
	if err := r.loadPage(i); err != nil {
		return nil, err
	}
	if r.cached != nil {
		r.cached.storePage(i, &r.vec)
	}

	switch {
	case r.FlatCodes:
		return r.vec.Flatten(), nil
	case r.NoRuns:
		r.vec.Ends = nil
	}
	return &r.vec, nil
}

// countCachedRead counts a cache hit as bytes read, so that a query's statistics do not depend on earlier queries.
func (r *ChunkReader) countCachedRead(i int, v *batch.Vector) error {
	if i == r.counted {
		return nil
	}
	if r.chunk.foreign != nil {
		r.countForeignRead(i, v)
		return nil
	}
	if err := r.guard(r.loadDirectory); err != nil {
		return err
	}
	if _, err := r.Dictionary(); err != nil {
		return err
	}
	r.bytesRead += int64(r.pages[i].size)
	return nil
}

// loadPage decodes a page into vec and finds the runs in its codes.
func (r *ChunkReader) loadPage(i int) error {
	if _, err := r.Dictionary(); err != nil {
		return err
	}
	err := r.guard(func() error { return r.decodePage(i) })
	if err == nil && r.vec.Enc == batch.Dict && r.vec.Valid == nil && r.vec.Ends == nil {
		r.ends = runEnds(r.ends[:0], r.vec.Codes[:r.vec.Len])
		r.vec.Ends = r.ends
	}
	return err
}

// constantPage returns the page without I/O if statistics show that the chunk is constant, and nil otherwise.
func (r *ChunkReader) constantPage(i int) *batch.Vector {
	group := r.file.index.groups[r.group].rows
	if r.NoStatistics || r.FlatCodes || !r.chunk.isConstant(group) {
		return nil
	}
	n := int(min(int64(r.file.index.pageRows), group-int64(i)*int64(r.file.index.pageRows)))
	if r.chunk.Nulls == group {
		return batch.NewConst(schema.NullValue(r.typ), n)
	}
	return batch.NewConst(r.chunk.Min, n)
}

func (r *ChunkReader) decodePage(i int) error {
	if r.chunk.foreign != nil {
		return r.foreignPage(i)
	}
	if err := r.loadDirectory(); err != nil {
		return err
	}

	p := &r.pages[i]
	if err := r.fetch(p.offset, p.size, p.checksum, "page"); err != nil {
		return err
	}

	body, err := r.decompress(p)
	if err != nil {
		return err
	}
	if err := r.decodeLevels(p); err != nil {
		return err
	}

	present := int(p.rows - p.nulls)
	r.vec = batch.Vector{Type: r.typ, Len: int(p.rows)}
	if p.nulls > 0 {
		r.vec.Valid = r.valid
	}
	if r.chunk.encoding == encoding.Dictionary {
		return r.decodeCodes(body, present)
	}
	if err := r.dec.Decode(&r.vec, r.chunk.encoding, body, present); err != nil {
		return err
	}
	r.dec.Spread(&r.vec)
	return nil
}

// decodeLevels decodes validity into valid when the page has NULLs.
func (r *ChunkReader) decodeLevels(p *page) error {
	if p.nulls == 0 {
		return nil
	}
	valid, ones, err := encoding.DecodeLevels(r.valid, r.raw[p.header:p.header+p.levels], int(p.rows))
	if r.valid = valid; err == nil && ones != int(p.rows-p.nulls) {
		return fmt.Errorf("levels indicate %d values, but the page has %d", ones, p.rows-p.nulls)
	}
	return err
}

func (r *ChunkReader) decodeCodes(body []byte, present int) error {
	if r.dict == nil {
		r.vec = *batch.NewConst(schema.NullValue(r.typ), r.vec.Len)
		return nil
	}

	codes, single, err := r.dec.DecodeCodes(body, present)
	if err == nil {
		err = kernel.CheckCodes(codes, r.dict.Values.Len)
	}
	if err != nil {
		return err
	}
	if r.remap != nil {
		r.ends = runEnds(r.ends[:0], codes)
		dense := batch.Vector{Enc: batch.Dict, Len: len(codes), Codes: codes, Ends: r.ends}
		if ends := kernel.Recode(codes, r.remap, &dense); r.vec.Valid == nil {
			r.vec.Ends = ends
		}
	}
	if single && r.vec.Valid == nil {
		r.vec = *batch.NewConst(r.dict.Values.Value(int(codes[0])), r.vec.Len)
		return nil
	}

	r.vec.Enc, r.vec.Dict, r.vec.Codes = batch.Dict, r.dict, codes
	r.dec.SpreadCodes(&r.vec)
	return nil
}

// TakeBytesRead returns the stored bytes read since its last call.
func (r *ChunkReader) TakeBytesRead() int64 {
	n := r.bytesRead
	r.bytesRead = 0
	return n
}
