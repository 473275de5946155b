package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Eval computes a function over a Block. The arguments are flat vectors, in the order that Spec describes. Eval polls
// stop and aborts if it returns an error. The result may share memory with the arguments.
func Eval(s *Spec, args []*batch.Vector, b *Block, stop func() error) (*batch.Vector, error) {
	if err := stop(); err != nil {
		return nil, err
	}
	if b.Len == 0 {
		return batch.NewBuilder(s.Result, 0).Finish(), nil
	}
	if s.Aggregate == nil {
		switch s.Name {
		case "lag", "lead":
			return evalLagLead(s, args, b), nil
		case "first_value", "last_value", "nth_value":
			return evalNthValue(s, args[0], newFrames(s.Frame, args[1:], b)), nil
		}
		return evalRanking(s, b), nil
	}

	n := len(s.Aggregate.Args)
	f := newFrames(s.Frame, args[n:], b)
	return evalAggregate(s, args[:n], f, b, stop)
}

// evalAggregate chooses the cheapest algorithm for an aggregate.
func evalAggregate(s *Spec, args []*batch.Vector, f frames, b *Block, stop func() error) (*batch.Vector, error) {
	distinct := s.Aggregate.Distinct
	switch {
	case s.StatesOnly:
	case s.Name == "min" || s.Name == "max" || s.Name == "any_value":
		return evalMinMax(s, args[0], f, b), nil
	case needsOrder(s, f, b):
		return evalOrdered(s, args[0], f, b, stop)
	case s.Name == "count" && len(args) <= 1 && !distinct:
		return evalCount(s, args, f), nil
	case s.Name == "count" && distinct:
		return evalDistinct(s, combinations(args), f, stop)
	case distinct && len(args) == 1 && s.Name != "group_concat" && f.onlyGrow(b):
		return evalFirstOccurrences(s, args[0], f, b, stop)
	case (s.Name == "sum" || s.Name == "avg") && args[0].Type.Class() == schema.ClassInt64:
		if distinct {
			return evalDistinct(s, args[0], f, stop)
		}
		return evalSum(s, args[0], f, stop)
	case (s.Name == "sum" || s.Name == "avg") && args[0].Type.Class() == schema.ClassInt128 && !distinct:
		narrow := &batch.Vector{Type: schema.TypeInt64, Len: b.Len, Valid: args[0].Valid, I: make([]int64, b.Len)}
		if kernel.Narrow(narrow.I, args[0].W[:b.Len]) {
			return evalSum(s, narrow, f, stop)
		}
	case (s.Name == "sum" || s.Name == "avg") && args[0].Type.Class() == schema.ClassFloat64 && !distinct:
		if out := evalDoubleSum(s, args[0], f); out != nil {
			return out, nil
		}
	}
	return evalWithStates(s, args, f, b, stop)
}
