package fragment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// AggregateMode is the phase of an aggregation.
type AggregateMode uint8

// The modes, in wire order: append only. Partial emits keys and states, Final merges them, and Complete does both.
const (
	Partial AggregateMode = iota
	Final
	Complete
)

// AggregateCall is one aggregate over columns of the input.
type AggregateCall struct {
	Spec   aggregate.Spec
	Args   []int // input ordinals; for Final the state columns follow from the position
	Filter int   // input ordinal of a BOOLEAN that admits rows, -1 for none
	Name   string
	// FilterBit chooses the bit of a Filter that is a BIGINT. A node sets it for itself, so it is not encoded.
	FilterBit int
	// Disjoint marks a COUNT(DISTINCT) whose values occur in no other task. Partial then emits its result, which is the
	// state of a plain COUNT. The states of the other calls must not be accum.Divisible.
	Disjoint bool
}

// Aggregate groups by the input columns Keys. Its output is the keys, then per call its result (Complete, Final) or its
// state columns (Partial). Final's input is the output of Partial. Without keys it returns one row, even for empty
// input.
type Aggregate struct {
	Input Node
	Keys  []int
	Calls []AggregateCall
	Mode  AggregateMode
	// Weight is 1 plus the ordinal of the weight column of pre-aggregated input, or 0 for plain rows. Final has no
	// weights.
	Weight int
}

// Inputs returns the one input.
func (n *Aggregate) Inputs() []Node { return []Node{n.Input} }

// Fields are the keys, then one column per call or, for Partial, the columns of its state.
func (n *Aggregate) Fields() []batch.Field {
	in := n.Input.Fields()
	out := make([]batch.Field, 0, len(n.Keys)+len(n.Calls))
	for _, k := range n.Keys {
		out = append(out, in[k])
	}

	for _, c := range n.Calls {
		if n.Mode != Partial || c.Disjoint {
			out = append(out, batch.Field{Name: c.Name, Type: c.Spec.Result})
			continue
		}
		types, err := aggregate.StateTypes(c.Spec)
		if err != nil {
			types = nil // the operator reports it when it makes the state
		}
		for _, t := range types {
			out = append(out, batch.Field{Name: c.Name, Type: t})
		}
	}
	return out
}
