package aggregate

import (
	"bytes"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
)

// rankLimit is the largest dictionary whose entries are ranked; above it, sorting them takes longer than comparing a
// row group's values row by row.
const rankLimit = 1 << 13

// textMinMax is minMax for texts. It sorts each dictionary once and then compares integer ranks per row, so texts are
// compared only once per group and dictionary. Other rows are mostly ruled out by their first eight bytes.
type textMinMax struct {
	groupTexts
	max bool

	heads sortkey.TextHeads
	bars  []uint64 // by group: the score of its text

	dict   *batch.Dictionary
	codes  accum.Loader[int32]
	rank   []int32 // by code; best first
	order  []int32 // code by rank
	lowest []int32 // by group: best rank under dict; len(order) when none
}

func (e *textMinMax) Grow(n int) {
	e.best, e.bars = accum.Grow(e.best, n), accum.Grow(e.bars, n)
	if e.dict != nil {
		e.fillLowest(n)
	}
}

func (e *textMinMax) Bytes() int64 {
	return int64(4*(cap(e.rank)+cap(e.order)+cap(e.lowest))+8*cap(e.bars)) + e.textBytes() + e.codes.Bytes() +
		e.heads.Bytes()
}

func (e *textMinMax) add(g int32, x []byte) {
	best := e.best[g]
	if best != nil {
		if c := bytes.Compare(x, best); c == 0 || (c < 0) == e.max {
			return
		}
	}
	e.set(g, x)
	e.bars[g] = sortkey.Text(x) ^ e.flip()
}

// flip turns the head of a text into a score, which is at least as high for a better text.
func (e *textMinMax) flip() uint64 {
	if e.max {
		return 0
	}
	return math.MaxUint64
}

func (e *textMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	v := args[0]
	if v.Enc == batch.Dict && v.Dict.Values.Len <= rankLimit {
		e.setDictionary(v.Dict)
		e.updateRanks(r, v)
		return nil
	}
	wayTextRanksLeft.HitIf(e.dict != nil)
	if v.Enc != batch.Flat && v.Enc != batch.Dict {
		r.Each(v, func(row int, g int32) { e.add(g, v.Bytes(row)) })
		return nil
	}

	rows, flip, run := r.Sel, e.flip(), 0
	if rows == nil {
		rows = kernel.FirstRows(r.Len)
	}
	for k, head := range e.heads.Load(v, rows[:r.Len]) {
		if g, row := r.Group(k, &run), int(rows[k]); head^flip >= e.bars[g] && !v.IsNull(row) {
			e.add(g, v.Bytes(row))
		}
	}
	return nil
}

func (e *textMinMax) updateRanks(r *accum.Rows, v *batch.Vector) {
	wayTextRanks.Hit()
	codes := batch.Vector{Len: v.Len, Valid: v.Valid, Codes: v.Codes} // the codes as a flat column
	f, rank, lowest := e.codes.Load(r, &codes), e.rank, e.lowest
	if f.Groups != nil {
		for k, code := range f.Values {
			lowest[f.Groups[k]] = min(lowest[f.Groups[k]], rank[code])
		}
		return
	}

	from := int32(0)
	for _, run := range f.Runs {
		low := lowest[run.Group]
		for _, code := range f.Values[from:run.End] {
			low = min(low, rank[code])
		}
		lowest[run.Group], from = low, run.End
	}
}

// setDictionary makes d the dictionary that ranks refer to.
func (e *textMinMax) setDictionary(d *batch.Dictionary) {
	if e.dict == d {
		return
	}

	e.flushRanks()
	e.dict, e.codes.Payload = d, func(v *batch.Vector) []int32 { return v.Codes }
	e.order, e.rank = sortkey.OrderTexts(d.Values), accum.Resize(e.rank, d.Values.Len)
	if e.max {
		slices.Reverse(e.order)
	}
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
