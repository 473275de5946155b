package segment

import (
	"io"

	"github.com/parquet-go/parquet-go/bloom"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/foreign"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// foreignSource implements foreign.Source with a ChunkReader's file and cache entry.
type foreignSource struct{ r *ChunkReader }

func (s foreignSource) ReadFull(p []byte, offset int64) error { return readAt(s.r.file.r, p, offset) }

func (s foreignSource) CachedDictionary(entries int) (*batch.Dictionary, []int32) {
	if s.r.cached == nil {
		return nil, nil
	}
	d := s.r.cached.dict.Load()
	if d == nil || d.Values.Len != entries {
		return nil, nil
	}
	return d.Dictionary, d.remap
}

func (s foreignSource) ShareDictionary(d *batch.Dictionary) (*batch.Dictionary, []int32) {
	if s.r.cached == nil {
		return d, nil
	}
	return s.r.cached.storeDictionary(d)
}

// RetainedBytes returns the memory that the reader of a foreign chunk retains between pages.
func (r *ChunkReader) RetainedBytes() int64 {
	if r.foreign == nil {
		return 0
	}
	return r.foreign.MemBytes()
}

// foreignReader returns a reader for the current chunk, which must be foreign.
func (r *ChunkReader) foreignReader() *foreign.Reader {
	if r.foreign == nil {
		r.foreign = &foreign.Reader{}
	}
	if !r.prepared {
		r.foreign.Reset(foreignSource{r}, r.chunk.foreign)
		r.prepared = true
	}
	return r.foreign
}

// foreignPage decodes the rows of page i into r.vec. Pages are logical here: every column is presented in pages of
// File.PageRows rows, however it is stored.
func (r *ChunkReader) foreignPage(i int) error {
	first := int64(i) * int64(r.file.index.pageRows)
	n := int(min(int64(r.file.index.pageRows), r.file.index.groups[r.group].rows-first))
	if r.chunk.foreign.Column == nil { // a partition value from the path; see Bind
		r.vec = *batch.NewConst(r.chunk.Min, n)
		return nil
	}

	v, err := r.foreignReader().Read(first, n, !r.FlatCodes)
	if err != nil {
		return err
	}
	r.countForeignRead(i, v)
	r.vec = *v
	return nil
}

// countForeignRead counts a page as a proportional part of the chunk. Stored pages have other boundaries, and several
// readers may fetch the same one, which a budget cannot foresee.
func (r *ChunkReader) countForeignRead(i int, v *batch.Vector) {
	if v.Dict != nil {
		r.dict = v.Dict
	}
	if i != r.counted {
		r.bytesRead += r.chunk.Bytes * int64(v.Len) / max(r.chunk.foreign.Rows, 1)
	}
	r.counted = i
}

// foreignPageStats returns a page's bounds from the file's column index, or else the bounds of the whole chunk.
func (r *ChunkReader) foreignPageStats(page int) (s PageStats, err error) {
	first := int64(page) * int64(r.file.index.pageRows)
	rows := min(int64(r.file.index.pageRows), r.file.index.groups[r.group].rows-first)
	c := &r.chunk.ChunkStats
	s = PageStats{Min: c.Min, Max: c.Max, Nulls: c.Nulls, NaN: c.NaN, Rows: int(rows)}
	switch {
	case c.Nulls == 0:
	case c.Nulls == r.file.index.groups[r.group].rows:
		s.Nulls = rows
	case rows > 1:
		s.Nulls = 1 // the count is unknown; 1 means "some, but not all"
	default:
		s.NaN = true
	}

	fc := r.chunk.foreign
	if fc.ColumnIndexBytes == 0 || fc.Column == nil || c.NaN || rows == r.file.index.groups[r.group].rows {
		return s, nil // page bounds are no more reliable than the chunk's
	}

	err = r.guard(func() error {
		lo, hi, nulls, ok := r.foreignReader().RangeBounds(first, first+rows)
		switch {
		case !ok:
		case lo.Null:
			s = PageStats{Min: lo, Max: hi, Nulls: rows, Rows: s.Rows}
		case !nulls:
			s = PageStats{Min: lo, Max: hi, Rows: s.Rows}
		case rows > 1:
			s = PageStats{Min: lo, Max: hi, Nulls: 1, Rows: s.Rows}
		}
		return nil
	})
	return s, err
}

// foreignMayContain probes the file's bloom filter, if it is compatible with bloomHash.
func (r *ChunkReader) foreignMayContain(values []schema.Value) (bool, error) {
	fc := r.chunk.foreign
	if fc.BloomOffset <= 0 || !fc.Column.BloomCompatible() {
		return true, nil
	}

	may := true
	err := r.guard(func() error {
		head := make([]byte, min(64, r.file.size-fc.BloomOffset))
		if err := readAt(r.file.r, head, fc.BloomOffset); err != nil {
			return err
		}

		bits, size, err := parquetmeta.DecodeBloomHeader(head)
		if err != nil || bits <= 0 || bits%bloom.BlockSize != 0 ||
			int64(bits) > r.file.size-fc.BloomOffset-int64(size) {
			return nil //nolint:nilerr // a filter that cannot be read rules nothing out
		}

		may = false
		section := io.NewSectionReader(r.file.r, fc.BloomOffset+int64(size), int64(bits))
		for _, v := range values {
			found, err := bloom.CheckSplitBlock(section, int64(bits), bloomHash(batch.NewConst(v, 1), 0))
			if may = may || found || err != nil; may {
				return err
			}
		}
		return nil
	})
	return may, err
}
