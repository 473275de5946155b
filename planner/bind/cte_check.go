package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
)

// checkRecursion raises the doubts about the rows that enter a recursive CTE. The working table has the rows of all
// rounds by now, so one plan of the recursive terms reads all that the rounds have read. That takes the probes of one
// round, and finds units that differ from one round to the next.
func (b *cteBinder) checkRecursion(
	c cteDefinition, r *workingTable, op *sqlparse.SetOperation, anchor logical.Node, steps []sqlparse.Query,
) error {
	step, err := b.bindIteration(c, r, steps, op)
	if err != nil {
		return err
	}
	if decorrelate.IsCorrelated(step) {
		return b.badRecursion(c, "it references the outer query")
	}

	rows := anchor
	if r.unknown || r.readsRowByRow(step) { // otherwise each round has been checked
		if rows, err = planUnion(b.report, logical.Identity(anchor), step, op.Pos); err != nil {
			return err
		}
	}
	_, err = b.checkUses(rows, reported.Iterated)
	return err
}

// marked records the leaf of a plan of the working table, and returns the plan.
func (r *workingTable) marked(n logical.Node) logical.Node {
	leaf := n
	for len(leaf.Inputs()) > 0 {
		leaf = leaf.Inputs()[0]
	}
	r.references = append(r.references, leaf)
	return n
}

// readsRowByRow reports whether a plan treats each row of the working table alone. Over the rows of all rounds, it then
// returns what the rounds have returned together. An aggregate or a LIMIT would not.
func (r *workingTable) readsRowByRow(n logical.Node) bool {
	switch n := n.(type) {
	case *logical.Project, *logical.Filter, *logical.Generate, *logical.Union, *logical.Distinct:
	case *logical.Join:
		pairsRounds := r.isReadBy(n.Right) && (n.Kind != logical.InnerJoin || r.isReadBy(n.Left))
		if pairsRounds {
			return false
		}
	default:
		return !slices.ContainsFunc(n.Inputs(), r.isReadBy)
	}
	return !slices.ContainsFunc(n.Inputs(), func(in logical.Node) bool { return !r.readsRowByRow(in) })
}

func (r *workingTable) isReadBy(n logical.Node) bool {
	return slices.Contains(r.references, n) || slices.ContainsFunc(n.Inputs(), r.isReadBy)
}
