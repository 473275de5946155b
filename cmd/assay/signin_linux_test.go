package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// setupLink waits for the link that a node without users prints.
func (p *process) setupLink(t *testing.T) string {
	t.Helper()
	pattern := regexp.MustCompile(`\S+/signin#setup=\S+`)
	for deadline := time.Now().Add(time.Minute); !pattern.MatchString(p.log()); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("no setup link in:\n%s", p.log())
		}
	}
	return pattern.FindString(p.log())
}

func (m *member) clientWith(t *testing.T, token string) *client.Client {
	c, err := client.New(m.url, token)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// awaitCode repeats a call until it fails with one of the problem codes, or succeeds if one is empty.
func awaitCode(t *testing.T, call func() error, codes ...string) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		err := call()
		p, refused := errors.AsType[*client.Problem](err)
		for _, code := range codes {
			if err == nil && code == "" || refused && p.Code == code {
				t.Logf("%q after %s", code, time.Since(start))
				return
			}
		}
		if time.Since(start) > 2*time.Minute {
			t.Fatalf("got %v, want one of %q", err, codes)
		}
	}
}

// Each step goes to another node, as it would behind a load balancer.
func TestClusterSignIn(t *testing.T) {
	notShort(t)
	f := newFleet(t, 3, site{flags: []string{"--auth-grace", "2s", "--mirror", "none"}})
	n1, n2, n3 := f.members[0], f.members[1], f.members[2]
	call := func(m *member, token, method, path string, in, out any) func() error {
		c := m.clientWith(t, token)
		return func() error { return c.Call(t.Context(), method, path, in, out) }
	}
	me := func(m *member, token string) func() error { return call(m, token, "GET", "/v1/me", nil, nil) }

	_, code, _ := strings.Cut(n2.p.setupLink(t), "#setup=")
	setup := api.Setup{Code: code, User: "root", Password: "correct horse"}
	awaitCode(t, call(n3, "", "POST", "/v1/auth/setup", setup, nil), "", "setup-done")

	var root, ada, device api.Credential
	login := api.Login{User: setup.User, Password: setup.Password, Bearer: true}
	awaitCode(t, call(n1, "", "POST", "/v1/auth/login", login, &root), "")
	user := map[string]any{"name": "ada", "roles": []string{"analyst"}}
	awaitCode(t, call(n2, root.Token, "POST", "/v1/users", user, nil), "", "user-exists")
	awaitCode(t, call(n3, root.Token, "POST", "/v1/tokens", api.TokenRequest{User: "ada"}, &ada), "")

	awaitCode(t, func() (err error) {
		device, err = n1.clientWith(t, "").LoginDevice(t.Context(), func(d api.DeviceAuthorization) {
			awaitCode(t, call(n2, ada.Token, "PUT", "/v1/auth/devices/"+d.UserCode, nil, nil), "", "unknown-code")
		})
		return err
	}, "")

	var query struct{ ID string }
	awaitCode(t, call(n3, device.Token, "POST", "/v1/queries", map[string]string{"sql": "SELECT 1"}, &query), "")
	awaitCode(t, call(n2, ada.Token, "GET", "/v1/queries/"+query.ID+"/results", nil, nil), "")

	awaitCode(t, call(n1, root.Token, "DELETE", "/v1/sessions/"+device.ID, nil, nil), "", "unknown-session")
	for _, m := range f.members {
		awaitCode(t, me(m, device.Token), "session-ended")
	}

	n1.p.kill()
	n2.p.kill()
	awaitCode(t, me(n3, ada.Token), "auth-stale")
	awaitCode(t, me(n3, root.Token), "")
	awaitCode(t, func() error { _, err := os.Stat(filepath.Join(n3.data, "has-users")); return err }, "")

	n2.start()
	awaitCode(t, me(n3, ada.Token), "")
	awaitCode(t, me(n2, ada.Token), "")
}

func TestClientCertificates(t *testing.T) {
	bin, dir := binary(t), t.TempDir()
	env := append(os.Environ(), "XDG_CONFIG_HOME="+dir, "SSL_CERT_FILE="+dir+"/ours/ca/ca.crt")
	assay := func(cert, args, want string) {
		t.Helper()
		cmd := exec.Command(bin, strings.Fields(args)...)
		cmd.Dir, cmd.Env, cmd.Stdin = dir, env, strings.NewReader("correct horse\r\n")
		if cert != "" {
			cmd.Env = append(cmd.Env, "ASSAY_CLIENT_CERT="+cert+"/node.crt", "ASSAY_CLIENT_KEY="+cert+"/node.key")
		}
		if out, err := cmd.CombinedOutput(); !regexp.MustCompile(want).Match(out) {
			t.Fatalf("assay %s: %v: %s", args, err, out)
		}
	}
	assay("", "cert new --out ours n1=127.0.0.1 gateway root", "")
	assay("", "cert new --out theirs gateway", "")

	own := dir + "/ours/n1/"
	p := serve(t, bin, t.TempDir(), "--auth", "required", "--tls-client-auth", "optional", "--mysql", "127.0.0.1:0",
		"--tls-cert", own+"node.crt", "--tls-key", own+"node.key", "--tls-ca", own+"ca.crt")
	env = append(env, "ASSAY_URL="+p.url)

	assay("", "user add root", "--setup-link")
	assay("", "user add root --setup-link "+p.setupLink(t), "signed in as root")
	assay("", "user add lab --role hospital --no-password --certificate gateway", "created")
	assay("", "logout", "signed out")

	assay("ours/gateway", "whoami", "lab +certificate +hospital")
	assay("ours/root", "whoami", "belongs to no user")
	assay("theirs/gateway", "whoami", "no response|requires a bearer token")
	testMySQLCertificates(t, p, dir)
}
