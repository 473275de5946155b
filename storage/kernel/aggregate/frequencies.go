package aggregate

import (
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// frequencies implements MODE, HISTOGRAM, MAD and PRODUCT by counting each value in each group. Values are interned,
// dictionary entries once for all rows that use them.
type frequencies struct {
	spec      Spec
	ids       map[string]int32 // by the encoding of accum.AppendValue
	keys      []string         // by ID
	groups    []groupFrequencies
	heapBytes int64
	buf       []byte
	dict      *batch.Dictionary
	entryIDs  []int32 // by dictionary code; -1 until first used
}

func newFrequencies(s Spec) (accum.State, []schema.Type) {
	return &frequencies{spec: s, ids: map[string]int32{}}, []schema.Type{schema.TypeBinary}
}

// groupFrequencies counts a few values in a list, and more in a map.
type groupFrequencies struct {
	few  []frequency
	many map[int32]int64
	text int64 // bytes of the values of a HISTOGRAM of texts
}

type frequency struct {
	id int32
	n  int64
}

// maxListValues is the longest list that is searched linearly.
const maxListValues = 12

// add returns the group's growth in bytes.
func (t *groupFrequencies) add(id int32, n int64) int64 {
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

	if len(t.few) < maxListValues {
		before := cap(t.few)
		t.few = append(t.few, frequency{id, n})
		return int64(cap(t.few)-before) * 16
	}

	t.many = make(map[int32]int64, 4*maxListValues)
	for _, c := range t.few {
		t.many[c.id] = c.n
	}

	t.few = nil
	wayModeMap.Hit()
	t.many[id] = n
	return 4 * maxListValues * 24
}

func (t *groupFrequencies) len() int { return len(t.few) + len(t.many) }

func (t *groupFrequencies) counts() []frequency {
	if t.many == nil {
		return t.few
	}
	out := make([]frequency, 0, len(t.many))
	for id, n := range t.many {
		out = append(out, frequency{id, n})
	}
	return out
}

func (t *frequencies) Grow(n int) { t.groups = accum.Grow(t.groups, n) }

func (t *frequencies) Bytes() int64 {
	return int64(40*cap(t.groups)+16*cap(t.keys)+4*cap(t.entryIDs)) + t.heapBytes
}

func (t *frequencies) Update(r *accum.Rows, args []*batch.Vector) error {
	return t.UpdateWeighted(r, args, nil)
}

// UpdateWeighted implements accum.Weighted.
func (t *frequencies) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedMode.HitIf(weights != nil)
	v := args[0]
	if v.Enc == batch.Dict {
		t.setDictionary(v.Dict)
		wayModeCodes.Hit()
	}

	var err error
	r.Each(v, func(row int, g int32) {
		n := int64(1)
		if weights != nil {
			n = weights[row]
		}
		if err == nil {
			err = t.count(g, t.valueID(v, row), n)
		}
	})
	return err
}

// count adds n occurrences of a value to a group. An oversized HISTOGRAM fails here, before it consumes more memory.
func (t *frequencies) count(g, id int32, n int64) error {
	group := &t.groups[g]
	before := group.len()
	t.heapBytes += group.add(id, n)
	if t.spec.Name != "histogram" || group.len() == before || t.spec.Args[0].Class() != schema.ClassBytes {
		return nil
	}
	if group.text += int64(len(t.keys[id])); group.text > MaxConcatBytes {
		return histogramTooLong()
	}
	return nil
}

func histogramTooLong() error {
	return errs.New(errs.Limit, "result-too-long", "a HISTOGRAM is longer than %d bytes", MaxConcatBytes).
		WithHint("round the values, bucket them with WIDTH_BUCKET, or group by them and count")
}

func (t *frequencies) setDictionary(d *batch.Dictionary) {
	if t.dict == d {
		return
	}
	t.dict, t.entryIDs = d, accum.Resize(t.entryIDs, d.Values.Len)
	for i := range t.entryIDs {
		t.entryIDs[i] = -1
	}
}

func (t *frequencies) valueID(v *batch.Vector, row int) int32 {
	if v.Enc != batch.Dict {
		t.buf = accum.AppendValue(t.buf[:0], v, row)
		return t.intern(t.buf)
	}
	id := &t.entryIDs[v.Codes[row]]
	if *id < 0 {
		t.buf = accum.AppendValue(t.buf[:0], v.Dict.Values, int(v.Codes[row]))
		*id = t.intern(t.buf)
	}
	return *id
}

func (t *frequencies) intern(key []byte) int32 {
	id, ok := t.ids[string(key)]
	if !ok {
		id = int32(len(t.keys))
		s := string(key)
		t.ids[s], t.keys = id, append(t.keys, s)
		t.heapBytes += int64(len(s)) + 48
	}
	return id
}

func (t *frequencies) Absorb(other accum.State, from, to []int32) error {
	o := other.(*frequencies)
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
func (t *frequencies) AppendState(out []*batch.Builder, groups []int32) {
	t.AppendPart(out, groups, 0, 1)
}

// AppendPart is AppendState for the values of one part by their hash.
func (t *frequencies) AppendPart(out []*batch.Builder, groups []int32, p, n int) {
	var buf []byte
	for _, g := range groups {
		counts := slices.Clone(t.groups[g].counts())
		if n > 1 {
			counts = slices.DeleteFunc(counts, func(c frequency) bool {
				return accum.HashPart(xxh3.HashString(t.keys[c.id]), n) != p
			})
		}
		slices.SortFunc(counts, func(a, b frequency) int { return strings.Compare(t.keys[a.id], t.keys[b.id]) })
		buf = append(buf[:0], accum.StateVersion)
		for _, c := range counts {
			buf = binary.AppendUvarint(append(buf, t.keys[c.id]...), uint64(c.n))
		}
		out[0].Bytes(buf)
	}
}

func (t *frequencies) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		b := state[0].Bytes(row)
		if err != nil {
			return
		}
		if len(b) == 0 || b[0] != accum.StateVersion {
			err = accum.CorruptState(t.spec.Name)
			return
		}

		for b = b[1:]; len(b) > 0; {
			_, rest, ok := accum.DecodeValue(t.spec.Args[0], b)
			n, w := binary.Uvarint(rest)
			if !ok || w <= 0 || n == 0 || n > 1<<62 {
				err = accum.CorruptState(t.spec.Name)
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

func (t *frequencies) value(id int32) schema.Value {
	v, _, _ := accum.DecodeValue(t.spec.Args[0], []byte(t.keys[id]))
	return v
}

// Collapse implements accum.Splitter. For MODE, only the winner of each disjoint part matters.
func (t *frequencies) Collapse() (accum.State, error) {
	if t.spec.Name != "mode" {
		return t, nil
	}
	out := &frequencies{spec: t.spec, ids: map[string]int32{}}
	out.Grow(len(t.groups))
	for g := range t.groups {
		if best, ok := t.mostFrequent(int32(g)); ok {
			out.heapBytes += out.groups[g].add(out.intern([]byte(t.keys[best.id])), best.n)
		}
	}
	return out, nil
}

// mostFrequent returns the most frequent value, the smallest on ties.
func (t *frequencies) mostFrequent(g int32) (best frequency, ok bool) {
	for _, c := range t.groups[g].counts() {
		if !ok || c.n > best.n || c.n == best.n && t.value(c.id).Compare(t.value(best.id)) < 0 {
			best, ok = c, true
		}
	}
	return best, ok
}

func (t *frequencies) Result(out *batch.Builder, groups []int32) error {
	appendResult := t.appendStatistic
	if t.spec.Name == "histogram" {
		appendResult = t.histogram
	}

	for _, g := range groups {
		if t.spec.Name != "mode" {
			if err := appendResult(out, g); err != nil {
				return err
			}
			continue
		}
		if best, ok := t.mostFrequent(g); ok {
			out.Value(t.value(best.id))
		} else {
			out.Null()
		}
	}
	return nil
}

// histogram appends a JSON object of values, ascending, and their counts.
func (t *frequencies) histogram(out *batch.Builder, g int32) error {
	bars := t.tallies(g)
	if len(bars) == 0 {
		out.Null()
		return nil
	}

	buf := []byte{'{'}
	for i, b := range bars {
		if i > 0 {
			buf = append(buf, ", "...)
		}
		buf = kernel.AppendJSONString(buf, b.v.String())
		buf = strconv.AppendInt(append(buf, ": "...), b.n, 10)
		if len(buf) > MaxConcatBytes {
			return histogramTooLong()
		}
	}
	out.Bytes(append(buf, '}'))
	return nil
}
