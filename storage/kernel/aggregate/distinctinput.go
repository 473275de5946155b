package aggregate

import (
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

var (
	wayNumberedInput = ways.Taken("distinct: identifiers as numbers")
	wayOtherForm     = ways.LeftEarly("distinct: identifiers as numbers")
	wayUUIDInput     = ways.Taken("distinct: UUIDs as numbers")
	wayTupleInput    = ways.Taken("distinct: tuples")
	wayCodeFilter    = ways.Taken("distinct: dictionary filter")
)

// distinctInput holds the buffers with which a distinct state reads batches.
type distinctInput struct {
	ints    loader[int64]
	floats  loader[float64]
	numbers loader[uint32]
	narrow  []uint32
	value   []byte
	filter  codeFilter
}

func newDistinctInput() distinctInput {
	return distinctInput{
		ints:    loader[int64]{payload: ints},
		floats:  loader[float64]{payload: floats},
		numbers: loader[uint32]{payload: func(v *batch.Vector) []uint32 { return v.N }},
	}
}

func (in *distinctInput) bytes() int64 {
	return in.ints.bytes() + in.floats.bytes() + in.numbers.bytes() + int64(4*cap(in.narrow)) + in.filter.bytes()
}

func (d *distinct) Update(r *Rows, args []*batch.Vector) error {
	v := args[0]
	if len(args) == 1 && v.Enc == batch.Dict && d.groups*v.Dict.Values.Len <= filterPairs {
		r = d.in.filter.unseen(r, v, d.groups)
	} else if len(args) == 1 && v.Enc == batch.Const && r.Groups == nil && r.Runs == nil {
		r = &Rows{Len: min(r.Len, 1)}
	}

	switch class := v.Type.Class(); {
	case r.Len == 0:
	case len(args) > 1 || class == schema.ClassInt128:
		d.addTuples(r, args)
	case class == schema.ClassInt64:
		d.addIntegers(d.in.ints.load(r, v))
	case class == schema.ClassFloat64:
		d.in.floats.load(r, v).each(func(g int32, x float64) { d.addWord(g, uint64(floatKey(x))) })
	default:
		d.addTexts(r, v)
	}
	return nil
}

func (f folded[T]) each(visit func(g int32, x T)) {
	rows, run := Rows{Groups: f.groups, Runs: f.runs}, 0
	for i, x := range f.vals {
		visit(rows.Group(i, &run), x)
	}
}

func (d *distinct) addIntegers(f folded[int64]) {
	d.in.narrow = room(d.in.narrow, len(f.vals))
	narrow, union := d.in.narrow, uint64(0)
	for i, x := range f.vals {
		narrow[i] = uint32(x)
		union |= uint64(x)
	}
	if d.numbering.integers && union <= math.MaxUint32 {
		d.addNumbers(folded[uint32]{vals: narrow, groups: f.groups, runs: f.runs})
		return
	}
	rows, run := Rows{Groups: f.groups, Runs: f.runs}, 0
	for i, x := range f.vals {
		d.addWord(rows.Group(i, &run), uint64(x))
	}
}

// addNumbers adds numbers of the state's numbering.
func (d *distinct) addNumbers(f folded[uint32]) {
	d.numbers = grow(d.numbers, d.groups)
	from := int32(0)
	for _, run := range f.runs {
		d.numbers[run.Group].add(&d.numberSpace, f.vals[from:run.End])
		from = run.End
	}
	if f.groups == nil {
		return
	}
	for i, x := range f.vals {
		if s := &d.numbers[f.groups[i]]; !s.tryAppend(x) && setBits(s.pages, f.vals[i:i+1]) == 0 {
			s.add(&d.numberSpace, f.vals[i:i+1])
		}
	}
}

func (d *distinct) addTexts(r *Rows, v *batch.Vector) {
	switch v.Enc {
	case batch.Numbered:
		if d.fix(numbering{form: *v.Digits}) {
			wayNumberedInput.Hit()
			d.addNumbers(d.in.numbers.load(r, v))
			return
		}
		wayOtherForm.Hit()
		v = v.Flatten()
	case batch.UUIDs:
		if d.fix(numbering{}) || d.numbering.form.Len() != batch.UUIDLen { // no UUID has a number
			wayUUIDInput.Hit()
			r.each(v, func(row int, g int32) {
				addUUID(d.othersOf(g), &d.otherSpace, uint64(v.W[row].Hi), v.W[row].Lo)
			})
			return
		}
		v = v.Flatten()
	}

	run := 0
	for k := range r.Len {
		g, row := r.Group(k, &run), r.row(k)
		switch {
		case v.Valid != nil && v.IsNull(row):
		case v.Enc == batch.Flat:
			d.add(g, v.Data[v.Off[row]:v.Off[row+1]])
		default:
			d.add(g, v.Bytes(row))
		}
	}
}

func (d *distinct) addTuples(r *Rows, args []*batch.Vector) {
	wayTupleInput.Hit()
	r.each(nil, func(row int, g int32) {
		if anyNull(args, row) {
			return
		}
		d.in.value = d.in.value[:0]
		for _, v := range args {
			d.in.value = appendTuple(d.in.value, v, row)
		}
		d.add(g, d.in.value)
	})
}

// appendTuple appends a value so that tuples of equal types are equal exactly when their bytes are.
func appendTuple(dst []byte, v *batch.Vector, row int) []byte {
	switch v.Type.Class() {
	case schema.ClassBytes:
		b := v.Bytes(row)
		return append(binary.AppendUvarint(dst, uint64(len(b))), b...)
	case schema.ClassInt128:
		return wideCodec{}.append(dst, v.Int128(row))
	case schema.ClassFloat64:
		return intCodec{}.append(dst, floatKey(v.Float64(row)))
	}
	return intCodec{}.append(dst, v.Int64(row))
}

// codeFilter drops rows whose pair of group and dictionary code has passed before. It knows nothing of the sets.
type codeFilter struct {
	dict *batch.Dictionary
	seen []uint64 // bit group*entries + code
	out  Rows
}

// filterPairs bounds the bitmap, which is cleared for every dictionary, to 256 KiB.
const filterPairs = 1 << 21

func (f *codeFilter) bytes() int64 { return int64(8 * (cap(f.seen) + cap(f.out.Sel))) }

func (f *codeFilter) unseen(r *Rows, v *batch.Vector, groups int) *Rows {
	if f.dict != v.Dict {
		wayCodeFilter.Hit()
		clear(f.seen)
		f.dict, f.seen = v.Dict, f.seen[:0]
	}
	entries := v.Dict.Values.Len
	f.seen = grow(f.seen, groups*entries/64+1)

	sel, of, seen := room(f.out.Sel, r.Len), room(f.out.Groups, r.Len), f.seen
	n, run := 0, 0
	for k := range r.Len {
		g, row := r.Group(k, &run), r.row(k)
		pair := uint(int(g)*entries + int(v.Codes[row]))
		if seen[pair/64]>>(pair%64)&1 == 0 && (v.Valid == nil || v.Valid[row] != 0) {
			seen[pair/64] |= 1 << (pair % 64)
			sel[n], of[n] = int32(row), g
			n++
		}
	}
	f.out = Rows{Len: n, Sel: sel[:n], Groups: of[:n]}
	return &f.out
}
