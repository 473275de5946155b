package fragment

import (
	"math"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

func (c *codec) wireScan(n *Scan) {
	if c.w.Reading() {
		n.Table = &schema.Table{}
	} else {
		n = n.Listed()
	}

	c.wireTable(n.Table)
	for i := range wire.Slice(c.w, &n.Columns, 1, maxColumns) {
		wire.Uvarint(c.w, &n.Columns[i])
	}
	wire.Bounded(c.w, &n.Output, len(n.Columns))
	c.wireOptionalExpr(&n.Filter)

	c.wireSegments(&n.Segments)
	for i := range wire.Slice(c.w, &n.Ordinal, 1, math.MaxInt32) {
		wire.Varint(c.w, &n.Ordinal[i])
	}
	if c.w.Reading() && n.Ordinal != nil && len(n.Ordinal) != len(n.Segments) {
		c.w.Failf("ordinal count %d differs from segment count %d", len(n.Ordinal), len(n.Segments))
	}

	pre := &n.PreAggregation
	c.w.Bool(&pre.ByValue)
	c.w.Bool(&pre.Uncounted)
	for i := range wire.Slice(c.w, &pre.Totals, 1, maxColumns) {
		wire.Byte(c.w, &pre.Totals[i])
	}
}

func (c *codec) wireTable(t *schema.Table) {
	wire.Uvarint(c.w, &t.ID)
	c.w.String(&t.Name)
	wire.Uvarint(c.w, &t.Version)

	for i := range wire.Slice(c.w, &t.Columns, 5, schema.MaxColumns) {
		col := &t.Columns[i]
		wire.Uvarint(c.w, &col.ID)
		c.w.String(&col.Name)
		c.wireType(&col.Type)
	}
	for i := range wire.Slice(c.w, &t.PartitionBy, 3, schema.MaxPartitions) {
		by := &t.PartitionBy[i]
		wire.Byte(c.w, &by.Kind)
		wire.Uvarint(c.w, &by.Column)
		wire.Uvarint(c.w, &by.Buckets)
	}
	for i := range wire.Slice(c.w, &t.SortBy, 1, schema.MaxSortKeys) {
		wire.Uvarint(c.w, &t.SortBy[i])
	}

	c.w.String((*string)(&t.Codec))
	wire.Uvarint(c.w, &t.NextColumn)
	c.w.Bool(&t.Inferred)
}

// deliveryKey holds the fields that all segments of one delivery share.
type deliveryKey struct {
	id             schema.ID
	source, period string
}

func keyOf(p *schema.Part) deliveryKey { return deliveryKey{p.Delivery, p.Source, p.Period} }

// deliveryDict lists a scan's deliveries in order of first use. Segments refer to them by index, which keeps a typical
// segment at about 100 bytes.
type deliveryDict struct {
	keys  []deliveryKey
	index map[deliveryKey]int // used only for writing
}

func newDeliveryDict(segments []schema.Segment) *deliveryDict {
	d := &deliveryDict{index: map[deliveryKey]int{}}
	for i := range segments {
		for j := range segments[i].Parts {
			key := keyOf(&segments[i].Parts[j])
			if _, ok := d.index[key]; !ok {
				d.index[key] = len(d.keys)
				d.keys = append(d.keys, key)
			}
		}
	}
	return d
}

func (c *codec) wireSegments(p *[]schema.Segment) {
	dict := newDeliveryDict(*p)
	for i := range wire.Slice(c.w, &dict.keys, 18, math.MaxInt32) {
		key := &dict.keys[i]
		c.w.Raw(key.id[:])
		c.w.String(&key.source)
		c.w.String(&key.period)
	}
	for i := range wire.Slice(c.w, p, 58, math.MaxInt32) {
		c.wireSegment(&(*p)[i], dict)
	}
}

func (c *codec) wireSegment(s *schema.Segment, dict *deliveryDict) {
	if s.IsIndex {
		c.w.Failf("a file of this node's index cannot be read by another")
	}
	c.w.Raw(s.ID[:])
	wire.Uvarint(c.w, &s.Table)
	wire.List(c.w, &s.Parts, 3, math.MaxInt32, func(p *schema.Part) { c.wirePart(p, dict) })

	sameAsFirstPart := len(s.Parts) > 0 && s.Delivery == s.Parts[0].Delivery
	c.w.Flags(&sameAsFirstPart, &s.IsRollup)
	switch {
	case !sameAsFirstPart:
		c.w.Raw(s.Delivery[:])
	case len(s.Parts) == 0:
		c.w.Failf("a segment without parts refers to its first part")
	case c.w.Reading():
		s.Delivery = s.Parts[0].Delivery
	}

	c.wireSegmentStats(s)
	c.wireSegmentTail(s)
}

func (c *codec) wirePart(p *schema.Part, dict *deliveryDict) {
	i := dict.index[keyOf(p)]
	wire.Bounded(c.w, &i, len(dict.keys)-1)
	if c.w.Reading() && c.w.Err() == nil {
		key := dict.keys[i]
		p.Delivery, p.Source, p.Period = key.id, key.source, key.period
	}
	wire.Varint(c.w, &p.Rows)
	renamed := !p.Stored.IsZero()
	if c.w.Flags(&p.Live, &renamed); renamed {
		c.w.Raw(p.Stored[:])
	}
}

func (c *codec) wireSegmentStats(s *schema.Segment) {
	c.wireRow(&s.Partition)
	wire.Varint(c.w, &s.Rows)
	wire.Varint(c.w, &s.Bytes)
	c.w.Raw(s.SHA256[:])

	for i := range wire.Slice(c.w, &s.Bounds, 11, maxColumns) {
		b := &s.Bounds[i]
		wire.Uvarint(c.w, &b.Column)
		c.wireValue(&b.Min)
		c.wireValue(&b.Max)
		wire.Varint(c.w, &b.Nulls)
		c.w.Bool(&b.Exact)
	}
}

func (c *codec) wireSegmentTail(s *schema.Segment) {
	c.w.String(&s.Location)
	c.namesZone = c.namesZone || expr.IsNamedZone(s.Reading().Zone)
	wire.Uvarint(c.w, &s.Added)
	wire.Uvarint(c.w, &s.Removed)
}
