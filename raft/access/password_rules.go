package access

import (
	"context"
	"slices"
	"unicode/utf8"

	"github.com/assaydb/assay/raft/access/password"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

// TokenKind is the kind of the catalog records that hold API tokens.
const TokenKind = catalog.TokenKind

// PasswordRules are a node's settings for new passwords, by whatever route they are set.
type PasswordRules struct {
	MinCharacters int  // counts only above password.MinCharacters
	RevokeTokens  bool // a new password ends its user's API tokens
}

// HashPassword checks and hashes a user's new password.
func (s *Store) HashPassword(ctx context.Context, userName, plain string) (string, error) {
	if least := s.Passwords.MinCharacters; utf8.RuneCountInString(plain) < least {
		return "", errs.New(errs.Invalid, "bad-password", "a password needs at least %d characters", least)
	}
	if s.SignInRules().Strict && password.IsCommon(plain, userName) {
		return "", errs.New(errs.Invalid, "bad-password", "this password is too common, or too like the user's name").
			WithHint("choose another, such as a few unrelated words")
	}
	return password.Hash(ctx, plain)
}

// RevokeTokens ends a user's API tokens together with the edit. Users may end their own, unless their credential has a
// scope.
func (e *Edit) RevokeTokens(name string) (err error) {
	u := e.actor.user
	if u == nil || fold(u.Name) != fold(name) || !e.actor.principal.Scope.IsZero() {
		if u, err = e.user(name); err != nil {
			return err
		}
	}
	e.tokensOf = append(e.tokensOf, u.ID)
	return nil
}

// withNewPassword lists the IDs of the existing users whom the edit gives another password.
func (e *Edit) withNewPassword() (ids []string) {
	for _, name := range e.policy.users.dirty {
		old, existed := e.actor.policy.User(name)
		if u, ok := e.policy.User(name); ok && existed && u.PasswordHash != "" && u.PasswordHash != old.PasswordHash {
			ids = append(ids, u.ID)
		}
	}
	return ids
}

// appendRevocations adds the tokens that end to a command. It then conflicts with a token that is created meanwhile.
func (e *Edit) appendRevocations(cmd *catalog.WriteRecords, rules PasswordRules) {
	owners := e.tokensOf
	if rules.RevokeTokens {
		owners = union(owners, e.withNewPassword())
	}
	if len(owners) == 0 {
		return
	}

	tokens := e.snap.Records(TokenKind)
	cmd.Versions = append(cmd.Versions, catalog.KindVersion{Kind: TokenKind, Version: tokens.Version()})
	for id, body := range tokens.Prefix("") {
		var token struct {
			Identity struct {
				UserID string `json:"user_id"`
			} `json:"identity"`
		}
		isDamaged := storedjson.Decode(body, &token, "a token") != nil // it may be theirs, and signs nobody in
		if isDamaged || slices.Contains(owners, token.Identity.UserID) {
			cmd.Put = append(cmd.Put, catalog.Record{Kind: TokenKind, Name: id})
		}
	}
}
