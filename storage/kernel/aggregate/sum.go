package aggregate

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// sumCell is the running sum of one group in 64 bits and the number of values in it; they share a cache line.
type sumCell struct {
	lo int64
	n  int64
}

// intSum is SUM and AVG over 64-bit integers and decimals. The true sum is lo + hi*2^64: lo wraps as int64 and hi,
// allocated only when a group first leaves 64 bits, counts the wraps.
type intSum struct {
	in       accum.Loader[int64]
	spec     Spec
	unsigned bool
	avg      bool
	bound    dictBound
	cells    []sumCell
	hi       []int64
}

// sumType is the state column of an integer sum: the widest decimal at the argument's scale.
func sumType(s Spec) schema.Type {
	return schema.DecimalType(decimal.MaxDigits, int(s.Args[0].Scale))
}

func newSum(s Spec) (accum.State, []schema.Type) { return newMean(s, false) }
func newAvg(s Spec) (accum.State, []schema.Type) { return newMean(s, true) }

func newMean(s Spec, avg bool) (accum.State, []schema.Type) {
	switch s.Args[0].Class() {
	case schema.ClassFloat64:
		return &floatSum{in: accum.Loader[float64]{Payload: accum.Float64s}, avg: avg, sum: newDoubleSums(&s, false)},
			[]schema.Type{schema.TypeBinary, schema.TypeInt64}
	case schema.ClassInt128:
		return &wideSum{
				in:   accum.Loader[decimal.Int128]{Payload: accum.Int128s},
				spec: s,
				avg:  avg,
				sum:  wideInts{width: 3},
			},
			[]schema.Type{schema.TypeBinary, schema.TypeInt64}
	}
	return &intSum{
			in:       accum.Loader[int64]{Payload: accum.Int64s},
			spec:     s,
			avg:      avg,
			unsigned: s.Args[0].Kind == schema.Uint64,
		},
		[]schema.Type{sumType(s), schema.TypeInt64}
}

func (s *intSum) Grow(n int) {
	s.cells = accum.Grow(s.cells, n)
	if s.hi != nil {
		s.hi = accum.Grow(s.hi, n)
	}
}

func (s *intSum) Bytes() int64 { return int64(16*cap(s.cells)+8*cap(s.hi)) + s.in.Bytes() }

// wrap records that the sum of group g overflowed int64, dir times.
func (s *intSum) wrap(g int32, dir int64) {
	if s.hi == nil {
		s.hi = make([]int64, len(s.cells), cap(s.cells))
		waySumCarry.Hit()
	}
	s.hi[g] += dir
}

func (s *intSum) Update(r *accum.Rows, args []*batch.Vector) error {
	if !s.unsigned && s.updateEncoded(r, args[0]) {
		return nil
	}

	f := s.in.Load(r, args[0])
	if s.unsigned {
		s.addUnsigned(f)
		return nil
	}
	if f.Groups != nil {
		s.scatter(f.Values, f.Groups)
		return nil
	}

	from := int32(0)
	for _, run := range f.Runs {
		if int(from) < len(f.Values) {
			sum := kernel.Sum(f.Values[from:run.End])
			s.add(run.Group, sum.Lo, sum.Hi, int64(run.End-from))
		}
		from = run.End
	}
	return nil
}

// updateEncoded is the fast path for a constant or a dictionary, if the batch's sum fits 64 bits.
func (s *intSum) updateEncoded(r *accum.Rows, v *batch.Vector) bool {
	if v.Enc == batch.Const && v.Valid == nil && r.Groups == nil {
		return s.addConstant(r, v.I[0])
	}

	codes, ok := s.in.Codes(r, v)
	if !ok || !sumFits(s.bound.maxMagnitude(v.Dict), r.Len) {
		return false
	}

	entries := v.Dict.Values.I
	if r.Groups != nil {
		s.scatterCodes(entries, codes, r.Groups)
		return true
	}

	runs := s.in.RunsOf(r)
	if ends := v.CodeRuns(); ends != nil && r.Sel == nil {
		waySumCodeRuns.Hit()
		eachCodeRun(runs, codes, ends, func(g, code int32, n int64) { s.addSmall(g, n*entries[code], n) })
		return true
	}

	waySumGroupRuns.Hit()
	from := int32(0)
	for _, run := range runs {
		s.addSmall(run.Group, sumCodes(entries, codes[from:run.End]), int64(run.End-from))
		from = run.End
	}
	return true
}

// addConstant adds x for every input row.
func (s *intSum) addConstant(r *accum.Rows, x int64) bool {
	if !sumFits(magnitude(x), r.Len) {
		return false
	}
	waySumConstant.Hit()
	from := int32(0)
	for _, run := range s.in.RunsOf(r) {
		n := int64(run.End - from)
		s.addSmall(run.Group, n*x, n)
		from = run.End
	}
	return true
}

// addSmall adds a sum of n values that fits 64 bits.
func (s *intSum) addSmall(g int32, sum, n int64) {
	c := &s.cells[g]
	t := c.lo + sum
	if (t^c.lo)&(t^sum) < 0 {
		s.wrap(g, sum>>63|1)
	}
	c.lo = t
	c.n += n
}

// scatterCodes is scatter over entries.
func (s *intSum) scatterCodes(entries []int64, codes, groups []int32) {
	waySumCodes.Hit()
	groups = groups[:len(codes)]
	for i := 0; i < len(codes); i++ {
		i += scatterEntries(s.cells, entries, codes[i:], groups[i:])
		s.addSmall(groups[i], entries[codes[i]], 1)
	}
}

// scatter adds value by value, each to its own group.
func (s *intSum) scatter(vals []int64, groups []int32) {
	groups = groups[:len(vals)]
	for i := 0; i < len(vals); i++ {
		i += scatterValues(s.cells, vals[i:], groups[i:])
		s.addSmall(groups[i], vals[i], 1)
	}
}

func (s *intSum) addUnsigned(f accum.Dense[int64]) {
	waySumUnsigned.Hit()
	run := 0
	r := accum.Rows{Len: len(f.Values), Groups: f.Groups, Runs: f.Runs}
	for i, v := range f.Values {
		s.add(r.Group(i, &run), uint64(v), 0, 1)
	}
}

// add adds a 128-bit sum of n values to group g.
func (s *intSum) add(g int32, lo uint64, hi, n int64) {
	c := &s.cells[g]
	old := decimal.FromInt64(c.lo)
	t, _ := old.Add(decimal.Int128{Hi: hi, Lo: lo})
	c.lo = int64(t.Lo)
	c.n += n
	if d := t.Hi - c.lo>>63; d != 0 {
		s.wrap(g, d)
	}
}

func (s *intSum) total(g int32) decimal.Int128 {
	t := decimal.FromInt64(s.cells[g].lo)
	if s.hi != nil {
		t.Hi += s.hi[g]
	}
	return t
}

func (s *intSum) Merge(r *accum.Rows, state []*batch.Vector) error {
	r.Each(state[0], func(row int, g int32) {
		w := state[0].Int128(row)
		s.add(g, w.Lo, w.Hi, state[1].Int64(row))
	})
	return nil
}

func (s *intSum) Absorb(other accum.State, from, to []int32) error {
	o := other.(*intSum)
	for i, g := range from {
		t := o.total(g)
		s.add(to[i], t.Lo, t.Hi, o.cells[g].n)
	}
	return nil
}

func (s *intSum) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		out[0].Int128(s.total(g))
		out[1].Int64(s.cells[g].n)
	}
}

func (s *intSum) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if err := exactMean(out, &s.spec, s.avg, s.total(g), true, s.cells[g].n); err != nil {
			return err
		}
	}
	return nil
}

// AppendSums appends the results of s, a SUM or AVG of 64-bit arguments, for some exact sums and their counts.
func AppendSums(out *batch.Builder, s *Spec, sums []decimal.Int128, counts []int64) error {
	avg := s.Name == "avg"
	for i, sum := range sums {
		if err := exactMean(out, s, avg, sum, true, counts[i]); err != nil {
			return err
		}
	}
	return nil
}

// exactMean appends SUM or AVG of an exact sum; fits says whether the sum is within 128 bits.
func exactMean(out *batch.Builder, s *Spec, avg bool, sum decimal.Int128, fits bool, n int64) error {
	if n == 0 {
		out.Null()
		return nil
	}
	if avg && fits {
		sum, fits = divide(sum, n, int(s.Result.Scale)-int(s.Args[0].Scale))
	}
	if !fits || !sum.Fits(int(s.Result.Precision)) {
		return accum.Overflow(s.Name, s.Args[0], s.Result)
	}
	accum.AppendExact(out, s.Result, sum)
	return nil
}
