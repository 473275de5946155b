package auth

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
)

// Method is how a client proved who it is. A session keeps the method with which it was started.
type Method string

// The values are stored in the catalog.
const (
	Open        Method = "open" // no proof was needed
	TokenFile   Method = "token-file"
	APIToken    Method = "token"
	Password    Method = "password"
	OIDC        Method = "oidc"
	Certificate Method = "certificate"
	Demo        Method = "demo" // see Config.DemoUsers
)

// Identity is an authenticated client. It holds no secret. The zero value is nobody.
type Identity struct {
	Name   string       `json:"name"`
	UserID string       `json:"user_id,omitempty"` // empty for Open and TokenFile
	Scope  access.Scope `json:"scope,omitzero"`
	Method Method       `json:"method"`
	// Proof names what the identity depends on: a token's ID, a fingerprint of the password hash or file token, or the
	// name in a certificate. Removing or changing that also ends the sessions that were started with it.
	Proof   string    `json:"proof,omitempty"`
	Session string    `json:"session,omitempty"` // ID of the session, if any
	Expires time.Time `json:"expires,omitzero"`
	Origin  Origin    `json:"origin"`
	Role    string    `json:"role,omitempty"` // of the study in which the request works
}

// Principal returns the subject of permission checks.
func (id Identity) Principal() access.Principal {
	switch id.Method {
	case Open:
		return access.Open(id.Name)
	case TokenFile:
		return access.Unrestricted(id.Name)
	}
	p := access.Principal{Name: id.Name, UserID: id.UserID, Scope: id.Scope}
	if id.Role != "" {
		p.ActiveRoles = []string{id.Role}
	}
	return p
}

// Scoped reports whether a token narrows the user's rights.
func (id Identity) Scoped() bool { return !id.Scope.IsZero() }

// CacheKey is equal for identities that may be given each other's responses.
func (id Identity) CacheKey() string { return fmt.Sprintf("%q %q %q", id.owner(), id.Scope, id.Role) }

// owner is the same for all identities of one user, and for all file tokens with one name.
func (id Identity) owner() string { return id.Principal().Owner() }

type identityKey struct{}

// WithIdentity returns a context that carries the identity and its access.Principal.
func WithIdentity(ctx context.Context, id Identity) context.Context {
	ctx = audit.WithClient(ctx, id.auditClient())
	return access.WithPrincipal(context.WithValue(ctx, identityKey{}, id), id.Principal())
}

// IdentityFrom returns the identity in ctx, or nobody.
func IdentityFrom(ctx context.Context) Identity {
	id, _ := ctx.Value(identityKey{}).(Identity)
	return id
}
