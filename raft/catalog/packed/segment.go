package packed

import (
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

const (
	segmentPrefixBytes = 16 + 32 + 1 // ID, digest, flags
	minSegmentBytes    = segmentPrefixBytes + 4
	minPartBytes       = 16 + 4
)

// WireSegments codes the segments of a command. A segment's origin (table, delivery, live interval) is omitted in the
// usual case that it is new and belongs to the given table and delivery.
func WireSegments(w *wire.Codec, segments *[]schema.Segment, table uint32, delivery schema.ID) {
	implied := func(s *schema.Segment) bool {
		return s.Table == table && s.Delivery == delivery && s.Added == 0 && s.Removed == 0
	}

	for i := range wire.Slice(w, segments, minSegmentBytes, wire.NoLimit) {
		s := &(*segments)[i]
		if w.Reading() {
			s.Table, s.Delivery = table, delivery
		}

		WireValues(w, &s.Partition)
		if hasOrigin := wireSegment(w, s, !implied(s)); hasOrigin && implied(s) {
			w.Failf("segment has a redundant origin")
		}
	}
}

// wireSegment codes a segment without its partition. It returns hasOrigin as written or read.
func wireSegment(w *wire.Codec, s *schema.Segment, hasOrigin bool) bool {
	hasParts, hasLocation := len(s.Parts) > 0, s.Location != ""
	w.Raw(s.ID[:])
	w.Raw(s.SHA256[:])
	revised := s.Revision != 0
	w.Flags(&hasParts, &hasLocation, &hasOrigin, &revised)
	wireStats(w, &s.Rows, &s.Bytes, &s.Bounds)

	if hasParts {
		for i := range wire.Slice(w, &s.Parts, minPartBytes, wire.NoLimit) {
			wirePart(w, &s.Parts[i])
		}
		if len(s.Parts) == 0 {
			w.Failf("empty list of parts")
		}
	}
	if hasLocation {
		w.String(&s.Location)
		if s.Location == "" {
			w.Failf("empty location")
		}
	}
	if hasOrigin {
		wire.Uvarint(w, &s.Table)
		w.Raw(s.Delivery[:])
		wire.Uvarint(w, &s.Added)
		wire.Uvarint(w, &s.Removed)
	}
	if revised {
		if wire.Uvarint(w, &s.Revision); s.Revision == 0 {
			w.Failf("empty revision")
		}
	}
	return hasOrigin
}

func wireStats(w *wire.Codec, rows, size *int64, bounds *[]schema.Bound) {
	wire.Varint(w, rows)
	wire.Varint(w, size)
	wireBounds(w, bounds)
}

func wirePart(w *wire.Codec, p *schema.Part) {
	w.Raw(p.Delivery[:])
	w.String(&p.Source)
	w.String(&p.Period)
	wire.Varint(w, &p.Rows)
	w.Bool(&p.Live)
}
