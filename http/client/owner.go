package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/assaydb/assay/http/api"
)

// Owners lists all that belongs to users.
func (c *Client) Owners(ctx context.Context) ([]api.Ownership, error) {
	return ListWhere[api.Ownership](ctx, c, "/v1/owners", url.Values{"all": {"1"}})
}

// SetOwner gives an object to a user, with whose rights it then runs.
func (c *Client) SetOwner(ctx context.Context, kind, name, user string) error {
	path := "/v1/owners/" + url.PathEscape(kind) + "/" + url.PathEscape(name)
	return c.Call(ctx, http.MethodPut, path, api.OwnerChange{Owner: user}, nil)
}
