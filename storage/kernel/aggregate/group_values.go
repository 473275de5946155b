package aggregate

import (
	"bytes"
	"cmp"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// groupValues holds one value of any type per group, and compares them with numbered inputs.
type groupValues interface {
	grow(n int)
	bytes() int64
	// load makes the listed rows of v the inputs, loadGroups the values of another instance for the same type.
	load(v *batch.Vector, rows []int32)
	loadGroups(other groupValues)
	// unload releases the inputs.
	unload()
	// contenders may drop, in place, the inputs that are worse than the value of their group, if that is seen.
	contenders(inputs, groups []int32, seen []byte, largest bool) []int32
	compare(input, g int32) int
	store(input, g int32)
	emit(out *batch.Builder, g int32)
}

func newGroupValues(t schema.Type) groupValues {
	switch t.Class() {
	case schema.ClassBytes:
		return &textValues{}
	case schema.ClassInt128:
		return &wideValues{}
	}
	v := &wordValues{float: t.Class() == schema.ClassFloat64}
	if t.Kind == schema.Uint64 {
		v.flip = math.MinInt64
	}
	return v
}

// payloadIndexes returns the flat vector with the payloads of v, and their indexes for the listed rows.
func payloadIndexes(buf *[]int32, v *batch.Vector, rows []int32) (*batch.Vector, []int32) {
	if v.Enc != batch.Dict && v.Enc != batch.Const {
		return v.Flatten(), rows
	}
	*buf = accum.Resize(*buf, len(rows))
	if v.Enc == batch.Const {
		clear(*buf)
		return v, *buf
	}
	batch.Take(*buf, v.Codes, rows)
	return v.Dict.Values, *buf
}

// fixedValues is the common part of the groupValues of numbers.
type fixedValues[T any] struct {
	held, inputs []T
	loaded       []T // scratch, as is at
	at           []int32
}

func (f *fixedValues[T]) grow(n int)           { f.held = accum.Grow(f.held, n) }
func (f *fixedValues[T]) unload()              { f.inputs = nil }
func (f *fixedValues[T]) store(input, g int32) { f.held[g] = f.inputs[input] }

// prepare makes room for the inputs, and returns payloadIndexes.
func (f *fixedValues[T]) prepare(v *batch.Vector, rows []int32) (*batch.Vector, []int32) {
	f.loaded = accum.Resize(f.loaded, len(rows))
	f.inputs = f.loaded
	return payloadIndexes(&f.at, v, rows)
}

// wordValues holds 64-bit values as keys that order alike; see minMax.
type wordValues struct {
	fixedValues[int64]
	flip  int64
	float bool
}

func (w *wordValues) bytes() int64 { return int64(8*cap(w.held) + 12*cap(w.loaded)) }

func (w *wordValues) loadGroups(other groupValues) { w.inputs = other.(*wordValues).held }
func (w *wordValues) compare(input, g int32) int   { return cmp.Compare(w.inputs[input], w.held[g]) }

func (w *wordValues) load(v *batch.Vector, rows []int32) {
	v, at := w.prepare(v, rows)
	if w.float {
		for i, k := range at {
			w.inputs[i] = kernel.FloatKey(v.F[k])
		}
		return
	}
	batch.Take(w.inputs, v.I, at)
	for i := 0; w.flip != 0 && i < len(at); i++ {
		w.inputs[i] ^= w.flip
	}
}

func (w *wordValues) contenders(inputs, groups []int32, seen []byte, largest bool) []int32 {
	values, held, mask, n := w.inputs, w.held, int64(0), 0
	if largest {
		mask = -1
	}
	for _, k := range inputs {
		g, keep := groups[k], 1
		if values[k]^mask > held[g]^mask {
			keep = int(seen[g] ^ 1)
		}
		inputs[n] = k
		n += keep
	}
	return inputs[:n]
}

func (w *wordValues) emit(out *batch.Builder, g int32) {
	if w.float {
		out.Float64(accum.FloatFromKey(w.held[g]))
	} else {
		out.Int64(w.held[g] ^ w.flip)
	}
}

type wideValues struct{ fixedValues[decimal.Int128] }

func (w *wideValues) bytes() int64 { return int64(16*cap(w.held) + 20*cap(w.loaded)) }

func (w *wideValues) loadGroups(other groupValues)     { w.inputs = other.(*wideValues).held }
func (w *wideValues) compare(input, g int32) int       { return w.inputs[input].Cmp(w.held[g]) }
func (w *wideValues) emit(out *batch.Builder, g int32) { out.Int128(w.held[g]) }

func (*wideValues) contenders(inputs, _ []int32, _ []byte, _ bool) []int32 { return inputs }

func (w *wideValues) load(v *batch.Vector, rows []int32) {
	v, at := w.prepare(v, rows)
	batch.Take(w.inputs, v.W, at)
}

// textValues reads its inputs in place, since few of them are ever needed.
type textValues struct {
	groupTexts
	others  [][]byte      // the inputs after loadGroups
	payload *batch.Vector // and after load
	at, buf []int32
}

func (t *textValues) grow(n int)                   { t.best = accum.Grow(t.best, n) }
func (t *textValues) bytes() int64                 { return t.textBytes() + int64(4*cap(t.buf)) }
func (t *textValues) loadGroups(other groupValues) { t.others = other.(*textValues).best }
func (t *textValues) unload()                      { t.others, t.payload, t.at = nil, nil, nil }

func (t *textValues) compare(input, g int32) int       { return bytes.Compare(t.input(input), t.best[g]) }
func (t *textValues) store(input, g int32)             { t.set(g, t.input(input)) }
func (t *textValues) emit(out *batch.Builder, g int32) { out.Bytes(t.best[g]) }

func (*textValues) contenders(inputs, _ []int32, _ []byte, _ bool) []int32 { return inputs }

func (t *textValues) load(v *batch.Vector, rows []int32) {
	t.payload, t.at = payloadIndexes(&t.buf, v, rows)
}

func (t *textValues) input(i int32) []byte {
	if v := t.payload; v != nil {
		return v.Data[v.Off[t.at[i]]:v.Off[t.at[i]+1]]
	}
	return t.others[i]
}
