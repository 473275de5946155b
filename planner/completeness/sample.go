package completeness

import (
	"iter"
	"sync"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/schema"
)

// The size of the sample from which roles follow.
const (
	sampledSegments = 24
	sampledSlots    = 4
)

// maxSamples bounds the tables in a SampleCache.
const maxSamples = 64

// SampleCache keeps each table's sample of segments while the table is unchanged. The zero value is ready for
// concurrent use.
type SampleCache struct {
	mu     sync.Mutex
	tables map[uint32]cachedSample
}

type cachedSample struct {
	version  sampleVersion
	segments []schema.Segment
}

type sampleVersion struct {
	epoch, changed, patched uint64
	definition              uint32
	attendance              *sources.Attendance
}

// Clear forgets all samples. Their bounds may come from erased rows.
func (c *SampleCache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables = nil
}

// get returns segments that must not be modified. c may be nil.
func (c *SampleCache) get(snap *catalog.Snapshot, t *schema.Table, a *sources.Attendance) []schema.Segment {
	if c == nil {
		return sampleSegments(snap, t.ID, a)
	}
	version := sampleVersion{snap.Epoch(), snap.TableChanged(t.ID), snap.PatchedAt(t.ID), t.Version, a}
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.tables[t.ID]; known.version == version {
		return known.segments
	}

	if c.tables == nil || len(c.tables) == maxSamples {
		c.tables = map[uint32]cachedSample{}
	}
	c.tables[t.ID] = cachedSample{version, sampleSegments(snap, t.ID, a)}
	return c.tables[t.ID].segments
}

// sampleSegments returns a table's first segments, which may hold only stray dates, and those of some recent slots.
func sampleSegments(snap *catalog.Snapshot, table uint32, a *sources.Attendance) (sample []schema.Segment) {
	take := func(segments iter.Seq[*schema.Segment], limit int) {
		for seg := range segments {
			if len(sample) >= limit {
				return
			}
			sample = append(sample, *seg)
			sample[len(sample)-1].Summarize() // a segment may have a part for each of 2,000 hospitals
		}
	}
	take(snap.Segments(table), sampledSegments)

	left := sampledSlots
	for p := len(a.Periods) - 1; p >= 0 && left > 0; p-- {
		for s := 0; s < len(a.Sources) && left > 0; s++ {
			if a.Row(s)[p] != sources.Loaded {
				continue
			}
			left--
			for _, d := range snap.Slot(table, a.Sources[s], a.Periods[p].Name) {
				take(snap.SegmentsOf(d.ID), 2*sampledSegments)
			}
		}
	}
	return sample
}
