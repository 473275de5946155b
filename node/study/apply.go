package study

import (
	"cmp"
	"context"
	"crypto/rand"
	"regexp"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// Limits of studies, which every node holds in memory.
const (
	maxStudies      = 2000
	maxApplications = 20 // of one user, that were never approved
	maxSpecBytes    = 16 << 10
	maxReasonBytes  = 500
)

// plainName needs no quotes as a part of the name of a database or table.
var plainName = regexp.MustCompile(`^[a-z0-9][a-z0-9_]{0,39}$`)

func checkName(name string) error {
	if !plainName.MatchString(name) {
		return errs.New(errs.Invalid, "bad-name", "%.70q cannot be used as a name", name).
			WithHint("use 1 to 40 letters, digits and underscores")
	}
	return nil
}

// PutOptions are the choices of one Put.
type PutOptions struct {
	// These guard against saving over what somebody else has written.
	Version uint64 // unless 0, that which the study must have
	New     bool

	Applicant string // of a new study, if an administrator applies for another user
}

func (o opened) checkVersion(version uint64) error {
	if version != 0 && version != o.Version {
		return catalog.ErrDefinitionChanged("study " + o.Name)
	}
	return nil
}

// Put applies for a study, or changes one. What it takes from an approved study goes at once.
func (s Studies) Put(ctx context.Context, name string, spec Spec, options PutOptions) (created bool, _ error) {
	edit := s.edit(name, func(c *change) error {
		if created = c.ID == ""; created {
			if err := c.begin(options.Applicant); err != nil {
				return err
			}
		} else if options.New || !c.mayEdit() {
			return errs.New(errs.Conflict, "study-exists", "there already is a study %q, which only its applicant "+
				"and the stewards can change", c.Name).WithHint("choose another name for a new one")
		}
		spec := spec
		if !created && len(spec.Members) == 0 {
			spec.Members = c.latest().Members
		}
		spec.Members = c.withApplicant(spec.Members)
		if !created && c.isUnchanged(spec) {
			return nil
		}
		next, err := spec.normalized(c.Reader)
		if err := cmp.Or(c.checkVersion(options.Version), err); err != nil {
			return err
		}
		if err := c.checkApprovable(next); err != nil {
			return err
		}
		return c.revise(next)
	})

	err := s.Access.Update(ctx, edit)
	return created, err
}

// checkApprovable refuses at once what the steward would have to. A running study may move its end into the past, which
// ends it. An administrator may be restoring definitions, before the hospitals have delivered or after a study's end.
func (c *change) checkApprovable(spec *Spec) error {
	if c.administers() {
		return nil
	}
	if !c.isRunning() && !time.Now().Before(spec.end()) {
		return errBad("the study would end on %s, which has passed", spec.End).WithHint("choose a day in the future")
	}
	unknown := spec.unknownHospitals(c.Reader)
	if c.Approved != nil {
		isApproved := func(code string) bool { return slices.Contains(c.Approved.Hospitals, code) }
		unknown = slices.DeleteFunc(unknown, isApproved)
	}
	if len(unknown) > 0 {
		return errBad("there is no hospital %s", listed(unknown)).WithHint("choose among those that the platform has")
	}
	return nil
}

func (c *change) isUnchanged(spec Spec) bool {
	isGone := func(id string) bool { // and may have been created again
		_, exists := c.Rights.Policy().UserByID(id)
		return !exists
	}
	latest := c.latest()
	return marshal(spec) == marshal(latest.Spec) && c.state() != Rejected &&
		!slices.ContainsFunc(latest.MemberIDs, isGone)
}

func (c *change) begin(applicant string) (err error) {
	all, own := 0, 0
	for name := range c.Snap.Records(catalog.StudyKind).Prefix("") {
		all++
		if r, err := load(c.Snap, name); err == nil && r.Approved == nil && c.is(r.Applicant.UserID) {
			own++
		}
	}
	if all >= maxStudies || own >= maxApplications && !c.administers() {
		return errs.New(errs.Limit, "too-many-definitions",
			"a user may have %d applications, and a platform %d studies",
			maxApplications, maxStudies).WithHint("remove one first")
	}
	c.ID = rand.Text()
	c.Applicant, err = saved.NextOwner(c.Rights, nil, applicant)
	return cmp.Or(err, checkName(c.Name))
}

func (c *change) revise(spec *Spec) error {
	if len(marshal(spec)) > maxSpecBytes {
		return errs.New(errs.TooLarge, "definition-too-large", "a study may have %d bytes", maxSpecBytes)
	}
	c.Version++
	next := &revision{Spec: *spec, Authors: []string{c.Rights.Principal().Owner()}, ConsentFrom: c.Version}
	for _, name := range spec.Members {
		u, _ := c.Rights.Policy().User(name) // it has been checked
		next.MemberIDs = append(next.MemberIDs, u.ID)
	}
	isWithin := func(old *revision) bool {
		return old != nil && old.covers(spec) && containsAll(old.MemberIDs, next.MemberIDs)
	}

	// The steward has relied on the ethics approval, so another one needs a new decision.
	if isWithin(c.Approved) && c.Approved.EthicsApproval == spec.EthicsApproval {
		c.closeOutgrown(spec)
		c.Approved.Spec, c.Approved.MemberIDs, c.Applied = next.Spec, next.MemberIDs, nil
		return c.narrow()
	}
	for _, old := range []*revision{c.Applied, c.Approved} {
		if old != nil && old.coversUse(spec) {
			next.ConsentFrom = old.ConsentFrom
		}
	}
	if isWithin(c.Applied) { // a steward who strikes a column has not made it their own
		next.Authors = c.Applied.Authors
	} else if c.Applied != nil {
		next.Authors = distinct(append(next.Authors, c.Applied.Authors...))
	}
	c.Applied = next
	if c.Approved == nil {
		return nil
	}
	c.dismissOthers(next)
	return c.strikeOthers(spec)
}

// dismissOthers ends the membership of those whom an application leaves out. That must not wait for its approval.
func (c *change) dismissOthers(next *revision) {
	in := c.Approved
	in.Members = slices.DeleteFunc(in.Members, func(name string) bool { return !slices.Contains(next.Members, name) })
	in.MemberIDs = slices.DeleteFunc(in.MemberIDs, func(id string) bool { return !slices.Contains(next.MemberIDs, id) })
}

func checkReason(reason string) error {
	if len(reason) > maxReasonBytes {
		return errBad("a reason may have %d bytes", maxReasonBytes)
	}
	return nil
}

// Reject turns an application down. What was approved before stays in force.
func (s Studies) Reject(ctx context.Context, name string, version uint64, reason string) error {
	return s.update(ctx, name, func(c *change) error {
		if err := cmp.Or(c.checkJudge(), c.checkVersion(version), checkReason(reason)); err != nil {
			return err
		}
		if c.Applied == nil {
			return errs.New(errs.Conflict, "study-approved", "study %q awaits no decision", c.Name).
				WithHint("you can end it")
		}
		c.Version++
		c.Applied.Decision = new(decisionOf(c.Rights, reason))
		return nil
	})
}

// End ends the access of a study's members now.
func (s Studies) End(ctx context.Context, name string) error {
	return s.update(ctx, name, func(c *change) error {
		switch {
		case !c.mayEdit():
			return errDenied("only its applicant or a steward can end a study")
		case c.Approved == nil:
			return errBad("study %q has not begun", c.Name).WithHint("you can remove it")
		case c.isRunning():
			c.Version++
			c.Approved.End, c.Applied = time.Now().UTC().Format(time.RFC3339), nil
		}
		return nil
	})
}

func (o opened) checkRemove() error {
	switch {
	case !o.mayEdit() || o.Approved != nil && !o.isSteward():
		return errDenied("only a steward can remove study %q", o.Name)
	case o.isRunning():
		return errs.New(errs.Conflict, "study-approved", "study %q has not ended", o.Name).WithHint("end it first")
	}
	return nil
}

// Remove deletes a study that is not running, with its database and extracts.
func (s Studies) Remove(ctx context.Context, name string) error {
	return s.update(ctx, name, func(c *change) error {
		if err := c.checkRemove(); err != nil {
			return err
		}
		c.ID = ""
		for key := range c.Snap.Records(catalog.ExtractKind).Prefix(c.Name + "/") {
			c.records = append(c.records, catalog.Record{Kind: catalog.ExtractKind, Name: key})
		}
		if c.HasDatabase && c.Snap.HasDatabase(c.database()) {
			if err := c.edit.DropDatabase(c.database()); err != nil {
				return err
			}
		}
		return c.edit.DropStudy(c.database())
	})
}

// Reply is a hospital's answer as it is sent.
type Reply struct {
	Answer  string `json:"answer"`            // consents or declines
	Version uint64 `json:"version,omitempty"` // of the study that it has read
	Reason  string `json:"reason,omitempty"`
	Early   bool   `json:"early,omitempty"` // a refusal of a hospital that the platform does not know yet
}

// Answer records a hospital's consent or refusal. A steward can record a refusal for it, but no consent.
func (s Studies) Answer(ctx context.Context, name, source string, reply Reply) error {
	return s.update(ctx, name, func(c *change) error {
		consents := reply.Answer == "consents"
		switch isOwn := slices.Contains(c.ownSources(), source); {
		case !consents && reply.Answer != "declines":
			return errBad("the answer must be consents or declines")
		case !isOwn && (consents || !c.isSteward()):
			return errDenied("only a user of hospital %.80q can answer for it", source)
		case !isOwn && !reply.Early && c.isUnknown(source):
			return errBad("there is no hospital %.80q", source)
		case consents && reply.Version == 0 && c.Version > 1 && c.needsConsent():
			return errBad("a consent must name the version that you have read; this is version %d", c.Version)
		case consents && c.checkVersion(reply.Version) != nil:
			return c.checkVersion(reply.Version)
		}
		if c.Answers == nil {
			c.Answers = map[string]Answer{}
		}
		answer := Answer{Consents: consents, Decision: decisionOf(c.Rights, reply.Reason)}
		if consents {
			answer.Uses = c.usesAfterConsent(c.Answers[source])
		}
		c.Answers[source] = answer
		return checkReason(reply.Reason)
	})
}

// usesAfterConsent includes what is in force only if the text that the hospital has read covers that.
func (r *record) usesAfterConsent(before Answer) []uint64 {
	uses, in := []uint64{r.offered().ConsentFrom}, r.Approved
	if in != nil && (r.offered().coversUse(&in.Spec) || slices.Contains(before.Uses, in.ConsentFrom)) {
		uses = append(uses, in.ConsentFrom)
	}
	return uses
}

func (o opened) isUnknown(source string) bool {
	return len((&Spec{Tables: o.latest().Tables, Hospitals: []string{source}}).unknownHospitals(o.Reader)) > 0
}
