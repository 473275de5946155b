package auth

import (
	"context"
	"strings"

	"github.com/assaydb/assay/http/auth/sso"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// AdmitExternal creates or updates the user for somebody whom the identity provider has authenticated. The provider
// decides the user's roles and mapped attributes anew at every sign-in.
func (s *Service) AdmitExternal(ctx context.Context, person *sso.Person, from Origin) (id Identity, err error) {
	defer func() { s.recordSignIn(ctx, Identity{Method: OIDC, Origin: from}, id, err) }()

	id = Identity{Method: OIDC, Origin: from}
	err = s.cfg.Store.Update(access.WithPrincipal(ctx, access.Unrestricted("oidc")), func(e *access.Edit) error {
		user, err := externalUser(e, person)
		if err != nil {
			return err
		}

		id.Name, id.UserID = user.Name, user.ID
		return e.AlterUser(user.Name, func(u *access.User) {
			u.Roles = s.existingRoles(e.Policy(), person.Roles)
			for name, values := range person.Attributes {
				u.Attributes[strings.ToLower(name)] = values
			}
		})
	})
	if err != nil {
		return Identity{}, err
	}
	return s.admit(ctx, id)
}

// externalUser finds a user by subject and never by name, because people can often choose their name at the provider.
func externalUser(e *access.Edit, person *sso.Person) (*access.User, error) {
	if user, ok := e.Policy().UserByExternal(person.Subject); ok {
		return user, nil
	}
	if !e.Policy().HasUsers() {
		return nil, errNoUsers() // this user would void the setup link
	}

	name := strings.NewReplacer(`\`, ".", "/", ".", ":", ".").Replace(person.Name) // as in DOMAIN\user
	if err := e.CreateUser(access.User{Name: name, External: person.Subject}); errs.Is(err, errs.Conflict) {
		return nil, errs.New(errs.Conflict, "name-taken", "the name %q belongs to another user or role", name).
			WithHint("ask an administrator to remove it, or to choose another oidc-name-claim")
	} else if err != nil {
		return nil, err
	}
	user, _ := e.Policy().User(name)
	return user, nil
}

func (s *Service) existingRoles(policy *access.Policy, names []string) (roles []string) {
	for _, name := range names {
		if _, ok := policy.Role(name); ok {
			roles = append(roles, name)
		} else {
			s.cfg.Logger.Warn("oidc-roles names a role that does not exist", "role", name)
		}
	}
	return roles
}
