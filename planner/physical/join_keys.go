package physical

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// keySide describes one operand of a comparison that joins relations.
type keySide struct {
	reads    relationSet
	distinct float64 // before filtering; 0 if unknown
	baseRows float64 // of the largest relation that it reads
}

// findKeys describes the comparisons other than those within a class. The relations must have estimates.
func (g *joinGraph) findKeys() {
	for i := range g.conds {
		g.conds[i].key, g.conds[i].bounds = g.keySides(g.conds[i].expr)
	}
	for _, r := range g.relations {
		if r.on != nil {
			for _, c := range expr.Conjuncts(r.on) {
				if key, bounds := g.keySides(c); bounds == 0 {
					r.keys = append(r.keys, key)
				}
			}
		}
	}
}

// columnSide is keySide for a plain column, without reads.
func (g *joinGraph) columnSide(c int) keySide {
	return keySide{distinct: g.distinctCount(c), baseRows: g.relations[g.columns[c].rel].baseRows}
}

// boundsOf lists the comparisons that a join can hash or search by, with the ends of a range that each one gives.
var boundsOf = map[string]int{"=": 0, "<=>": 0, "<": 1, "<=": 1, ">": 1, ">=": 1, "like": 2}

// keySides returns the operands of such a comparison, as of UPPER(a.mrn) = b.mrn, or nil.
func (g *joinGraph) keySides(e expr.Expr) (sides *[2]keySide, bounds int) {
	c, ok := e.(*expr.Call)
	if ok {
		bounds, ok = boundsOf[c.Name]
	}
	if !ok {
		return nil, 0
	}
	sides = &[2]keySide{g.keySide(c.Operands[0]), g.keySide(c.Operands[1])}
	if sides[0].reads.empty() || sides[1].reads.empty() {
		return nil, 0
	}
	return sides, bounds
}

// keySide takes the square root of the values that a function may merge, such as DATE(t) or LEFT(code, 3). Taking them
// all for distinct would make a join on such keys alone look cheap, when it is nearly a cross join.
func (g *joinGraph) keySide(e expr.Expr) keySide {
	s := keySide{reads: g.relationsOf(e), distinct: 1}
	for _, c := range expr.Columns(e) {
		s.distinct *= g.distinctCount(c)
		s.baseRows = max(s.baseRows, g.relations[g.columns[c].rel].baseRows)
	}

	if _, plain := e.(*expr.Column); !plain {
		s.distinct = min(s.distinct, s.baseRows)
	}
	if !keepsValuesApart(e) {
		s.distinct = math.Sqrt(cmp.Or(s.distinct, s.baseRows))
	}
	return s
}

// normalizers are the functions that usually leave distinct keys distinct.
var normalizers = []string{
	"+", "-", "*", "date_add", "date_sub", "try", "coalesce", "ifnull", "nullif", "lower", "upper", "trim", "ltrim",
	"rtrim", "lpad", "rpad", "replace", "regexp_replace", "concat", "concat_ws", "hex", "md5", "sha1", "sha2",
}

func keepsValuesApart(e expr.Expr) bool {
	switch x := e.(type) {
	case *expr.Column, *expr.Literal:
		return true
	case *expr.Cast:
		if x.Operand.Type().Kind == schema.Timestamp && (x.To.Kind == schema.Date || x.To.Kind == schema.Time) {
			return false
		}
	case *expr.Call:
		if !slices.Contains(normalizers, x.Name) {
			return false
		}
	default:
		return false
	}
	return !slices.ContainsFunc(e.Args(), func(arg expr.Expr) bool { return !keepsValuesApart(arg) })
}

// joins reports whether one side reads only a, and the other only b.
func joins(sides *[2]keySide, a, b relationSet) bool {
	return sides != nil && (a.containsAll(sides[0].reads) && b.containsAll(sides[1].reads) ||
		a.containsAll(sides[1].reads) && b.containsAll(sides[0].reads))
}
