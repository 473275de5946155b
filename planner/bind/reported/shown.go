package reported

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/schema"
)

// AppendSigns adds a column for each number of a resolved plan that would leave without its sign. It has the number's
// name and a suffix, so a column whose name is not unique gets none.
func AppendSigns(n logical.Node, suffix string, tables Tables) logical.Node {
	fields, uses := n.Fields(), map[string]int{}
	for _, f := range fields {
		uses[f.Name]++
	}

	columns, names := logical.Ordinals(0, len(fields)), logical.Identity(n).Names
	for i, f := range fields {
		if !f.Type.IsNumeric() || uses[f.Name] > 1 || uses[f.Name+suffix] > 0 {
			continue
		}
		t := tracer{tables: tables, role: schema.ComparatorRole}
		if wide, at := t.trace(n, i); at >= len(fields) && t.err == nil {
			n, columns, names = wide, append(columns, at), append(names, f.Name+suffix)
		}
	}
	if len(columns) == len(fields) {
		return n
	}

	out := logical.SelectColumns(n, columns)
	out.Names = names
	return out
}
