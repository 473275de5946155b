package logical

import (
	"github.com/assaydb/assay/storage/batch"
)

// Shared marks one occurrence of a common subplan. All occurrences with the same Group may be computed once. A nested
// subplan has a lower Group than the one that contains it.
type Shared struct {
	Input Node
	Group int

	used columnSet // columns that this reader uses; set only during pruning
}

// Inputs returns the input.
func (n *Shared) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Shared) Fields() []batch.Field { return n.Input.Fields() }
