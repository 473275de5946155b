package server_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
)

const fileToken = "file-token-0123456789"

// visitor sends requests with fixed headers.
type visitor struct {
	t      *testing.T
	server *testServer
	header []string
}

func (r *testServer) visit(t *testing.T, header ...string) visitor { return visitor{t, r, header} }

// expect sends "METHOD PATH [BODY]", and checks the status and a part of the response.
func (v visitor) expect(request string, status int, part string) response {
	v.t.Helper()
	words := append(strings.SplitN(request, " ", 3), "")
	a := v.server.send(v.t, words[0], words[1], words[2], v.header...)
	if a.status != status || !strings.Contains(a.body, part) {
		v.t.Fatalf("%.200s: %d %s; want %d with %s", request, a.status, a.body, status, part)
	}
	return a
}

func bodyAs[T any](t *testing.T, a response) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(a.body), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func basicHeader(name, secret string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+secret))
}

// linkCode asks for a one-time link and returns the code in its fragment.
func (v visitor) linkCode(name string) string {
	link := bodyAs[api.Link](v.t, v.expect("POST /v1/auth/links", 201, "/signin#"+name))
	_, fragment, _ := strings.Cut(link.URL, "#")
	values, _ := url.ParseQuery(fragment)
	return values.Get(name)
}

func TestSetupLinkThroughAnyNode(t *testing.T) {
	_, nodes := cluster(t, 2, setup{})
	issuer, other := nodes[0].visit(t), nodes[1].visit(t)
	const request = `POST /v1/auth/setup {"code":%q,"user":"root","password":%q}`
	code := issuer.linkCode("setup")

	issuer.expect("GET /signin", 200, "Create the first administrator")
	issuer.expect(`POST /v1/users {"name":"ada"}`, 409, "first-administrator")
	for _, wrong := range []string{"", "X.n1", "X.n9"} {
		other.expect(fmt.Sprintf(request, wrong, "long enough"), 403, "bad-link")
	}
	other.expect(fmt.Sprintf(request, code, "short"), 400, "bad-password")
	other.expect(fmt.Sprintf(request, code, "long enough"), 204, "")
	other.expect(fmt.Sprintf(request, code, "long enough"), 410, "setup-done")

	issuer.expect("GET /v1/auth", 200, `"open":false`)
	if a := issuer.expect("GET /v1/tables", 401, "no-token"); len(a.header.Values("WWW-Authenticate")) != 2 {
		t.Errorf("challenges: %v", a.header)
	}
	nodes[0].visit(t, "Assay-Relayed-For", "root").expect("GET /v1/tables", 401, "no-token")

	root := nodes[0].visit(t, "Authorization", basicHeader("root", "long enough"))
	root.expect("DELETE /v1/users/root", 409, "last-administrator")
	for _, change := range []string{`{"roles":[]}`, `{"disabled":true}`, `{"password":""}`} {
		root.expect("PATCH /v1/users/root "+change, 409, "last-administrator")
	}
}

func TestPasswordsSessionsAndTokens(t *testing.T) {
	r := start(t, setup{tokens: fileToken, level: slog.LevelDebug})
	root, nobody := r.visit(t, "Authorization", basicHeader("", fileToken)), r.visit(t)
	root.expect(`POST /v1/users {"name":"Zoë","password":"canary: één","roles":["analyst"]}`, 201, "")
	signIn := func(body string) []string {
		a := nobody.expect("POST /v1/auth/login "+body, 201, `"user":"Zoë"`)
		cookie, attributes, _ := strings.Cut(a.header.Get("Set-Cookie"), ";")
		if !strings.Contains(attributes, "HttpOnly") || strings.Contains(a.body, "assay_") {
			t.Errorf("scripts can read the session: %v %s", a.header, a.body)
		}
		return []string{"Cookie", cookie}
	}

	unknown := nobody.expect(`POST /v1/auth/login {"user":"canary","password":"canary"}`, 401, "bad-credentials")
	nobody.expect(`POST /v1/auth/login {"user":"Zoë","password":"canary"}`, 401, unknown.body)
	cookie := signIn(`{"user":"zoë","password":"canary: één"}`)
	basic := []string{"Authorization", basicHeader("Zoë", "canary: één")}
	for _, ambient := range [][]string{cookie, basic} {
		r.visit(t, ambient...).expect("GET /v1/me", 200, `"roles":["analyst"],"rights":["select"]`)
		r.visit(t, append(ambient, "Sec-Fetch-Site", "same-site")...).expect("POST /v1/tokens {}", 403, "other-site")
	}
	r.visit(t, "Origin", "https://other.example").expect("POST /v1/auth/login {}", 403, "other-site")

	// A secret is shown once, even under an idempotency key.
	zoe := r.visit(t, append(cookie, "Idempotency-Key", "k")...)
	token := bodyAs[api.Credential](t, zoe.expect("POST /v1/tokens {}", 201, "assay_token_"))
	later := zoe.expect("POST /v1/tokens {}", 201, "").body + zoe.expect("GET /v1/tokens", 200, token.ID).body
	if strings.Contains(later, token.Token) {
		t.Error("the token was shown again")
	}
	zoe.expect("GET /v1/users", 403, "access-denied")
	zoe.expect(`PATCH /v1/users/Zoë {"roles":["administrator"]}`, 403, "access-denied")

	linked := r.visit(t, signIn(`{"link":"`+zoe.linkCode("link")+`"}`)...)
	linked.expect("POST /v1/auth/logout", 204, "")
	linked.expect("GET /v1/me", 401, "session-ended")

	zoe.expect(`PUT /v1/me/password {"current":"canary","new":"canary two"}`, 403, "wrong-password")
	zoe.expect(`PUT /v1/me/password {"current":"canary: één","new":"canary two"}`, 204, "")
	zoe.expect("GET /v1/me", 401, "session-ended")
	r.visit(t, basic...).expect("GET /v1/me", 401, "bad-credentials")

	excel := r.visit(t, "Authorization", basicHeader("anything", token.Token))
	excel.expect("GET /v1/me", 200, `"name":"Zoë"`)
	root.expect("DELETE /v1/tokens/"+token.ID, 204, "")
	excel.expect("GET /v1/me", 401, "bad-token")

	shown := r.log.String() + root.expect("GET /metrics", 200, "").body + root.expect("GET /v1/users", 200, "").body
	for _, secret := range []string{"canary", "argon2", "assay_token_", "assay_session_", "assay_link_", fileToken} {
		if strings.Contains(shown, secret) {
			t.Errorf("%s leaks", secret)
		}
	}
}

func TestPolicyAsJSON(t *testing.T) {
	root := start(t, setup{tokens: fileToken}).visit(t, "Authorization", "Bearer "+fileToken)
	const (
		grant  = `{"grantee":"study","right":"select","table":"t","columns":["a"]}`
		policy = `{"name":"p","table":"t","conditions":[{"column":"a","attribute":"site"}],"to":["study"]}`
		mask   = `{"table":"t","column":"a","method":"first","length":2,"to":["study"]}`
		limit  = `{"grantee":"study","limits":{"rows_per_hour":5,"networks":["10.0.0.0/8"]}}`
		subnet = `{"network":"192.0.2.0/24","limits":{"requests_per_second":3}}`
	)
	root.expect(`PUT /v1/tables/t {"columns":[{"name":"a","type":"VARCHAR"},{"name":"n","type":"INT"}]}`, 201, "")
	root.expect(`POST /v1/roles {"name":"study","roles":["auditor"]}`, 201, `"roles":["auditor"]`)
	root.expect(`POST /v1/users {"name":"ada","attributes":{"site":["x"],"ward":["1"]}}`, 201, "")
	root.expect(`PATCH /v1/users/ada {"attributes":{"SITE":[]}}`, 200, `"attributes":{"ward":["1"]}`)
	root.expect(`POST /v1/grants {"grantee":"ada","role":"study"}`, 201, "")
	root.expect("GET /v1/roles/study", 200, `"members":["ada"]`)
	for path, body := range map[string]string{"/v1/grants": grant, "/v1/policies": policy, "/v1/masks": mask} {
		root.expect("POST "+path+" "+body, 201, body)
		root.expect("GET "+path, 200, body)
	}
	for _, body := range []string{limit, subnet} {
		root.expect("PUT /v1/limits "+body, 200, body)
		root.expect("GET /v1/limits", 200, body)
	}

	root.expect(`POST /v1/users {"name":"ADA"}`, 409, "user-exists")
	root.expect(`POST /v1/users {"name":"bob","external":"x"}`, 422, "bad-identity")
	root.expect(`POST /v1/users {"name":"bob","password_hash":"x"}`, 400, "bad-json")
	root.expect(`POST /v1/grants {"grantee":"ada","right":"select"}`, 422, "bad-grant")
	root.expect(`POST /v1/grants {"grantee":"ada","right":"select","table":"t","columns":[]}`, 422, "bad-grant")
	root.expect(`POST /v1/grants {"grantee":"ada","role":"analyst","table":"t"}`, 422, "bad-grant")
	root.expect(`POST /v1/policies {"name":"q","table":"t","conditions":[{"column":"n","values":["x"]}]}`, 422, "")
	root.expect(`POST /v1/tokens {}`, 422, "no-user")
	root.expect(`POST /v1/tokens {"user":"ada","scopes":["read"]}`, 400, "unknown-right")
	root.expect(`POST /v1/tokens {"user":"ada","networks":["10.0.0.0/33"]}`, 400, "bad-network")
	root.expect(`POST /v1/tokens {"user":"ada","expires_in":"999999999d"}`, 422, "bad-expiry")
	root.expect("POST /v1/auth/login "+strings.Repeat(" ", 17<<10), 413, "body-too-large")

	root.expect("POST /v1/grants/revoke "+grant, 204, "")
	root.expect("POST /v1/grants/revoke "+grant, 404, "unknown-grant")
	for _, path := range []string{"policies/t/p", "masks/t/a", "roles/study", "users/ada"} {
		root.expect("DELETE /v1/"+path, 204, "")
		root.expect("DELETE /v1/"+path, 404, "unknown-")
	}
}
