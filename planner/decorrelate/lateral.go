package decorrelate

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// UnnestLateral decorrelates a LATERAL derived table. It returns the right input and the conjuncts for a join with
// left. The right input has the columns of q.Plan, followed by columns that only the conjuncts read.
func (d *Decorrelator) UnnestLateral(left logical.Node, q *Subquery) (right logical.Node, on []expr.Expr, err error) {
	u := d.NewJoiner(left, nil, nil).newUnnester(q)
	in, err := u.unnestWithDefaults(q.Plan)
	if err != nil {
		return nil, nil, err
	}

	on, err = u.outerCondition(in)
	return in.node, on, err
}
