package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Window computes window functions that share a partitioning and an order. It outputs the input columns and then the
// calls, in no particular row order.
//
// The first Peers keys of Order define peer rows, and the rest break ties. Without calls, Window only drops the rows
// beyond First in each partition. Sorted means that the input is already ordered by Partition and Order.
type Window struct {
	Input     Node
	Partition []int
	Order     []SortKey
	Peers     int
	Calls     []WindowCall
	First     window.First
	Sorted    bool
}

// WindowCall is one window function over columns of the input.
type WindowCall struct {
	Spec window.Spec
	Args []int
	Name string
}

// Inputs returns the one input.
func (n *Window) Inputs() []Node { return []Node{n.Input} }

// Fields are those of the input, then one per call.
func (n *Window) Fields() []batch.Field {
	out := slices.Clone(n.Input.Fields())
	for _, c := range n.Calls {
		out = append(out, batch.Field{Name: c.Name, Type: c.Spec.Result})
	}
	return out
}

// Keys is the order of the rows: partitions, then Order.
func (n *Window) Keys() []SortKey {
	var out []SortKey
	for _, c := range n.Partition {
		out = append(out, SortKey{Column: c})
	}
	return append(out, n.Order...)
}

// isExtended reports whether n uses features that the original window encoding lacks. Such nodes get their own tag,
// which older releases refuse.
func (n *Window) isExtended() bool {
	return slices.ContainsFunc(n.Calls, func(c WindowCall) bool {
		s := c.Spec
		nulls := n.Peers > 1 && s.Frame.Values() > 0 // an extra key may have moved NULLs to the other end
		return nulls || s.Frame.Unit > window.ByRows || s.Frame.Exclude != window.ExcludeNone ||
			s.IgnoreNulls || s.FromLast
	})
}
