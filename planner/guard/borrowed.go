package guard

import (
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// ConcealFrom gives the result of a view or an endpoint, which was bound with r's rights, pseudonyms for the patients
// of protected tables. Within the query they stay in clear, so that its conditions and joins keep their meaning.
func (r *Resolver) ConcealFrom(reader *access.Rights, rows logical.Node) (logical.Node, error) {
	if err := r.checkNoUndecidedShown(reader, rows); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(*r.decisions, func(d decision) bool { return r.Latest(d.table).Protected }) {
		return rows, nil
	}
	policy := r.rights.Policy()
	tracer := &lineage.Tracer{
		Label:   policy.LabelOf,
		Opaque:  func(*logical.Values) bool { return false },
		Current: r.Latest,
		Trusted: func(t *schema.Table) bool { return !reader.GetsPseudonymsFor(t, r.rights.Table(t).Parts) },
	}
	return tracer.Conceal(rows, policy.HashKey), nil
}

// checkNoUndecidedShown refuses to show the personal columns of a table that awaits its subject, for which there are
// no pseudonyms yet, to somebody who does not read them anyway.
func (r *Resolver) checkNoUndecidedShown(reader *access.Rights, rows logical.Node) error {
	policy := r.rights.Policy()
	awaitsSubject := func(d decision) bool { return policy.AwaitsSubject(r.Latest(d.table)) }
	if !policy.HasUsers() || !slices.ContainsFunc(*r.decisions, awaitsSubject) {
		return nil
	}

	for i, origins := range lineage.ShownOrigins(rows) {
		for _, from := range origins {
			t, field := r.Latest(from.Table), logical.ColumnField(from.Table, from.Column)
			isFigure := access.IsFigureOf(schema.Column{Name: field.Name, Type: field.Type}, rows.Fields()[i].Type)
			if isFigure || !policy.AwaitsSubject(t) || !slices.Contains(policy.GuardedColumns(r.today, t), field.Name) {
				continue
			}
			showsIt := func(p access.Part) bool { return p.HasAllRows() && p.ShowsInClear(from.Column) }
			if !slices.ContainsFunc(reader.Table(t).Parts, showsIt) {
				return errs.New(errs.Denied, "subject-undecided", "column %q comes from a table that seems to name "+
					"patients, and does not protect them", rows.Fields()[i].Name).
					WithHint("a steward first names that table's subject, or says that it has none")
			}
		}
	}
	return nil
}

// Latest returns the last definition of a table, or t itself if the catalog has none.
func (r *Resolver) Latest(t *schema.Table) *schema.Table {
	if last, ok := r.today.LastDefinition(t.ID); ok {
		return last
	}
	return t
}
