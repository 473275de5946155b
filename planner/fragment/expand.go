package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Expand emits each input row once per grouping set. The first Keys columns are grouping keys, set to NULL where the
// set omits them. They are followed by the set's ordinal and the remaining columns.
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
