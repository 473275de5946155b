package server_test

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/http/auth/sso"
	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	"github.com/zitadel/oidc/v3/pkg/oidc"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// directory is the provider's storage. It puts groups into the ID token, and other claims only into UserInfo.
type directory struct {
	*storage.Storage
	groups atomic.Value
}

func (d *directory) SetUserinfoFromRequest(
	ctx context.Context, info *oidc.UserInfo, req op.IDTokenRequest, scopes []string,
) error {
	info.AppendClaims("groups", d.groups.Load())
	return d.Storage.SetUserinfoFromRequest(ctx, info, req, scopes)
}

func (d *directory) SetUserinfoFromToken(ctx context.Context, info *oidc.UserInfo, id, subject, origin string) error {
	info.AppendClaims("org", map[string]any{"hospital": "H1"})
	return d.Storage.SetUserinfoFromToken(ctx, info, id, subject, origin)
}

// startWithProvider starts an OpenID provider, and a server that relies on it.
func startWithProvider(t *testing.T) (*testServer, *directory) {
	provider := httptest.NewUnstartedServer(nil)
	issuer := "http://" + provider.Listener.Addr().String() + "/"
	relying, err := sso.New(sso.Config{
		Issuer: issuer, ClientID: "assay", ClientSecret: "canary",
		Roles:      []string{"CN=Lab Staff,DC=example=analyst", "admins=administrator", "staff=no_such_role"},
		Attributes: []string{"org.hospital=source"},
	})
	if err != nil {
		t.Fatal(err)
	}

	r := start(t, setup{tokens: fileToken, oidc: relying, level: slog.LevelDebug})
	d := &directory{Storage: storage.NewStorageWithClients(storage.NewUserStore(issuer), map[string]*storage.Client{
		"assay": storage.WebClient("assay", "canary", r.url+"/v1/auth/oidc/callback"),
	})}
	provider.Config.Handler = exampleop.SetupServer(issuer, d, slog.New(slog.DiscardHandler), false)
	provider.Start()
	t.Cleanup(provider.Close)
	return r, d
}

// browser keeps cookies and follows redirects.
type browser struct {
	*http.Client
	t    *testing.T
	base string
}

func newBrowser(t *testing.T, r *testServer) browser {
	jar, _ := cookiejar.New(nil)
	return browser{&http.Client{Jar: jar, Transport: r.http.Transport}, t, r.url}
}

// open gets an address, or posts a form to it. It checks the last response and returns its address or redirect.
func (b browser) open(address string, form url.Values, status int, part string) *url.URL {
	b.t.Helper()
	send := b.Get
	if form != nil {
		send = func(address string) (*http.Response, error) { return b.PostForm(address, form) }
	}
	resp, err := send(address)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()

	if body, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(body), part) {
		b.t.Fatalf("%s: %d %.1200s; want %d with %s", resp.Request.URL, resp.StatusCode, body, status, part)
	}
	if next, err := resp.Location(); err == nil {
		return next
	}
	return resp.Request.URL
}

func (b browser) signIn(user, next string, status int, part string) *url.URL {
	b.t.Helper()
	page := b.open(b.base+"/v1/auth/oidc/login?next="+url.QueryEscape(next), nil, 200, "password")
	form := url.Values{"id": {page.Query().Get("authRequestID")}, "username": {user}, "password": {"verysecure"}}
	return b.open(page.String(), form, status, part)
}

func TestOIDC(t *testing.T) {
	r, provider := startWithProvider(t)
	root, b := r.visit(t, "Authorization", "Bearer "+fileToken), newBrowser(t, r)
	const person, namesake = "test-user@127.0.0.1", "test-user2"

	b.signIn(person, "/v1/me", 409, "no users yet")
	root.expect(`POST /v1/users {"name":"test-user2","roles":["administrator"]}`, 201, "")
	b.signIn(namesake, "/v1/me", 409, "belongs to another user")

	provider.groups.Store([]string{"CN=Lab Staff,DC=example", "Admins", "admins2", "administrator", "staff"})
	b.signIn(person, "/v1/me", 200, `"roles":["analyst"],"rights":["select"]`)
	b.open(r.url+"/v1/me", nil, 200, `"attributes":{"source":["H1"]}`)
	root.expect(`POST /v1/tokens {"user":"`+person+`","expires_in":"31d"}`, 422, "30 days")

	// Leaving the group takes the role from earlier sessions too.
	provider.groups.Store([]string{})
	newBrowser(t, r).signIn(person, "/v1/me", 200, `"roles":[],"rights":[]`)
	b.open(r.url+"/v1/me", nil, 200, `"roles":[],"rights":[]`)

	for _, prefix := range []string{"http://", "//", `/\`, "/\t/"} {
		if at := b.signIn(person, prefix+r.addr+"/healthz", 200, ""); at.Path != "/signin" {
			t.Errorf("next=%q leads to %s", prefix, at)
		}
	}

	root.expect("PATCH /v1/users/"+person+` {"disabled":true}`, 200, "")
	b.signIn(person, "/v1/me", 401, "disabled")
	if strings.Contains(r.log.String(), "canary") {
		t.Error("the client secret is in the log")
	}
}

// A response of the provider works once, and only in the browser that asked for it.
func TestOIDCResponseIsBoundToItsBrowser(t *testing.T) {
	r, _ := startWithProvider(t)
	r.visit(t, "Authorization", "Bearer "+fileToken).expect(`POST /v1/users {"name":"root"}`, 201, "")
	intercept := func() (browser, *url.URL) {
		b := newBrowser(t, r)
		b.CheckRedirect = func(next *http.Request, _ []*http.Request) error {
			if next.URL.Path == "/v1/auth/oidc/callback" {
				return http.ErrUseLastResponse
			}
			return nil
		}
		return b, b.signIn("test-user2", "/v1/me", 302, "")
	}
	withParam := func(u *url.URL, name, value string) string {
		query := u.Query()
		query.Set(name, value)
		return r.url + u.Path + "?" + query.Encode()
	}

	owner, response := intercept()
	newBrowser(t, r).open(response.String(), nil, 401, "another browser")
	other, own := intercept()
	other.open(withParam(own, "code", response.Query().Get("code")), nil, 401, "invalid_grant")
	other, own = intercept()
	other.open(withParam(own, "error", "<b>no"), nil, 401, "&lt;b&gt;no")

	owner.open(response.String(), nil, 200, `"method":"oidc"`)
	owner.open(response.String(), nil, 401, "expired")
}
