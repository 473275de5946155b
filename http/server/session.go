package server

import (
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner/sessions"
)

const sessionCookie = "assay_session"

// cookieUserMark precedes the user's ID in the cookie. Variables can hold data, which the next person to sign in with
// the same browser must not inherit.
const cookieUserMark = "~"

// readSession decodes the request's session. An invalid cookie is deleted, since it would otherwise fail every later
// statement too.
func (state *requestState) readSession(r *http.Request) (err error) {
	state.sessionToken = sessionToken(r)
	state.session, err = sessions.Parse(state.sessionToken)
	if _, own := r.Header[api.SessionHeader]; err != nil && !own {
		gone := newSessionCookie(r, "")
		gone.MaxAge = -1
		http.SetCookie(state, gone)
	}
	return err
}

// sessionToken returns the encoded session, if any. Even an empty header overrides the cookie, which lets a client opt
// out of the session in its cookie jar.
func sessionToken(r *http.Request) string {
	if given, ok := r.Header[api.SessionHeader]; ok {
		return given[0]
	}
	if c, err := r.Cookie(sessionCookie); err == nil {
		if token, user, _ := strings.Cut(c.Value, cookieUserMark); user == stateOf(r).identity.UserID {
			return token
		}
	}
	return ""
}

// writeSession sends a changed session as a header for programs and as a cookie for browsers and curl. GET may change a
// session because no data changes.
func writeSession(w http.ResponseWriter, r *http.Request, s *sessions.State) {
	if s == nil {
		return
	}
	w.Header().Set(api.SessionHeader, s.Token())
	if !isCrossSite(r) {
		http.SetCookie(w, newSessionCookie(r, s.Token()))
	}
}

// newSessionCookie returns a cookie that lasts for the browser session, is visible only to this API and is never sent
// cross-site.
func newSessionCookie(r *http.Request, token string) *http.Cookie {
	if user := stateOf(r).identity.UserID; user != "" && token != "" {
		token += cookieUserMark + user
	}
	return &http.Cookie{
		Name:     sessionCookie,
		Value:    token,
		Path:     "/v1",
		HttpOnly: true,
		Secure:   r.TLS != nil || stateOf(r).identity.Origin.Secure,
		SameSite: http.SameSiteStrictMode,
	}
}

// isCrossSite reports whether a page from another origin triggered the request. Such a page must not be able to change
// the meaning of the user's own statements.
func isCrossSite(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	return site == "cross-site" || site == "same-site"
}
