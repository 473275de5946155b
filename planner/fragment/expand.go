package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Expand emits each input row once per grouping set. The first Keys columns are grouping keys, set to NULL where the set omits them. They are followed by the set's ordinal and the remaining columns.
type Expand struct {
	Input Node
	Keys  int
	Sets  [][]int // ordinals below Keys
}

// Inputs returns the one input.
func (n *Expand) Inputs() []Node { return []Node{n.Input} }

// Fields returns the keys, the set ordinal and the remaining columns.
func (n *Expand) Fields() []batch.Field {
	in := n.Input.Fields()
	keys := min(n.Keys, len(in))
	return slices.Concat(in[:keys], []batch.Field{{Name: "grouping set", Type: schema.TypeInt64}}, in[keys:])
}

func (e *encoder) expand(n *Expand) {
	e.node(n.Input)
	e.count(n.Keys)
	e.count(len(n.Sets))
	for _, s := range n.Sets {
		e.ints(s)
	}
}

func (d *decoder) expand() Node {
	n := &Expand{Input: d.node(), Keys: d.count(maxColumns, 0)}
	for range d.count(maxColumns, 1) {
		n.Sets = append(n.Sets, d.ints())
	}
	return n
}
