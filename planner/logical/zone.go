package logical

import (
	"cmp"

	"github.com/assaydb/assay/storage/expr"
)

// SetZone makes the bound plan of a view compute in a time zone of its own, whatever the query's is. It changes the
// plan in place, since the binder knows its nodes by their addresses. What lies below a Barrier keeps its zone.
func SetZone(n Node, zone string) {
	switch n := n.(type) {
	case *Barrier:
		return
	case *Generate:
		n.Zone = cmp.Or(n.Zone, zone)
	default:
		replaceExpressions(n, func(e expr.Expr) expr.Expr { return expr.InZone(e, zone) })
	}
	for _, in := range n.Inputs() {
		SetZone(in, zone)
	}
}
