package physical

import (
	"math/bits"
	"slices"

	"github.com/assaydb/assay/planner/logical"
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

// maxFooterLookups is the bound for attached files, of which each lookup may be a request.
const maxFooterLookups = 256

// estimateBytes estimates the compressed size of some columns in some segments. With ExactBytes it is never too low.
//
// The catalog has exact column sizes for whole deliveries, and the statistics files have them per segment. The
// segments to which neither applies are left to their entry's cost.
func (b *builder) estimateBytes(columns []uint32, list []candidate) (total int64) {
	if b.index != nil {
		total = b.indexBytes(columns, func(file *schema.Segment) bool {
			return slices.ContainsFunc(list, func(c candidate) bool { return c.Segment == file })
		})
		list = slices.DeleteFunc(slices.Clone(list), func(c candidate) bool { return c.IsIndex })
	}
	costs := entryCosts{b: b, columns: columns, byEntry: make(map[schema.ID]*entryCost, len(list))}
	for _, seg := range list {
		costs.of(seg.Delivery).wanted += seg.Rows
	}

	lookups := 0
	for _, seg := range list {
		c, limit := costs.of(seg.Delivery), b.opts.maxLookups()
		if seg.Location != "" {
			limit = maxFooterLookups
		}
		if b.opts.SegmentBytes != nil && lookups < limit && !c.isWholeDelivery() {
			lookups++
			if n, ok := b.opts.SegmentBytes(seg.Segment, storedColumns(seg.Segment, columns)); ok {
				total += n
				continue
			}
		}
		c.add(seg.Rows, seg.Bytes)
	}
	return total + costs.total()
}

// boundBytesIn returns an upper bound on what a scan reads of some groups, without unpacking a segment.
func (b *builder) boundBytesIn(n *logical.Scan, columns []uint32, wanted func(*catalog.GroupStats) bool) int64 {
	costs := entryCosts{b: b, columns: columns, byEntry: map[schema.ID]*entryCost{}}
	mayMatch := b.coarseFilter(n, scanPredicate(n))
	visit := func(g *catalog.GroupStats) (descend bool) {
		matches := mayMatch(g)
		if matches && g.Segments > 0 && wanted(g) {
			costs.of(g.Owner()).add(g.Rows, g.Bytes)
		}
		return matches && g.Segments == 0
	}
	b.segmentsWhere(n, visit)(nil) // no group is accepted, so nothing is yielded
	return costs.total() + b.indexBytes(columns, func(*schema.Segment) bool { return true })
}

// storedColumns returns what a scan reads from a segment. In a merged one it reads each row's delivery: once to skip
// retired rows, and once for each virtual column that follows from it.
func storedColumns(seg *schema.Segment, columns []uint32) (stored []uint32) {
	for _, id := range columns {
		switch {
		case !followsDelivery(id):
			stored = append(stored, id)
		case len(seg.Parts) > 1:
			stored = append(stored, schema.VirtualDeliveryID)
		}
	}
	if seg.LiveRows() < seg.Rows {
		stored = append(stored, schema.VirtualDeliveryID)
	}
	return stored
}

// entryCosts sums what a scan reads of each delivery and compaction.
type entryCosts struct {
	b       *builder
	columns []uint32
	byEntry map[schema.ID]*entryCost
}

type entryCost struct {
	merged       bool
	rows         int64 // 0 if the catalog has no column sizes
	columnBytes  int64 // of the columns to read
	otherBytes   int64 // of a compaction's files beyond its columns, which bound the stored _delivery
	wanted       int64 // rows in the segments to read
	unknownRows  int64 // in those of them whose column sizes were not looked up
	unknownBytes int64
}

func (c *entryCost) isWholeDelivery() bool { return !c.merged && c.rows > 0 && c.wanted == c.rows }

func (c *entryCost) add(rows, bytes int64) {
	c.unknownRows += rows
	c.unknownBytes += bytes
}

func (e entryCosts) of(entry schema.ID) *entryCost {
	if c, ok := e.byEntry[entry]; ok {
		return c
	}

	c := &entryCost{}
	e.byEntry[entry] = c
	d, found := e.b.snap.StoredRecord(entry)
	if !found || len(d.ColumnBytes) == 0 {
		return c
	}
	c.merged, c.rows, c.otherBytes = d.Compaction, d.Rows, d.Bytes
	for _, k := range d.ColumnBytes {
		if k.Column < schema.VirtualSourceID {
			c.otherBytes -= k.Bytes
		}
		if k.Column < schema.VirtualSourceID && slices.Contains(e.columns, k.Column) {
			c.columnBytes += k.Bytes
		}
	}
	return c
}

// total prorates each entry by rows. With ExactBytes it assumes the worst instead: that the segments to read hold as
// much of the columns as fits into them.
func (e entryCosts) total() (total int64) {
	deliveryReads := int64(1) // see storedColumns
	for _, id := range e.columns {
		if followsDelivery(id) {
			deliveryReads++
		}
	}

	for _, c := range e.byEntry {
		share := func(bytes int64) int64 { return mulDiv(bytes, c.unknownRows, c.rows) }
		if e.b.opts.ExactBytes {
			share = func(bytes int64) int64 { return min(max(bytes, 0), c.unknownBytes) }
		}
		switch {
		case c.rows <= 0:
			total += c.unknownBytes
		case c.merged:
			total += share(c.columnBytes) + deliveryReads*share(c.otherBytes)
		default:
			total += share(c.columnBytes)
		}
	}
	return total
}

func followsDelivery(column uint32) bool {
	return column == schema.VirtualSourceID || column == schema.VirtualPeriodID || column == schema.VirtualDeliveryID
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
