package logical

import (
	"fmt"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/expr"
)

// Fingerprint is equal for plans that return the same rows. version must identify the rows of a scan, and whatever else
// the plan depends on. It reports false for a plan with sorts, windows or constant rows.
func Fingerprint(n Node, version func(*Scan) string) (xxh3.Uint128, bool) {
	text, ok := appendIdentity(nil, n, version)
	return xxh3.Hash128(text), ok
}

func appendIdentity(b []byte, n Node, version func(*Scan) string) (_ []byte, ok bool) {
	b = fmt.Appendf(b, "%T(", n)
	switch n := n.(type) {
	case *Scan:
		b = appendExprs(fmt.Appendln(b, n.Table.ID, n.Columns, n.Output, version(n)), n.Filter, n.RowFilter)
	case *Filter:
		b = appendExprs(b, n.Cond)
	case *Project:
		b = appendExprs(b, n.Exprs...)
	case *Join:
		b = appendExprs(fmt.Appendln(b, n.Kind, n.Nearest), n.On)
	case *Aggregate:
		b = appendExprs(fmt.Appendln(b, n.Sets), n.Keys...)
		for _, call := range n.Calls {
			b = appendExprs(fmt.Appendln(b, call.Spec), call.Args...)
		}
	case *Barrier, *Distinct, *Shared, *Union:
	default:
		return nil, false
	}
	for _, in := range n.Inputs() {
		if b, ok = appendIdentity(b, in, version); !ok {
			return nil, false
		}
	}
	return append(b, ')'), true
}

func appendExprs(b []byte, list ...expr.Expr) []byte {
	for _, e := range list {
		if b = append(b, ','); e != nil {
			b = expr.Append(b, expr.Rewrite(e, abridge))
		}
	}
	return append(b, ';')
}

// abridge spares copying a large constant, such as a cohort.
func abridge(e expr.Expr) expr.Expr {
	const large = 1 << 12
	if constant, ok := e.(*expr.Literal); ok && len(constant.Value.S) > large {
		return &expr.Call{Name: fmt.Sprint(xxh3.HashString128(constant.Value.S)), Typ: e.Type()}
	}
	return e
}
