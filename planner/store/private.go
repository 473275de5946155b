package store

import (
	"fmt"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// Masks and policies belong to a table and do not follow its rows into a copy. So the copy is private until an
// administrator shares it. Stewards read it if no such rule is on its tables.

// ProtectedSource names something that the statement has read and that the readers of into may not see, or returns "".
func (p *Path) ProtectedSource(into *schema.Table) string {
	if source := p.beyondStudy(into); source != "" {
		return source
	}
	policy := p.policy()
	for _, read := range p.Reads().Tables {
		t := read.Table
		if today, ok := p.Guard.Today().LastDefinition(t.ID); ok {
			t = summary.WithPrivacy(p.Guard.Today(), policy, today)
		}
		if t.ID != into.ID && !p.staysInStudy(t, into) && (!read.Whole || policy.Protects(t) ||
			policy.HasUsers() && t.Database != "" && t.Database != into.Database) {
			return t.Name
		}
	}

	if policy.HasUsers() {
		return p.Reads().SystemTable
	}
	return ""
}

// ProtectCopy runs once the source of a write is bound. It makes a table without rows or rules private, and reports
// that. A table that is in use keeps its readers, and the statement warns.
func (p *Path) ProtectCopy(into *schema.Table) (changed bool) {
	source, policy := p.ProtectedSource(into), p.policy()
	_, exists := p.Snap.TableByID(into.ID)
	if source == "" || exists && (p.Snap.Totals(into.ID).Rows > 0 || policy.Protects(into) || policy.IsGranted(into)) {
		p.WarnOfSharedCopy(into)
		changed = into.ForStewards && !p.StewardsReadAll(into)
		into.ForStewards = into.ForStewards && !changed
		return changed
	}

	into.Private, into.Owner, into.ForStewards = true, p.Author, p.StewardsReadAll(into)
	p.WarnOfPrivateCopy(source, into)
	return true
}

// StewardsReadAll reports whether every steward may read all that the statement has read, and therefore its copy.
func (p *Path) StewardsReadAll(into *schema.Table) bool {
	policy, today := p.policy(), p.Guard.Today()
	if into.Database != "" || p.Reads().SystemTable != "" || !today.ExcludesLastRelease() {
		return false
	}

	stewards, _ := policy.ForName(access.Steward) // the role is built in
	for _, read := range p.Reads().Tables {
		t, exists := today.TableByID(read.Table.ID)
		if !exists || policy.HasRulesOn(t) || !stewards.Table(summary.WithPrivacy(today, policy, t)).Whole() {
			return false
		}
	}
	return true
}

// WarnOfSharedCopy warns if protected data goes into a table that others may read.
func (p *Path) WarnOfSharedCopy(into *schema.Table) {
	if into.IsClosed() && !p.policy().IsGranted(into) {
		return
	}
	if source := p.ProtectedSource(into); source != "" && (!into.Private || p.policy().IsGranted(into)) {
		p.Warn("protected-data-shared", fmt.Sprintf("the rules of %s do not follow its "+
			"data: whoever may read %s can read what this statement writes", source, into.Name))
	}
}

// WarnOfPrivateCopy says why a table has become private.
func (p *Path) WarnOfPrivateCopy(source string, into *schema.Table) {
	if role := p.policy().StudyOf(into.Database); role != nil && !catalog.IsComputed(into) {
		p.Warn("private-table", fmt.Sprintf("table %s is private, because you see more of %s than the study does; "+
			"to share it with the members, make it after SET ROLE %s", into.Name, source, role.Name))
		return
	}
	p.Warn("private-table", fmt.Sprintf("table %s is private, because it is made from protected data in %s; "+
		"an administrator can share it with GRANT SELECT ON %[1]s TO name", into.Name, source))
}
