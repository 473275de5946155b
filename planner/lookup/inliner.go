package lookup

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

const (
	maxRows = 1 << 20
	// maxPlanBytes leaves most of the size that a fragment may have to the opt-out list, and to repeated calls.
	maxPlanBytes = 64 << 20
)

// Tables is a statement's access to the tables that it looks up.
type Tables interface {
	// Rows returns how many a scan's table has.
	Rows(*logical.Scan) int64
	// Version changes whenever a scan could return other rows.
	Version(*logical.Scan) string
	// Read runs a plan. A batch is valid during the call that gets it.
	Read(plan logical.Node, yield func(*batch.Batch)) error
	// DependOn records that the statement's result rests on the rows of a plan.
	DependOn(plan logical.Node)
}

// Inliner rewrites one plan. It is not safe for concurrent use.
type Inliner struct {
	Tables Tables
	Cache  *Cache

	bytes int
}

// constant returns the encoded rows of a plan with one scan, or "" if they must be joined. That includes rows that
// cannot be read: the join then reports why. copies says how often the plan may hold them.
func (in *Inliner) constant(plan logical.Node, scan *logical.Scan, copies int, encode func() (string, error)) string {
	shape, ok := logical.Fingerprint(plan, func(*logical.Scan) string { return "" }, nil)
	if !ok || scan.Table.IsAttached() || in.Tables.Rows(scan) > maxRows {
		return ""
	}
	rows := in.Cache.get(shape, in.Tables.Version(scan), encode)
	if rows == "" || in.bytes+copies*len(rows) > maxPlanBytes {
		return ""
	}
	in.bytes += copies * len(rows)
	in.Tables.DependOn(plan)
	return rows
}

// compared returns the operands of a comparison of a join's left side with a column of its right side, or nil.
func compared(e expr.Expr, leftWidth int) (left expr.Expr, rightColumn int) {
	call, ok := e.(*expr.Call)
	if !ok || len(call.Operands) != 2 {
		return nil, 0
	}
	for i, operand := range call.Operands {
		other := call.Operands[1-i]
		if c, ok := operand.(*expr.Column); ok && c.Index >= leftWidth && !readsFrom(other, leftWidth) {
			return other, c.Index - leftWidth
		}
	}
	return nil, 0
}

// readsFrom reports whether e reads a column from some ordinal on.
func readsFrom(e expr.Expr, first int) bool { return logical.Sides(e, first)&logical.RightSide != 0 }
