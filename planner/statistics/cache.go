package statistics

import (
	"context"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Files reads the statistics file that holds a segment's column sizes.
type Files interface {
	Stats(ctx context.Context, s *schema.Segment) (*segment.StatsFile, error)
	// OpenSegment is for attached files, whose footers have the sizes.
	OpenSegment(ctx context.Context, s *schema.Segment) (_ *segment.File, release func(), _ error)
}

// Cache caches column sizes and column statistics for planning. One statistics file covers all segments of a
// partition and delivery. Segments are immutable, so sizes never go stale.
type Cache struct {
	files    Files
	mu       sync.Mutex
	segments map[schema.ID]map[uint32]segmentColumn

	columns map[columnKey]cachedColumn
	probes  map[columnKey]probe
}

// NewCache returns an empty cache, or nil if files is nil.
func NewCache(files Files) *Cache {
	if files == nil {
		return nil
	}
	return &Cache{files: files, segments: map[schema.ID]map[uint32]segmentColumn{}}
}

// segmentColumn describes a column within one segment.
type segmentColumn struct {
	bytes     int64
	hasValues bool
	only      uint32 // textSum of its text, if it has just one; otherwise 0
}

func textSum(text string) uint32 { return uint32(xxh3.HashString(text)) | 1 }

// HoldsOnly reports whether a text is the only value of a column within a segment. c may be nil.
func (c *Cache) HoldsOnly(ctx context.Context, seg *schema.Segment, column uint32, text string) bool {
	if c == nil {
		return false
	}
	columns, _ := c.segmentColumns(ctx, seg)
	return columns[column].only == textSum(text)
}

// maxCachedStats bounds the cache to about 80 MB at 16 columns.
const maxCachedStats = 1 << 16

// SegmentBytes returns the compressed bytes of some columns of a segment, false when its statistics cannot be read.
func (c *Cache) SegmentBytes(ctx context.Context, seg *schema.Segment, columns []uint32) (int64, bool) {
	sizes, ok := c.segmentColumns(ctx, seg)
	total := int64(0)
	for _, id := range columns {
		total += sizes[id].bytes // 0 for a column that the segment does not store
	}
	return total, ok
}

// AttachedBytes is SegmentBytes for an attached file. The store caches its footer.
func (c *Cache) AttachedBytes(
	ctx context.Context, t *schema.Table, seg *schema.Segment, columns []uint32,
) (total int64, ok bool) {
	file, release, err := c.files.OpenSegment(ctx, seg)
	if err != nil {
		return 0, false
	}
	defer release()
	if file, err = file.Bind(t, seg); err != nil {
		return 0, false
	}

	for _, id := range columns {
		for group, column := 0, file.Column(id); column >= 0 && group < file.RowGroups(); group++ {
			total += file.Stats(group, column).Bytes
		}
	}
	return total, true
}

func (c *Cache) segmentColumns(ctx context.Context, seg *schema.Segment) (map[uint32]segmentColumn, bool) {
	c.mu.Lock()
	sizes, ok := c.segments[seg.ID]
	c.mu.Unlock()
	if ok {
		return sizes, true
	}

	file, err := c.files.Stats(ctx, seg)
	if err != nil {
		return nil, false
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.segments) > maxCachedStats {
		clear(c.segments)
	}

	for i := range file.Segments {
		s := &file.Segments[i]
		columns := make(map[uint32]segmentColumn, len(s.Columns)+1)
		rest := s.Bytes
		for k := range s.Columns {
			stats := &s.Columns[k]
			column := segmentColumn{bytes: stats.Bytes, hasValues: stats.Nulls < s.Rows}
			if stats.Min.S != "" && stats.Min.S == stats.Max.S {
				column.only = textSum(stats.Min.S)
			}
			columns[stats.Column] = column
			rest -= stats.Bytes
		}
		// A merged segment stores each row's delivery, without statistics. The rest of the file bounds its size.
		columns[schema.VirtualDeliveryID] = segmentColumn{bytes: max(rest, 0)}
		c.segments[s.ID] = columns
	}
	sizes, ok = c.segments[seg.ID]
	return sizes, ok
}

// columnKey names a column of a table.
type columnKey struct{ table, column uint32 }

// cachedColumn is a column's statistics and the table's row count when they were sampled.
type cachedColumn struct {
	physical.ColumnStats
	rows int64
}

// maxSampledSegments bounds the segments whose statistics are read for one column.
const maxSampledSegments = 32

// ColumnStats returns a column's statistics. They are resampled once the table has grown or shrunk by a quarter.
func (c *Cache) ColumnStats(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, id uint32,
) (physical.ColumnStats, bool) {
	rows := snap.Totals(t.ID).Rows
	key := columnKey{t.ID, id}
	c.mu.Lock()
	known, ok := c.columns[key]
	c.mu.Unlock()
	if !ok || 4*known.rows < 3*rows || 3*known.rows > 4*rows {
		known = cachedColumn{c.sampleColumn(ctx, snap, t, id, rows), rows}
		c.mu.Lock()
		if c.columns == nil || len(c.columns) > maxCachedStats {
			c.columns = map[columnKey]cachedColumn{}
		}
		c.columns[key] = known
		c.mu.Unlock()
	}
	return known.ColumnStats, known.Distinct > 0
}

// sampleColumn merges the statistics of the first segments. If most sampled values are distinct, the count is
// extrapolated to the whole table.
func (c *Cache) sampleColumn(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, id uint32, rows int64,
) physical.ColumnStats {
	var sketch segment.Sketch
	var out physical.ColumnStats
	seen, nulls, read := int64(0), int64(0), 0
	for seg := range snap.SegmentsWhere(t.ID, func(*catalog.GroupStats) bool { return true }) {
		if read++; read > maxSampledSegments {
			break
		}

		file, err := c.files.Stats(ctx, seg)
		if err != nil {
			return physical.ColumnStats{}
		}

		for i := range file.Segments {
			if file.Segments[i].ID != seg.ID {
				continue
			}
			for k := range file.Segments[i].Columns {
				if s := &file.Segments[i].Columns[k]; s.Column == id {
					sketch.Merge(s.Distinct)
					extendBounds(&out, s)
					nulls += s.Nulls
				}
			}
		}
		seen += seg.Rows
	}

	out.Nulls = float64(nulls) / float64(max(seen, 1))
	if out.Distinct = sketch.Estimate(); seen > 0 && 2*out.Distinct > seen {
		out.Distinct = int64(float64(out.Distinct) * float64(max(rows, seen)) / float64(seen))
	}
	return out
}

func extendBounds(out *physical.ColumnStats, s *segment.ColumnStats) {
	if s.Min.Null || s.Max.Null {
		return
	}
	if !out.Known || s.Min.Compare(out.Min) < 0 {
		out.Min = s.Min
	}
	if !out.Known || s.Max.Compare(out.Max) > 0 {
		out.Max = s.Max
	}
	out.Known = true
}
