package planner

import (
	"fmt"

	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// Masks and policies belong to a table and do not follow its rows into a copy. So the copy is private until an
// administrator shares it.

// protectedSource names something that the statement has read and that the readers of into may not see, or returns "".
func (s *execution) protectedSource(into *schema.Table) string {
	policy := s.guard.Rights().Policy()
	for _, read := range s.footprint.reads {
		t := read.table
		if today, ok := s.guard.Today().LastDefinition(t.ID); ok {
			t = summary.WithPrivacy(s.guard.Today(), policy, today)
		}
		if t.ID != into.ID && (!read.whole || policy.Protects(t) ||
			policy.HasUsers() && t.Database != "" && t.Database != into.Database) {
			return t.Name
		}
	}

	if policy.HasUsers() {
		return s.footprint.systemTable
	}
	return ""
}

// protectCopy runs once the source of a write is bound. It makes a table without rows or rules private, and reports
// that. A table that is in use keeps its readers, and the statement warns.
func (s *execution) protectCopy(into *schema.Table) (changed bool) {
	source, policy := s.protectedSource(into), s.guard.Rights().Policy()
	_, exists := s.snap.TableByID(into.ID)
	if source == "" || exists && (s.snap.Totals(into.ID).Rows > 0 || policy.Protects(into) || policy.IsGranted(into)) {
		s.warnOfSharedCopy(into)
		return false
	}

	into.Private, into.Owner = true, s.principal.UserID
	s.addWarning(privateCopyWarning(source, into))
	return true
}

func (s *execution) warnOfSharedCopy(into *schema.Table) {
	if source := s.protectedSource(into); source != "" && (!into.Private || s.guard.Rights().Policy().IsGranted(into)) {
		s.addWarning(Warning{Code: "protected-data-shared", Message: fmt.Sprintf("the rules of %s do not follow its "+
			"data: whoever may read %s can read what this statement writes", source, into.Name)})
	}
}

func privateCopyWarning(source string, into *schema.Table) Warning {
	return Warning{Code: "private-table", Message: fmt.Sprintf("table %s is private, because it is made from "+
		"protected data in %s; an administrator can share it with GRANT SELECT ON %[1]s TO name", into.Name, source)}
}
