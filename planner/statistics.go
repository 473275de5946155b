package planner

import (
	"context"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// columnKey names a column of a table.
type columnKey struct{ table, column uint32 }

// cachedColumn is a column's statistics and the table's row count when they were sampled.
type cachedColumn struct {
	physical.ColumnStats
	rows int64
}

// maxSampledSegments bounds the segments whose statistics are read for one column.
const maxSampledSegments = 32

// columnStats returns a column's statistics. They are resampled once the table has grown or shrunk by a quarter.
func (c *statsCache) columnStats(ctx context.Context, snap *catalog.Snapshot, t *schema.Table, id uint32) (physical.ColumnStats, bool) {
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

// sampleColumn merges the statistics of the first segments. If most sampled values are distinct, the count is extrapolated to the whole table.
func (c *statsCache) sampleColumn(ctx context.Context, snap *catalog.Snapshot, t *schema.Table, id uint32, rows int64) physical.ColumnStats {
	var sketch segment.Sketch
	var out physical.ColumnStats
	seen, read := int64(0), 0
	for seg := range snap.SegmentsWhere(t.ID, func(*catalog.Coarse) bool { return true }) {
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
				}
			}
		}
		seen += seg.Rows
	}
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
