package auth

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
)

const (
	resetLifetime = time.Hour
	// Anybody can ask for a link, and each costs a mail and a Raft write.
	resetInterval = 15 * time.Minute
)

// ResettableUsers returns the users with a name or mail address who may get a link for a forgotten password now.
func (s *Service) ResettableUsers(nameOrEmail string) []*access.User {
	return slices.DeleteFunc(s.cfg.Store.Policy().Users(), func(user *access.User) bool {
		isNamed := strings.EqualFold(user.Name, nameOrEmail) || strings.EqualFold(user.Email, nameOrEmail)
		return !isNamed || !s.mayReset(user)
	})
}

func (s *Service) mayReset(user *access.User) bool {
	usesPassword := user.PasswordHash != "" && s.cfg.Store.Policy().RoleRequiringSSO(user) == ""
	if !usesPassword || user.Email == "" || !user.EnabledAt(time.Now()) {
		return false
	}
	return !slices.ContainsFunc(s.ownedBy(invitations, passwordIdentity(user, Origin{})), func(c *Credential) bool {
		isReset := c.Expires.Sub(c.Created) == resetLifetime
		return isReset && time.Since(c.Created) < resetInterval
	})
}

// StartReset returns a link for AcceptInvitation, which must go only to the user's address. Its code is empty if the
// user may get none now. Earlier links stay valid, since a stranger may have asked for this one.
func (s *Service) StartReset(ctx context.Context, userID string) (PasswordLink, error) {
	user, ok := s.cfg.Store.Policy().UserByID(userID)
	if !ok || !s.mayReset(user) {
		return PasswordLink{}, nil
	}
	c := newPasswordLink(user, resetLifetime)
	code, err := s.issue(ctx, c, nil)
	return PasswordLink{Code: code, Expires: c.Expires, User: user}, err
}
