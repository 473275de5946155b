package auth

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/password"
	"github.com/assaydb/assay/raft/access/throttle"
	"github.com/assaydb/assay/storage/errs"
)

// rememberFor is how long a correct password is recognized without argon2.
const rememberFor = 10 * time.Minute

// passwordChecker compares passwords with their hashes. Basic authentication repeats the password in every request, so
// it remembers correct ones as an HMAC under a key that exists only in this process.
type passwordChecker struct {
	guesses throttle.Lanes // by client and user name
	hashing throttle.Lanes // by client, so that one of them cannot fill the queue for argon2
	key     []byte

	mu      sync.Mutex
	correct map[string]bool
	cleared time.Time
}

// VerifyPassword accepts a user's password. Unknown names cost the same time and give the same error as known ones.
func (s *Service) VerifyPassword(ctx context.Context, name, plain string, from Origin) (id Identity, err error) {
	defer func() { s.recordSignIn(ctx, Identity{Name: name, Method: Password, Origin: from}, id, err) }()

	stored := func() (Identity, string) {
		user, ok := s.cfg.Store.Policy().User(name)
		if !ok {
			return Identity{}, ""
		}
		return Identity{
			Name: user.Name, UserID: user.ID, Method: Password, Proof: fingerprint(user.PasswordHash), Origin: from,
		}, user.PasswordHash
	}

	err = s.passwords.guesses.Do(ctx, from.client()+" "+fingerprint(strings.ToLower(name)), func() error {
		var hash string
		if id, hash = stored(); s.passwords.remembers(hash, plain) {
			return nil
		}
		if s.view.catchUp(ctx) {
			id, hash = stored()
		}
		return s.passwords.check(ctx, hash, plain, from)
	})
	if errs.Is(err, errs.Unauthed) && !s.view.current(ctx) {
		return Identity{}, errStale()
	} else if err != nil {
		return Identity{}, err
	}
	return s.admit(ctx, id)
}

// ChangePassword replaces the caller's password. That ends all sessions that were started with the old one.
func (s *Service) ChangePassword(ctx context.Context, current, next string, revokeTokens bool) error {
	id := IdentityFrom(ctx)
	if id.UserID == "" || id.Scoped() {
		return errs.New(errs.Denied, "access-denied", "this credential cannot change a password").
			WithHint("sign in with the user's password")
	}
	if _, err := s.VerifyPassword(ctx, id.Name, current, id.Origin); isSSORequired(err) {
		return errs.New(errs.Denied, codeSSORequired, "%s, so you have no use for a password", errs.As(err).Detail)
	} else if errs.Is(err, errs.Unauthed) {
		return errs.New(errs.Denied, "wrong-password", "the current password is wrong")
	} else if err != nil {
		return err
	}

	hash, err := s.cfg.Store.Passwords.Hash(ctx, next)
	if err != nil {
		return err
	}
	return s.cfg.Store.Update(ctx, func(e *access.Edit) error {
		if err := e.SetPassword(id.Name, hash); err != nil || !revokeTokens {
			return err
		}
		return e.RevokeTokens(id.Name)
	})
}

func (p *passwordChecker) check(ctx context.Context, hash, plain string, from Origin) error {
	var correct bool
	var hashErr error
	queueErr := p.hashing.Do(ctx, from.client(), func() error {
		correct, hashErr = password.Verify(ctx, hash, plain)
		return nil // other people may share the address, so this lane is never slowed down
	})
	if err := cmp.Or(queueErr, hashErr); err != nil {
		return err
	}
	if !correct {
		return errs.New(errs.Unauthed, "bad-credentials", "wrong user name, password or token")
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.correct[p.tag(hash, plain)] = true
	return nil
}

func (p *passwordChecker) remembers(hash, plain string) bool {
	tag := p.tag(hash, plain)
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.cleared) > rememberFor {
		p.correct, p.cleared = map[string]bool{}, time.Now()
	}
	return p.correct[tag]
}

// tag covers the stored hash, so that changing a password invalidates what was remembered.
func (p *passwordChecker) tag(hash, plain string) string {
	mac := hmac.New(sha256.New, p.key)
	mac.Write([]byte(hash + "\x00" + plain))
	return string(mac.Sum(nil))
}
