package aggregate

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// rankLimit is the largest dictionary whose entries are ranked; above it values are compared row by row.
const rankLimit = 1 << 16

// textMinMax is minMax for texts. It sorts each dictionary once and then compares integer ranks per row, so texts are
// compared only once per group and dictionary.
type textMinMax struct {
	max       bool
	best      [][]byte
	heapBytes int64

	dict   *batch.Dictionary
	rank   []int32 // by code; best first
	order  []int32 // code by rank
	lowest []int32 // by group: best rank under dict; len(order) when none
}

func (e *textMinMax) Grow(n int) {
	e.best = accum.Grow(e.best, n)
	if e.dict != nil {
		e.fillLowest(n)
	}
}

func (e *textMinMax) Bytes() int64 {
	return int64(24*cap(e.best)+4*(cap(e.rank)+cap(e.order)+cap(e.lowest))) + e.heapBytes
}

func (e *textMinMax) better(a, b []byte) bool { return (bytes.Compare(a, b) < 0) != e.max }

func (e *textMinMax) add(g int32, x []byte) {
	if e.best[g] == nil || !bytes.Equal(x, e.best[g]) && e.better(x, e.best[g]) {
		e.heapBytes += int64(len(x) - cap(e.best[g]))
		e.best[g] = append(make([]byte, 0, max(len(x), 1)), x...)
	}
}

func (e *textMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	v := args[0]
	if v.Enc == batch.Dict && v.Dict.Values.Len <= rankLimit {
		e.setDictionary(v.Dict)
		e.updateRanks(r, v)
		return nil
	}
	wayTextRanksLeft.HitIf(e.dict != nil)
	r.Each(v, func(row int, g int32) { e.add(g, v.Bytes(row)) })
	return nil
}

func (e *textMinMax) updateRanks(r *accum.Rows, v *batch.Vector) {
	wayTextRanks.Hit()
	if r.Groups == nil || v.Valid != nil {
		r.Each(v, func(row int, g int32) { e.lowest[g] = min(e.lowest[g], e.rank[v.Codes[row]]) })
		return
	}
	rank, lowest := e.rank, e.lowest
	for k, g := range r.Groups[:r.Len] {
		if x := rank[v.Codes[r.Row(k)]]; x < lowest[g] {
			lowest[g] = x
		}
	}
}

// setDictionary makes d the dictionary that ranks refer to.
func (e *textMinMax) setDictionary(d *batch.Dictionary) {
	if e.dict == d {
		return
	}

	e.flushRanks()
	e.dict = d
	n := d.Values.Len
	e.order, e.rank = accum.Resize(e.order, n), accum.Resize(e.rank, n)
	for i := range e.order {
		e.order[i] = int32(i)
	}

	slices.SortFunc(e.order, func(a, b int32) int {
		c := bytes.Compare(d.Values.Bytes(int(a)), d.Values.Bytes(int(b)))
		if e.max {
			return -c
		}
		return c
	})
	for i, code := range e.order {
		e.rank[code] = int32(i)
	}
	e.lowest = e.lowest[:0]
	e.fillLowest(len(e.best))
}

func (e *textMinMax) fillLowest(n int) {
	for len(e.lowest) < n {
		e.lowest = append(e.lowest, int32(len(e.order)))
	}
}

// flushRanks converts ranks to texts and releases the dictionary.
func (e *textMinMax) flushRanks() {
	if e.dict == nil {
		return
	}
	for g, x := range e.lowest {
		if int(x) < len(e.order) {
			e.add(int32(g), e.dict.Values.Bytes(int(e.order[x])))
		}
	}
	e.dict = nil
}

func (e *textMinMax) Merge(r *accum.Rows, state []*batch.Vector) error { return e.Update(r, state) }

func (e *textMinMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*textMinMax)
	o.flushRanks()
	for i, g := range from {
		if o.best[g] != nil {
			e.add(to[i], o.best[g])
		}
	}
	return nil
}

func (e *textMinMax) AppendState(out []*batch.Builder, groups []int32) {
	e.flushRanks()
	for _, g := range groups {
		if e.best[g] == nil {
			out[0].Null()
			continue
		}
		out[0].Bytes(e.best[g])
	}
}

func (e *textMinMax) Result(out *batch.Builder, groups []int32) error {
	e.AppendState([]*batch.Builder{out}, groups)
	return nil
}
