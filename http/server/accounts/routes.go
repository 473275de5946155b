package accounts

import (
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/auth/sso"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
)

// Handlers serves the routes of this package.
type Handlers struct {
	Auth      *auth.Service
	OIDC      *sso.Provider // nil if none is configured
	Snapshot  func() *catalog.Snapshot
	PublicURL string // without a trailing slash; empty: taken from each request
	Host      Host
}

// Host is the server that mounts the routes.
type Host interface {
	ReadJSON(r *http.Request, into any) error
	// Forward lets another member respond to r. It reports false if node is not another member.
	Forward(w http.ResponseWriter, r *http.Request, node string) (bool, error)
	// SignedIn attributes an anonymous request to the identity that it has established.
	SignedIn(r *http.Request, id auth.Identity)
}

// Callers says who may use a route.
type Callers int

// The zero value is the strictest.
const (
	Administrators Callers = iota
	SignedIn               // the handler confines them to what is their own
	Anybody                // needs no credentials
)

// Route is one endpoint.
type Route struct {
	Method, Path string
	ID, Summary  string
	Callers      Callers
	Params       []string
	Body         bool // reads JSON
	Secret       bool // the request or response holds a secret, so neither may be kept for replay
	Status       int  // on success

	// Exactly one of these is set.
	Call func(http.ResponseWriter, *http.Request) (any, error) // returns the JSON response, if any
	List func(*http.Request) []Item
	Page func(http.ResponseWriter, *http.Request) error // responds to a browser, with HTML or a redirect
}

// Item is an entry of a list, with its pagination key.
type Item struct {
	Key  string
	View any
}

// Routes returns all routes.
func (h Handlers) Routes() []Route {
	return slices.Concat(
		h.signInRoutes(), h.oidcRoutes(), h.deviceRoutes(), h.meRoutes(), h.credentialRoutes(),
		h.userRoutes(), h.roleRoutes(), h.grantRoutes(), h.policyRoutes(), h.limitRoutes(), h.auditRoutes(),
	)
}

func (h Handlers) policy() *access.Policy { return h.Auth.Store().Policy() }

func (h Handlers) edit(r *http.Request, change func(*access.Edit) error) error {
	return h.Auth.Store().Update(r.Context(), change)
}

// orEmpty makes a nil slice encode as [] instead of null.
func orEmpty[T any](list []T) []T { return append([]T{}, list...) }
