package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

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
	return map[string]FrameExclusion{"exclude current row": ExcludeCurrentRow, "exclude group": ExcludeGroup, "exclude ties": ExcludeTies}[form]
}

// applyFrameMarkers sets the frame's unit and exclusion.
func (c *converter) applyFrameMarkers(f *Frame, marks []string) {
	for _, m := range marks {
		p := c.visit("sql:" + m)
		switch {
		case f == nil:
			c.unsupportedAt(p, "the name sql:"+m, "")
		case m == "groups":
			f.Unit = GroupsFrame
		default:
			f.Exclude = exclusionOf(m)
		}
	}
}
