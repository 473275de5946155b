package catalog

import (
	"iter"
	"math/bits"
	"sync"

	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

// Summary aggregates a partition's segments that have live rows. It is cached and must not be modified.
type Summary struct {
	Partition []schema.Value
	Segments  int64
	Rows      int64          // live
	Stored    int64          // rows, live or not
	Bounds    []schema.Bound // cover all segments; only columns for which every segment has a bound
	Columns   []ColumnBytes  // upper bound on each column's stored size
	Other     int64          // bytes of segments without per-column sizes
}

// summaryCache caches summaries across queries. A summary is valid in every snapshot from its partition's last change
// to the next. The cache is not part of the replicated state.
type summaryCache struct {
	mu          sync.Mutex
	byPartition map[partitionKey]cachedSummary
}

type cachedSummary struct {
	changed uint64
	*Summary
}

// maxSummaries limits the cache, at about 1 KB per summary. maxRecords limits the decoded records that one pass
// memoizes for deliveries spanning several partitions.
const (
	maxSummaries = 1 << 17
	maxRecords   = 1 << 10
)

// add caches a summary. Eviction is random: on a repeated scan of more partitions than fit, LRU would never hit.
func (s *summaryCache) add(k partitionKey, x cachedSummary) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byPartition == nil {
		s.byPartition = map[partitionKey]cachedSummary{}
	}
	if _, known := s.byPartition[k]; !known && len(s.byPartition) >= maxSummaries {
		for other := range s.byPartition {
			delete(s.byPartition, other)
			break
		}
	}
	s.byPartition[k] = x
}

// Summaries returns a summary of each partition with live rows. filter prunes by first partition value, as in
// SegmentsWhere.
func (s *Snapshot) Summaries(table uint32, filter func(first []schema.Value) bool) iter.Seq[*Summary] {
	return func(yield func(*Summary) bool) {
		if _, ok := s.TableByID(table); !ok {
			return
		}
		sums := summarizer{snapshot: s, records: map[schema.ID]*Delivery{}}
		w := segmentWalk{view: s.resolver(), filter: func(c *GroupStats) bool { return filter(c.Partition) }}
		w.eachPartition(table, func(k partitionKey, p partition) bool {
			sum := sums.summary(k, p)
			return sum.Segments == 0 || yield(sum)
		})
	}
}

// summarizer computes the summaries of one pass over a table.
type summarizer struct {
	snapshot *Snapshot
	records  map[schema.ID]*Delivery
}

// summary returns a partition's summary, from the cache if possible.
func (s *summarizer) summary(k partitionKey, p partition) *Summary {
	cache := s.snapshot.state.summaries
	usable := cache != nil && p.changed <= s.snapshot.index
	if usable {
		cache.mu.Lock()
		sum, ok := cache.byPartition[k]
		cache.mu.Unlock()
		if ok && sum.changed == p.changed {
			return sum.Summary
		}
	}

	sum := s.compute(k, p)
	if usable {
		cache.add(k, cachedSummary{p.changed, sum})
	}
	return sum
}

// compute summarizes a partition. It unpacks only mixed groups, which may contain retired rows.
func (s *summarizer) compute(k partitionKey, p partition) *Summary {
	sum := &Summary{Partition: packed.PartitionValues(k.values, nil)}
	part := segmentWalk{view: s.snapshot.resolver()}
	part.filter = func(c *GroupStats) bool {
		if c.Segments == 0 || c.Mixed {
			return true
		}
		s.addGroup(sum, c)
		return false
	}
	part.yield = func(seg *schema.Segment) bool {
		s.addSegment(sum, seg)
		return true
	}
	part.visitPartition(k, p)
	return sum
}

// addGroup adds a fully live group as if it were one segment.
func (s *summarizer) addGroup(sum *Summary, c *GroupStats) {
	_, d := s.snapshot.state.mustGet(c.entry)
	s.memoize(d)
	part := schema.Part{Delivery: d.ID, Rows: c.Rows, Live: true}
	s.addSegment(sum, &schema.Segment{Rows: c.Rows, Bytes: c.Bytes, Bounds: c.Bounds, Parts: []schema.Part{part}})
	if c.Rows > 0 {
		sum.Segments += int64(c.Segments) - 1
	}
}

func (s *summarizer) addSegment(sum *Summary, seg *schema.Segment) {
	live := int64(0)
	for _, p := range seg.Parts {
		if p.Live {
			live += p.Rows
		}
	}

	if live == 0 {
		return
	}

	sum.Stored += seg.Rows
	if sum.Segments++; sum.Segments == 1 {
		sum.Bounds = append(sum.Bounds, seg.Bounds...)
	} else {
		sum.Bounds = packed.WidenBounds(sum.Bounds, seg)
	}

	sum.Rows += live
	for _, p := range seg.Parts {
		s.addBytes(sum, seg, p)
	}
}

// addBytes adds a delivery's column sizes in proportion to the part's rows.
func (s *summarizer) addBytes(sum *Summary, seg *schema.Segment, p schema.Part) {
	d, ok := s.records[p.Delivery]
	if !ok {
		if d, ok = s.snapshot.Delivery(p.Delivery); !ok {
			d = &Delivery{}
		}
		d.ID = p.Delivery
		s.memoize(d)
	}
	if len(d.ColumnBytes) == 0 || d.Rows <= 0 {
		sum.Other += prorate(seg.Bytes, p.Rows, max(seg.Rows, 1))
		return
	}

	for i, c := range d.ColumnBytes {
		n := prorate(c.Bytes, p.Rows, d.Rows)
		if i < len(sum.Columns) && sum.Columns[i].Column == c.Column {
			sum.Columns[i].Bytes += n
			continue
		}
		sum.addColumn(c.Column, n)
	}
}

func (s *summarizer) memoize(d *Delivery) {
	if len(s.records) >= maxRecords {
		clear(s.records)
	}
	s.records[d.ID] = d
}

func (x *Summary) addColumn(column uint32, n int64) {
	for i := range x.Columns {
		if x.Columns[i].Column == column {
			x.Columns[i].Bytes += n
			return
		}
	}
	x.Columns = append(x.Columns, ColumnBytes{Column: column, Bytes: n})
}

// prorate returns bytes*rows/total, rounded up. rows must not exceed total.
func prorate(bytes, rows, total int64) int64 {
	if bytes <= 0 || rows <= 0 {
		return 0
	}
	hi, lo := bits.Mul64(uint64(bytes), uint64(rows))
	lo, carry := bits.Add64(lo, uint64(total-1), 0)
	if hi += carry; hi >= uint64(total) {
		return bytes
	}
	q, _ := bits.Div64(hi, lo, uint64(total))
	return int64(min(q, 1<<63-1))
}
