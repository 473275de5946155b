package fragment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// Filter keeps the rows for which Cond is true.
type Filter struct {
	Input Node
	Cond  expr.Expr
}

// Inputs returns the one input.
func (n *Filter) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Filter) Fields() []batch.Field { return n.Input.Fields() }

// Project computes expressions.
type Project struct {
	Input Node
	Exprs []expr.Expr
	Names []string
}

// Inputs returns the one input.
func (n *Project) Inputs() []Node { return []Node{n.Input} }

// Fields returns one column per expression.
func (n *Project) Fields() []batch.Field {
	out := make([]batch.Field, len(n.Exprs))
	for i, e := range n.Exprs {
		out[i].Type = e.Type()
		if i < len(n.Names) {
			out[i].Name = n.Names[i]
		}
	}
	return out
}

// SortKey is one ordering column. NULL is smallest.
type SortKey struct {
	Column int
	Desc   bool
}

// Sort orders its input. With Limit >= 0 it is a top-N of Offset+Limit rows. With Ties > 0 it also keeps the rows that
// equal the last one in the first Ties keys.
type Sort struct {
	Input  Node
	Keys   []SortKey
	Limit  int64
	Offset int64
	Ties   int
}

// Inputs returns the one input.
func (n *Sort) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Sort) Fields() []batch.Field { return n.Input.Fields() }

// Limit passes Count rows after skipping Offset; Count < 0 means all.
type Limit struct {
	Input  Node
	Count  int64
	Offset int64
}

// Inputs returns the one input.
func (n *Limit) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Limit) Fields() []batch.Field { return n.Input.Fields() }

// Receive reads the rows of another stage. If Keys is set, each sender's rows are sorted by it and are merged.
type Receive struct {
	Stage  int
	Output []batch.Field
	Keys   []SortKey
}

// Inputs is empty: the other stage is not part of this tree.
func (*Receive) Inputs() []Node { return nil }

// Fields returns the sender's columns.
func (n *Receive) Fields() []batch.Field { return n.Output }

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
