package aggregate

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// tally is MODE and HISTOGRAM: how often each value comes in each group. Values are numbered as they come, those of a dictionary once
// for all rows that use them.
type tally struct {
	spec   Spec
	ids    map[string]int32 // by the bytes of appendTuple
	keys   []string         // by number
	groups []tallyGroup
	held   int64
	buf    []byte
	dict   *batch.Dictionary
	coded  []int32 // numbers by code, -1 while a code was not met
}

func newTally(s Spec) (State, []schema.Type) {
	return &tally{spec: s, ids: map[string]int32{}}, []schema.Type{schema.TypeBinary}
}

// tallyGroup counts few values in a list and many in a map.
type tallyGroup struct {
	few  []tallyCount
	many map[int32]int64
	text int64 // bytes of the values of a HISTOGRAM of texts
}

type tallyCount struct {
	id int32
	n  int64
}

// tallyFew is how many values are looked for one by one.
const tallyFew = 12

// add returns by how many bytes the group grew.
func (t *tallyGroup) add(id int32, n int64) int64 {
	if t.many != nil {
		before := len(t.many)
		t.many[id] += n
		return int64(len(t.many)-before) * 24
	}
	for i := range t.few {
		if t.few[i].id == id {
			t.few[i].n += n
			return 0
		}
	}
	if len(t.few) < tallyFew {
		before := cap(t.few)
		t.few = append(t.few, tallyCount{id, n})
		return int64(cap(t.few)-before) * 16
	}
	t.many = make(map[int32]int64, 4*tallyFew)
	for _, c := range t.few {
		t.many[c.id] = c.n
	}
	t.few = nil
	wayTallyMap.Hit()
	t.many[id] = n
	return 4 * tallyFew * 24
}

func (t *tallyGroup) len() int { return len(t.few) + len(t.many) }

func (t *tallyGroup) counts() []tallyCount {
	if t.many == nil {
		return t.few
	}
	out := make([]tallyCount, 0, len(t.many))
	for id, n := range t.many {
		out = append(out, tallyCount{id, n})
	}
	return out
}

func (t *tally) Grow(n int) { t.groups = grow(t.groups, n) }

func (t *tally) Bytes() int64 {
	return int64(40*cap(t.groups)+16*cap(t.keys)+4*cap(t.coded)) + t.held
}

func (t *tally) Update(r *Rows, args []*batch.Vector) error { return t.UpdateWeighted(r, args, nil) }

// UpdateWeighted counts each row as often as its weight says.
func (t *tally) UpdateWeighted(r *Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedTally.HitIf(weights != nil)
	v := args[0]
	if v.Enc == batch.Dict {
		t.enter(v.Dict)
		wayTallyCodes.Hit()
	}
	var err error
	r.each(v, func(row int, g int32) {
		n := int64(1)
		if weights != nil {
			n = weights[row]
		}
		if err == nil {
			err = t.count(g, t.number(v, row), n)
		}
	})
	return err
}

// count adds to the count of a value in a group. A HISTOGRAM that cannot become short enough fails here, before it takes memory.
func (t *tally) count(g, id int32, n int64) error {
	group := &t.groups[g]
	before := group.len()
	t.held += group.add(id, n)
	if t.spec.Name != "histogram" || group.len() == before || t.spec.Args[0].Class() != schema.ClassBytes {
		return nil
	}
	if group.text += int64(len(t.keys[id])); group.text > MaxConcatBytes {
		return longHistogram()
	}
	return nil
}

func longHistogram() error {
	return errs.New(errs.Limit, "result-too-long", "a HISTOGRAM is longer than %d bytes", MaxConcatBytes).
		WithHint("round the values, cut them with WIDTH_BUCKET, or group by them and count")
}

func (t *tally) enter(d *batch.Dictionary) {
	if t.dict == d {
		return
	}
	t.dict, t.coded = d, room(t.coded, d.Values.Len)
	for i := range t.coded {
		t.coded[i] = -1
	}
}

func (t *tally) number(v *batch.Vector, row int) int32 {
	if v.Enc != batch.Dict {
		t.buf = appendTuple(t.buf[:0], v, row)
		return t.intern(t.buf)
	}
	id := &t.coded[v.Codes[row]]
	if *id < 0 {
		t.buf = appendTuple(t.buf[:0], v.Dict.Values, int(v.Codes[row]))
		*id = t.intern(t.buf)
	}
	return *id
}

func (t *tally) intern(key []byte) int32 {
	id, ok := t.ids[string(key)]
	if !ok {
		id = int32(len(t.keys))
		s := string(key)
		t.ids[s], t.keys = id, append(t.keys, s)
		t.held += int64(len(s)) + 48
	}
	return id
}

func (t *tally) Absorb(other State, from, to []int32) error {
	o := other.(*tally)
	for i, g := range from {
		for _, c := range o.groups[g].counts() {
			if err := t.count(to[i], t.intern([]byte(o.keys[c.id])), c.n); err != nil {
				return err
			}
		}
	}
	return nil
}

// AppendState writes the version and, ordered by their bytes, each value and its count.
func (t *tally) AppendState(out []*batch.Builder, groups []int32) { t.AppendPart(out, groups, 0, 1) }

// AppendPart is AppendState for the values of one part by their hash.
func (t *tally) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var buf []byte
	for _, g := range groups {
		counts := slices.Clone(t.groups[g].counts())
		if n > 1 {
			counts = slices.DeleteFunc(counts, func(c tallyCount) bool { return partOf(xxh3.HashString(t.keys[c.id]), n) != p })
		}
		slices.SortFunc(counts, func(a, b tallyCount) int { return compareText([]byte(t.keys[a.id]), t.keys[b.id]) })
		buf = append(buf[:0], stateVersion)
		for _, c := range counts {
			buf = binary.AppendUvarint(append(buf, t.keys[c.id]...), uint64(c.n))
		}
		out[0].Bytes(buf)
	}
}

func (t *tally) Merge(r *Rows, state []*batch.Vector) error {
	var err error
	r.each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if err != nil {
			return
		}
		if len(b) == 0 || b[0] != stateVersion {
			err = badState(t.spec.Name)
			return
		}
		for b = b[1:]; len(b) > 0; {
			_, rest, ok := readTuple(t.spec.Args[0], b)
			n, w := binary.Uvarint(rest)
			if !ok || w <= 0 || n > 1<<62 {
				err = badState(t.spec.Name)
				return
			}
			if err = t.count(g, t.intern(b[:len(b)-len(rest)]), int64(n)); err != nil {
				return
			}
			b = rest[w:]
		}
	})
	return err
}

// readTuple reads a value that appendTuple wrote, and what follows it.
func readTuple(typ schema.Type, b []byte) (v schema.Value, rest []byte, ok bool) {
	v.Type = typ
	switch typ.Class() {
	case schema.ClassBytes:
		v.S, rest, ok = textCodec{}.read(b)
	case schema.ClassInt128:
		v.W, rest, ok = wideCodec{}.read(b)
	default:
		if v.I, rest, ok = (intCodec{}).read(b); typ.Class() == schema.ClassFloat64 {
			v.F, v.I = keyFloat(v.I), 0
		}
	}
	return v, rest, ok
}

func (t *tally) value(id int32) schema.Value {
	v, _, _ := readTuple(t.spec.Args[0], []byte(t.keys[id]))
	return v
}

// Collapse drops what cannot be the answer any more: of disjoint parts, the best of each are enough for MODE.
func (t *tally) Collapse() (State, error) {
	if t.spec.Name != "mode" {
		return t, nil
	}
	out := &tally{spec: t.spec, ids: map[string]int32{}}
	out.Grow(len(t.groups))
	for g := range t.groups {
		if best, ok := t.best(int32(g)); ok {
			out.held += out.groups[g].add(out.intern([]byte(t.keys[best.id])), best.n)
		}
	}
	return out, nil
}

// best is the value that comes most often, the smallest of several.
func (t *tally) best(g int32) (best tallyCount, ok bool) {
	for _, c := range t.groups[g].counts() {
		if !ok || c.n > best.n || c.n == best.n && t.value(c.id).Compare(t.value(best.id)) < 0 {
			best, ok = c, true
		}
	}
	return best, ok
}

func (t *tally) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if t.spec.Name == "histogram" {
			if err := t.histogram(out, g); err != nil {
				return err
			}
			continue
		}
		if best, ok := t.best(g); ok {
			out.Value(t.value(best.id))
		} else {
			out.Null()
		}
	}
	return nil
}

// histogram appends a JSON object of values, ascending, and their counts.
func (t *tally) histogram(out *batch.Builder, g int32) error {
	type bar struct {
		v schema.Value
		n int64
	}
	var bars []bar
	for _, c := range t.groups[g].counts() {
		bars = append(bars, bar{t.value(c.id), c.n})
	}
	if len(bars) == 0 {
		out.Null()
		return nil
	}
	slices.SortFunc(bars, func(a, b bar) int { return a.v.Compare(b.v) })
	buf := []byte{'{'}
	for i, b := range bars {
		if i > 0 {
			buf = append(buf, ", "...)
		}
		buf = kernel.AppendJSONString(buf, b.v.String())
		buf = strconv.AppendInt(append(buf, ": "...), b.n, 10)
		if len(buf) > MaxConcatBytes {
			return longHistogram()
		}
	}
	out.Bytes(append(buf, '}'))
	return nil
}
