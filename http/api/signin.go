package api

import "time"

// AuthStatus tells a client that is not signed in what it can do.
type AuthStatus struct {
	Open     bool `json:"open"` // requests need no credentials
	HasUsers bool `json:"has_users"`
	OIDC     bool `json:"oidc"`
}

// Login starts a session with a user and password, with a token, or with the code of a one-time link.
type Login struct {
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
	Token    string `json:"token,omitempty"`
	Link     string `json:"link,omitempty"`
	Bearer   bool   `json:"bearer,omitempty"` // return the session as a bearer token instead of a cookie
}

// Setup creates the first administrator.
type Setup struct {
	Code     string `json:"code"` // from the link that the node printed
	User     string `json:"user"`
	Password string `json:"password"`
}

// PasswordChange replaces the caller's own password.
type PasswordChange struct {
	Current string `json:"current"`
	New     string `json:"new"`

	RevokeTokens bool `json:"revoke_tokens,omitempty"` // also end all of the caller's API tokens
}

// Link is an address that signs a browser in once.
type Link struct {
	URL       string    `json:"url"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
}

// TokenRequest creates an API token.
type TokenRequest struct {
	Name      string   `json:"name,omitempty"`       // what it is for
	User      string   `json:"user,omitempty"`       // default: the caller
	Scopes    []string `json:"scopes,omitempty"`     // default: all of the user's rights
	Tables    []string `json:"tables,omitempty"`     // default: all
	Sources   []string `json:"sources,omitempty"`    // default: all
	Networks  []string `json:"networks,omitempty"`   // default: anywhere
	Endpoints []string `json:"endpoints,omitempty"`  // if given, it can call these and do nothing else
	ExpiresIn string   `json:"expires_in,omitempty"` // such as 12h or 30d; default 90d
}

// Credential is an API token or a session.
type Credential struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	User      string    `json:"user"`
	Scopes    []string  `json:"scopes,omitempty"`
	Tables    []string  `json:"tables,omitempty"`
	Sources   []string  `json:"sources,omitempty"`
	Endpoints []string  `json:"endpoints,omitempty"`
	Networks  []string  `json:"networks,omitempty"`
	Address   string    `json:"address,omitempty"` // of the client that created it
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`
	Current   bool      `json:"current,omitempty"` // it authenticated this request
	Token     string    `json:"token,omitempty"`   // the secret; only in the response that creates it
}

// DeviceAuthorization is a sign-in that waits for approval in a browser. The names are those of RFC 8628, 3.2.
type DeviceAuthorization struct {
	DeviceCode              string `json:"device_code"`
	UserCode                string `json:"user_code"`
	VerificationURI         string `json:"verification_uri"`
	VerificationURIComplete string `json:"verification_uri_complete"`
	ExpiresIn               int    `json:"expires_in"` // seconds
	Interval                int    `json:"interval"`   // seconds between polls
}

// DevicePoll asks for the session of an approved DeviceAuthorization.
type DevicePoll struct {
	DeviceCode string `json:"device_code"`
}

// Device shows the person who approves a DeviceAuthorization where it came from.
type Device struct {
	Address   string    `json:"address"`
	CreatedAt time.Time `json:"created_at"`
}

// CodeAuthorizationPending is the problem code of a DevicePoll that should be repeated.
const CodeAuthorizationPending = "authorization-pending"
