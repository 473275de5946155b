package aggregate

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
)

// numberQuantile is MEDIAN and the percentiles of values that are, or order as, 64-bit integers. Every value is kept, in pieces of
// the order of arrival: in 32 bits where a batch's values fit, and with one group for each stretch of values rather than for each
// value. Rows that stand for several are counted by value. Answers are found by selection: the values of one group after another are
// brought together, and nothing is sorted.
type numberQuantile struct {
	percentileOut
	in       loader[int64]
	floats   *loader[float64]
	unsigned bool
	entries  narrowEntries
	part     partition

	groups int
	log    []numberPiece
	counts valueCounts // of rows that stood for several, and of the log when memory ran out
	vain   int         // values that were left when counting them saved nothing

	mu    sync.Mutex
	spans *spanIndex  // of the log by group; nil while it is not made
	ends  [][2]int64  // the values about the position of each group, once settled
	sizes []int       // and how many values it has
	bufs  []*spanText // buffers of those who settle
}

func (q *numberQuantile) Grow(n int) { q.groups = max(q.groups, n) }

func (q *numberQuantile) Bytes() int64 {
	log := int64(0)
	for i := range q.log {
		log += q.log[i].bytes()
	}
	// The values of a group are copied while its answer is selected: of a single one, all are.
	n := log + log/int64(min(max(q.groups, 1), 8))
	n += q.in.bytes() + q.entries.bytes() + q.part.bytes() + int64(24*cap(q.ends)) + q.counts.bytes()
	if q.spans != nil {
		n += q.spans.bytes()
	}
	return n
}

func (q *numberQuantile) Update(r *Rows, args []*batch.Vector) error {
	q.changed()
	if q.floats != nil {
		f := q.floats.load(r, args[0])
		vals := make([]int64, len(f.vals))
		for i, x := range f.vals {
			vals[i] = floatKey(x)
		}
		q.add(vals, f.groups, f.runs)
		return nil
	}
	if codes, ok := q.in.codes(r, args[0]); ok && !q.unsigned && r.Len > 0 {
		if entries := q.entries.of(args[0].Dict); entries != nil {
			q.addCodes(entries, codes, r.Groups, r.runs(&q.in.one))
			return nil
		}
	}
	f := q.in.load(r, args[0])
	if q.unsigned {
		f.vals = slices.Clone(f.vals)
		turnSigns(f.vals)
	}
	q.add(f.vals, f.groups, f.runs)
	return nil
}

// UpdateWeighted counts each value as often as its weight says.
func (q *numberQuantile) UpdateWeighted(r *Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedQuantile.Hit()
	q.changed()
	v := args[0]
	if r.Sel == nil && q.floats == nil && !q.unsigned && v.Enc == batch.Flat && !v.HasNulls() {
		if runs := r.runs(&q.in.one); runs != nil {
			at := int32(0)
			for _, run := range runs {
				q.counts.addAll(run.Group, v.I[at:run.End], weights[at:run.End])
				at = run.End
			}
			return nil
		}
	}
	r.each(v, func(row int, g int32) { q.counts.add(g, q.key(v, row), weights[row]) })
	return nil
}

// key is a value as it is kept.
func (q *numberQuantile) key(v *batch.Vector, row int) int64 {
	switch {
	case q.floats != nil:
		return floatKey(v.Float64(row))
	case q.unsigned:
		return v.Int64(row) ^ -1<<63
	}
	return v.Int64(row)
}

// turnSigns has unsigned numbers order as signed ones.
func turnSigns(vals []int64) {
	for i := range vals {
		vals[i] ^= -1 << 63
	}
}

func (q *numberQuantile) Merge(r *Rows, state []*batch.Vector) error {
	q.changed()
	var err error
	buf := &spanText{}
	r.each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if len(b) > 0 && b[0] == stateCounted {
			if b = q.counts.read(g, b[1:]); b != nil && len(b) == 0 {
				return
			}
		}
		if !q.mergeValues(g, b, buf) {
			err = badState("percentile")
		}
	})
	return err
}

// mergeValues takes the values that appendValues wrote; false when it is something else.
func (q *numberQuantile) mergeValues(g int32, b []byte, buf *spanText) bool {
	switch {
	case len(b)%8 == 1 && b[0] == stateVersion:
		buf.wide = buf.wide[:0]
		for b = b[1:]; len(b) > 0; b = b[8:] {
			buf.wide = append(buf.wide, int64(binary.LittleEndian.Uint64(b)))
		}
		q.add(buf.wide, nil, []Run{{End: int32(len(buf.wide)), Group: g}})
	case len(b)%4 == 1 && b[0] == stateNarrow:
		q.addNarrow(b[1:], g)
	default:
		return false
	}
	return true
}

// Absorb takes over the log of a state when it is to have all its groups; of some they are copied.
func (q *numberQuantile) Absorb(other State, from, to []int32) error {
	q.changed()
	o := other.(*numberQuantile)
	if len(from) == o.groups && len(from) > 0 && o.spans == nil {
		groups := make([]int32, o.groups)
		for i, g := range from {
			groups[g] = to[i]
		}
		for _, p := range o.log {
			p.translate(groups)
			q.log = append(q.log, p)
		}
		o.log = nil
		wayQuantileLinked.Hit()
		for g, to := range groups {
			q.absorbCounts(o, int32(g), to)
		}
		return nil
	}
	buf := &spanText{}
	o.shared()
	wayQuantileCopied.HitIf(len(from) > 0)
	for i, g := range from {
		if vals := o.spans.wide(o.log, g, buf); len(vals) > 0 {
			q.add(vals, nil, []Run{{End: int32(len(vals)), Group: to[i]}})
		}
		q.absorbCounts(o, g, to[i])
	}
	return nil
}

func (q *numberQuantile) absorbCounts(o *numberQuantile, from, to int32) {
	if t := o.counts.of(from); t != nil {
		q.counts.addAll(to, t.values, t.times)
	}
}

// The first byte of a state whose values take 32 bits each, and of one whose values are counted.
const (
	stateNarrow  = 2
	stateCounted = 3
)

// AppendState writes what was counted and then the other values, in any order: sorting them would cost more than all else.
func (q *numberQuantile) AppendState(out []*batch.Builder, groups []int32) {
	var text []byte
	buf := &spanText{}
	q.index()
	for _, g := range groups {
		text = text[:0]
		t := q.counts.of(g)
		if t != nil {
			text = t.append(append(text, stateCounted))
		}
		if t == nil || q.spans.size(g) > 0 {
			text = q.appendValues(text, g, buf)
		}
		out[0].Bytes(text)
	}
}

// AppendPart is part of Divisible.
func (q *numberQuantile) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var text []byte
	for _, g := range groups {
		text = text[:0]
		if t := q.counts.of(g); t != nil {
			part := groupCounts{values: slicePart(t.values, p, n), times: slicePart(t.times, p, n)}
			text = part.append(append(text, stateCounted))
		}
		text = append(text, stateVersion)
		q.eachUncounted(g, p, n, func(x int64, _ int) { text = intCodec{}.append(text, x) })
		out[0].Bytes(text)
	}
}

// appendValues writes a version and the values of a group, in 32 bits where they fit.
func (q *numberQuantile) appendValues(to []byte, g int32, buf *spanText) []byte {
	if text, ok := q.spans.appendNarrow(append(to, stateNarrow), q.log, g); ok {
		return text
	}
	vals := q.spans.wide(q.log, g, buf)
	if len(vals) > 0 && fitsNarrow(vals) {
		to = append(to, stateNarrow)
		for _, x := range vals {
			to = binary.LittleEndian.AppendUint32(to, uint32(x))
		}
		return to
	}
	to = append(to, stateVersion)
	for _, x := range vals {
		to = binary.LittleEndian.AppendUint64(to, uint64(x))
	}
	return to
}

func (q *numberQuantile) Result(out *batch.Builder, groups []int32) error {
	q.index()
	buf := &spanText{}
	for _, g := range groups {
		lo, hi, n := q.about(g, buf)
		if n == 0 {
			out.Null()
			continue
		}
		_, frac := q.at.of(n)
		if err := q.emit(out, lo, hi, frac); err != nil {
			return err
		}
	}
	return nil
}

// about returns the values at and above the position of a group, and how many values it has.
func (q *numberQuantile) about(g int32, buf *spanText) (lo, hi int64, n int) {
	if q.ends != nil {
		return q.ends[g][0], q.ends[g][1], q.sizes[g]
	}
	if n = q.size(g); n == 0 {
		return 0, 0, 0
	}
	lo, hi = q.around(g, n, buf)
	return lo, hi, n
}

// size is how many rows with a value a group has.
func (q *numberQuantile) size(g int32) int { return q.spans.size(g) + q.counts.size(g) }

// around selects the values at and above the position of a group of n rows.
func (q *numberQuantile) around(g int32, n int, buf *spanText) (lo, hi int64) {
	k, _ := q.at.of(n)
	t := q.counts.of(g)
	if t == nil {
		return q.spans.around(q.log, g, k, buf)
	}
	wayCountedMixed.HitIf(q.spans.size(g) > 0)
	return t.around(q.spans.wide(q.log, g, buf), k)
}

// emit appends the value between lo and hi in the result's type.
func (q *numberQuantile) emit(out *batch.Builder, lo, hi int64, frac decimal.Int128) error {
	switch {
	case q.floats != nil:
		out.Float64(q.interpolate(keyFloat(lo), keyFloat(hi), frac))
		return nil
	case q.unsigned:
		return q.emitExact(out, decimal.FromUint64(uint64(lo)^1<<63), decimal.FromUint64(uint64(hi)^1<<63), frac)
	}
	return q.emitExact(out, decimal.FromInt64(lo), decimal.FromInt64(hi), frac)
}

// changed forgets what was derived from the log.
func (q *numberQuantile) changed() { q.spans, q.ends, q.sizes, q.bufs = nil, nil, nil, nil }

// shared makes the index of a state of which several goroutines take groups over side by side, once.
func (q *numberQuantile) shared() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.index()
}

func (q *numberQuantile) index() {
	if q.spans == nil {
		q.log = arranged(q.log, q.groups)
		q.spans = newSpanIndex(q.log, q.groups)
	}
}

// hasPiece reports whether a piece has so many values, as states of other nodes bring along.
func (q *numberQuantile) hasPiece(values int) bool {
	return slices.ContainsFunc(q.log, func(p numberPiece) bool { return p.len() >= values })
}

// Pending is how many parts SettlePart may be called for; few values are not worth it.
func (q *numberQuantile) Pending() int {
	if q.ends != nil || q.groups == 0 || len(q.log) <= 2 && !q.hasPiece(pieceMost/4) {
		return 0
	}
	return min(q.groups, quantileParts)
}

// SettlePart selects the answers of some of the groups. The first caller makes the index while the others wait.
func (q *numberQuantile) SettlePart(p int) {
	q.mu.Lock()
	if q.sizes == nil {
		q.index()
		q.sizes = make([]int, q.groups)
		q.bufs = append(q.bufs, &spanText{})
	}
	ends := q.ends
	if ends == nil {
		ends = make([][2]int64, q.groups)
		q.ends = ends
	}
	buf := &spanText{}
	if n := len(q.bufs); n > 0 {
		buf, q.bufs = q.bufs[n-1], q.bufs[:n-1]
	}
	q.mu.Unlock()
	parts := min(q.groups, quantileParts)
	for g := p; g < q.groups; g += parts {
		n := q.size(int32(g))
		if q.sizes[g] = n; n > 0 {
			ends[g][0], ends[g][1] = q.around(int32(g), n, buf)
		}
	}
	q.mu.Lock()
	q.bufs = append(q.bufs, buf)
	q.mu.Unlock()
}

// SettlesAnswers is part of AnswerSettler.
func (q *numberQuantile) SettlesAnswers() {}

// SettleCounts ends settling.
func (q *numberQuantile) SettleCounts() { q.bufs = nil }
