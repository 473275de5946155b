package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// markerName returns a marker's name without its "sql:" prefix, or "" if name is not a marker. A user who writes a
// marker in backticks gets its meaning, or an error if the arguments do not fit.
func markerName(name string) string {
	form, ok := strings.CutPrefix(name, "sql:")
	if !ok {
		return ""
	}
	return form
}

// isMarker reports whether e is the given marker, written as a column.
func isMarker(e vt.Expr, form string) bool {
	n, ok := e.(*vt.ColName)
	return ok && n.Qualifier.IsEmpty() && markerName(n.Name.String()) == form
}

// splitMarker returns the name and arguments of a marker call.
func splitMarker(e vt.Expr) (string, []vt.Expr) {
	if n, ok := e.(*vt.FuncExpr); ok {
		return markerName(n.Name.String()), n.Exprs
	}
	return "", nil
}

// firstItem returns the first expression of a select list, nil for a star.
func firstItem(s *vt.Select) vt.Expr {
	if s.SelectExprs == nil || len(s.SelectExprs.Exprs) == 0 {
		return nil
	}
	if e, ok := s.SelectExprs.Exprs[0].(*vt.AliasedExpr); ok {
		return e.Expr
	}
	return nil
}

// isOuterBranch reports whether n is the dummy union branch that the bridge appends to a parenthesized query.
func isOuterBranch(n vt.TableStatement) bool {
	s, ok := n.(*vt.Select)
	return ok && isMarker(firstItem(s), "outer")
}

// wrappedQuery unwraps the right side of an INTERSECT or EXCEPT and returns the marker's name.
func wrappedQuery(n vt.TableStatement) (vt.TableStatement, string) {
	s, ok := n.(*vt.Select)
	if !ok || len(s.From) != 1 {
		return nil, ""
	}

	t, ok := s.From[0].(*vt.AliasedTableExpr)
	if !ok {
		return nil, ""
	}

	d, ok := t.Expr.(*vt.DerivedTable)
	name := markerName(t.As.String())
	if !ok || name != "intersect" && name != "except" {
		return nil, ""
	}
	return d.Select, name
}

// stripJoinMarker turns j into a FULL or an ASOF JOIN if its condition has the marker.
func stripJoinMarker(j *Join) {
	apply := func(name string) bool {
		switch markerName(name) {
		case "full":
			j.Kind = FullJoin
		case "asof":
			j.Asof = true
		default:
			return false
		}
		return true
	}

	if l, ok := j.On.(*Logic); ok && l.Or {
		if m, ok := l.Operands[0].(*Column); ok && apply(m.Name) {
			l.Operands = l.Operands[1:]
			if len(l.Operands) == 1 {
				j.On = l.Operands[0]
			}
		}
	}
	if len(j.Using) > 1 && apply(j.Using[0]) {
		j.Using = j.Using[1:]
	}
}

// frameMarkers separates a window's sort keys from the frame markers that the bridge appended to them.
func frameMarkers(order vt.OrderBy) (vt.OrderBy, []string) {
	var marks []string
	keep := order[:0:0]
	for _, o := range order {
		if n, ok := o.Expr.(*vt.ColName); ok && n.Qualifier.IsEmpty() && isFrameMarker(markerName(n.Name.String())) {
			marks = append(marks, markerName(n.Name.String()))
			continue
		}
		keep = append(keep, o)
	}
	return keep, marks
}

func isFrameMarker(form string) bool { return form == "groups" || exclusionOf(form) != ExcludeNone }

func exclusionOf(form string) FrameExclusion {
	return map[string]FrameExclusion{
		"exclude current row": ExcludeCurrentRow,
		"exclude group":       ExcludeGroup,
		"exclude ties":        ExcludeTies,
	}[form]
}
