package access

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// StudyTerms make a role that of an approved study. Like the switch of a protected table they imply rules, and store
// none. Those reach only what the role's own grants show, so a study changes nobody's view of anything else.
type StudyTerms struct {
	Database string    `json:"database"`
	Label    string    `json:"label"`   // of its pseudonyms
	Members  []string  `json:"members"` // by User.ID
	Begin    time.Time `json:"begin"`
	End      time.Time `json:"end"`

	Cohort     Ref      `json:"cohort,omitzero"` // a list with the column CohortColumn; zero for all patients
	AllSources bool     `json:"all_sources,omitempty"`
	Sources    []string `json:"sources,omitempty"`
	Declined   []string `json:"declined,omitempty"` // these sources are hidden in the study's own tables too
	From       string   `json:"from,omitempty"`     // bounds on the text of _period
	To         string   `json:"to,omitempty"`

	// Closed lists the study's tables that may have rows of a source which has declined, and cannot tell which.
	Closed []uint32 `json:"closed,omitempty"`
	// Extracts has the number of rows with which each table of an extract was kept, by its ID.
	Extracts map[uint32]int64 `json:"extracts,omitempty"`
}

// StudyPrefix stands before the name of a study in those of its role and database.
const StudyPrefix = "study_"

// Names of columns in a study's database.
const (
	CohortColumn       = "patient"
	CopiedSourceColumn = "_source_"
)

// StudyPrincipal returns a principal with the rights of a study's role alone, for the node's work on behalf of a user.
func StudyPrincipal(user, role string) Principal { return Principal{Name: user, study: role} }

// StudyOf returns the role of the study that has a database, or nil.
func (p *Policy) StudyOf(database string) *Role {
	if role, ok := p.Role(database); ok && role.Study != nil {
		return role
	}
	return nil
}

// studyRolesOf lists the roles of the user's studies that have not ended.
func (p *Policy) studyRolesOf(u *User, now time.Time) (names []string) {
	for _, role := range p.studies {
		if slices.Contains(role.Study.Members, u.ID) && !hasEnded(role.Study.End, now) {
			names = append(names, role.Name)
		}
	}
	return names
}

// studyBehind returns the study to whose terms a grant on the hospitals' rows is subject, or nil.
func (b *viewBuilder) studyBehind(g HeldGrant) *Role {
	role, t := b.policy.StudyOf(g.Grantee), b.current()
	if role == nil || t.Database == role.Study.Database || len(g.Columns) == 0 && !t.HasSubject() {
		return nil
	}
	return role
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

// applyStudy narrows the part to the study's hospitals, periods and cohort, and gives it the study's pseudonyms.
func (b *partBuilder) applyStudy() error {
	role := b.studyBehind(b.selects[0])
	if role == nil {
		return b.applyRefusals()
	}
	terms, t := role.Study, b.table.WithSubjectOf(b.current())
	if !b.current().Protected || t.ColumnByID(t.Subject.Column) < 0 {
		return denied("study %q reads table %q only while that is protected", role.Name, t.Name)
	}

	identifier := t.Columns[t.ColumnByID(t.Subject.Column)]
	rule := RowRule{Policy: terms.policyOn(t, identifier)}
	source, _ := columnNamed(t, schema.VirtualSource)
	if !terms.AllSources {
		rule.Matches = append(rule.Matches, Match{Column: source, Values: terms.Sources})
	}
	if len(terms.Declined) > 0 {
		rule.Matches = append(rule.Matches, Match{Column: source, Not: true, Values: terms.Declined})
	}
	b.restrict(rule)

	if how, masked := b.part.Masks[identifier.ID]; !masked || how.Method == MaskHash {
		how = Masking{Method: MaskHash, Label: terms.Label, Keyed: true}
		b.part.Masks = withEntry(b.part.Masks, identifier.ID, how)
		b.because("column "+identifier.Name, "masked: "+how.String(), "STUDY %s", role.Name)
	}
	b.part.Study = role.Name
	return nil
}

func (s *StudyTerms) policyOn(t *schema.Table, identifier schema.Column) *RowPolicy {
	p := &RowPolicy{Name: s.Database, Table: Ref{t.ID, t.Name}, Restrictive: true}
	var terms []string
	if s.From != "" {
		terms = append(terms, "`_period` >= "+quoteText(s.From))
	}
	if s.To != "" {
		terms = append(terms, "`_period` <= "+quoteText(s.To))
	}
	if _, list, ok := strings.Cut(s.Cohort.Name, "."); ok {
		terms = append(terms, quoteName(identifier.Name)+" IN (SELECT "+CohortColumn+" FROM "+quoteName(s.Database)+
			"."+quoteName(list)+" WHERE "+CohortColumn+" IS NOT NULL)")
		p.Reads = []Read{{p.Table, []string{identifier.Name}}, {s.Cohort, []string{CohortColumn}}}
	}
	p.Using = strings.Join(terms, " AND ")
	return p
}

func (b *partBuilder) restrict(rule RowRule) {
	if !rule.passesAll() {
		b.part.AllOf = append(b.part.AllOf, rule)
		b.because("rows", "only if "+rule.predicate(), "STUDY %s", rule.Policy.Name)
	}
}

// applyRefusals takes the hospitals that have declined out of a study's own tables, for those who obey opt-outs.
func (b *partBuilder) applyRefusals() error {
	today := b.current()
	role := b.policy.StudyOf(today.Database)
	if role == nil || len(role.Study.Declined) == 0 || !today.FromProtected || !b.obeysOptOuts() {
		return nil
	}
	if slices.Contains(role.Study.Closed, today.ID) {
		return denied("a hospital has left since table %q was made, which cannot leave its rows out", today.Name).
			WithHint("drop the table and make it again")
	}
	if source, ok := CopiedSource(b.table); ok {
		sources := union(role.Study.Declined, []string{subject.SeveralSources})
		declined := Match{Column: source, Not: true, Values: sources}
		b.restrict(RowRule{Policy: &RowPolicy{Name: role.Name, Restrictive: true}, Matches: []Match{declined}})
	}
	return nil
}

// CopiedSource returns the column in which a copy has the hospital of each row.
func CopiedSource(t *schema.Table) (schema.Column, bool) {
	at := t.Column(schema.CarriedSource)
	if own := t.Column(CopiedSourceColumn); own >= 0 && IsKeptByStudy(t) { // elsewhere, members can rewrite it
		at = own
	}
	if at < 0 {
		return schema.Column{}, false
	}
	return t.Columns[at], true
}

// IsKeptByStudy reports whether a table in a study's database is its cohort or in an extract, and no member's.
func IsKeptByStudy(t *schema.Table) bool { return t.Private && t.Owner == "" }

// errStudyRole refuses to go around the approval.
func errStudyRole(role *Role) error {
	return errs.New(errs.Conflict, "study-role", "role %q belongs to a study, which names its members", role.Name).
		WithHint("change the study with assay study put, or end it with assay study end")
}

// ForStudy lets the edit do what only an administrator could. The caller has decided that the actor may.
func (e *Edit) ForStudy() { e.actor = e.actor.policy.For(Unrestricted(e.actor.principal.Name)) }

// SetStudy creates the role of a study, which is named like its database, or replaces its terms.
func (e *Edit) SetStudy(terms StudyTerms) error {
	if e.policy.StudyOf(terms.Database) == nil {
		if err := e.CreateRole(terms.Database); err != nil {
			return err
		}
	}
	old, err := e.role(terms.Database)
	if err != nil {
		return err
	}
	role := *old
	role.Study = &terms
	e.policy.roles.set(role.Name, &role)
	return nil
}

// KeepColumns takes from a role's grants on columns those that fail a test.
func (e *Edit) KeepColumns(role string, keep func(table, column uint32) bool) error {
	h, err := e.holdings(role)
	if err != nil {
		return err
	}
	var grants []Grant
	for _, g := range h.Grants {
		had := len(g.Columns)
		g.Columns = slices.DeleteFunc(slices.Clone(g.Columns), func(c Ref) bool { return !keep(g.Table.ID, c.ID) })
		if had == 0 || len(g.Columns) > 0 {
			grants = append(grants, g)
		}
	}
	h.Grants = grants
	return nil
}

// DropStudy removes the role of a study, if it has one.
func (e *Edit) DropStudy(name string) error {
	if err := e.actor.Can(Administer); err != nil || e.policy.StudyOf(name) == nil {
		return err
	}
	e.policy.roles.remove(name)
	e.forget(name)
	return nil
}

// HashLabels lists the labels of all pseudonyms that masks and studies hand out.
func (p *Policy) HashLabels() (labels []string) {
	for _, m := range p.Masks() {
		if m.Method == MaskHash {
			labels = append(labels, m.Label)
		}
	}
	for _, role := range p.studies {
		labels = append(labels, role.Study.Label)
	}
	return labels
}
