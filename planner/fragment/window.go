package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Window computes window functions that share a partitioning and an order. It outputs the input columns and then the calls, in no particular row order.
//
// The first Peers keys of Order define peer rows, and the rest break ties. Without calls, Window only drops the rows beyond First in each partition. Sorted means that the input is already ordered by Partition and Order.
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

// isExtended reports whether n uses features that the original window encoding lacks. Such nodes get their own tag, which older releases refuse.
func (n *Window) isExtended() bool {
	return slices.ContainsFunc(n.Calls, func(c WindowCall) bool {
		s := c.Spec
		nulls := n.Peers > 1 && s.Frame.Values() > 0 // an extra key may have moved NULLs to the other end
		return nulls || s.Frame.Unit > window.ByRows || s.Frame.Exclude != window.ExcludeNone || s.IgnoreNulls || s.FromLast
	})
}

func (e *encoder) window(n *Window) {
	later := n.isExtended()
	if later {
		e.byte(tagWindowFrames)
	} else {
		e.byte(tagWindow)
	}
	e.node(n.Input)
	e.ints(n.Partition)
	e.keys(n.Order)
	e.count(n.Peers)
	e.count(len(n.Calls))
	for _, c := range n.Calls {
		e.windowSpec(&c.Spec)
		if later {
			e.byte(byte(c.Spec.Frame.Exclude))
			e.flag(c.Spec.IgnoreNulls)
			e.flag(c.Spec.FromLast)
		}
		e.ints(c.Args)
		e.text(c.Name)
	}
	e.byte(byte(n.First.By))
	e.i(n.First.Rows)
	e.flag(n.Sorted)
}

func (e *encoder) windowSpec(s *window.Spec) {
	e.text(s.Name)
	e.i(s.Number)
	e.flag(s.Aggregate != nil)
	if s.Aggregate != nil {
		e.spec(*s.Aggregate)
	}
	e.byte(byte(s.Frame.Unit))
	e.flag(s.Frame.Down)
	for _, b := range []window.Bound{s.Frame.Start, s.Frame.End} {
		e.byte(byte(b.Kind))
		e.i(b.Rows)
	}
	e.typ(s.Result)
}

func (d *decoder) window(later bool) Node {
	n := &Window{Input: d.node(), Partition: d.ints(), Order: d.keys(), Peers: d.count(maxColumns, 0)}
	if n.Peers > len(n.Order) {
		d.fail("%d of %d columns make peers", n.Peers, len(n.Order))
	}
	for range d.count(maxColumns, 12) {
		s := d.windowSpec(later)
		n.Calls = append(n.Calls, WindowCall{Spec: s, Args: d.ints(), Name: d.text()})
	}
	n.First = window.First{By: window.FirstKind(d.byte()), Rows: d.i()}
	if n.First.By > window.FirstByDenseRank || n.First.Rows < 0 {
		d.fail("the first %d rows by %d are unknown", n.First.Rows, n.First.By)
	}
	n.Sorted = d.flag()
	return n
}

func (d *decoder) windowSpec(later bool) (s window.Spec) {
	s.Name, s.Number = d.text(), d.i()
	if d.flag() {
		a := d.spec()
		s.Aggregate = &a
	}
	s.Frame.Unit, s.Frame.Down = window.Unit(d.byte()), d.flag()
	if s.Frame.Unit > window.ByGroups || !later && s.Frame.Unit > window.ByRows {
		d.fail("the unit %d of a frame is unknown", s.Frame.Unit)
	}
	for _, b := range []*window.Bound{&s.Frame.Start, &s.Frame.End} {
		b.Kind, b.Rows = window.BoundKind(d.byte()), d.i()
		if b.Kind > window.UnboundedFollowing {
			d.fail("the bound %d of a frame is unknown", b.Kind)
		}
	}
	s.Result = d.typ()
	if !later {
		return s
	}
	s.Frame.Exclude, s.IgnoreNulls, s.FromLast = window.Exclusion(d.byte()), d.flag(), d.flag()
	if s.Frame.Exclude > window.ExcludeTies {
		d.fail("what a frame excludes, %d, is unknown", s.Frame.Exclude)
	}
	return s
}
