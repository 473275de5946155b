package access

import (
	"maps"
	"slices"
	"time"
)

// User is a person or a program. Users and roles share one case-insensitive namespace.
type User struct {
	ID           string              `json:"id"` // random and never reused
	Name         string              `json:"name"`
	PasswordHash string              `json:"password_hash,omitempty"`
	External     string              `json:"external,omitempty"`    // identity at a provider; unique
	Certificate  string              `json:"certificate,omitempty"` // common name of its client certificate; unique
	Disabled     bool                `json:"disabled,omitempty"`
	Attributes   map[string][]string `json:"attributes,omitempty"` // by lower-case name
	ValidUntil   time.Time           `json:"valid_until,omitzero"`
	Email        string              `json:"email,omitempty"`
	SecondFactor SecondFactor        `json:"second_factor,omitzero"`
	Holdings
}

// Principal returns the user as a caller.
func (u *User) Principal() Principal { return Principal{Name: u.Name, UserID: u.ID} }

// Role is a named set of holdings.
type Role struct {
	Name       string `json:"name"`
	Builtin    bool   `json:"-"`                     // it holds no roles, and comes with grants
	RequireSSO bool   `json:"require_sso,omitempty"` // its members must sign in through the identity provider
	Holdings

	Study *StudyTerms `json:"study,omitempty"` // never modified in place
}

// Holdings are what a user or role was given directly.
type Holdings struct {
	Roles  []string `json:"roles,omitempty"`
	Grants []Grant  `json:"grants,omitempty"`
	Limits Limits   `json:"limits,omitzero"`

	RolesUntil map[string]time.Time `json:"roles_until,omitempty"` // the memberships in Roles that end
	Revoked    []Grant              `json:"revoked,omitempty"`     // History, and tables taken from a built-in role
	LocalRoles []string             `json:"local_roles,omitempty"` // those in Roles that outlast single sign-on

	Definitions []DefinitionRef `json:"definitions,omitempty"` // that it may use; never modified in place
}

func (h Holdings) clone() Holdings {
	h.Roles, h.Grants = slices.Clone(h.Roles), slices.Clone(h.Grants)
	h.RolesUntil, h.Revoked = maps.Clone(h.RolesUntil), slices.Clone(h.Revoked)
	h.Limits.Networks = slices.Clone(h.Limits.Networks)
	return h
}

// The built-in roles.
const (
	Hospital      = "hospital"
	Analyst       = "analyst"
	Steward       = "steward"
	Operator      = "operator"
	Auditor       = "auditor"
	Administrator = "administrator"
)

// Public stands for every user in a row policy or mask.
const Public = "public"

func builtinRoleNames() []string {
	return []string{Hospital, Analyst, Steward, Operator, Auditor, Administrator}
}

// builtinGrants returns the grants that a role comes with. Only a built-in role has any.
func builtinGrants(role string) []Grant {
	everywhere := func(rights ...Right) []Grant {
		grants := make([]Grant, len(rights))
		for i, r := range rights {
			grants[i].Right = r
		}
		return grants
	}
	switch fold(role) {
	case Hospital:
		return []Grant{{Right: Select, OwnSources: true}, {Right: Load, OwnSources: true}}
	case Analyst:
		return everywhere(Select)
	case Steward:
		return everywhere(TableRights()...)
	case Operator:
		return everywhere(Operate, Metrics)
	case Auditor:
		return everywhere(Audit)
	case Administrator:
		return everywhere(AllRights()...)
	}
	return nil
}

// isFixedIn returns a test for the original grants of a built-in role. Other grantees have none.
func isFixedIn(grantee string) func(Grant) bool {
	fixed := builtinGrants(grantee)
	return func(g Grant) bool { return slices.ContainsFunc(fixed, g.hasShapeOf) }
}

// ComesWithRole reports whether a built-in role has a privilege in every cluster.
func ComesWithRole(role string, p Privilege) bool {
	everywhere := p.Table == "" || p.Table == "*"
	return everywhere && !hasNominalGrants(role) &&
		isFixedIn(role)(Grant{Right: p.Right, Sources: p.Sources, OwnSources: p.OwnSources})
}
