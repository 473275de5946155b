package summary

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// WithPrivacy returns a definition as its readers must be judged by it. A materialized view is private from the moment
// that one of its sources is protected; the refresh that stores this comes later, and may never succeed. t may be nil.
func WithPrivacy(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table) *schema.Table {
	if t != nil && !t.FromProtected && ReadsProtected(snap, t) {
		obeying := *t
		obeying.Private, obeying.FromProtected = true, true
		obeying.SetProtected(t.HasSubject() && !t.Subject.IsPseudonymous())
		return &obeying
	}
	if t == nil || !t.Summary || t.Private {
		return t
	}

	protected := func(in Input) bool {
		source, ok := snap.LastDefinition(in.ID)
		return ok && (policy.Protects(source) || policy.HasUsers() && policy.AwaitsSubject(source))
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

// ReadsProtected reports whether t is a materialized view of protected data, even if no refresh has noticed that yet.
func ReadsProtected(snap *catalog.Snapshot, t *schema.Table) bool {
	if !t.Summary {
		return false
	}
	if _, inUse := snap.OptOutList(); !inUse {
		return false
	}
	return slices.ContainsFunc(AllInputs(snap, t), func(in Input) bool {
		source, ok := snap.LastDefinition(in.ID)
		return ok && source.HoldsProtected()
	})
}

// CheckShareable refuses to grant or to publish a materialized view whose columns cannot be judged yet.
func CheckShareable(snap *catalog.Snapshot, t *schema.Table) error {
	if _, hasUsers := access.ClosingOf(snap); !hasUsers || !t.Summary {
		return nil
	}
	if source := AwaitedInput(snap, t); source != nil {
		return access.ErrAwaitsSubject(source)
	}
	if !t.FromProtected && ReadsProtected(snap, t) {
		return errs.New(errs.Conflict, "subject-undecided", "materialized view %q is from before its tables were "+
			"protected; nothing was changed", t.Name).WithHint("first run %s", RefreshStatement(t))
	}
	return nil
}

// AwaitedInput returns an input of a materialized view that awaits its subject, or nil.
func AwaitedInput(snap *catalog.Snapshot, t *schema.Table) *schema.Table {
	for _, in := range AllInputs(snap, t) {
		source, ok := snap.LastDefinition(in.ID)
		if ok && access.AwaitsSubject(source) && !strings.HasPrefix(source.Database, access.StudyPrefix) {
			return source
		}
	}
	return nil
}

// RefreshStatement returns the statement that refreshes a materialized view, for a hint.
func RefreshStatement(t *schema.Table) string {
	return "REFRESH MATERIALIZED VIEW " + access.HintName(t)
}
