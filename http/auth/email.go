package auth

import (
	"context"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/throttle"
	"github.com/assaydb/assay/storage/errs"
)

// freshSignIn is how long after signing in administrators can change their own address like any other.
const freshSignIn = 5 * time.Minute

// CheckEmailChange keeps an administrator's old session or token from redirecting that account's reset links.
func (s *Service) CheckEmailChange(ctx context.Context, name, email string) error {
	caller := IdentityFrom(ctx)
	user, ok := s.cfg.Store.Policy().User(name)
	isOwn := ok && user.ID == caller.UserID
	if !isOwn || user.Email == email || s.isFresh(caller) {
		return nil
	}
	return errs.New(errs.Denied, "fresh-sign-in-required", "changing your own mail address needs a fresh sign-in").
		WithHint("change it on your account's page, or with assay user email")
}

func (s *Service) isFresh(id Identity) bool {
	if id.Method == APIToken {
		return false
	}
	// A session that stems from another keeps its expiry, so the expiry tells when the user really signed in.
	signedIn := id.Expires.Add(-s.cfg.SessionMax)
	return id.Session == "" || time.Since(signedIn).Abs() < freshSignIn
}

// ChangeEmail replaces the caller's mail address. Whoever controls that can reset the password, so the request must
// itself be a full sign-in. A session or token is not enough, however new it is.
func (s *Service) ChangeEmail(ctx context.Context, req api.EmailChange) error {
	if err := access.CheckEmail(req.Email); err != nil {
		return err
	}
	user, err := s.confirmPassword(ctx, req.Password)
	if err != nil {
		return err
	}

	from := IdentityFrom(ctx).Origin
	if err := s.checkCode(ctx, user, req.Code, from, throttle.SignedIn(user.ID)); err != nil {
		if errs.Is(err, errs.Unauthed) {
			errs.As(err).Kind = errs.Denied // the caller is still signed in
		}
		return err
	}
	return s.alterAccount(ctx, passwordIdentity(user, from), func(u *access.User) error {
		u.Email = req.Email
		return nil
	})
}
