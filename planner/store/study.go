package store

import (
	"cmp"

	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// staysInStudy reports whether into belongs to a study, all of whose members see what its author sees of t.
func (p *Path) staysInStudy(t, into *schema.Table) bool {
	role := p.policy().StudyOf(into.Database)
	if role == nil || p.Author == "" || catalog.IsComputed(into) { // that is private until it is granted
		return false
	}
	shared, own := p.policy().For(access.StudyPrincipal("", role.Name)).Table(t), p.Guard.Rights().Table(t)
	if t.OptOutList || t.ID == role.Study.Cohort.ID {
		return !own.Readable // then only the rules have read it
	}
	isTable := func(other *schema.Table) bool { return other.ID == t.ID }
	return shared.Readable && own.Readable && p.Reads().Decisions.Own().On(isTable).Beyond(p.policy(), role.Name) == ""
}

// CheckStudy keeps what was read through a study in its database, where refusals and its end reach it. It also keeps
// all other data of patients out of the tables that a study's members share.
func (p *Path) CheckStudy(into *schema.Table) error {
	// The rows of a temporary table may have been read under an earlier choice, which only their decisions show.
	studies := p.Reads().Decisions.Own().On((*schema.Table).HoldsProtected).Studies(p.policy())
	for _, read := range p.Reads().Tables {
		studies = append(studies, p.Guard.Rights().StudyThrough(p.latest(read.Table)))
	}
	for _, study := range studies {
		if study != "" && study != into.Database {
			return errs.New(errs.Denied, "leaves-study", "what you read through %s cannot be stored in %s", study,
				into.Name).WithHint("store it in the database %s, or choose another study with SET ROLE", study)
		}
	}

	// A new table becomes private instead; see ProtectCopy.
	old, exists := p.Snap.Table(into.Name)
	isShared := exists && (!old.Private || p.policy().IsGranted(old))
	if source := p.beyondStudy(into); source != "" && isShared {
		return errs.New(errs.Denied, "exceeds-study", "you see more of %s than the members of %s do, so it cannot be "+
			"stored in %s", source, into.Database, into.Name).
			WithHint("choose the study first, at the top of the console or with SET ROLE %s", into.Database)
	}
	return nil
}

// beyondStudy names a table of patients of which the statement reads more than the study of into does. It returns "" if
// there is none, or if into is no study's.
func (p *Path) beyondStudy(into *schema.Table) string {
	policy := p.policy()
	if policy.StudyOf(into.Database) == nil {
		return ""
	}
	reads := p.Reads()
	if reads.Rejects {
		return system.Database + "." + system.Rejects
	}

	// Whatever a view reads with its owner's rights is the members' too, if they can read that view.
	decisions, own := reads.Decisions, reads.Decisions.Own()
	if own.On((*schema.Table).IsView).Beyond(policy, into.Database) == "" {
		decisions = own
	}
	hasPatients := func(t *schema.Table) bool {
		isSibling := t.Summary && into.Summary && t.Database == into.Database // both are computed through the study
		return t.ID != into.ID && !isSibling && !t.Release && p.latest(t).IsAboutPeople()
	}
	return decisions.On(hasPatients).Beyond(policy, into.Database)
}

func (p *Path) latest(t *schema.Table) *schema.Table {
	last, _ := p.Guard.Today().LastDefinition(t.ID)
	return cmp.Or(last, t)
}
