package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Doubt is a warning that holds only for some data.
type Doubt struct {
	Code, Message string
	Test          Test
	// Minor means that the warning adds nothing to an earlier one with its code, and is not given without its test.
	Minor bool
	// Figure, if set, turns the warning into a refusal, unless the reader has accepted its code.
	Figure *Figure
	// Refusal, if set, takes the place of the warning. Its test is one probe, which must not find too much.
	Refusal error
}

// Each holds if ask finds a row on any of the ways on which rows reach the answer.
func Each(ways []*Rows, ask func(logical.Node) logical.Node) Test {
	var parts []Test
	for _, r := range ways {
		parts = append(parts, Finds(ask(r.narrowest)))
	}
	return AnyOf(parts...)
}

// Together gives ask the rows of all ways, with only their carried columns.
func Together(ways []*Rows, carried int, ask func(logical.Node) logical.Node) Test {
	var branches []logical.Node
	for _, r := range ways {
		branches = append(branches, lastColumns(r.narrowest, carried))
	}
	switch len(branches) {
	case 0:
		return Test{}
	case 1:
		return Finds(ask(branches[0]))
	}
	return Finds(ask(&logical.Union{Branches: branches}))
}

// EndEarly reports whether a LIMIT may end the query before it has read all rows of some way.
func EndEarly(ways []*Rows) bool {
	return slices.ContainsFunc(ways, func(r *Rows) bool { return r.limit != nil })
}

// FallShort holds unless conditions have chosen the rows of every way for a LIMIT that gets all it asks for. No row is
// missing from such an answer.
func FallShort(ways []*Rows) Test {
	var parts []Test
	for _, r := range ways {
		if r.limit == nil || r.Hidden {
			return Test{}
		}
		parts = append(parts, fallsShort(r.limit))
	}
	return AnyOf(parts...)
}

func lastColumns(n logical.Node, count int) *logical.Project {
	return logical.SelectColumns(n, logical.Ordinals(logical.Width(n)-count, count))
}

// Any asks for any row.
func Any(n logical.Node) logical.Node {
	out := &logical.Project{Input: n}
	out.AddColumn(&expr.Literal{Value: schema.BoolValue(true)}, "found")
	return out
}

// MoreThan asks for more than some rows. Unlike Any it reads them all, but may count them below the joins.
func MoreThan(rows int64, n logical.Node) logical.Node {
	return Any(Where(countRows(n), ">", 0, integer(rows)))
}

func countRows(n logical.Node) *logical.Aggregate {
	count, err := logical.CountCall()
	if err != nil {
		panic("BUG: COUNT(*) does not resolve")
	}
	return &logical.Aggregate{Input: n, Calls: []logical.Call{count}}
}

func integer(n int64) expr.Expr { return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, n)} }

// Where returns the rows of n in which a column passes a test, such as "is null".
func Where(n logical.Node, test string, column int, more ...expr.Expr) logical.Node {
	operands := append([]expr.Expr{logical.ColumnRef(n, column)}, more...)
	return &logical.Filter{Input: n, Cond: &expr.Call{Name: test, Operands: operands, Typ: schema.TypeBoolean}}
}

// Shows reports whether n returns the rows of a scan that its row policies leave, beginning with the table's columns.
func Shows(n logical.Node, scan *logical.Scan) bool {
	switch n := n.(type) {
	case *logical.Values:
		return n.Temporary == scan.Table
	case *logical.Barrier:
		return n.View == "" && scans(n, func(s *logical.Scan) bool { return s == scan })
	}
	return n == scan
}

func scans(n logical.Node, matches func(*logical.Scan) bool) bool {
	switch n := n.(type) {
	case *logical.Scan:
		return matches(n)
	case *logical.Values:
		return n.Temporary != nil && matches(&logical.Scan{Table: n.Temporary})
	}
	return slices.ContainsFunc(n.Inputs(), func(in logical.Node) bool { return scans(in, matches) })
}
