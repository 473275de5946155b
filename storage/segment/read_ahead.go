package segment

import (
	"context"
	"sync"

	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/segment/encoding"
)

const (
	// smallForeignChunk is the size up to which a foreign chunk is read for one page, whose place is unknown.
	smallForeignChunk = 2 << 20
	// foreignBloomBytes covers the usual bloom filter of a foreign chunk. Its size is known only from its header.
	foreignBloomBytes = 32 << 10
)

// ReadAhead is a view of a File whose reads can be started early. It is safe for concurrent use.
type ReadAhead struct {
	File
	reader   prefetch.Reader
	isRemote bool
}

// ReadAhead returns a view for one piece of work, which ends with Stop or with ctx.
func (f *File) ReadAhead(ctx context.Context) *ReadAhead {
	a := &ReadAhead{File: *f, reader: prefetch.New(ctx, f.r), isRemote: f.IsRemote()}
	a.r, a.counted = a.reader, new(sync.Map)
	return a
}

// Window returns how many stored bytes are worth requesting ahead.
func (a *ReadAhead) Window() int64 { return a.reader.Window() }

// Stop frees what was prefetched.
func (a *ReadAhead) Stop() { a.reader.Stop() }

// StartPages starts to read pages [from, to) of some columns of a row group, except for columns whose page from is
// known without reading. It reports whether there were any others.
func (a *ReadAhead) StartPages(group int, columns []int, from, to int) bool {
	var ranges []prefetch.Range
	for _, column := range columns {
		g := &a.index.groups[group]
		c, cached := g.chunks[column], a.pageCache.peek(a.index.segment, chunkKey{int32(group), int32(column)})
		switch {
		case c.isConstant(g.rows) || cached.holds(from):
		case c.foreign != nil && (to-from > 1 || c.Bytes <= smallForeignChunk):
			ranges = append(ranges, c.foreign.IndexRanges()...)
			ranges = append(ranges, prefetch.Range{Offset: c.Offset, Bytes: c.Bytes})
		case c.foreign == nil:
			ranges = a.appendPageRanges(ranges, group, column, from, to)
		}
	}
	if len(ranges) > 0 {
		a.reader.Start(ranges)
	}
	return len(ranges) > 0
}

func (a *ReadAhead) appendPageRanges(ranges []prefetch.Range, group, column, from, to int) []prefetch.Range {
	g := &a.index.groups[group]
	c := g.chunks[column]
	if to-from == a.Pages(group) {
		return append(ranges, prefetch.Range{Offset: c.Offset, Bytes: c.Bytes})
	}

	_ = guard(a.location(group, column), func() error { // the read itself reports a damaged directory
		pages, err := c.decodePages(nil, a.index.columns[column].Type, g.rows, a.index.pageRows)
		if err == nil {
			first, last := pages[from].offset, &pages[to-1]
			ranges = append(ranges, prefetch.Range{Offset: c.dict.offset, Bytes: int64(c.dict.size)},
				prefetch.Range{Offset: first, Bytes: last.offset + int64(last.size) - first})
		}
		return err
	})
	return ranges
}

// StartBloomFilters starts to read the bloom filters of a column in some row groups.
func (a *ReadAhead) StartBloomFilters(groups []int, column int) {
	var ranges []prefetch.Range
	for _, group := range groups {
		switch c := a.index.groups[group].chunks[column]; {
		case c.foreign != nil && c.foreign.BloomOffset > 0:
			at := c.foreign.BloomOffset
			ranges = append(ranges, prefetch.Range{Offset: at, Bytes: min(foreignBloomBytes, a.size-at)})
		case c.bloom.size > 0:
			cached := a.pageCache.peek(a.index.segment, chunkKey{int32(group), int32(column)})
			if cached == nil || cached.bloom.Load() == nil {
				ranges = append(ranges, prefetch.Range{Offset: c.bloom.offset, Bytes: int64(c.bloom.size)})
			}
		}
	}
	if len(ranges) > 1 || a.isRemote {
		a.reader.Start(ranges)
	}
}

// Holds reports whether Page, or else Numbered, knows a page of the current chunk without reading the file.
func (r *ChunkReader) Holds(page int, numbered bool) bool {
	if r.cached != nil && (r.cached.pages[page].Load() != nil || numbered && r.cached.holds(page)) {
		return true
	}
	return !r.FlatCodes && r.chunk.isConstant(r.file.index.groups[r.group].rows)
}

// HoldsHistogram reports whether Histogram can do without the chunk's pages.
func (r *ChunkReader) HoldsHistogram(counted bool) bool {
	if r.cached != nil && r.cached.counts.Load() != nil {
		return true
	}
	return r.chunk.foreign == nil && (!counted || r.chunk.counts.size > 0 || !r.isWorthCounting())
}

// Start starts to read ranges that ChunkReaders of a segment have listed.
func (a *ReadAhead) Start(ranges []prefetch.Range) { a.reader.Start(ranges) }

// Uncounted returns a view of the same bytes whose readers leave the statistics of the others alone.
func (a *ReadAhead) Uncounted() *ReadAhead {
	view := *a
	view.r, view.counted = prefetch.Uncounted(a.reader), nil
	return &view
}

// AppendPageRanges appends what decoding a page would read. The file must not be foreign.
func (r *ChunkReader) AppendPageRanges(ranges []prefetch.Range, page int, numbered bool) []prefetch.Range {
	if r.Holds(page, numbered) || r.guard(r.loadDirectory) != nil { // the read itself reports a damaged directory
		return ranges
	}
	p := &r.pages[page]
	return append(r.appendDictionaryRange(ranges), prefetch.Range{Offset: p.offset, Bytes: int64(p.size)})
}

func (r *ChunkReader) appendDictionaryRange(ranges []prefetch.Range) []prefetch.Range {
	if r.chunk.dict.size == 0 || r.knownDictionary() != nil {
		return ranges
	}
	return append(ranges, prefetch.Range{Offset: r.chunk.dict.offset, Bytes: int64(r.chunk.dict.size)})
}

// HistogramRanges returns what Histogram would read, or false if it would decline. The file must not be foreign.
func (r *ChunkReader) HistogramRanges(counted bool) ([]prefetch.Range, bool) {
	switch c := r.chunk; {
	case c.isConstant(r.file.index.groups[r.group].rows), r.cached != nil && r.cached.counts.Load() != nil:
		return nil, true
	case c.counts.size > 0:
		return r.appendDictionaryRange([]prefetch.Range{{Offset: c.counts.offset, Bytes: int64(c.counts.size)}}), true
	case c.encoding == encoding.Dictionary && !counted:
		return r.appendDictionaryRange(nil), true
	case !r.isWorthCounting():
		return nil, false
	}

	var ranges []prefetch.Range
	for page := range r.file.Pages(r.group) {
		ranges = r.AppendPageRanges(ranges, page, false)
	}
	return ranges, true
}
