package accounts

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/storage/errs"
)

const signInPath = "/signin"

// SetupURL returns the link that creates the first administrator.
func SetupURL(base, code string) string { return base + signInPath + "#setup=" + url.QueryEscape(code) }

func (h Handlers) signInRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: signInPath, Page: servePage,
			ID: "getSignInPage", Summary: "Get the page for signing in",
			Callers: Anybody, Status: http.StatusOK,
		},
		{
			Method: "GET", Path: "/v1/auth", Call: h.status,
			ID: "getAuthStatus", Summary: "Find out whether and how to sign in",
			Callers: Anybody, Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/auth/setup", Call: h.setup,
			ID: "createFirstAdministrator", Summary: "Create the first administrator with a setup code",
			Callers: Anybody, Body: true, Secret: true, Status: http.StatusNoContent,
		},
		{
			Method: "POST", Path: "/v1/auth/login", Call: h.login,
			ID: "login", Summary: "Start a session with a password, token or one-time link",
			Callers: Anybody, Body: true, Secret: true, Status: http.StatusCreated,
		},
		{
			Method: "POST", Path: "/v1/auth/logout", Call: h.logout,
			ID: "logout", Summary: "End the session of this request",
			Callers: Anybody, Secret: true, Status: http.StatusNoContent,
		},
		{
			Method: "POST", Path: "/v1/auth/links", Call: h.createLink,
			ID: "createSignInLink", Summary: "Create a link that signs a browser in once, as the caller",
			Callers: SignedIn, Secret: true, Status: http.StatusCreated,
		},
	}
}

func (h Handlers) status(_ http.ResponseWriter, r *http.Request) (any, error) {
	ctx := r.Context()
	return api.AuthStatus{Open: h.Auth.IsOpen(ctx), HasUsers: h.Auth.HasUsers(ctx), OIDC: h.OIDC != nil}, nil
}

func (h Handlers) setup(w http.ResponseWriter, r *http.Request) (any, error) {
	var req api.Setup
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}

	again, body := r.Clone(r.Context()), api.MustMarshal(req)
	again.Body, again.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	again.Header.Del("Content-Encoding")
	if forwarded, err := h.Host.Forward(w, again, auth.SetupNode(req.Code)); forwarded {
		return nil, err
	}
	return nil, h.Auth.Setup(r.Context(), req.Code, req.User, req.Password)
}

func (h Handlers) login(w http.ResponseWriter, r *http.Request) (any, error) {
	var req api.Login
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}

	session, secret, err := h.startSession(r, req)
	if err != nil {
		return nil, err
	}
	h.Host.SignedIn(r, session.Identity)

	if req.Bearer {
		return showCredential(session, secret), nil
	}
	h.setCookie(w, r, auth.SessionCookie, secret, 0)
	return showCredential(session, ""), nil
}

func (h Handlers) startSession(r *http.Request, req api.Login) (_ *auth.Credential, secret string, err error) {
	ctx, from, holder := r.Context(), h.Auth.Origin(r), auth.Browser
	if req.Bearer {
		holder = auth.Program
	}

	var id auth.Identity
	switch {
	case req.Link != "":
		return h.Auth.RedeemLink(ctx, req.Link, from, holder)
	case req.Token != "":
		id, err = h.Auth.VerifyToken(ctx, strings.TrimSpace(req.Token), from)
	case req.Password != "":
		id, err = h.Auth.Verify(ctx, strings.TrimSpace(req.User), req.Password, from)
	default:
		err = errs.New(errs.Invalid, "no-credentials", "signing in needs a user and password, a token or a link")
	}
	if err != nil {
		return nil, "", err
	}
	return h.Auth.StartSession(ctx, id, holder)
}

// logout is open to anybody, so that it also clears the cookie of a session that has already ended.
func (h Handlers) logout(w http.ResponseWriter, r *http.Request) (any, error) {
	secret := auth.BearerToken(r)
	if secret == "" {
		secret = h.takeCookie(w, r, auth.SessionCookie)
	}
	return nil, h.Auth.EndSession(r.Context(), secret)
}

func (h Handlers) createLink(_ http.ResponseWriter, r *http.Request) (any, error) {
	if auth.IdentityFrom(r.Context()).Method == auth.Open {
		code, expires := h.Auth.SetupCode()
		return api.Link{URL: SetupURL(h.baseURL(r), code), ExpiresAt: expires}, nil
	}
	code, expires, err := h.Auth.CreateLink(r.Context())
	return api.Link{URL: h.baseURL(r) + signInPath + "#link=" + code, ExpiresAt: expires}, err
}

// baseURL returns the address at which the caller's browser reaches the cluster.
func (h Handlers) baseURL(r *http.Request) string {
	switch {
	case h.PublicURL != "":
		return h.PublicURL
	case h.Auth.Origin(r).Secure:
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// setCookie sets a cookie for maxAge seconds, or with 0 until the browser closes. SameSite is Lax because the browser
// must send it when it returns from the identity provider, or follows a colleague's link.
func (h Handlers) setCookie(w http.ResponseWriter, r *http.Request, name, value string, maxAge int) {
	from := h.Auth.Origin(r)
	http.SetCookie(w, &http.Cookie{
		Name:     auth.CookieName(name, from),
		Value:    value,
		Path:     "/",
		MaxAge:   maxAge,
		HttpOnly: true,
		Secure:   from.Secure || h.PublicURL == "https://"+r.Host,
		SameSite: http.SameSiteLaxMode,
	})
}

// takeCookie returns the value of a cookie, if any, and deletes it in the browser.
func (h Handlers) takeCookie(w http.ResponseWriter, r *http.Request, name string) string {
	cookie, err := r.Cookie(auth.CookieName(name, h.Auth.Origin(r)))
	if err != nil {
		return ""
	}
	h.setCookie(w, r, name, "", -1)
	return cookie.Value
}
