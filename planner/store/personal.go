package store

import (
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkNoNameHidden refuses to copy a personal column of a table that awaits its subject into a column that readers
// could get. No lineage follows such a table, so only the column's name keeps its values closed.
func (p *Path) checkNoNameHidden(into *schema.Table, rows logical.Node) error {
	policy := p.policy()
	awaiting := map[uint32][]string{}
	for _, read := range p.Reads().Tables {
		if today, ok := p.Guard.Today().LastDefinition(read.Table.ID); ok && policy.AwaitsSubject(today) {
			awaiting[today.ID] = access.PersonalColumns(today)
		}
	}
	if len(awaiting) == 0 || !policy.HasUsers() || p.Temporary || p.MayReveal || into.Summary {
		return nil
	}

	closed := access.PersonalColumns(into)
	for _, c := range access.ClosedColumns(p.Snap, into) {
		closed = append(closed, c.Name)
	}
	for i, origins := range lineage.Origins(rows)[:min(len(into.Columns), len(rows.Fields()))] {
		c := into.Columns[i]
		isFigure := !c.Type.IsText() && !c.Type.IsTemporal() // such as a count of patients
		if isFigure || into.Identifies(c.ID) || slices.Contains(closed, c.Name) {
			continue
		}
		for _, from := range origins {
			name := logical.ColumnField(from.Table, from.Column).Name
			if from.Table.ID != into.ID && slices.Contains(awaiting[from.Table.ID], name) {
				return errs.New(errs.Conflict, "insert-reveals", "this would put column %q of %s, which seems to name "+
					"patients, into column %q of %s, whose readers would see it; nothing was changed", name,
					from.Table.Name, c.Name, into.Name).
					WithHint("first run %s; if they are meant to see it, begin with SET STATEMENT %s = 1 FOR",
						access.SubjectStatement(from.Table), RevealVariable)
			}
		}
	}
	return nil
}
