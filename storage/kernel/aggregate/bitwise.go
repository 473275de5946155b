package aggregate

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// bitwise implements BIT_AND, BIT_OR and BIT_XOR. AND is stored complemented, so that an empty group is always zero.
type bitwise struct {
	in   accum.Loader[int64]
	op   string
	bits []uint64
}

func newBits(s Spec) (accum.State, []schema.Type) {
	return &bitwise{in: accum.Loader[int64]{Payload: accum.Int64s}, op: s.Name}, []schema.Type{schema.TypeUint64}
}

func (s *bitwise) Grow(n int)   { s.bits = accum.Grow(s.bits, n) }
func (s *bitwise) Bytes() int64 { return int64(8*cap(s.bits)) + s.in.Bytes() }

func (s *bitwise) add(g int32, x uint64) {
	switch s.op {
	case "bit_and":
		s.bits[g] |= ^x
	case "bit_or":
		s.bits[g] |= x
	default:
		s.bits[g] ^= x
	}
}

func (s *bitwise) value(g int32) uint64 {
	if s.op == "bit_and" {
		return ^s.bits[g]
	}
	return s.bits[g]
}

func (s *bitwise) Update(r *accum.Rows, args []*batch.Vector) error {
	f := s.in.Load(r, args[0])
	if f.Groups != nil && s.op == "bit_or" { // as INTERSECT and EXCEPT use it
		for i, x := range f.Values {
			s.bits[f.Groups[i]] |= uint64(x)
		}
		return nil
	}

	run := 0
	rows := accum.Rows{Len: len(f.Values), Groups: f.Groups, Runs: f.Runs}
	for i, x := range f.Values {
		s.add(rows.Group(i, &run), uint64(x))
	}
	return nil
}

func (s *bitwise) Merge(r *accum.Rows, state []*batch.Vector) error { return s.Update(r, state) }

// Additive implements accum.Additive.
func (*bitwise) Additive() {}

func (s *bitwise) Absorb(other accum.State, from, to []int32) error {
	o := other.(*bitwise)
	for i, g := range from {
		s.add(to[i], o.value(g))
	}
	return nil
}

func (s *bitwise) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		out[0].Int64(int64(s.value(g)))
	}
}

func (s *bitwise) Result(out *batch.Builder, groups []int32) error {
	s.AppendState([]*batch.Builder{out}, groups)
	return nil
}
