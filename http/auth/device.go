package auth

import (
	"context"
	"crypto/rand"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// The device flow (RFC 8628) signs in a command line through a browser. StartDevice stores a credential without an
// identity, whose ID is the short code that the person compares. DecideDevice gives it the approver's identity, and
// RedeemDevice exchanges its secret for a session.

const (
	deviceLifetime      = 10 * time.Minute
	maxDevicesPerClient = 20
	maxDevices          = 1000

	userCodeLetters = "BCDFGHJKLMNPQRST" // no vowels, so no words
	userCodeLength  = 10
)

// StartDevice returns a pending sign-in and its secret. It needs no credentials, so the number of them is limited.
func (s *Service) StartDevice(ctx context.Context, from Origin) (*Credential, string, error) {
	if !s.HasUsers(ctx) {
		return nil, "", errNoUsers()
	}

	c := newCredential(devices, Identity{Origin: from}, deviceLifetime)
	code := make([]byte, userCodeLength)
	rand.Read(code)
	for i, b := range code {
		code[i] = userCodeLetters[int(b)%len(userCodeLetters)]
	}
	c.ID = normalizeUserCode(string(code))

	var secret string
	err := s.deviceStarts.Do(ctx, from.client(), func() (err error) {
		if err = s.checkPendingDevices(from); err == nil {
			secret, err = s.issue(ctx, c, nil)
		}
		return err
	})
	return c, secret, err
}

func (s *Service) checkPendingDevices(from Origin) error {
	pending, own := s.scan(devices, ""), 0
	for _, c := range pending {
		if c.Identity.Origin.client() == from.client() {
			own++
		}
	}
	if own < maxDevicesPerClient && len(pending) < maxDevices {
		return nil
	}
	return errs.New(errs.Busy, "too-many-attempts", "too many sign-ins are waiting for approval").
		WithHint("they expire within %s; a password or token works now", deviceLifetime)
}

// normalizeUserCode turns "bcdfg hjklm" into "BCDFG-HJKLM".
func normalizeUserCode(typed string) string {
	code := strings.ToUpper(strings.NewReplacer("-", "", " ", "").Replace(typed))
	return code[:len(code)/2] + "-" + code[len(code)/2:]
}

// PendingDevice returns the sign-in with a user code.
func (s *Service) PendingDevice(ctx context.Context, userCode string) (*Credential, error) {
	c := s.find(ctx, devices, normalizeUserCode(userCode))
	if !s.live(c) || c.Identity.Method != "" {
		return nil, errs.New(errs.NotFound, "unknown-code", "no sign-in with this code is waiting").
			WithHint("check the code, or run assay login again")
	}
	return c, nil
}

// DecideDevice lets a pending sign-in act as the caller, or denies it.
func (s *Service) DecideDevice(ctx context.Context, userCode string, approve bool) error {
	c, err := s.PendingDevice(ctx, userCode)
	if err != nil {
		return err
	}
	if !approve {
		return s.remove(ctx, c)
	}

	requester := c.Identity.Origin
	c.Identity = IdentityFrom(ctx)
	c.Identity.Origin = requester
	return s.save(ctx, c, &catalog.WriteRecords{})
}

// RedeemDevice returns the session of an approved sign-in, or nil while the decision is pending.
func (s *Service) RedeemDevice(ctx context.Context, secret string, from Origin) (*Credential, string, error) {
	c := s.bySecret(ctx, devices, secret)
	if s.live(c) && c.Identity.Method == "" {
		return nil, "", nil
	}
	if c == nil && !s.view.hasLeader() {
		return nil, "", errStale()
	}
	return s.redeem(ctx, c, from, Program,
		errs.New(errs.Denied, "authorization-denied", "the sign-in was denied or has expired"))
}
