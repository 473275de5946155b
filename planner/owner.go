package planner

import (
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// asOwnerOf runs fn with the owner's rights and the settings of a materialized view or release. The caller's session
// has no say in the rows. Positions refer to text.
func (s *execution) asOwnerOf(t *schema.Table, def summary.Definition, text string, fn func() error) error {
	caller := s.guard.Rights()
	zone, err := parseZone(def.Zone)
	if err != nil {
		return err
	}
	defer func(was execution) {
		s.ctx, s.req, s.env = was.ctx, was.req, was.env
		s.session, s.overridden, s.needs = was.session, was.overridden, was.needs
		s.mistakes = was.mistakes
	}(*s)

	req := *s.req
	req.SQL, req.Params = text, nil
	req.Zone, req.zoneIsImplied, req.Database = def.Zone, false, def.Database
	req.systemZone = def.Zone // another zone of the platform must not change stored rows
	req.CompleteOnly = false
	req.Accept, s.needs.Accept = "", sqlparse.AcceptedIn(def.Query)
	s.env = &expr.Env{Zone: zone, Now: s.env.Now, Warnings: s.env.Warnings, Steps: s.env.Steps}
	if !actsForOwner(caller, t) {
		req.MaxBytes = 0                  // trying limits would measure the owner's tables
		s.env.Warnings = &expr.Warnings{} // they quote values
		s.ctx = expr.WithWarnings(s.ctx, s.env.Warnings)
	}
	s.req, s.overridden = &req, nil
	s.mistakes = nil // their positions refer to another text

	collation := schema.TextValue(sqlparse.CollationOf(def.Query))
	s.session = &sessions.State{Settings: map[string]schema.Value{bind.CollationSetting: collation}}
	if err = s.withRightsOf(saved.ObjectOf(caller.Policy(), t), fn); !actsForOwner(caller, t) {
		return withoutMistakeDetails(err)
	}
	return err
}

// withRightsOf runs fn with the rights of an object's owner.
func (s *execution) withRightsOf(o saved.Object, fn func() error) error {
	caller, policy := s.guard, s.guard.Rights().Policy()
	if err := o.CheckOwner(policy); err != nil {
		return err
	}

	defer func() {
		s.footprint.borrowed = s.footprint.borrowed.Merge(s.decisions())
		s.guard = caller
	}()
	s.guard = s.newGuard(policy.For(o.Owner.Principal()))
	return o.Owner.Explain(caller.Rights(), fn())
}

// actsForOwner reports whether a caller may learn all that the owner of a materialized view can.
func actsForOwner(r *access.Rights, t *schema.Table) bool {
	p := r.Principal()
	return r.Can(access.Administer) == nil ||
		t.Owner != "" && p.UserID == t.Owner && saved.HasAllRights(r)
}
