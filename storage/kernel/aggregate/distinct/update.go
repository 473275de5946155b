package distinct

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// inputBuffers holds the scratch space for reading batches.
type inputBuffers struct {
	ints     accum.Loader[int64]
	floats   accum.Loader[float64]
	decimals accum.Loader[decimal.Int128]
	numbers  accum.Loader[uint32]
	narrow   []uint32
	present  []int32
	value    []byte
	filter   accum.CodeFilter
	repeats  accum.RepeatFilter
	last     lastValues
}

func newInputBuffers() inputBuffers {
	return inputBuffers{
		ints:     accum.Loader[int64]{Payload: accum.Int64s},
		floats:   accum.Loader[float64]{Payload: accum.Float64s},
		decimals: accum.Loader[decimal.Int128]{Payload: accum.Int128s},
		numbers:  accum.Loader[uint32]{Payload: func(v *batch.Vector) []uint32 { return v.N }},
	}
}

func (in *inputBuffers) bytes() int64 {
	loaded := in.ints.Bytes() + in.floats.Bytes() + 2*in.decimals.Bytes() + in.numbers.Bytes()
	return loaded + int64(4*(cap(in.narrow)+cap(in.present))) + in.filter.Bytes() + in.repeats.Bytes() +
		in.last.bytes()
}

func (d *setState) Update(r *accum.Rows, args []*batch.Vector) error {
	v := args[0]
	if len(args) == 1 && v.Enc == batch.Dict {
		r = d.in.filter.Unseen(r, v, d.groups)
	} else if len(args) == 1 && v.Enc == batch.Const && r.Groups == nil && r.Runs == nil {
		r = &accum.Rows{Len: min(r.Len, 1)}
	} else if len(args) == 1 && !d.config.KeepRepeats {
		r = d.in.last.changed(r, v, d.groups)
	}

	switch class := v.Type.Class(); {
	case r.Len == 0:
	case d.numbering.decimals:
		d.addDecimals(d.in.decimals.Load(r, v))
	case len(args) > 1 || class == schema.ClassInt128:
		d.addTuples(d.in.repeats.Drop(r, args))
	case class == schema.ClassInt64:
		d.addIntegers(d.in.ints.Load(r, v))
	case class == schema.ClassFloat64:
		d.in.floats.Load(r, v).Each(func(g int32, x float64) { d.addWord(g, uint64(kernel.FloatKey(x))) })
	default:
		d.addTexts(r, v)
	}
	return nil
}

func (d *setState) addIntegers(f accum.Dense[int64]) {
	d.in.narrow = accum.Resize(d.in.narrow, len(f.Values))
	narrow, union := d.in.narrow, uint64(0)
	for i, x := range f.Values {
		narrow[i] = uint32(x)
		union |= uint64(x)
	}

	if d.numbering.integers && union <= math.MaxUint32 {
		d.addNumbers(accum.Dense[uint32]{Values: narrow, Groups: f.Groups, Runs: f.Runs})
		return
	}

	rows, run := accum.Rows{Groups: f.Groups, Runs: f.Runs}, 0
	for i, x := range f.Values {
		d.addWord(rows.Group(i, &run), uint64(x))
	}
}

func (d *setState) addDecimals(f accum.Dense[decimal.Int128]) {
	d.in.narrow = accum.Resize(d.in.narrow, len(f.Values))
	for i, x := range f.Values {
		var ok bool
		if d.in.narrow[i], ok = decimalNumber(x); !ok {
			f.Each(func(g int32, x decimal.Int128) {
				d.in.value = accum.Int128Codec{}.Append(d.in.value[:0], x)
				d.add(g, d.in.value)
			})
			return
		}
	}
	d.addNumbers(accum.Dense[uint32]{Values: d.in.narrow, Groups: f.Groups, Runs: f.Runs})
}

// addNumbers adds numbers of the state's numbering.
func (d *setState) addNumbers(f accum.Dense[uint32]) {
	d.numbers = accum.Grow(d.numbers, d.groups)
	d.addNumbersTo(d.numbers, f)
}

// addNumbersTo adds numbers to the sets of their groups.
func (d *setState) addNumbersTo(sets []numberSet, f accum.Dense[uint32]) {
	from := int32(0)
	for _, run := range f.Runs {
		sets[run.Group].add(&d.numberSpace, f.Values[from:run.End])
		from = run.End
	}

	if f.Groups == nil {
		return
	}

	for i, x := range f.Values {
		if s := &sets[f.Groups[i]]; !s.pages.setBit(x) && !s.tryAppend(x) {
			s.add(&d.numberSpace, f.Values[i:i+1])
		}
	}
}

func (d *setState) addTexts(r *accum.Rows, v *batch.Vector) {
	v = d.keys.asNumbers(v)
	if v.Enc == batch.Numbered && d.fixNumbering(numbering{form: *v.Digits}) {
		wayNumberedInput.Hit()
		d.addNumbers(d.in.numbers.Load(r, v))
		return
	}
	if v.Enc == batch.Numbered {
		if sets := d.keyNumbers(v.Digits); sets != nil {
			d.keys.keys += r.Len
			d.addNumbersTo(sets, d.in.numbers.Load(r, v))
			return
		}
	}

	if v.Enc == batch.Flat && v.Valid != nil && r.Groups == nil && r.Runs == nil { // spares a branch per row
		d.in.present = kernel.SelectValid(d.in.present[:0], v.Valid, r.Sel, r.Len)
		r = &accum.Rows{Len: len(d.in.present), Sel: d.in.present}
	}

	r, cols := d.in.repeats.Drop(r, []*batch.Vector{v})
	switch v = cols[0]; v.Enc {
	case batch.Numbered:
		wayOtherForm.Hit()
		v = v.Flatten()
	case batch.UUIDs:
		if d.fixNumbering(numbering{}) || d.numbering.form.Len() != batch.UUIDLen { // no UUID has a number
			wayUUIDInput.Hit()
			r.Each(v, func(row int, g int32) {
				addUUID(d.hashedOf(g), &d.hashSpace, uint64(v.W[row].Hi), v.W[row].Lo)
			})
			return
		}
		v = v.Flatten()
	}

	if !d.fixed {
		d.guessNumbering(r, v)
	}

	run := 0
	for k := range r.Len {
		g, row := r.Group(k, &run), r.Row(k)
		switch {
		case v.Valid != nil && v.IsNull(row):
		case v.Enc == batch.Flat:
			d.add(g, v.Data[v.Off[row]:v.Off[row+1]])
		default:
			d.add(g, v.Bytes(row))
		}
	}
}

// guessNumbering fixes the numbering to the form that most of a sample has, if any. Forms that only some texts share,
// such as "MRN-0012-" with four digits, would differ between workers and make them merge value by value.
func (d *setState) guessNumbering(r *accum.Rows, v *batch.Vector) {
	const sampleRows = 64
	votes, voters := map[numbering]int{}, 0
	for k := 0; k < r.Len; k += 1 + r.Len/sampleRows {
		if row := r.Row(k); !v.IsNull(row) {
			votes[numberingFor(v.Bytes(row))]++
			voters++
		}
	}
	for n, count := range votes {
		if 2*count > voters {
			d.fixNumbering(n)
		}
	}
	if voters > 0 {
		d.fixNumbering(numbering{})
	}
}

func (d *setState) addTuples(r *accum.Rows, args []*batch.Vector) {
	wayTupleInput.Hit()
	r.Each(nil, func(row int, g int32) {
		if accum.AnyNull(args, row) {
			return
		}
		d.in.value = d.in.value[:0]
		for _, v := range args {
			d.in.value = accum.AppendValue(d.in.value, v, row)
		}
		d.add(g, d.in.value)
	})
}
