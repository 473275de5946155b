package tablefunc

import (
	"cmp"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

func newNumbers(c Call) Generator {
	if c.Type.Class() == schema.ClassFloat64 {
		return &doubles{exclusive: c.Exclusive}
	}
	return &exactNumbers{exclusive: c.Exclusive, wide: c.Type.Class() == schema.ClassInt128}
}

// isWithin reports whether a value belongs to a series. order compares it with the stop; direction is the step's sign.
func isWithin(order, direction int, exclusive bool) bool {
	return order == -direction || order == 0 && !exclusive
}

// exactNumbers counts in 128 bits, so a series can end at the greatest BIGINT.
type exactNumbers struct {
	exclusive, wide bool

	value, next, stop, step decimal.Int128
	more                    bool
}

func (s *exactNumbers) Start(args []*batch.Vector, row int) error {
	if s.more = !hasNull(args, row); !s.more {
		return nil
	}

	read := func(v *batch.Vector) decimal.Int128 {
		if s.wide {
			return v.Int128(row)
		}
		return decimal.FromInt64(v.Int64(row))
	}
	s.next, s.stop, s.step = read(args[0]), read(args[1]), read(args[2])
	if s.step.Sign() == 0 {
		return zeroStep()
	}
	return nil
}

func (s *exactNumbers) Next() (bool, error) {
	if !s.more || !isWithin(s.next.Cmp(s.stop), s.step.Sign(), s.exclusive) {
		return false, nil
	}
	s.value = s.next
	s.next, s.more = s.value.Add(s.step)
	return true, nil
}

func (s *exactNumbers) Write(out []*batch.Builder) {
	if s.wide {
		out[0].Int128(s.value)
		return
	}
	out[0].Int64(int64(s.value.Lo))
}

// doubles multiplies the step, because adding it again and again would accumulate rounding errors.
type doubles struct {
	exclusive bool

	start, stop, step float64
	value, count      float64
	empty             bool
}

func (s *doubles) Start(args []*batch.Vector, row int) error {
	if s.empty = hasNull(args, row); s.empty {
		return nil
	}
	for _, v := range args {
		if x := v.Float64(row); math.IsNaN(x) || math.IsInf(x, 0) {
			return badSeries("the bounds and the step of a series must be finite")
		}
	}

	s.start, s.stop, s.step = args[0].Float64(row), args[1].Float64(row), args[2].Float64(row)
	s.count = 0
	if s.step == 0 {
		return zeroStep()
	}
	return nil
}

func (s *doubles) Next() (bool, error) {
	s.value = s.start + float64(s.count*s.step) // the conversion prevents a fused multiply-add, which differs by CPU
	s.count++
	return !s.empty && isWithin(cmp.Compare(s.value, s.stop), cmp.Compare(s.step, 0), s.exclusive), nil
}

func (s *doubles) Write(out []*batch.Builder) { out[0].Float64(s.value) }
