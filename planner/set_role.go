package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// withSessionRoles applies SET ROLE. A client can write anything into its session, but this can only take rights away.
func withSessionRoles(p access.Principal, session *sessions.State) access.Principal {
	if roles := session.ActiveRoles(); roles != nil && p.ActiveRoles == nil {
		p.ActiveRoles = roles
	}
	return p
}

// setRole chooses the roles whose grants count for the rest of the session.
func (s *execution) setRole(n *sqlparse.SetRole) (*Result, error) {
	user := s.principal
	user.ActiveRoles = nil
	held := s.guard.Rights().Policy().For(user).DirectRoles()

	chosen := []string{}
	for _, name := range n.Roles {
		if !slices.Contains(held, strings.ToLower(name)) {
			e := errs.New(errs.Denied, "role-not-granted", "role %q was not granted to you", name).
				WithHint("choose among: %s", cmp.Or(strings.Join(held, ", "), "NONE"))
			e.MySQL = 3530
			return nil, e
		}
		chosen = append(chosen, strings.ToLower(name))
	}

	if n.AllExcept && len(chosen) == 0 {
		chosen = nil
	} else if n.AllExcept {
		chosen = slices.DeleteFunc(held, func(role string) bool { return slices.Contains(chosen, role) })
	}
	next := s.session.Clone()
	next.SetActiveRoles(chosen)
	if chosen == nil && !n.Default && s.guard.Rights().IsInStudy() {
		next.ChooseAllRoles()
	}
	return s.saveSettings(next)
}
