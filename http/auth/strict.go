package auth

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// loginProtocol stands for a session that assay login or a script has started.
	loginProtocol = "login"
	// programMemory covers a program that runs once a quarter.
	programMemory    = 100 * day
	maxNamedPrograms = 10 // in an error
)

// PasswordPrograms lists the recent uses of a password that strict sign-in would refuse. It is for administrators.
func (s *Service) PasswordPrograms(ctx context.Context) []api.PasswordProgram {
	programs := []api.PasswordProgram{}
	for _, user := range s.cfg.Store.Policy().Users() {
		if user.PasswordHash == "" || user.HasSecondFactor() || !user.EnabledAt(time.Now()) {
			continue
		}
		for _, use := range access.SignInsOf(s.cfg.Catalog.Snapshot(), user.ID).Programs {
			isCallersLogin := use.Protocol == loginProtocol && user.ID == IdentityFrom(ctx).UserID
			if !isCallersLogin && time.Since(use.At) < programMemory {
				programs = append(programs, api.PasswordProgram{
					User: user.Name, Protocol: use.Protocol, Address: use.Address, LastUsed: use.At,
				})
			}
		}
	}
	return programs
}

// SetSignInRules replaces the rules. Without force, it does not turn strict sign-in on while programs use passwords.
// cond may be nil.
func (s *Service) SetSignInRules(
	ctx context.Context, rules access.SignInRules, force bool, cond *catalog.Condition,
) error {
	if err := cmp.Or(s.cfg.Store.Rights(ctx).Can(access.Administer), s.cfg.Catalog.Barrier(ctx)); err != nil {
		return err
	}

	var names []string
	for _, p := range s.PasswordPrograms(ctx) {
		names = append(names, fmt.Sprintf("%s (%s from %s)", p.User, p.Protocol, p.Address))
	}
	if len(names) > maxNamedPrograms {
		names = append(names[:maxNamedPrograms], "and more")
	}
	turnsOn := rules.Strict && !s.cfg.Store.SignInRules().Strict
	if turnsOn && !force && len(names) > 0 {
		return errs.New(errs.Conflict, "passwords-in-use", "strict sign-in would stop programs that use a password: %s",
			strings.Join(names, ", ")).WithHint("give each a token, and then run assay user strict on --force")
	}
	return s.cfg.Store.If(cond).SetSignInRules(ctx, rules)
}
