package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// The codes of the doubts that can make a figure wrong.
const (
	MixedUnits = "mixed-units"
	Limits     = "limits-as-values"
	Words      = "words-as-null"
	Unmapped   = "unmapped-results"
)

// Figure marks a doubt about a computed figure, which is refused if the doubt holds. It has what the refusal teaches.
type Figure struct {
	Value, Test, Unit string // the names of the doubted column and of its labels, which may be empty

	// Tally returns a plan that counts the doubtful rows, or nil if the reader may not learn of them. See [Tally].
	Tally func() logical.Node
}

// Tally counts the rows of some ways by their two carried columns, which are the test and the unit as texts. It returns
// nil if the rows pass a view with its owner's rights.
func Tally(ways []*Rows) logical.Node {
	if slices.ContainsFunc(ways, func(r *Rows) bool { return r.borrowed }) {
		return nil
	}
	return Together(ways, 2, func(labels logical.Node) logical.Node {
		counts := countRows(labels)
		counts.Keys, counts.Names = logical.ColumnRefs(labels), []string{"test", "unit"}
		return counts
	}).Probe
}

// Label returns a column of n as a text that a [Tally] can carry. For -1, that is empty.
func Label(n logical.Node, column int) expr.Expr {
	if column >= 0 {
		if text, err := expr.NewCast(logical.ColumnRef(n, column), schema.TypeVarchar, false); err == nil {
			return text
		}
	}
	return &expr.Literal{Value: schema.TextValue("")}
}
