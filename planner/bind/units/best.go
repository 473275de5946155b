package units

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
)

// best returns the ordinals of the columns that are standard only where a result is mapped.
func (v standardView) best() (code, number, label int, ok bool) {
	code = slices.Index(v.Names, measure.BestCodeColumn)
	number = slices.Index(v.Names, measure.BestValueColumn)
	label = slices.Index(v.Names, measure.BestUnitColumn)
	return code, number, label, min(code, number, label) >= 0
}

// setBestOrigins corrects those of a standard view, whose expressions would pass for standard throughout.
func setBestOrigins(n *logical.Project, out [][]origin) {
	v, isView := asStandardView(n)
	code, number, label, ok := v.best()
	if !isView || !ok {
		return
	}
	if at := slices.IndexFunc(out[number], origin.isValue); at >= 0 {
		scan := out[number][at].scan
		out[code] = []origin{{role: test, scan: scan}}
		out[number] = []origin{{role: bestValue, scan: scan}}
		out[label] = []origin{{role: bestUnit, scan: scan}}
	}
}

// addBestProbe looks for a second unit, within one code if the mixtures keep those apart.
func addBestProbe(d *doubt.Doubt, root logical.Node, list []mixture) {
	carried := 2
	if slices.ContainsFunc(list, func(m mixture) bool { return !m.byTest }) {
		carried = 1
	}
	countUnits(d, carried, followViews(root, func(v standardView) *doubt.Rows {
		code, number, label, ok := v.best()
		if !ok {
			return nil
		}
		rows := doubt.Where(v.Project, "is not null", number)
		return doubt.NewRows(v.table, rows, []int{number}, []int{label, code}[:carried]...)
	}))
}
