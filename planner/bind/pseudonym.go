package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// checkPseudonyms lets a statement show, count, group and join pseudonyms without a warning. It refuses patient = 'P7',
// which would find nobody. It warns of other comparisons with what may be clear text, such as a pattern or a list.
func checkPseudonyms(n logical.Node, masks map[expr.Expr]hashedColumn, report *diag.Reporter) error {
	if len(masks) == 0 {
		return nil
	}
	c := &hashChecker{masks: masks, opaque: storedHashes}
	c.isUnexpected = func(m hashedColumn) bool { return m.inAllRows } // any other mask warns wherever it is read
	c.visit(n)

	if c.neverEqual != "" {
		return report.Errorf(sqlparse.Pos{}, errs.Meaning, "not-a-pseudonym", 1210,
			"you get pseudonyms in column %q, and it is compared with a constant that cannot be one", c.neverEqual).
			WithHint("compare it with a pseudonym as your answers show it, in 32 hexadecimal digits; " +
				"only somebody who sees the column in clear can look for a real value")
	}
	for _, name := range c.mismatched {
		warnOfMask(report, scopeColumn{name: name, mask: "HASH"}, sqlparse.Pos{})
	}
	return nil
}

// storedHashes implements hashChecker.opaque. A reader has not written the SQL behind a barrier, and learns nothing
// about it.
func storedHashes(n logical.Node) []hashing {
	var mayBeHash func(column int) bool
	switch n := n.(type) {
	case *logical.Barrier:
		if n.View == "" {
			return storedHashesBelow(n)
		}
		mayBeHash = func(int) bool { return false }
	case *logical.Scan:
		subject := n.Table.Subject
		mayBeHash = func(column int) bool { return subject.Hashes != "" && n.Columns[column] == subject.Column }
	case *logical.Values:
		mayBeHash = func(column int) bool { return !hasClearValue(n, column) }
	default:
		return nil
	}

	out := make([]hashing, logical.Width(n))
	for column := range out {
		if mayBeHash(column) {
			out[column].key = anyKey
		}
	}
	return out
}

// storedHashesBelow describes the columns of a table under a row policy, whose conditions are not the reader's.
func storedHashesBelow(policy *logical.Barrier) []hashing {
	return (&hashChecker{opaque: storedHashes}).visit(policy.Input)
}

// hasClearValue reports whether a column of constant rows may have a value that is no hash. The rows of a recursive CTE
// come from plans that are checked themselves.
func hasClearValue(n *logical.Values, column int) bool {
	if n.Temporary != nil || n.Source != "" {
		return true
	}
	return slices.ContainsFunc(n.Rows, func(row []schema.Value) bool { return isClearValue(row[column]) })
}
