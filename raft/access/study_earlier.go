package access

import (
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Release 0.4 recorded no study with a saved object. Such an object keeps the way by which its owner reached each table
// at the upgrade. The policy itself shows that way until its next edit, and that edit writes it down for each member.
// For a user who was in no study then, an object without a study reads through none.

// earlierWays is what a user's studies were at the upgrade, including the ended ones.
type earlierWays struct {
	Studies map[StudyRef]time.Time `json:"studies"` // with their ends
	Tables  []earlierTable         `json:"tables"`  // that the user could read only through studies
}

type earlierTable struct {
	Ref
	Studies []StudyRef `json:"studies"`
}

// EarlierStudies lists the studies through which a user's objects may read although they have recorded none.
func (p *Policy) EarlierStudies(userID string) []StudyRef {
	return slices.Sorted(maps.Keys(p.earlierWaysOf(userID).Studies))
}

// earlierWaysOf covers at least the given tables.
func (p *Policy) earlierWaysOf(userID string, tables ...*schema.Table) (ways earlierWays) {
	if p.studyNotes.hasEarlier {
		return p.studyNotes.earlier[userID]
	}

	var roles []*Role
	for _, role := range p.studies {
		if slices.Contains(role.Study.Members, userID) {
			roles = append(roles, role)
			ways.Studies = withEntry(ways.Studies, role.Study.Ref(), role.Study.End)
		}
	}
	for _, t := range tables {
		entry := earlierTable{Ref: Ref{t.ID, t.Name}}
		namesTable := func(g Grant) bool { return g.Table.ID == t.ID }
		for _, role := range roles {
			if t.Database != role.Name && slices.ContainsFunc(role.Grants, namesTable) {
				entry.Studies = append(entry.Studies, role.Study.Ref())
			}
		}
		if len(entry.Studies) > 0 && !p.For(Principal{UserID: userID, Study: NoStudy}).Table(t).Readable {
			ways.Tables = append(ways.Tables, entry)
		}
	}
	return ways
}

// appendEarlierWays writes down the ways as they were before the edit, once the platform has a study.
func (e *Edit) appendEarlierWays(cmd *catalog.WriteRecords) {
	before := e.actor.policy
	changesPolicy := slices.ContainsFunc(cmd.Put, func(r catalog.Record) bool { return r.Kind == recordKind })
	if before.studyNotes.hasEarlier || !changesPolicy {
		return
	}
	isOfStudy := func(r *Role) bool { return r.Study != nil }
	if len(before.studies) == 0 && !slices.ContainsFunc(e.policy.Roles(), isOfStudy) {
		return
	}

	tables := e.snap.Tables()
	for _, u := range before.Users() {
		if ways := before.earlierWaysOf(u.ID, tables...); len(ways.Studies) > 0 {
			cmd.Put = append(cmd.Put, sightRecord(earlierWaysPrefix+u.ID, ways))
		}
	}
	cmd.Put = append(cmd.Put, sightRecord(earlierWaysMark, true))
}

// earlierStudy is requiredStudy for an object that has recorded none.
func (b *viewBuilder) earlierStudy() (StudyRef, error) {
	t := b.current()
	ways := b.policy.earlierWaysOf(b.principal.UserID, t)
	at := slices.IndexFunc(ways.Tables, func(e earlierTable) bool { return e.ID == t.ID || e.Name == t.Name })
	if at < 0 {
		return NoStudy, nil
	}

	endedBeforeSave := func(ref StudyRef) bool { return ways.Studies[ref].Unix() < b.principal.SavedAt }
	candidates := slices.DeleteFunc(slices.Clone(ways.Tables[at].Studies), endedBeforeSave)
	switch {
	case len(candidates) == 0:
		return NoStudy, nil
	case len(candidates) > 1:
		return "", errs.New(errs.Denied, errcode.StudyAmbiguous,
			"a saved query reads %q, and does not say through which of its owner's studies", t.Name).
			WithHint("its owner must choose the study and save the query again")
	case b.policy.HasEnded(candidates[0]):
		return "", ErrStudyEnded("a saved query", candidates[0])
	}
	return candidates[0], nil
}

// ErrStudyEnded says why a saved object has stopped.
func ErrStudyEnded(object string, ref StudyRef) error {
	return errs.New(errs.Denied, errcode.StudyEnded, "%s belongs to study %q, which has ended", object, ref.Name()).
		WithHint("delete it, or have the study extended")
}
