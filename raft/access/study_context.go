package access

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// Work reads patients through one study or through none. A session chooses with SET ROLE or with its database, and a
// saved object has recorded its study. Only a person's own statement may leave the choice open; see chooseStudy.

// StudyRef names a study by its role and its ID, as in "study_sugar/K7Q". A later study of that name is another.
type StudyRef string

// NoStudy rules out all studies.
const NoStudy StudyRef = "none"

// Ref returns the reference to the study.
func (s *StudyTerms) Ref() StudyRef {
	return StudyRef(s.Database + "/" + strings.TrimPrefix(s.Label, "study "))
}

// IsStudy is false for NoStudy and for the empty reference.
func (ref StudyRef) IsStudy() bool { return ref != "" && ref != NoStudy }

// Role returns the name of the study's role and database, or "".
func (ref StudyRef) Role() string {
	if !ref.IsStudy() {
		return ""
	}
	role, _, _ := strings.Cut(string(ref), "/")
	return role
}

// Name returns the study's name, or "".
func (ref StudyRef) Name() string { return strings.TrimPrefix(ref.Role(), StudyPrefix) }

// StudyRefOf returns the study that has a role or database, or "".
func (p *Policy) StudyRefOf(database string) StudyRef {
	if role := p.StudyOf(database); role != nil {
		return role.Study.Ref()
	}
	return ""
}

// StudyOfObject returns the study of a view or release: the one whose database it is in, or else the recorded one.
func (p *Policy) StudyOfObject(t *schema.Table) StudyRef {
	return cmp.Or(p.StudyRefOf(t.Database), StudyRef(t.Study))
}

// HasEnded reports whether a reference names a study that has ended or was removed.
func (p *Policy) HasEnded(ref StudyRef) bool {
	if !ref.IsStudy() {
		return false
	}
	role := p.StudyOf(ref.Role())
	return role == nil || role.Study.Ref() != ref || hasEnded(role.Study.End, p.now())
}

// forStudy is For with Principal.Study. Such a principal has no rights at all once the study or its membership ends.
func (p *Policy) forStudy(principal Principal) *Rights {
	r := &Rights{policy: p, principal: principal, at: p.now()}
	principal.Study = NoStudy
	outside := p.For(principal)
	if !outside.active || p.HasEnded(r.principal.Study) {
		return r
	}

	// An administrator can put a view into a study's database without being a member. It shows what members may see.
	role := p.StudyOf(r.principal.Study.Role())
	if !slices.Contains(role.Study.Members, principal.UserID) && outside.Can(Administer) != nil {
		return r
	}

	r.study, r.lapsed = role, outside.lapsed
	if outside.user == nil { // a token from the token file; masks and policies apply only to users
		r.user = &User{Name: role.Name}
		r.activate(Administrator, role.Name)
		return r
	}
	r.user = outside.user
	r.activate(append(r.givenRoles(), role.Name)...)
	return r
}

// unchosenStudies lists the roles of the studies that are open to a user who works in none of them in particular.
func (r *Rights) unchosenStudies() []string {
	if r.principal.Study == NoStudy {
		return nil
	}
	roles := r.policy.studyRolesOf(r.user, r.at)
	if !r.principal.Saved || len(roles) == 0 {
		return roles
	}
	earlier := r.policy.EarlierStudies(r.user.ID)
	isLater := func(role string) bool { return !slices.Contains(earlier, r.policy.StudyRefOf(role)) }
	return slices.DeleteFunc(roles, isLater)
}

// Studies lists the running studies in which the principal works or could work.
func (r *Rights) Studies() (refs []StudyRef) {
	for _, role := range r.roles {
		if role.Study != nil {
			refs = append(refs, role.Study.Ref())
		}
	}
	return refs
}

// InStudy returns the principal's rights within a study.
func (r *Rights) InStudy(ref StudyRef) *Rights {
	p := r.principal
	p.Study = ref
	return r.policy.For(p)
}

// InDatabase returns the rights for work in a database. For a member, that chooses its study unless a choice was made.
func (r *Rights) InDatabase(database string) *Rights {
	hasChosen := r.principal.Study != "" || r.principal.ActiveRoles != nil
	if hasChosen || r.principal.UserID == "" {
		return r
	}
	if role := r.policy.StudyOf(database); role != nil && slices.Contains(r.roles, role) {
		return r.InStudy(role.Study.Ref())
	}
	return r
}

// ChosenStudy returns the study that the principal has chosen in any way, or "".
func (r *Rights) ChosenStudy() StudyRef {
	if r.study != nil {
		return r.principal.Study
	}
	if chosen := r.principal.ActiveRoles; len(chosen) == 1 && slices.Contains(r.roles, r.policy.StudyOf(chosen[0])) {
		return r.policy.StudyRefOf(chosen[0])
	}
	return ""
}

// requiredStudy returns the only study through which the table may be read, NoStudy, or "" if any way will do.
func (b *viewBuilder) requiredStudy() (StudyRef, error) {
	t := b.current()
	hasPatients := t.HoldsProtected() && !t.OptOutList && !t.Release
	switch {
	case !hasPatients:
		return "", nil
	case b.principal.Saved && b.principal.Study == "":
		return b.earlierStudy()
	}
	return b.ChosenStudy(), nil
}

// isThrough reports whether the part is one that requiredStudy allows.
func (b *partBuilder) isThrough(required StudyRef) bool {
	switch required {
	case "":
		return true
	case NoStudy:
		return b.kind != studyRows
	}

	// A chain also has what was granted to the user by name. Outside the study's database, that is not the study's.
	isOfStudy := func(g HeldGrant) bool { return g.Grantee == required.Role() }
	return b.chain.isNamedIn(required.Role()) &&
		(b.current().Database == required.Role() || slices.ContainsFunc(b.selects, isOfStudy))
}

func (b *viewBuilder) errOutsideStudy(ref StudyRef) error {
	return denied("table %q is not a part of study %q, in which this work is done", b.table.Name, ref.Name()).
		WithHint("to read it with your own rights, choose no study and use the database assay")
}

// chooseStudy keeps a study's part from being mixed with any other: a patient would have two pseudonyms, and count
// twice. What the user reads anyway comes first, then the oldest study, so that an approval changes no query's meaning.
func (b *viewBuilder) chooseStudy(parts []Part) (kept []Part, others []string) {
	isOfStudy := func(p Part) bool { return p.Study != "" }
	if !slices.ContainsFunc(parts, isOfStudy) {
		return parts, nil
	}
	if kept = slices.DeleteFunc(slices.Clone(parts), isOfStudy); len(kept) == 0 {
		begin := func(p Part) time.Time { return b.policy.StudyOf(p.Study).Study.Begin }
		kept = []Part{slices.MinFunc(parts, func(p, q Part) int {
			return cmp.Or(begin(p).Compare(begin(q)), cmp.Compare(p.Study, q.Study))
		})}
	}
	for _, p := range parts {
		hasItsRows := func(k Part) bool { return k.Study == p.Study || k.Study == "" && k.CoversRows(p) }
		if isOfStudy(p) && !slices.ContainsFunc(kept, hasItsRows) {
			others = append(others, p.Study)
		}
	}
	return kept, others
}

// IsInStudy reports whether the user is a member of a study that is running.
func (r *Rights) IsInStudy() bool {
	return slices.ContainsFunc(r.roles, func(role *Role) bool { return role.Study != nil })
}

// StudyThrough returns the role of the study to which the principal owes the patients' rows in a table, or "".
func (r *Rights) StudyThrough(t *schema.Table) string {
	if !r.IsInStudy() || !t.HoldsProtected() {
		return ""
	}
	if role := r.policy.StudyOf(t.Database); role != nil && r.Can(Manage) != nil {
		return role.Name
	}
	if view := r.Table(t); view.Readable {
		return view.Parts[0].Study
	}
	return ""
}
