package schema

import "sync"

// PartSummary spares queries the walk over the parts of a merged segment, which may be thousands.
type PartSummary struct {
	of             []Part // it describes this very slice, so a copy of the segment with other parts ignores it
	liveRows       int64
	anyRetired     bool
	source, period Bound
	anyLive        bool
	byDelivery     func() map[string]*Part
}

// Summarize sets Summary unless it is up to date. The parts must not be modified afterwards.
func (s *Segment) Summarize() {
	if len(s.Parts) == 0 || s.summary() != nil {
		return
	}

	parts := s.Parts
	sum := &PartSummary{of: parts, liveRows: s.LiveRows(), anyRetired: s.HasRetiredRows()}
	sum.source, sum.anyLive = s.VirtualBound(VirtualSourceID)
	sum.period, _ = s.VirtualBound(VirtualPeriodID)
	sum.byDelivery = sync.OnceValue(func() map[string]*Part {
		index := make(map[string]*Part, len(parts))
		for i := range parts {
			index[parts[i].Delivery.String()] = &parts[i]
			if !parts[i].Stored.IsZero() {
				index[parts[i].Stored.String()] = &parts[i]
			}
		}
		return index
	})
	s.Summary = sum
}

func (s *Segment) summary() *PartSummary {
	if sum := s.Summary; sum != nil && len(sum.of) == len(s.Parts) && &sum.of[0] == &s.Parts[0] {
		return sum
	}
	return nil
}

// LiveRows counts the rows of live deliveries.
func (s *Segment) LiveRows() (n int64) {
	if sum := s.summary(); sum != nil {
		return sum.liveRows
	}
	for i := range s.Parts {
		if s.Parts[i].Live {
			n += s.Parts[i].Rows
		}
	}
	return n
}

// HasRetiredRows reports whether a part is not live.
func (s *Segment) HasRetiredRows() bool {
	if sum := s.summary(); sum != nil {
		return sum.anyRetired
	}
	for i := range s.Parts {
		if !s.Parts[i].Live {
			return true
		}
	}
	return false
}

// PartOf returns the part of a delivery, given as in the stored or virtual _delivery, or nil. It needs Summarize.
func (s *Segment) PartOf(delivery []byte) *Part { return s.summary().byDelivery()[string(delivery)] }

// VirtualValue returns a virtual column's value for the rows of one part, and false for any other column.
func (s *Segment) VirtualValue(p *Part, column uint32) (string, bool) {
	switch column {
	case VirtualSourceID:
		return p.Source, true
	case VirtualPeriodID:
		return p.Period, true
	case VirtualDeliveryID:
		return p.Delivery.String(), true
	case VirtualSegmentID:
		return s.ID.String(), true
	}
	return "", false
}

// VirtualBound returns the bounds of a virtual column over the live parts, and false if there are none.
func (s *Segment) VirtualBound(column uint32) (b Bound, ok bool) {
	switch sum := s.summary(); {
	case sum != nil && column == VirtualSourceID:
		return sum.source, sum.anyLive
	case sum != nil && column == VirtualPeriodID:
		return sum.period, sum.anyLive
	}

	var least, greatest string
	for i := range s.Parts {
		text, virtual := s.VirtualValue(&s.Parts[i], column)
		switch {
		case !virtual:
			return b, false
		case !s.Parts[i].Live:
		case ok:
			least, greatest = min(least, text), max(greatest, text)
		default:
			least, greatest, ok = text, text, true
		}
	}
	if !ok {
		return b, false
	}
	return Bound{Column: column, Min: TextValue(least), Max: TextValue(greatest), Exact: true}, true
}
