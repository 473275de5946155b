package logical

import (
	"github.com/assaydb/assay/storage/batch"
)

// Union concatenates its branches, which have the same column types. The first branch names the columns.
type Union struct{ Branches []Node }

// Inputs returns the branches.
func (n *Union) Inputs() []Node { return n.Branches }

// Fields returns the first branch's columns.
func (n *Union) Fields() []batch.Field { return n.Branches[0].Fields() }

func (n *Union) mapBranches(f func(Node) Node) *Union {
	out := &Union{make([]Node, len(n.Branches))}
	for i, b := range n.Branches {
		out.Branches[i] = f(b)
	}
	return out
}
