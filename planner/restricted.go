package planner

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// A statement is restricted if it reads a table of which the principal sees only a part. Its physical plan and all
// figures about it depend on the hidden part: "1 of 12 segments" for WHERE patient = 'P7' says that P7 exists. So
// estimates and statistics are withheld, and EXPLAIN shows the logical plan, which depends on no data.

// withheld returns the statistics that do not depend on hidden data. A miss would say that it has changed.
func (s Stats) withheld() Stats {
	return Stats{RowsReturned: s.RowsReturned, Elapsed: s.Elapsed, Withheld: true}
}

// checkRestrictedBytes enforces only the node's limit. By varying its own, a caller could bisect the estimate.
func checkRestrictedBytes(estimate, limit int64) error {
	if limit <= 0 || estimate <= limit {
		return nil
	}
	return errs.New(errs.Limit, errcode.ScanLimitExceeded,
		"the query would read more than the allowed %d bytes", limit).
		WithHint("filter on a partition or sort column, or name fewer columns")
}

func maxBytesIgnored() Warning {
	return Warning{Code: "max-bytes-ignored", Message: "max_bytes has no effect on a table that you see only in part"}
}

// withFixedOrder sorts a result whose order would otherwise follow dictionaries and join order, which hidden rows
// influence. Rows that come straight from a scan stay in storage order.
func withFixedOrder(tree logical.Node) logical.Node {
	if _, ok := tree.(*logical.Union); ok {
		out := logical.Identity(sortedByAll(numberBranches(tree, new(int64))))
		out.Exprs, out.Names = out.Exprs[1:], out.Names[1:]
		return out
	}

	for n := tree; ; n = n.Inputs()[0] {
		switch n.(type) {
		case *logical.Project, *logical.Filter, *logical.Barrier, *logical.Generate:
			continue
		case *logical.Scan, *logical.Values, *logical.Sort, *logical.Limit:
			return tree
		}
		return sortedByAll(tree)
	}
}

func sortedByAll(n logical.Node) logical.Node {
	sorted := &logical.Sort{Input: n, Count: -1}
	for i := range n.Fields() {
		sorted.Keys = append(sorted.Keys, logical.SortKey{Column: i})
	}
	return sorted
}

// numberBranches prepends the position of each row's branch. People read the rows of "SELECT COUNT(*) ... UNION ALL
// SELECT COUNT(*) ..." by position, so sorting must not swap them.
func numberBranches(n logical.Node, last *int64) logical.Node {
	switch n := n.(type) {
	case *logical.Union:
		out := &logical.Union{}
		for _, branch := range n.Branches {
			out.Branches = append(out.Branches, numberBranches(branch, last))
		}
		return out
	case *logical.Project: // converts the types of a nested union
		if inner, ok := n.Input.(*logical.Union); ok {
			out := &logical.Union{}
			for _, branch := range inner.Branches {
				out.Branches = append(out.Branches, &logical.Project{Input: branch, Exprs: n.Exprs, Names: n.Names})
			}
			return numberBranches(out, last)
		}
	}

	*last++
	p := logical.Identity(n)
	p.Exprs, p.Names = slices.Insert(p.Exprs, 0, literal.Int(*last)), slices.Insert(p.Names, 0, "branch")
	return p
}
