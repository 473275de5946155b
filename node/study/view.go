package study

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// The states of a study.
const (
	Applied  = "applied"
	Rejected = "rejected"
	Approved = "approved"
	Ended    = "ended"
)

// View is a study as a caller sees it. Its Spec is the latest; a PUT takes it back, and ignores the rest but Version.
type View struct {
	Name string `json:"name,omitempty"`
	Spec
	Version   uint64 `json:"version,omitempty"`
	State     string `json:"state,omitempty"` // of the latest definition: applied, rejected, approved or ended
	Applicant string `json:"applicant,omitempty"`
	Database  string `json:"database,omitempty"` // and role

	InForce  *Spec     `json:"in_force,omitempty"` // while a wider definition awaits its approval
	Decision *Decision `json:"decision,omitempty"`
	Count    *Count    `json:"count,omitempty"`

	Lost   []string `json:"lost,omitempty"`   // approved tables and columns that it reads only after a new approval
	Closed []string `json:"closed,omitempty"` // its own tables from before it was narrowed

	NeedsConsent bool         `json:"needs_consent,omitempty"`
	Answers      []AnswerView `json:"answers,omitempty"` // a hospital sees only its own
	May          []string     `json:"may,omitempty"`     // edit, decide, end, remove, work
}

// AnswerView is where a hospital stands.
type AnswerView struct {
	Source   string    `json:"source"`
	Answer   string    `json:"answer"` // consents, declines or none
	Own      bool      `json:"own,omitempty"`
	Decision *Decision `json:"decision,omitempty"`
}

func (o opened) is(userID string) bool { return userID != "" && userID == o.Rights.Principal().UserID }

func (o opened) administers() bool { return o.Rights.Can(access.Administer) == nil }

func (o opened) isMemberOf(v *revision) bool {
	return v != nil && slices.ContainsFunc(v.MemberIDs, o.is)
}

func (o opened) isRunning() bool { return o.Approved != nil && time.Now().Before(o.Approved.end()) }

// isSteward reports whether the caller looks after all tables of the study's latest definition, or of that in force.
func (o opened) isSteward() bool {
	isForeign := func(asked Table) bool {
		t, _ := o.Snap.Table(asked.Name) // for one that is gone, nil asks for the right on all tables
		return o.Rights.CanOn(access.Manage, t) != nil
	}
	return slices.ContainsFunc([]*revision{o.Applied, o.Approved}, func(v *revision) bool {
		return v != nil && !slices.ContainsFunc(v.Tables, isForeign)
	})
}

func (o opened) mayEdit() bool { return o.isApplicant() || o.isSteward() }

func (o opened) isInsider() bool {
	takesPart := o.is(o.Applicant.UserID) || o.isMemberOf(o.Applied) || o.isMemberOf(o.Approved)
	return takesPart || o.isSteward() || o.Rights.Can(access.Audit) == nil
}

// deliveredSources lists the hospitals for which a caller delivers. A clerk speaks for its hospital even if a steward
// loads its files, and no table is granted to it.
func deliveredSources(r cohort.Reader) (own []string) {
	user, ok := r.Rights.Policy().User(r.Rights.Principal().Name)
	if ok && slices.Contains(r.Rights.Roles(), access.Hospital) {
		own = slices.Clone(user.Attributes[access.SourceAttribute])
	}
	for _, g := range r.Rights.Grants(r.Snap.Tables()) {
		if g.Right == access.Load {
			own = append(own, g.Sources...)
		}
	}
	return distinct(own)
}

// ownSources lists the hospitals for which the caller delivers, as far as the study asks or has asked for their rows.
func (o opened) ownSources() []string {
	return slices.DeleteFunc(deliveredSources(o.Reader), func(source string) bool {
		return !o.latest().asks(source) && !slices.Contains(o.Used, source) && !slices.Contains(o.Used, allSources)
	})
}

// allSources stands for them in record.Used.
const allSources = "*"

func (o opened) checkVisible() error {
	if o.ID == "" || !o.Rights.Principal().Scope.IsZero() || !o.isInsider() && len(o.ownSources()) == 0 {
		return access.ConcealIf(o.ID != "", errUnknown(o.Name))
	}
	return nil
}

func (o opened) view() View {
	if !o.isInsider() && o.offered() == o.Approved {
		o.record = new(*o.record)
		o.Applied = nil
	}
	latest := o.latest()
	v := View{
		Name: o.Name, Spec: latest.Spec, Version: o.Version, Applicant: o.Applicant.Name, Decision: latest.Decision,
		NeedsConsent: o.needsConsent(), Answers: o.answers(), State: o.state(),
	}
	v.Members = o.presentMembers(latest)
	if o.HasDatabase {
		v.Database = o.database()
	}
	if o.Applied != nil && o.isRunning() {
		v.InForce = new(o.Approved.Spec)
		v.InForce.Members = o.presentMembers(o.Approved)
	}
	if o.isInsider() && o.isRunning() {
		v.Lost, v.Closed = o.lost(), o.closedTables()
	}
	if o.isInsider() {
		v.Count = latest.Count
	} else { // which others take part is not a hospital's concern
		v.Hospitals = o.ownSources()
		if v.InForce != nil {
			v.InForce.Hospitals = v.Hospitals
		}
	}

	for action, allowed := range map[string]bool{
		"edit": o.mayEdit(), "decide": o.checkJudge() == nil, "end": o.mayEdit() && o.isRunning(),
		"remove": o.checkRemove() == nil, "work": o.checkMember() == nil,
	} {
		if allowed {
			v.May = append(v.May, action)
		}
	}
	slices.Sort(v.May)
	return v
}

// presentMembers leaves out the users who were deleted. A later user of the same name is no member.
func (o opened) presentMembers(v *revision) []string {
	return slices.DeleteFunc(slices.Clone(v.Members), func(name string) bool {
		u, exists := o.Rights.Policy().User(name)
		return !exists || !slices.Contains(v.MemberIDs, u.ID)
	})
}

func (o opened) state() string {
	switch {
	case o.Applied != nil && o.Applied.Decision != nil:
		return Rejected
	case o.Applied != nil:
		return Applied
	case o.isRunning():
		return Approved
	}
	return Ended
}

func (o opened) needsConsent() bool {
	return o.latest().NeedsConsent || o.Applied != nil && RulesOf(o.Snap).RequireConsent
}

func (o opened) answers() (list []AnswerView) {
	own, insider := o.ownSources(), o.isInsider()
	shown := slices.Clone(own)
	for source := range o.Answers {
		if insider {
			shown = append(shown, source)
		}
	}
	for _, source := range distinct(shown) {
		v := AnswerView{Source: source, Answer: "none", Own: slices.Contains(own, source)}
		switch a, ok := o.Answers[source]; {
		case ok && !a.Consents:
			v.Answer, v.Decision = "declines", &a.Decision
		case ok && slices.Contains(a.Uses, o.offered().ConsentFrom):
			v.Answer, v.Decision = "consents", &a.Decision
		}
		list = append(list, v)
	}
	return list
}

// Get returns a study.
func (s Studies) Get(ctx context.Context, name string) (View, error) {
	o, err := s.open(ctx, name)
	if err != nil {
		return View{}, err
	}
	return o.view(), nil
}

// List returns the studies that the caller sees, by name.
func (s Studies) List(ctx context.Context) (list []View) {
	reader := s.reader(ctx)
	for name := range reader.Snap.Records(catalog.StudyKind).Prefix("") {
		if r, err := load(reader.Snap, name); err == nil && (opened{r, reader}).checkVisible() == nil {
			list = append(list, opened{r, reader}.view())
		}
	}
	return list
}
