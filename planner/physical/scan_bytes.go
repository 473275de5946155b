package physical

import (
	"math/bits"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// maxLookups bounds how many segments one estimate may look up in statistics files.
func (o *Options) maxLookups() int {
	if o.ExactBytes {
		return 32_768
	}
	return 1024
}

// estimateBytes estimates the compressed size of some columns in some segments.
//
// The catalog has exact column sizes for whole deliveries, and the statistics files have them per segment. If neither
// applies, a delivery's size is prorated by rows. A delivery without column sizes counts all its bytes.
func (b *builder) estimateBytes(columns []uint32, list []candidate) int64 {
	costs := map[schema.ID]*deliveryCost{}
	for _, seg := range list {
		for _, p := range seg.Parts {
			c, ok := costs[p.Delivery]
			if !ok {
				d, found := b.snap.Delivery(p.Delivery)
				c = newDeliveryCost(d, found, columns)
				costs[p.Delivery] = c
			}
			if p.Delivery == seg.Delivery || b.opts.SegmentBytes == nil { // compaction changes the sizes
				c.wanted += p.Rows
			}
		}
	}

	total, lookups := int64(0), 0
	for _, seg := range list {
		if b.opts.SegmentBytes != nil && lookups < b.opts.maxLookups() && !everyPartWhole(costs, seg) {
			lookups++
			if n, ok := b.opts.SegmentBytes(seg.Segment, storedColumns(seg.Segment, columns)); ok {
				total += n
				continue
			}
		}
		for _, p := range seg.Parts {
			total += costs[p.Delivery].partBytes(seg.Segment, p)
		}
	}
	return total
}

// storedColumns returns what a scan reads from a segment. In a merged one it reads each row's delivery: once to skip
// retired rows, and once for each virtual column that follows from it.
func storedColumns(seg *schema.Segment, columns []uint32) (stored []uint32) {
	for _, id := range columns {
		switch {
		case id != schema.VirtualSourceID && id != schema.VirtualPeriodID && id != schema.VirtualDeliveryID:
			stored = append(stored, id)
		case len(seg.Parts) > 1:
			stored = append(stored, schema.VirtualDeliveryID)
		}
	}
	if liveRows(seg) < seg.Rows {
		stored = append(stored, schema.VirtualDeliveryID)
	}
	return stored
}

func everyPartWhole(costs map[schema.ID]*deliveryCost, seg candidate) bool {
	for _, p := range seg.Parts {
		if !costs[p.Delivery].whole() {
			return false
		}
	}
	return true
}

// deliveryCost is the size of some columns of a whole delivery.
type deliveryCost struct {
	known       bool
	bytes, rows int64
	wanted      int64 // its rows in the segments to read
	counted     bool  // already added to the estimate in full
}

func (c *deliveryCost) whole() bool { return c.known && c.wanted == c.rows }

func newDeliveryCost(d *catalog.Delivery, found bool, columns []uint32) *deliveryCost {
	if !found || len(d.ColumnBytes) == 0 || d.Rows <= 0 {
		return &deliveryCost{}
	}
	c := &deliveryCost{known: true, rows: d.Rows}
	for _, k := range d.ColumnBytes {
		if slices.Contains(columns, k.Column) {
			c.bytes += k.Bytes
		}
	}
	return c
}

func (c *deliveryCost) partBytes(seg *schema.Segment, p schema.Part) int64 {
	if !c.known {
		return mulDiv(seg.Bytes, p.Rows, max(seg.Rows, 1))
	}
	if !c.whole() {
		return mulDiv(c.bytes, p.Rows, c.rows)
	}
	if c.counted {
		return 0
	}
	c.counted = true
	return c.bytes
}

// mulDiv returns a*b/c rounded up. It uses a 128-bit product and saturates at MaxInt64.
func mulDiv(a, b, c int64) int64 {
	if a <= 0 || b <= 0 {
		return 0
	}
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	lo, carry := bits.Add64(lo, uint64(c-1), 0)
	hi += carry
	if hi >= uint64(c) {
		return 1<<63 - 1
	}
	q, _ := bits.Div64(hi, lo, uint64(c))
	return int64(min(q, 1<<63-1))
}
