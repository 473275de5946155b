package permit

import (
	"context"

	"github.com/assaydb/assay/raft/access"
)

// Owner is the stored identity of whoever started an upload, a job or a background query. Without a UserID it is a
// token from a token file, or a caller from before there were users.
type Owner struct {
	Name   string       `json:"name,omitempty"`
	UserID string       `json:"user_id,omitempty"`
	Roles  []string     `json:"roles,omitempty"`
	Scope  access.Scope `json:"scope,omitzero"`
}

// OwnerOf returns the context's principal, which must already be authorized for the work.
func OwnerOf(ctx context.Context) Owner {
	p, _ := access.PrincipalFrom(ctx)
	return Owner{Name: p.Name, UserID: p.UserID, Roles: p.Roles, Scope: p.Scope}
}

// Context returns a context for work on the owner's behalf, with whatever rights the owner has by then.
func (o Owner) Context(ctx context.Context) context.Context {
	p := access.OwnerPrincipal(o.Name, o.UserID)
	p.Roles, p.Scope = o.Roles, o.Scope
	return access.WithPrincipal(ctx, p)
}

// Owns reports whether the caller is the owner. A narrow token does not own what a wider one of its user started.
func (c Caller) Owns(o Owner) bool {
	p := c.Principal()
	return c.Active() && p.UserID == o.UserID && p.Name == o.Name && p.Scope.Covers(o.Scope)
}
