package client

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"time"

	"github.com/assaydb/assay/http/api"
)

// SetTLSConfig sets client certificates or trusted authorities. It must be called before the first request.
func (c *Client) SetTLSConfig(config *tls.Config) {
	c.http.Transport.(*http.Transport).TLSClientConfig = config.Clone()
}

// Me returns who the server takes this client for, and what it may do.
func (c *Client) Me(ctx context.Context) (me api.Me, err error) {
	err = c.Call(ctx, http.MethodGet, "/v1/me", nil, &me)
	return me, err
}

// Login starts a session. Pass its Token to New.
func (c *Client) Login(ctx context.Context, user, password string) (session api.Credential, err error) {
	err = c.Call(ctx, http.MethodPost, "/v1/auth/login",
		api.Login{User: user, Password: password, Bearer: true}, &session)
	return session, err
}

// LoginDevice starts a session that somebody approves in a browser. It calls prompt with the address and code to show,
// and waits for the decision, also while a node restarts.
func (c *Client) LoginDevice(
	ctx context.Context, prompt func(api.DeviceAuthorization),
) (session api.Credential, err error) {
	var device api.DeviceAuthorization
	if err := c.Call(ctx, http.MethodPost, "/v1/auth/device", nil, &device); err != nil {
		return session, err
	}
	prompt(device)

	expiry := time.Now().Add(time.Duration(device.ExpiresIn) * time.Second)
	for {
		err = c.Call(ctx, http.MethodPost, "/v1/auth/device/token",
			api.DevicePoll{DeviceCode: device.DeviceCode}, &session)
		p, refused := errors.AsType[*Problem](err)
		final := refused && p.Code != api.CodeAuthorizationPending && p.Status < http.StatusTooManyRequests
		if err == nil || final || time.Now().After(expiry) {
			return session, err
		}

		select {
		case <-time.After(time.Duration(max(device.Interval, 1)) * time.Second):
		case <-ctx.Done():
			return session, ctx.Err()
		}
	}
}

// Logout ends the client's session. An API token stays valid.
func (c *Client) Logout(ctx context.Context) error {
	return c.Call(ctx, http.MethodPost, "/v1/auth/logout", nil, nil)
}

// CreateToken creates an API token. Its secret cannot be retrieved again.
func (c *Client) CreateToken(ctx context.Context, req api.TokenRequest) (token api.Credential, err error) {
	err = c.Call(ctx, http.MethodPost, "/v1/tokens", req, &token)
	return token, err
}

// SignInLink returns an address that signs a browser in once, with this client's identity.
func (c *Client) SignInLink(ctx context.Context) (link api.Link, err error) {
	err = c.Call(ctx, http.MethodPost, "/v1/auth/links", nil, &link)
	return link, err
}
