package server

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/storage/errs"
)

const (
	signInPath     = "/signin"
	browserSeconds = 365 * 24 * 60 * 60 // the lifetime of auth.BrowserCookie
)

// SetupURL returns the link that creates the first administrator.
func SetupURL(base, code string) string { return base + signInPath + "#setup=" + url.QueryEscape(code) }

func (h accountHandlers) signInRoutes() []route {
	return []route{
		{
			method: "GET", path: signInPath, handle: serveSignInPage,
			id: "getSignInPage", tag: "access",
			summary: "Get the page for signing in",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true,
			request:   noBody(),
			responses: []response{{200, rawBody(htmlMedia), "the page"}},
		},
		{
			method: "GET", path: "/v1/auth", handle: h.status,
			id: "getAuthStatus", tag: "access",
			summary: "Find out whether and how to sign in",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true,
			request:   noBody(),
			responses: okJSON[api.AuthStatus]("the ways to sign in"),
		},
		{
			method: "POST", path: "/v1/auth/setup", handle: h.setup,
			id: "createFirstAdministrator", tag: "access",
			summary: "Create the first administrator with a setup code",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   jsonBody[api.Setup](),
			responses: []response{{204, noBody(), "done"}},
		},
		{
			method: "POST", path: "/v1/auth/login", handle: h.login,
			id: "login", tag: "access",
			summary: "Start a session with a password, token or one-time link",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   jsonBody[api.Login](),
			responses: []response{{201, jsonBody[api.Credential](), "the session"}},
		},
		{
			method: "POST", path: "/v1/auth/enrollment", handle: h.proposeSecondFactor,
			id: "proposeSecondFactor", tag: "access",
			summary: "Draw the key of a second factor, which a login then confirms",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   jsonBody[api.EnrollmentRequest](),
			responses: okJSON[api.Enrollment]("the key"),
		},
		{
			method: "POST", path: "/v1/auth/logout", handle: h.logout,
			id: "logout", tag: "access",
			summary: "End the session of this request",
			rule:    gate.Anybody, audit: trail.SignIn,
			anonymous: true, secret: true,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
		{
			method: "POST", path: "/v1/auth/links", handle: h.createLink,
			id: "createSignInLink", tag: "access",
			summary: "Create a link that signs a browser in once, as the caller",
			rule:    gate.Anybody, audit: trail.Urgent,
			secret:    true,
			request:   noBody(),
			responses: []response{{201, jsonBody[api.Link](), "the link"}},
		},
	}
}

func (h accountHandlers) status(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	status := api.AuthStatus{Open: h.auth.IsOpen(ctx), HasUsers: h.auth.HasUsers(ctx), OIDC: h.oidc != nil}
	status.PasswordReset = h.links.check() == nil
	return writeJSON(w, http.StatusOK, status)
}

func (h accountHandlers) setup(w http.ResponseWriter, r *http.Request) error {
	var req api.Setup
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	node := auth.SetupNode(req.Code)
	if h.relay == nil || stateOf(r).relayed || !slices.Contains(h.members.PeerIDs(), node) {
		return writeDone(w, h.auth.Setup(r.Context(), req.Code, req.User, req.Password))
	}

	again, body := r.Clone(r.Context()), api.MustMarshal(req)
	again.Body, again.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	again.Header.Del("Content-Encoding")
	return h.relay.Forward(w, again, node)
}

func (h accountHandlers) login(w http.ResponseWriter, r *http.Request) error {
	var req api.Login
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	if req.Bearer {
		session, err := h.startSession(r, req, h.auth.Origin(r), auth.Program)
		if err != nil {
			return err
		}
		return writeJSON(w, http.StatusCreated, session)
	}

	browser := h.browserCookie(r)
	session, err := h.startSession(r, req, h.auth.Origin(r).WithBrowser(browser), auth.Browser)
	if err != nil {
		return err
	}
	h.setCookie(w, r, auth.SessionCookie, session.Token, 0)
	h.setCookie(w, r, auth.BrowserCookie, browser, browserSeconds)
	session.Token = "" // scripts must not read it
	return writeJSON(w, http.StatusCreated, session)
}

func (h accountHandlers) startSession(
	r *http.Request, req api.Login, from auth.Origin, holder auth.Holder,
) (_ api.Credential, err error) {
	var (
		ctx      = r.Context()
		id       auth.Identity
		session  *auth.Credential
		secret   string
		recovery []string
	)
	switch {
	case req.Link != "":
		session, secret, err = h.auth.RedeemLink(ctx, req.Link, from, holder)
	case req.Token != "":
		id, err = h.auth.VerifyToken(ctx, strings.TrimSpace(req.Token), from)
	case req.Password != "":
		id, recovery, err = h.auth.SignIn(ctx, req, from)
	default:
		err = errs.New(errs.Invalid, "no-credentials", "signing in needs a user and password, a token or a link")
	}
	if err == nil && session == nil {
		session, secret, err = h.auth.StartSession(ctx, id, holder)
	}
	if err != nil {
		return api.Credential{}, err
	}

	stateOf(r).identity = session.Identity
	shown := showCredential(session, secret)
	shown.RecoveryCodes = recovery
	return shown, nil
}

// browserCookie returns the value of auth.BrowserCookie, or a new one. People who share a browser share it too.
func (h accountHandlers) browserCookie(r *http.Request) string {
	if cookie, err := r.Cookie(auth.CookieName(auth.BrowserCookie, h.auth.Origin(r))); err == nil {
		return cookie.Value
	}
	return rand.Text()
}

func (h accountHandlers) proposeSecondFactor(w http.ResponseWriter, r *http.Request) error {
	var req api.EnrollmentRequest
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	_, host, _ := strings.Cut(h.baseURL(r), "://")
	site := fmt.Sprintf("%.100s", (&url.URL{Host: host}).Hostname())
	name := strings.TrimSpace(req.User)
	key, err := h.auth.ProposeSecondFactor(r.Context(), name, req.Password, site, h.auth.Origin(r))
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusOK, api.Enrollment(key))
}

// logout is open to anybody, so that it also clears the cookie of a session that has already ended.
func (h accountHandlers) logout(w http.ResponseWriter, r *http.Request) error {
	secret := auth.BearerToken(r)
	if secret == "" {
		secret = h.takeCookie(w, r, auth.SessionCookie)
	}
	return writeDone(w, h.auth.EndSession(r.Context(), secret))
}

func (h accountHandlers) createLink(w http.ResponseWriter, r *http.Request) error {
	if auth.IdentityFrom(r.Context()).Method == auth.Open {
		code, expires := h.auth.SetupCode()
		return writeJSON(w, http.StatusCreated, api.Link{URL: SetupURL(h.baseURL(r), code), ExpiresAt: expires})
	}
	code, expires, err := h.auth.CreateLink(r.Context())
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated,
		api.Link{URL: h.baseURL(r) + signInPath + "#link=" + code, ExpiresAt: expires})
}

// baseURL returns the address at which the caller's browser reaches the cluster.
func (h accountHandlers) baseURL(r *http.Request) string {
	switch {
	case h.publicURL != "":
		return h.publicURL
	case h.auth.Origin(r).Secure:
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// setCookie sets a cookie for maxAge seconds, or with 0 until the browser closes. SameSite is Lax because the browser
// must send it when it returns from the identity provider, or follows a colleague's link.
func (h accountHandlers) setCookie(w http.ResponseWriter, r *http.Request, name, value string, maxAge int) {
	from := h.auth.Origin(r)
	http.SetCookie(w, &http.Cookie{
		Name:     auth.CookieName(name, from),
		Value:    value,
		Path:     "/",
		MaxAge:   maxAge,
		HttpOnly: true,
		Secure:   from.Secure || h.publicURL == "https://"+r.Host,
		SameSite: http.SameSiteLaxMode,
	})
}

// takeCookie returns the value of a cookie, if any, and deletes it in the browser.
func (h accountHandlers) takeCookie(w http.ResponseWriter, r *http.Request, name string) string {
	cookie, err := r.Cookie(auth.CookieName(name, h.auth.Origin(r)))
	if err != nil {
		return ""
	}
	h.setCookie(w, r, name, "", -1)
	return cookie.Value
}
