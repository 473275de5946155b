package access

import (
	"slices"
	"time"
)

// A user's record marks the roles that were granted here rather than those from the identity provider. A mere sign-in
// then writes nothing that needs a higher format level.

// MappedRoles lists the roles that the user holds only through the identity provider.
func (u *User) MappedRoles() []string {
	if u.External == "" {
		return nil
	}
	return without(u.Roles, u.LocalRoles...)
}

// MapRoles replaces a user's MappedRoles, which must be spelled as in their definitions.
func (e *Edit) MapRoles(name string, roles []string) error {
	old, err := e.user(name)
	if err != nil {
		return err
	}

	u := *old
	u.Holdings = old.clone()
	u.Roles = union(old.LocalRoles, roles)
	return e.storeUser(u, without(roles, old.LocalRoles...))
}

// RequireSSO sets whether the members of a role must sign in through the identity provider.
func (e *Edit) RequireSSO(name string, required bool) error {
	old, err := e.role(name)
	if err != nil {
		return err
	}

	role := *old
	role.RequireSSO = required
	e.policy.roles.set(name, &role)
	return nil
}

// RoleRequiringSSO names a role, direct or inherited, that admits the user only through single sign-on, or returns "".
func (p *Policy) RoleRequiringSSO(u *User) string {
	now := time.Now()
	for _, role := range p.expand(nil, u.RolesAt(now), now) {
		if role.RequireSSO {
			return role.Name
		}
	}
	return ""
}

// MayRestrict reports whether a mask or row policy names a role or one that it holds. Its members may then see more
// without it.
func (p *Policy) MayRestrict(role string) bool {
	named := func(r *Role) bool { return p.checkRoleUnused(r.Name) != nil }
	return slices.ContainsFunc(p.expand(nil, []string{role}, time.Now()), named)
}
