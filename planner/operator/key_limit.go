package operator

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// OrderKey is a sort key that knows where its NULLs go.
type OrderKey struct {
	Column    int
	Desc      bool
	NullsHigh bool // NULL sorts above all values instead of below
}

// KeyLimit tracks the first rows of an ORDER BY ... LIMIT for an operator below the sort.
type KeyLimit interface {
	// Add counts more rows, whose key columns it fetches by ordinal. It returns a predicate for the rows that do not
	// sort after the last one within the limit, or nil if it has no new one.
	Add(column func(ordinal int) *batch.Vector) expr.Expr
}
