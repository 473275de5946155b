package accum

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
)

// Dense is an argument column reduced to its non-NULL input rows, in order. Exactly one of Groups and Runs is set,
// unless Values is empty.
type Dense[T any] struct {
	Values []T
	Groups []int32
	Runs   []Run
}

// Loader converts columns to Dense form, reusing its buffers. This one pass frees every kernel from selections,
// validity and encodings. It costs nothing for a flat column without NULLs or a selection.
type Loader[T any] struct {
	Payload func(*batch.Vector) []T
	vals    []T
	groups  []int32
	codeBuf []int32
	valid   []byte
	runs    []Run
	one     [1]Run
}

// Int64s is the Loader.Payload of ClassInt64.
func Int64s(v *batch.Vector) []int64 { return v.I }

// Int128s is the Loader.Payload of ClassInt128.
func Int128s(v *batch.Vector) []decimal.Int128 { return v.W }

// Float64s is the Loader.Payload of ClassFloat64.
func Float64s(v *batch.Vector) []float64 { return v.F }

// Bytes returns the size of the buffers.
func (l *Loader[T]) Bytes() int64 {
	return int64(cap(l.vals)*8 + cap(l.groups)*4 + cap(l.codeBuf)*4 + cap(l.valid) + cap(l.runs)*8)
}

// Load returns the non-NULL input rows of v. The result is read-only and valid until the next call.
func (l *Loader[T]) Load(r *Rows, v *batch.Vector) Dense[T] {
	if r.Len == 0 || v.AllNull() {
		return Dense[T]{}
	}
	if v.Enc == batch.Runs && v.Valid != nil {
		v = v.Flatten()
	}

	f := Dense[T]{Groups: r.Groups, Runs: r.AsRuns(&l.one)}
	switch {
	case v.Enc == batch.Const:
		f.Values = l.fill(l.Payload(v)[0], r.Len)
		return f
	case v.Valid != nil:
		return l.withoutNulls(r, v, f)
	case v.Enc == batch.Runs:
		f.Values = l.expandRuns(r, v)
	case v.Enc == batch.Dict:
		f.Values = l.decode(r, v)
	case r.Sel != nil:
		f.Values = l.gather(l.Payload(v), r.Sel)
	default:
		f.Values = l.Payload(v)[:r.Len]
	}
	return f
}

func (l *Loader[T]) fill(x T, n int) []T {
	l.vals = Resize(l.vals, n)
	kernel.Fill(l.vals, x)
	return l.vals
}

// expandRuns decodes a run-length encoded column without NULLs.
func (l *Loader[T]) expandRuns(r *Rows, v *batch.Vector) []T {
	l.vals = Resize(l.vals, r.Len)
	p, at := l.Payload(v), 0
	for k, end := range v.Ends {
		to := int(end)
		if r.Sel != nil {
			n, _ := slices.BinarySearch(r.Sel[at:], end)
			to = at + n
		}
		for i := range l.vals[at:min(to, r.Len)] {
			l.vals[at+i] = p[k]
		}
		if at = to; at >= r.Len {
			break
		}
	}
	return l.vals
}

func (l *Loader[T]) gather(p []T, sel []int32) []T {
	l.vals = Resize(l.vals, len(sel))
	batch.Take(l.vals, p, sel)
	return l.vals
}

func (l *Loader[T]) decode(r *Rows, v *batch.Vector) []T {
	entries := l.Payload(v.Dict.Values)
	if r.Sel == nil {
		return l.gather(entries, v.Codes[:r.Len])
	}
	l.vals = Resize(l.vals, r.Len)
	for i, k := range r.Sel {
		l.vals[i] = entries[v.Codes[k]]
	}
	return l.vals
}

// withoutNulls lists the payload indexes of the rows that are not NULL, and then gathers the values.
func (l *Loader[T]) withoutNulls(r *Rows, v *batch.Vector, f Dense[T]) Dense[T] {
	p, valid, at := l.Payload(v), v.Valid, kernel.FirstRows(r.Len)
	if v.Enc == batch.Dict { // do not test Codes: a reused vector may have stale ones
		p, at = l.Payload(v.Dict.Values), v.Codes[:r.Len]
	}
	if r.Sel != nil {
		l.valid = Resize(l.valid, r.Len)
		batch.Take(l.valid, v.Valid, r.Sel)
		valid, at = l.valid, r.Sel
	}
	if l.codeBuf = kernel.Compact(l.codeBuf[:0], at, valid); r.Sel != nil && v.Enc == batch.Dict {
		batch.Take(l.codeBuf, v.Codes, l.codeBuf)
	}

	if f.Values = l.gather(p, l.codeBuf); f.Groups != nil {
		l.groups = kernel.Compact(l.groups[:0], f.Groups[:r.Len], valid)
		f.Groups = l.groups
		return f
	}

	l.runs = l.runs[:0]
	from, kept := int32(0), 0
	for _, run := range f.Runs {
		kept += bytes.Count(valid[from:run.End], []byte{1})
		l.runs, from = append(l.runs, Run{End: int32(kept), Group: run.Group}), run.End
	}
	f.Runs = l.runs
	return f
}

// RunsOf is r.AsRuns, using the loader's storage.
func (l *Loader[T]) RunsOf(r *Rows) []Run { return r.AsRuns(&l.one) }

// Codes returns the dictionary codes of the input rows, or false unless v is dictionary encoded without NULLs. Kernels
// that work on codes copy no values, and can replace per-row checks with facts about the whole dictionary.
func (l *Loader[T]) Codes(r *Rows, v *batch.Vector) ([]int32, bool) {
	if v.Enc != batch.Dict || v.Valid != nil {
		return nil, false
	}
	if r.Sel == nil {
		return v.Codes[:r.Len], true
	}
	l.codeBuf = Resize(l.codeBuf, r.Len)
	batch.Take(l.codeBuf, v.Codes, r.Sel)
	return l.codeBuf, true
}

// Each calls visit with every value and its group.
func (f Dense[T]) Each(visit func(g int32, x T)) {
	rows, run := Rows{Groups: f.Groups, Runs: f.Runs}, 0
	for i, x := range f.Values {
		visit(rows.Group(i, &run), x)
	}
}
