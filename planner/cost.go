package planner

import (
	"context"
	"sync"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Statistics reads the statistics file that holds a segment's column sizes.
type Statistics interface {
	Stats(ctx context.Context, s *schema.Segment) (*segment.StatsFile, error)
}

// statsCache caches column sizes and column statistics for planning. One statistics file covers all segments of a partition and delivery. Segments are immutable, so sizes never go stale.
type statsCache struct {
	files    Statistics
	mu       sync.Mutex
	segments map[schema.ID]map[uint32]int64

	columns map[columnKey]cachedColumn
}

// maxCachedStats bounds the cache to about 60 MB at 16 columns.
const maxCachedStats = 1 << 16

// segmentBytes returns the compressed bytes of some columns of a segment, false when its statistics cannot be read.
func (c *statsCache) segmentBytes(ctx context.Context, seg *schema.Segment, columns []uint32) (int64, bool) {
	sizes, ok := c.columnSizes(ctx, seg)
	total := int64(0)
	for _, id := range columns {
		total += sizes[id] // 0 for a virtual column or one added after the segment
	}
	return total, ok
}

func (c *statsCache) columnSizes(ctx context.Context, seg *schema.Segment) (map[uint32]int64, bool) {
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
		bytes := make(map[uint32]int64, len(s.Columns))
		for k := range s.Columns {
			bytes[s.Columns[k].Column] = s.Columns[k].Bytes
		}
		c.segments[s.ID] = bytes
	}
	sizes, ok = c.segments[seg.ID]
	return sizes, ok
}
