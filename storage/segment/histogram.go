package segment

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// Histogram lists the distinct values of a chunk and their row counts.
type Histogram struct {
	Values *batch.Vector // Flat, without NULLs; nil when every row is NULL
	Rows   []uint32      // count per value, possibly 0; nil if not counted, and then every value occurs
	Nulls  int64         // number of NULL rows, if counted

	FromPages bool // counting required the pages, now or before it was cached
}

// entryCounts holds the row count of each entry of a chunk's cached dictionary.
type entryCounts struct {
	rows      []uint32
	fromPages bool  // counted from the pages
	bytes     int64 // bytes read to get the counts
}

// histogramMinRows is the average number of rows per entry that justifies decoding pages to count them.
const histogramMinRows = 16

// Histogram returns the chunk's distinct values, or nil if reading its pages would be cheaper. If counted is false, it
// may omit the counts. The result is read-only and stays valid after Reset.
func (r *ChunkReader) Histogram(counted bool) (*Histogram, error) {
	rows := r.file.index.groups[r.group].rows
	if r.FlatCodes || rows > 1<<31 {
		return nil, nil
	}
	if v := r.constantPage(0); v != nil {
		if v.AllNull() {
			return &Histogram{Nulls: rows}, nil
		}
		return &Histogram{Values: batch.NewConst(r.chunk.Min, 1).Flatten(), Rows: []uint32{uint32(rows)}}, nil
	}

	var cached *entryCounts
	if r.cached != nil {
		cached = r.cached.counts.Load()
	}

	native := r.chunk.foreign == nil && r.chunk.encoding == encoding.Dictionary && r.chunk.Nulls >= 0
	if native && (r.chunk.counts.size > 0 || !counted || cached != nil) {
		return r.nativeHistogram(cached)
	}
	if cached == nil {
		var err error
		if cached, err = r.countPages(); cached == nil || err != nil {
			return nil, err
		}
		if r.cached != nil {
			storeOnce(r.cached, &r.cached.counts, cached, int64(4*len(cached.rows)))
		}
	} else {
		r.bytesRead += cached.bytes
	}
	return r.histogramOf(cached, rows)
}

// nativeHistogram builds a segment's histogram from its dictionary and any cached or stored counts.
func (r *ChunkReader) nativeHistogram(cached *entryCounts) (*Histogram, error) {
	d, err := r.Dictionary()
	if d == nil || err != nil {
		return nil, err
	}
	if cached != nil {
		r.bytesRead += cached.bytes
		return &Histogram{Values: d.Values, Rows: cached.rows, Nulls: r.chunk.Nulls, FromPages: cached.fromPages}, nil
	}

	h := &Histogram{Values: d.Values, Nulls: r.chunk.Nulls}
	if r.chunk.counts.size == 0 {
		return h, nil
	}

	err = r.guard(func() error {
		h.Rows, err = r.storedCounts()
		return err
	})
	if err != nil {
		return nil, err
	}
	if r.remap != nil {
		moved := make([]uint32, len(h.Rows))
		for k, n := range h.Rows {
			moved[r.remap[k]] = n
		}
		h.Rows = moved
	}

	if r.cached != nil {
		storeOnce(r.cached, &r.cached.counts, &entryCounts{rows: h.Rows, bytes: int64(r.chunk.counts.size)},
			int64(4*len(h.Rows)))
	}
	return h, nil
}

func (r *ChunkReader) histogramOf(cached *entryCounts, rows int64) (*Histogram, error) {
	var d *batch.Dictionary
	if r.chunk.foreign != nil {
		d = r.knownDictionary()
	} else {
		var err error
		if d, err = r.Dictionary(); err != nil {
			return nil, err
		}
	}
	if d == nil || d.Values.Len != len(cached.rows) {
		return nil, nil
	}

	h := &Histogram{Values: d.Values, Rows: cached.rows, Nulls: rows, FromPages: true}
	for _, n := range cached.rows {
		h.Nulls -= int64(n)
	}
	return h, nil
}

// knownDictionary returns the dictionary of a foreign chunk, which is available only after a page has been read.
func (r *ChunkReader) knownDictionary() *batch.Dictionary {
	if r.dict != nil {
		return r.dict
	}
	if r.cached != nil {
		if cached := r.cached.dict.Load(); cached != nil {
			return cached.Dictionary
		}
	}
	return nil
}

// isWorthCounting reports whether a segment's chunk has a dictionary with many rows for each entry.
func (r *ChunkReader) isWorthCounting() bool {
	return r.chunk.encoding == encoding.Dictionary &&
		int64(r.chunk.Entries)*histogramMinRows <= r.file.index.groups[r.group].rows
}

// countPages decodes the chunk and counts its codes. It returns nil if some page is not dictionary-encoded or the
// dictionary is too large to be worthwhile.
func (r *ChunkReader) countPages() (*entryCounts, error) {
	if r.chunk.foreign == nil && !r.isWorthCounting() {
		return nil, nil
	}
	if _, err := r.Dictionary(); err != nil { // its bytes are counted separately
		return nil, err
	}

	before := r.bytesRead
	var c codeCounter
	for i := range r.file.Pages(r.group) {
		v, err := r.Page(i)
		if err != nil {
			return nil, err
		}
		if !c.add(v) || int64(len(c.rows))*histogramMinRows > r.file.index.groups[r.group].rows {
			return nil, nil
		}
	}

	if c.dict == nil {
		return nil, nil
	}

	r.dict = c.dict
	c.finish()
	return &entryCounts{rows: c.rows, fromPages: true, bytes: r.bytesRead - before}, nil
}

// codeCounter counts the rows of each entry of one dictionary.
type codeCounter struct {
	dict     *batch.Dictionary
	rows     []uint32
	lanes    []uint32        // scratch for kernel.CountCodes
	constant []*batch.Vector // pages of one value before the dictionary was seen
}

// add counts a page and reports whether it could.
func (c *codeCounter) add(v *batch.Vector) bool {
	switch {
	case v.AllNull():
		return true
	case v.Enc == batch.Const && c.dict == nil:
		one := *v
		c.constant = append(c.constant, cloneVector(&one))
		return true
	case v.Enc == batch.Const:
		k := constantEntry(c.dict, v)
		if k >= 0 {
			c.rows[k] += uint32(v.Len)
		}
		return k >= 0
	case v.Enc != batch.Dict:
		return false
	case c.dict == nil:
		c.dict, c.rows = v.Dict, make([]uint32, v.Dict.Values.Len)
		for _, k := range c.constant {
			if !c.add(k) {
				return false
			}
		}
	}

	if c.dict != v.Dict {
		return false
	}
	c.lanes = kernel.CountCodes(c.rows, v.Codes[:v.Len], v.Valid, c.lanes)
	return true
}

func (c *codeCounter) finish() { kernel.AddLanes(c.rows, c.lanes) }

// constantEntry returns the code of a constant page's value, or -1 if v is not constant or not in the dictionary.
func constantEntry(d *batch.Dictionary, v *batch.Vector) int {
	if d == nil || v.Enc != batch.Const || v.Valid != nil {
		return -1
	}

	switch e := d.Values; e.Type.Class() {
	case schema.ClassInt64:
		return slices.Index(e.I[:e.Len], v.I[0])
	case schema.ClassInt128:
		return slices.Index(e.W[:e.Len], v.W[0])
	case schema.ClassFloat64:
		return slices.IndexFunc(e.F[:e.Len], func(x float64) bool { return x == v.F[0] || x != x && v.F[0] != v.F[0] })
	default:
		want := encoding.PayloadBytes(v, 0)
		for k := range e.Len {
			if bytes.Equal(encoding.PayloadBytes(e, k), want) {
				return k
			}
		}
	}
	return -1
}
