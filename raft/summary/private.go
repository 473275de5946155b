package summary

import (
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// WithPrivacy returns a definition as its readers must be judged by it. A materialized view is private from the moment
// that one of its sources is protected; the refresh that stores this comes later, and may never succeed. t may be nil.
func WithPrivacy(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table) *schema.Table {
	if t == nil || !t.Summary || t.Private {
		return t
	}

	protected := func(in Input) bool {
		source, ok := snap.LastDefinition(in.ID)
		return ok && policy.Protects(source)
	}
	for _, view := range upstream(snap, []Input{{ID: t.ID}}) {
		if state, err := Load(snap, view); err != nil || slices.ContainsFunc(state.Inputs, protected) {
			private := *t
			private.Private = true
			return &private
		}
	}
	return t
}
