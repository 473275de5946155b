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
	// IsAnonymous means that the doubt's message names nothing, so that even a reader without a tally may get it.
	IsAnonymous bool
	// HasThreshold, if set, reports whether the value is compared with a number, which no grouping would convert.
	HasThreshold func() bool
	// IsLowered means that the doubt is about a limit that would be stored after a subtraction.
	IsLowered bool
}

// Tally counts the rows of some ways by their two carried columns, which are the test and the unit as texts. It returns
// nil if the rows pass a view with its owner's rights.
func Tally(ways []*Rows) logical.Node {
	if len(ways) == 0 || slices.ContainsFunc(ways, func(r *Rows) bool { return r.borrowed }) {
		return nil
	}
	byLabels := func(n *logical.Aggregate) logical.Node {
		n.Keys, n.Names = logical.ColumnRefs(n.Input)[:2], []string{"test", "unit"}
		return n
	}
	var counts []logical.Node
	for _, r := range ways {
		counts = append(counts, byLabels(countRows(lastColumns(r.narrowest, 2))))
	}
	if len(counts) == 1 {
		return counts[0]
	}

	// A query that reads a CTE three times has the same rows on three ways, so their counts must not be added.
	all := &logical.Union{Branches: counts}
	most, err := logical.ResolveCall("max", logical.ColumnRef(all, 2))
	if err != nil {
		panic("BUG: MAX of a count does not resolve")
	}
	return byLabels(&logical.Aggregate{Input: all, Calls: []logical.Call{most}})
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
