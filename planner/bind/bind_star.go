package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// leftOut reports whether * EXCEPT names a column; every name must be one.
func (s *selection) leftOut(it sqlparse.SelectItem, all []int) (map[int]bool, error) {
	out := map[int]bool{}
	for _, name := range it.Except {
		found := false
		var names []string
		for _, i := range all {
			names = append(names, s.scope.cols[i].name)
			if equalFold(s.scope.cols[i].name, name) {
				out[i], found = true, true
			}
		}
		if !found {
			return nil, s.errorf(it.Pos, errs.Meaning, "unknown-column", 1054, "* has no column %q to leave out", name).Suggest(sqlparse.Nearest(name, names)...)
		}
	}
	if len(all) > 0 && len(out) == len(all) {
		return nil, s.errorf(it.Pos, errs.Meaning, "no-columns", 1054, "* EXCEPT leaves no column")
	}
	return out, nil
}
