package fragment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// SetAside brings the rows with a NULL Key together, in a stage that runs by source. Each patient lies within one task,
// but the rows without a patient, which form one group, lie in all. So a task passes on only its other rows, and keeps
// these for one last task, in which the node returns them.
type SetAside struct {
	Input Node
	Key   expr.Expr
}

// Inputs returns the one input.
func (n *SetAside) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *SetAside) Fields() []batch.Field { return n.Input.Fields() }

// IsKey reports whether Key is just that column.
func (n *SetAside) IsKey(column int) bool {
	c, ok := n.Key.(*expr.Column)
	return ok && c.Index == column
}
