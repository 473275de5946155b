package auth

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/throttle"
)

const (
	// A program signs in with every request, and each update of its record is a Raft write.
	trackInterval = time.Hour
	trackRetry    = time.Minute
	trackTimeout  = 2 * time.Second

	maxRemembered = 10 // addresses, browsers and programs of one user
)

// allowanceOf returns the allowance against which a client's guesses for a name count.
func (s *Service) allowanceOf(name string, from Origin) throttle.Allowance {
	if user, ok := s.cfg.Store.Policy().User(name); ok {
		record := access.SignInsOf(s.cfg.Catalog.Snapshot(), user.ID)
		if slices.Contains(record.Browsers, from.Browser) {
			return throttle.KnownBrowsers(user.ID)
		}
		if slices.Contains(record.Addresses, from.client()) {
			return throttle.KnownAddress(user.ID, from.client())
		}
	}
	return throttle.Strangers(name)
}

// trackUse updates the record of a user whose credential has been accepted, unless the record is recent.
func (s *Service) trackUse(ctx context.Context, id Identity) {
	if id.UserID == "" || id.Session != "" || !s.view.hasLeader() {
		return
	}
	use := credentialUse{userID: id.UserID}
	if id.Method == Password {
		use.protocol = cmp.Or(id.Origin.Protocol, "http")
		use.address = id.Origin.Address.String()
	}
	if !s.tracked.add(use) || use.isRecentIn(access.SignInsOf(s.cfg.Catalog.Snapshot(), id.UserID)) {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, trackTimeout)
	defer cancel()
	s.storeSignIn(ctx, id, use.protocol)
}

// storeSignIn records a sign-in. protocol is empty unless a program has used a password alone.
func (s *Service) storeSignIn(ctx context.Context, id Identity, protocol string) {
	s.updateHistory(ctx, id, func(record *access.SignIns) {
		record.Last = time.Now().UTC().Truncate(time.Second)
		if id.Method != Password { // a token may stand in a web page, whose readers must not gain guesses
			return
		}
		record.Addresses = moveToFront(record.Addresses, id.Origin.client())
		record.Browsers = moveToFront(record.Browsers, id.Origin.Browser)
		if protocol != "" {
			use := credentialUse{protocol: protocol, address: id.Origin.Address.String()}
			latest := access.PasswordUse{Protocol: protocol, Address: use.address, At: record.Last}
			record.Programs = moveToFront(slices.DeleteFunc(record.Programs, use.matches), latest)
		}
	})
}

// updateHistory only logs a failure, which must not keep anybody from signing in.
func (s *Service) updateHistory(ctx context.Context, id Identity, change func(*access.SignIns)) {
	err := s.cfg.Store.UpdateSignIns(ctx, id.UserID, func(record *access.SignIns) error {
		change(record)
		return nil
	})
	if err != nil {
		s.cfg.Logger.Info("could not record a sign-in", "user", id.Name, "error", err)
	}
}

// moveToFront maintains a short list of the most recent values. It ignores the zero value.
func moveToFront[T comparable](list []T, value T) []T {
	var zero T
	if value == zero {
		return list
	}
	list = slices.Insert(slices.DeleteFunc(list, func(v T) bool { return v == value }), 0, value)
	return list[:min(len(list), maxRemembered)]
}

// credentialUse has a protocol and an address only for a password.
type credentialUse struct{ userID, protocol, address string }

func (u credentialUse) matches(p access.PasswordUse) bool {
	return p.Protocol == u.protocol && p.Address == u.address
}

func (u credentialUse) isRecentIn(record access.SignIns) bool {
	if u.protocol == "" {
		return time.Since(record.Last) < trackInterval
	}
	at := slices.IndexFunc(record.Programs, u.matches)
	return at >= 0 && time.Since(record.Programs[at].At) < trackInterval
}

// recentUses lets only one request of a kind in each trackRetry read and write the record. The zero value is ready for
// concurrent use.
type recentUses struct {
	mu      sync.Mutex
	seen    map[credentialUse]bool
	cleared time.Time
}

func (r *recentUses) add(use credentialUse) (isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.cleared) > trackRetry {
		r.seen = map[credentialUse]bool{}
		r.cleared = time.Now()
	}
	isNew = !r.seen[use]
	r.seen[use] = true
	return isNew
}
