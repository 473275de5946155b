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
	// Stages are tried in order. The warning holds if each has a probe that returns a row, and so if there are none.
	Stages [][]logical.Node
	// Early means that a LIMIT may end the query long before a probe has read its rows.
	Early bool
	// Refusal, if set, takes the place of the warning. It has one probe, which must not find too much.
	Refusal error
}

// AddStage adds a probe for each way on which rows reach the answer. ask completes it.
func (d *Doubt) AddStage(ways []*Rows, ask func(logical.Node) logical.Node) {
	var probes []logical.Node
	for _, r := range ways {
		if r.Hidden {
			return
		}
		probes, d.Early = append(probes, ask(r.narrowest)), d.Early || r.early
	}
	if len(probes) > 0 {
		d.Stages = append(d.Stages, probes)
	}
}

// Any asks for any row.
func Any(n logical.Node) logical.Node {
	out := &logical.Project{Input: n}
	out.AddColumn(&expr.Literal{Value: schema.BoolValue(true)}, "found")
	return out
}

// MoreThan asks for a group with more than some rows. Unlike Any it reads them all, but may count them below the joins.
func MoreThan(rows int64, n logical.Node, keys ...int) logical.Node {
	count, err := logical.CountCall()
	if err != nil {
		panic("BUG: COUNT(*) does not resolve")
	}
	by := logical.SelectColumns(n, keys)
	groups := &logical.Aggregate{Input: n, Keys: by.Exprs, Names: by.Names, Calls: []logical.Call{count}}
	limit := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, rows)}
	return Any(Where(groups, ">", len(keys), limit))
}

// Where returns the rows of n in which a column passes a test, such as "is null".
func Where(n logical.Node, test string, column int, more ...expr.Expr) logical.Node {
	operands := append([]expr.Expr{logical.ColumnRefs(n)[column]}, more...)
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
