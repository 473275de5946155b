package auth

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

const (
	renewalsPerIdle = 10 // so a session can end up to a tenth of the idle limit early
	renewTimeout    = time.Second
	linkLifetime    = 10 * time.Minute
)

// Holder is who keeps the secret of a session.
type Holder string

// The idle limit protects unattended screens, so it applies only to a Browser.
const (
	Browser Holder = "browser"
	Program Holder = "command line"
)

// StartSession returns a new session for a verified identity, and its secret.
func (s *Service) StartSession(ctx context.Context, id Identity, holder Holder) (*Credential, string, error) {
	if id.Method == Open {
		return nil, "", errNoUsers()
	}
	c := s.newSession(id, holder)
	secret, err := s.issue(ctx, c, nil)
	return c, secret, err
}

func (s *Service) newSession(id Identity, holder Holder) *Credential {
	id.Session = ""
	c := newCredential(Sessions, id, s.cfg.SessionMax)
	if c.Label = string(holder); holder == Browser {
		c.LastSeen = c.Created
	}
	return c
}

// EndSession deletes the session with a secret, if there is one.
func (s *Service) EndSession(ctx context.Context, secret string) error {
	if c := s.bySecret(ctx, Sessions, secret); c != nil {
		return s.remove(ctx, c)
	}
	return nil
}

// renew restarts the idle period of a session, but only a few times per period because that is a Raft write.
func (s *Service) renew(ctx context.Context, c *Credential) {
	if c.LastSeen.IsZero() || time.Since(c.LastSeen) < s.cfg.SessionIdle/renewalsPerIdle || !s.view.hasLeader() {
		return
	}
	if _, running := s.renewing.LoadOrStore(c.ID, true); running {
		return
	}
	defer s.renewing.Delete(c.ID)

	ctx, cancel := context.WithTimeout(ctx, renewTimeout)
	defer cancel()
	c.LastSeen = time.Now().UTC()
	if err := s.save(ctx, c, &catalog.WriteRecords{}); err != nil {
		s.cfg.Logger.Debug("could not renew a session; its next request tries again", "error", err)
	}
}

// CreateLink returns a code with which one browser can sign in as the caller, and its expiry.
func (s *Service) CreateLink(ctx context.Context) (string, time.Time, error) {
	c := newCredential(links, IdentityFrom(ctx), linkLifetime)
	code, err := s.issue(ctx, c, nil)
	return code, c.Expires, err
}

// RedeemLink exchanges the code of a link for a session.
func (s *Service) RedeemLink(
	ctx context.Context, code string, from Origin, holder Holder,
) (*Credential, string, error) {
	used := errs.New(errs.Unauthed, "bad-link", "this link has expired or has already been used")
	return s.redeem(ctx, s.bySecret(ctx, links, code), from, holder, used)
}

// redeem exchanges a single-use credential for a session. The session keeps the scope, networks and expiry of whoever
// vouched for it.
func (s *Service) redeem(
	ctx context.Context, once *Credential, from Origin, holder Holder, used error,
) (*Credential, string, error) {
	if !s.live(once) {
		return nil, "", used
	}

	id := once.Identity
	id.Origin = from
	if err := s.Recheck(ctx, id); err != nil {
		return nil, "", err
	}

	c := s.newSession(id, holder)
	secret, err := s.issue(ctx, c, once)
	if errs.Is(err, errs.Conflict) {
		return nil, "", used
	}
	return c, secret, err
}

func errNoUsers() error {
	return errs.New(errs.Conflict, "no-users", "this server has no users yet").
		WithHint("create the first with assay user add NAME --role administrator")
}
