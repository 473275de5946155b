package quantile

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// The first byte of a state whose values take 32 bits each, and of one whose values are counted.
const (
	stateNarrow  = 2
	stateCounted = 3
)

// AppendState writes the counted values and then the logged ones, unordered: sorting would dominate the cost.
func (q *numberState) AppendState(out []*batch.Builder, groups []int32) {
	var text []byte
	buf := &gatherBuffer{}
	q.index()
	for _, g := range groups {
		text = text[:0]
		t := q.counts.group(g)
		if t != nil {
			text = t.appendTo(append(text, stateCounted))
		}
		if t == nil || q.spans.size(g) > 0 {
			text = q.appendValues(text, g, buf)
		}
		out[0].Bytes(text)
	}
}

// AppendPart implements accum.Divisible.
func (q *numberState) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var text []byte
	for _, g := range groups {
		text = text[:0]
		if t := q.counts.group(g); t != nil {
			part := groupCounts{values: accum.SlicePart(t.values, p, n), counts: accum.SlicePart(t.counts, p, n)}
			text = part.appendTo(append(text, stateCounted))
		}
		text = append(text, accum.StateVersion)
		q.eachUncounted(g, p, n, func(x int64, _ int) { text = accum.IntCodec{}.Append(text, x) })
		out[0].Bytes(text)
	}
}

// appendValues writes a version and the values of a group, in 32 bits where they fit.
func (q *numberState) appendValues(to []byte, g int32, buf *gatherBuffer) []byte {
	if text, ok := q.spans.appendNarrow(append(to, stateNarrow), q.log, g); ok {
		return text
	}

	vals := q.spans.gatherWide(q.log, g, buf)
	if len(vals) > 0 && fitsNarrow(vals) {
		to = append(to, stateNarrow)
		for _, x := range vals {
			to = binary.LittleEndian.AppendUint32(to, uint32(x))
		}
		return to
	}

	to = append(to, accum.StateVersion)
	for _, x := range vals {
		to = binary.LittleEndian.AppendUint64(to, uint64(x))
	}
	return to
}

func (q *numberState) Merge(r *accum.Rows, state []*batch.Vector) error {
	q.invalidate()
	var err error
	buf := &gatherBuffer{}
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if len(b) > 0 && b[0] == stateCounted {
			if b = q.counts.decode(g, b[1:]); b != nil && len(b) == 0 {
				return
			}
		}
		if !q.mergeValues(g, b, buf) {
			err = accum.CorruptState("percentile")
		}
	})
	return err
}

// mergeValues adds the output of appendValues. It returns false for malformed input.
func (q *numberState) mergeValues(g int32, b []byte, buf *gatherBuffer) bool {
	switch {
	case len(b)%8 == 1 && b[0] == accum.StateVersion:
		buf.wide = buf.wide[:0]
		for b = b[1:]; len(b) > 0; b = b[8:] {
			buf.wide = append(buf.wide, int64(binary.LittleEndian.Uint64(b)))
		}
		q.add(buf.wide, nil, []accum.Run{{End: int32(len(buf.wide)), Group: g}})
	case len(b)%4 == 1 && b[0] == stateNarrow:
		q.addNarrow(b[1:], g)
	default:
		return false
	}
	return true
}
