package fragment

import "github.com/assaydb/assay/storage/batch"

// Union concatenates its branches, which have the same column types. The first branch names the columns.
type Union struct{ Branches []Node }

// Inputs returns the branches.
func (n *Union) Inputs() []Node { return n.Branches }

// Fields returns the first branch's columns.
func (n *Union) Fields() []batch.Field {
	if len(n.Branches) == 0 {
		return nil
	}
	return n.Branches[0].Fields()
}
