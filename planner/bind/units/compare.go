package units

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// comparisons finds those within an expression whose outcome depends on a unit.
func (r rows) comparisons(e expr.Expr) (found []mixture) {
	switch e := e.(type) {
	case *expr.Logic:
		if e.Op == expr.And { // unit = 'mg/dL' AND value < 54 OR ...
			r.columns = slices.Clone(r.columns)
			r.restrict(e)
		}
	case *expr.Case:
		if slices.ContainsFunc(e.Whens, r.readsUnit) {
			return nil
		}
	case *expr.In:
		found = r.withNumber(e.Operand)
	case *expr.Call:
		isDifference := e.Name == "-" && len(e.Operands) == 2 && !slices.ContainsFunc(e.Operands, isConstant)
		if isDifference || slices.Contains([]string{"=", "<>", "<", "<=", ">", ">=", "<=>"}, e.Name) {
			found = r.compare(e.Operands[0], e.Operands[1])
		}
	}

	for _, operand := range e.Args() {
		found = append(found, r.comparisons(operand)...)
	}
	return settle(found, r.fixed)
}

// compare accepts any other column, such as a reference limit, as being in the unit of its row.
func (r *rows) compare(a, b expr.Expr) (found []mixture) {
	if isConstant(a) {
		a, b = b, a
	}
	if l, ok := b.(*expr.Literal); ok && strings.Trim(l.Value.String(), "0.") == "" { // 0 is the same in every unit
		b = a
	} else if isConstant(b) {
		return r.withNumber(a)
	}

	for _, x := range r.values(a) {
		for _, y := range r.values(b) {
			switch {
			case x == y:
			case x.scan == y.scan:
				x.from = max(x.from, y.from)
				found = append(found, mixture{origin: x, verb: "compared", byTest: x.from == otherUnits})
			case x.role == value && !r.equated(unit, x.scan, y.scan):
				byTest := r.equated(test, x.scan, y.scan)
				found = append(found, mixture{x, "compared", byTest}, mixture{y, "compared", byTest})
			}
		}
	}
	return found
}

// checkRanking checks a top N or a window over rows that agree in known. No later condition can settle the unit, since
// rows in other units have taken their places by then.
func (c *checker) checkRanking(n logical.Node, in rows, known []origin) {
	for _, column := range doubt.RankedBy(n) {
		c.mixtures = append(c.mixtures, settle(in.withNumber(&expr.Column{Index: column}), known)...)
	}
}

func (r *rows) withNumber(e expr.Expr) (found []mixture) {
	for _, o := range r.values(e) {
		found = append(found, mixture{origin: o, verb: "compared"})
	}
	return found
}

func (r *rows) values(e expr.Expr) []origin {
	return slices.DeleteFunc(slices.Clone(r.origins(e)), func(o origin) bool {
		return !o.isValue() || o.from == checked
	})
}

// equated reports whether a condition has given the rows of two scans the same unit, or the same test.
func (r *rows) equated(what role, a, b *logical.Scan) bool {
	return slices.ContainsFunc(r.columns, func(origins []origin) bool {
		return slices.Contains(origins, origin{role: what, scan: a}) &&
			slices.Contains(origins, origin{role: what, scan: b})
	})
}

// fromOtherRows returns the origins of a window function, whose partitions agree in known.
func fromOtherRows(origins, known []origin) []origin {
	out := slices.Clone(origins)
	for i, o := range out {
		if !o.isValue() || o.from != ownRow {
			continue
		}
		for _, m := range settle([]mixture{{origin: o}}, known) {
			if out[i].from = otherTests; m.byTest {
				out[i].from = otherUnits
			}
		}
	}
	return out
}
