package auth

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth/onetime"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/throttle"
	"github.com/assaydb/assay/storage/errs"
)

// ProposeSecondFactor draws a key for a user's app. It stores nothing: the key counts once SignIn has confirmed it.
// site tells this cluster from others in the app.
func (s *Service) ProposeSecondFactor(ctx context.Context, name, plain, site string, from Origin) (onetime.Key, error) {
	user, err := s.checkPassword(ctx, name, plain, from, s.allowanceOf(name, from))
	if err != nil {
		s.recordSignIn(ctx, Identity{Name: name, Method: Password, Origin: from}, Identity{}, err)
		return onetime.Key{}, err
	}
	return onetime.NewKey(user.Name + "@" + site)
}

// checkCode spends a code of the user's app, or a recovery code. A user without a second factor needs none.
func (s *Service) checkCode(
	ctx context.Context, user *access.User, code string, from Origin, allowance throttle.Allowance,
) error {
	if !user.HasSecondFactor() {
		return nil
	}
	if code == "" {
		return errs.New(errs.Unauthed, api.CodeSecondFactorRequired, "this account needs a one-time code").
			WithHint("give the code of your authenticator app, or a recovery code; programs use tokens")
	}

	return s.cfg.Store.Guesses.Try(ctx, allowance, func(ctx context.Context) error {
		if step, ok := onetime.Match(user.SecondFactor.Secret, code, time.Now()); ok {
			return s.spendStep(ctx, user, step)
		}
		if hash := onetime.HashRecoveryCode(code); slices.Contains(user.SecondFactor.Recovery, hash) {
			return s.spendRecoveryCode(ctx, passwordIdentity(user, from), hash)
		}
		return errWrongCode()
	})
}

// spendStep accepts each time step once in the cluster, and none before the last (RFC 6238, section 5.2).
func (s *Service) spendStep(ctx context.Context, user *access.User, step int64) error {
	return s.cfg.Store.UpdateSignIns(ctx, user.ID, func(record *access.SignIns) error {
		if step <= record.CodeStep {
			return errWrongCode()
		}
		record.CodeStep = step
		return nil
	})
}

func (s *Service) spendRecoveryCode(ctx context.Context, id Identity, hash string) error {
	return s.alterAccount(ctx, id, func(u *access.User) error {
		at := slices.Index(u.SecondFactor.Recovery, hash)
		if at < 0 {
			return errWrongCode()
		}
		u.SecondFactor.Recovery = slices.Delete(slices.Clone(u.SecondFactor.Recovery), at, at+1)
		return nil
	})
}

func errWrongCode() error {
	return errs.New(errs.Unauthed, "wrong-code", "this code is wrong or has already been used").
		WithHint("wait for the app's next code, or give a recovery code")
}
