package scan

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// partsOf returns the deliveries in a segment. Without explicit parts, all rows belong to seg.Delivery.
func partsOf(seg *schema.Segment) []schema.Part {
	if len(seg.Parts) > 0 {
		return seg.Parts
	}
	return []schema.Part{{Delivery: seg.Delivery, Rows: seg.Rows, Live: true}}
}

func anyLive(parts []schema.Part) bool { return somePart(parts, true) }

func anyDead(parts []schema.Part) bool { return somePart(parts, false) }

func somePart(parts []schema.Part, live bool) bool {
	for _, p := range parts {
		if p.Live == live {
			return true
		}
	}
	return false
}

func isLive(parts []schema.Part, delivery []byte) bool {
	for _, p := range parts {
		if p.Delivery.String() == string(delivery) {
			return p.Live
		}
	}
	return false
}

// partValue returns a virtual column's value for the rows of one delivery.
func partValue(seg *schema.Segment, p schema.Part, id uint32) (string, bool) {
	switch id {
	case schema.VirtualSourceID:
		return p.Source, true
	case schema.VirtualPeriodID:
		return p.Period, true
	case schema.VirtualDeliveryID:
		return p.Delivery.String(), true
	case schema.VirtualSegmentID:
		return seg.ID.String(), true
	}
	return "", false
}

// partMapper derives a virtual column from the stored _delivery column, for segments that hold several deliveries.
type partMapper struct {
	values map[string]string // delivery -> value
	from   *batch.Dictionary
	to     *batch.Dictionary
	codes  []int32 // code in from -> code in to
	out    []int32
}

func newPartMapper(seg *schema.Segment, parts []schema.Part, id uint32) *partMapper {
	m := &partMapper{values: make(map[string]string, len(parts))}
	for _, p := range parts {
		m.values[p.Delivery.String()], _ = partValue(seg, p, id)
	}
	return m
}

func (m *partMapper) value(delivery []byte) (string, error) {
	v, ok := m.values[string(delivery)]
	if !ok {
		return "", errs.New(errs.Corrupt, "unknown-delivery",
			"rows of delivery %s, which the catalog does not list for the segment", delivery)
	}
	return v, nil
}

func (m *partMapper) translate(v *batch.Vector) (*batch.Vector, error) {
	switch v.Enc {
	case batch.Const:
		text, err := m.value(v.Bytes(0))
		return batch.NewConst(schema.TextValue(text), v.Len), err
	case batch.Dict:
		if err := m.mapDictionary(v.Dict); err != nil {
			return nil, err
		}
		m.out = m.out[:0]
		for _, c := range v.Codes {
			m.out = append(m.out, m.codes[c])
		}
		return &batch.Vector{
			Type:  v.Type,
			Enc:   batch.Dict,
			Len:   v.Len,
			Dict:  m.to,
			Codes: m.out,
			Ends:  v.CodeRuns(),
		}, nil
	}

	b := batch.NewBuilder(v.Type, v.Len)
	for i := range v.Len {
		text, err := m.value(v.Bytes(i))
		if err != nil {
			return nil, err
		}
		b.Text(text)
	}
	return b.Finish(), nil
}

// mapDictionary builds the output dictionary. Entries must be distinct, so deliveries with equal values share one.
func (m *partMapper) mapDictionary(d *batch.Dictionary) error {
	if m.from == d {
		return nil
	}

	b := batch.NewBuilder(schema.TypeVarchar, d.Values.Len)
	seen := map[string]int32{}
	m.codes = m.codes[:0]
	for k := range d.Values.Len {
		text, err := m.value(d.Values.Bytes(k))
		if err != nil {
			return err
		}
		code, ok := seen[text]
		if !ok {
			code = int32(b.Len())
			seen[text] = code
			b.Text(text)
		}
		m.codes = append(m.codes, code)
	}
	m.from, m.to = d, &batch.Dictionary{Values: b.Finish()}
	return nil
}

// selectLive selects the rows of live deliveries. It returns nil if the segment has no dead ones.
func (r *reader) selectLive(lo, hi int) ([]int32, error) {
	f := r.unit.file
	if !anyDead(f.parts) {
		return nil, nil
	}
	if err := r.delivery.decodePage(r.page); err != nil {
		return nil, err
	}

	wayDeadRows.Hit()
	v := r.delivery.window(lo, hi, 0)
	r.live = r.live[:0]
	for i := range v.Len {
		if isLive(f.parts, v.Bytes(i)) {
			r.live = append(r.live, int32(i))
		}
	}
	return r.live, nil
}
