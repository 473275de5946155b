package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Kind is a kind of credential, and of catalog record.
type Kind string

// The values are stored in the catalog and appear in secrets.
const (
	Tokens   Kind = access.TokenKind
	Sessions Kind = catalog.SessionKind
	links    Kind = catalog.LinkKind
	devices  Kind = catalog.DeviceKind

	invitations Kind = catalog.InvitationKind
)

const (
	credentialVersion = 1
	maxPerOwner       = 200 // live credentials of one kind
	sweepSample       = 32  // records that each new credential checks for expiry
)

// Credential is the stored form of a secret such as assay_token_1f3a9c07b2e45d68_UJ4…, which consists of a prefix for
// secret scanners, the kind, the ID and 130 random bits. The first half of the ID derives from the owner, so that one
// user's records are adjacent.
type Credential struct {
	Version int `json:"version"`
	digests
	Label    string         `json:"label,omitempty"`
	Identity Identity       `json:"identity"` // what it authenticates as; Origin is where it was created
	Networks []netip.Prefix `json:"networks,omitempty"`
	Created  time.Time      `json:"created"`
	Expires  time.Time      `json:"expires"`
	LastSeen time.Time      `json:"last_seen,omitzero"` // set if the idle limit applies
	FromSSO  bool           `json:"from_sso,omitempty"` // a token that its user made after single sign-on

	ID     string `json:"-"`
	kind   Kind
	stored string // the record as it was read, for compare-and-set
}

// digests verify a secret. Secrets are random, so unlike passwords they need no slow hash.
type digests struct {
	Hash       []byte `json:"hash"`
	DoubleSHA1 []byte `json:"double_sha1,omitempty"` // for mysql_native_password
}

func digestsOf(secret string) digests {
	hash, once := sha256.Sum256([]byte(secret)), sha1.Sum([]byte(secret))
	twice := sha1.Sum(once[:])
	return digests{Hash: hash[:], DoubleSHA1: twice[:]}
}

func (d digests) match(secret string) bool {
	hash := sha256.Sum256([]byte(secret))
	return subtle.ConstantTimeCompare(d.Hash, hash[:]) == 1
}

// fingerprint returns a short name for a text that does not reveal it.
func fingerprint(text string) string {
	sum := sha256.Sum256([]byte("fingerprint " + text))
	return hex.EncodeToString(sum[:8])
}

func ownerPrefix(id Identity) string { return fingerprint(id.owner())[:8] }

// newCredential returns a credential that lasts no longer than the identity it stands for.
func newCredential(kind Kind, id Identity, lifetime time.Duration) *Credential {
	now := time.Now().UTC().Truncate(time.Millisecond)
	c := &Credential{Version: credentialVersion, Identity: id, Created: now, Expires: now.Add(lifetime), kind: kind}
	c.ID = ownerPrefix(id) + fingerprint(rand.Text())[:8]
	if !id.Expires.IsZero() && id.Expires.Before(c.Expires) {
		c.Expires = id.Expires
	}
	return c
}

// parseSecret returns the kind and ID in a secret, or empty strings.
func parseSecret(secret string) (Kind, string) {
	parts := strings.SplitN(secret, "_", 4)
	if len(parts) != 4 || parts[0] != "assay" || len(parts[3]) < MinTokenBytes {
		return "", ""
	}
	return Kind(parts[1]), parts[2]
}

// decodeCredential returns nil for a missing record, and for one whose restrictions this release may not know.
func decodeCredential(kind Kind, id, body string) *Credential {
	c := &Credential{ID: id, kind: kind, stored: body}
	if access.DecodeRecord(body, c) != nil || c.Version != credentialVersion {
		return nil
	}
	return c
}

func (c *Credential) record(body string) catalog.Record {
	return catalog.Record{Kind: string(c.kind), Name: c.ID, Body: body}
}

// get returns a credential, which may have expired, or nil.
func (s *Service) get(kind Kind, id string) *Credential {
	body, _ := s.cfg.Catalog.Snapshot().Records(string(kind)).Get(id)
	return s.decoded.decode(kind, id, body)
}

// find is like get, but also finds what another node created a moment ago.
func (s *Service) find(ctx context.Context, kind Kind, id string) *Credential {
	if c := s.get(kind, id); c != nil || !s.view.catchUp(ctx) {
		return c
	}
	return s.get(kind, id)
}

// bySecret returns the credential of a secret, or nil.
func (s *Service) bySecret(ctx context.Context, kind Kind, secret string) *Credential {
	if named, id := parseSecret(secret); named == kind {
		if c := s.find(ctx, kind, id); c != nil && c.match(secret) {
			return c
		}
	}
	return nil
}

// live reports whether a credential exists and has not ended for good.
func (s *Service) live(c *Credential) bool {
	if c == nil || !time.Now().Before(c.Expires) || !c.LastSeen.IsZero() && time.Since(c.LastSeen) > s.cfg.SessionIdle {
		return false
	}
	if c.Identity.UserID == "" {
		return true
	}
	user, ok := s.cfg.Store.Policy().UserByID(c.Identity.UserID)
	wasMailed := c.kind == invitations && c.Label != ""
	if ok && wasMailed && c.Label != user.Email {
		return false
	}
	return ok && (c.Identity.Method != Password || c.Identity.Proof == passwordProof(user))
}

// scan returns the live credentials whose IDs have a prefix, oldest first.
func (s *Service) scan(kind Kind, prefix string) []*Credential {
	var found []*Credential
	for id, body := range s.cfg.Catalog.Snapshot().Records(string(kind)).Prefix(prefix) {
		if c := decodeCredential(kind, id, body); s.live(c) {
			found = append(found, c)
		}
	}
	slices.SortStableFunc(found, func(a, b *Credential) int { return a.Created.Compare(b.Created) })
	return found
}

func (s *Service) ownedBy(kind Kind, id Identity) []*Credential {
	return slices.DeleteFunc(s.scan(kind, ownerPrefix(id)), func(c *Credential) bool {
		return c.Identity.owner() != id.owner()
	})
}

// issue stores a new credential and returns its secret. If spent is not nil, it is deleted in the same step, so that
// only one of several concurrent requests can redeem it.
func (s *Service) issue(ctx context.Context, c, spent *Credential) (string, error) {
	// A token for endpoints may stand in a web page. Its readers must not push the user's own sessions out.
	if err := c.Identity.Scope.CheckGeneral(); err != nil && c.kind != Tokens {
		return "", err
	}

	secret := "assay_" + string(c.kind) + "_" + c.ID + "_" + rand.Text()
	if c.digests = digestsOf(secret); c.kind != Tokens {
		c.DoubleSHA1 = nil
	}

	write := &catalog.WriteRecords{Put: s.sweep(c)}
	if own := s.ownedBy(c.kind, c.Identity); len(own) >= maxPerOwner {
		if c.kind == Tokens {
			return "", errs.New(errs.Limit, "limit-exceeded", "user %q has reached the limit of %d tokens",
				c.Identity.Name, maxPerOwner).WithHint("revoke unused ones with assay token revoke")
		}
		for _, oldest := range own[:len(own)-maxPerOwner+1] {
			write.Put = append(write.Put, oldest.record(""))
		}
	}

	if spent != nil {
		write.Put, write.Expect = append(write.Put, spent.record("")), append(write.Expect, spent.record(spent.stored))
	}
	return secret, s.save(ctx, c, write)
}

// sweep returns deletions for the expired among a few records from a random position. Every new record pays for a
// sweep, which bounds the garbage without a background task.
func (s *Service) sweep(added *Credential) (deletions []catalog.Record) {
	records := s.cfg.Catalog.Snapshot().Records(string(added.kind))
	seen := map[string]bool{}
	for _, start := range []string{added.ID, fingerprint(added.ID), ""} {
		left := sweepSample
		for id, body := range records.From(start) {
			if left--; left < 0 {
				break
			}
			if c := decodeCredential(added.kind, id, body); c != nil && !seen[id] && !s.live(c) {
				deletions, seen[id] = append(deletions, c.record("")), true
			}
		}
	}
	return deletions
}

// save adds a credential to a write and commits that, unless the credential was changed or revoked since it was read.
func (s *Service) save(ctx context.Context, c *Credential, write *catalog.WriteRecords) error {
	body, err := json.Marshal(c)
	if err != nil {
		return err
	}
	write.Put, write.Expect = append(write.Put, c.record(string(body))), append(write.Expect, c.record(c.stored))
	return s.cfg.Store.Write(ctx, write)
}

func (s *Service) remove(ctx context.Context, c *Credential) error {
	return s.cfg.Store.Write(ctx, &catalog.WriteRecords{Put: []catalog.Record{c.record("")}})
}
