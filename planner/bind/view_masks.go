package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// passedColumns are those that a standard view only passes on, by their places in its text. It selects them for all its
// readers, so binding one notes the name of its mask here, and only a query that uses it is warned.
type passedColumns map[sqlparse.Pos]*string

// deferMasks returns nil unless v is a standard view with its reader's rights.
func (t *statementTotals) deferMasks(v *schema.Table, query sqlparse.Query) passedColumns {
	q, ok := query.(*sqlparse.Select)
	if !ok || v.Definer || !slices.ContainsFunc(v.Columns, measure.IsImplicit) {
		return nil
	}

	passed, masks := passedColumns{}, make([]string, len(q.Items))
	for i, item := range q.Items {
		if c, plain := item.Expr.(*sqlparse.Column); plain {
			passed[c.Pos] = &masks[i]
		}
	}
	if t.viewMasks == nil {
		t.viewMasks = map[*schema.Table][]string{}
	}
	t.viewMasks[v] = masks
	return passed
}
