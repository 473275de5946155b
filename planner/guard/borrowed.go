package guard

import (
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// ConcealFrom gives the result of a view or an endpoint, which was bound with r's rights, pseudonyms for the patients
// of protected tables. Within the query they stay in clear, so that its conditions and joins keep their meaning.
func (r *Resolver) ConcealFrom(reader *access.Rights, rows logical.Node) logical.Node {
	if !slices.ContainsFunc(*r.decisions, func(d decision) bool { return r.latest(d.table).Protected }) {
		return rows
	}
	policy := r.rights.Policy()
	tracer := &lineage.Tracer{
		Label:   policy.LabelOf,
		Opaque:  func(*logical.Values) bool { return false },
		Current: r.latest,
		Trusted: func(t *schema.Table) bool { return !reader.GetsPseudonymsFor(t, r.rights.Table(t).Parts) },
	}
	return tracer.Conceal(rows, policy.HashKey)
}

func (r *Resolver) latest(t *schema.Table) *schema.Table {
	if last, ok := r.today.LastDefinition(t.ID); ok {
		return last
	}
	return t
}
