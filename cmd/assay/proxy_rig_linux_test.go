package main

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/object/objecttest"
)

// debianServer returns the path of a program that `make integration` has unpacked.
func debianServer(t *testing.T, name string) string {
	path, _ := filepath.Abs("../../.tools/servers/usr/sbin/" + name)
	if _, err := os.Stat(path); err != nil {
		t.Skip("make integration fetches", name)
	}
	return path
}

// manualBlocks returns the code blocks of a page that are in one language.
func manualBlocks(t *testing.T, page, language string) (blocks []string) {
	text, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```$").FindAllSubmatch(text, -1) {
		blocks = append(blocks, string(match[1]))
	}
	return blocks
}

// workbench runs shell scripts in a directory, with assay on the path.
type workbench struct {
	t   *testing.T
	dir string
	env []string
}

func newWorkbench(t *testing.T) workbench {
	dir := t.TempDir()
	return workbench{t, dir, []string{"HOME=" + dir, "no_proxy=*"}}
}

func (w workbench) with(env ...string) workbench {
	w.env = append(w.env[:len(w.env):len(w.env)], env...)
	return w
}

func (w workbench) command(script string) *exec.Cmd {
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = w.dir, append(os.Environ(), w.env...)
	return cmd
}

// try runs a script that must succeed and print want.
func (w workbench) try(script, want string) error {
	out, err := w.command(script).CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte(want)) {
		return fmt.Errorf("%s\nwant %q, got %s: %.2000s", script, want, fmt.Sprint(err), out)
	}
	return nil
}

func (w workbench) expect(script, want string) {
	w.t.Helper()
	if err := w.try(script, want); err != nil {
		w.t.Fatal(err)
	}
}

func (w workbench) await(script, want string) {
	w.t.Helper()
	awaitCode(w.t, func() error { return w.try(script, want) }, "")
}

// proxied is a cluster with TLS and the settings of docs/operations.md.
type proxied struct {
	workbench
	fleet *fleet
}

func newProxied(t *testing.T) proxied {
	w := newWorkbench(t)
	const token = "the-token-of-a-cluster-behind-a-proxy"
	w.expect(`assay cert new --out tls site=assay.example.org,127.0.0.1
		cat tls/site/node.crt tls/site/node.key > site.pem; cp tls/site/ca.crt .; echo `+token+` > token`, "")

	f := &fleet{t: t, bin: binary(t), dir: t.TempDir()}
	f.flags = []string{
		"--tls-cert", w.dir + "/site.pem", "--tls-key", w.dir + "/site.pem", "--token-file", w.dir + "/token",
		"--auth", "required", "--trusted-proxies", "127.0.0.1", "--drain-delay", "4s", "--max-spool", "64MiB",
		"--mirror", "file://" + f.dir + "/mirror",
	}
	f.certify(f.newMember(), f.newMember(), f.newMember())
	for _, m := range f.members {
		m.url = "https://" + m.http
		m.start()
	}
	w = w.with("ASSAY_URL="+f.urls(), "DIRECT="+f.members[0].url,
		"ASSAY_TOKEN="+token, "SSL_CERT_FILE=ca.crt", "CURL_CA_BUNDLE=ca.crt")
	w.await("assay cluster status", "healthy: 3 nodes")
	return proxied{w, f}
}

// behind starts a proxy, and returns a workbench whose clients go through it.
func (p proxied) behind(program, config string) workbench {
	address, dir := objecttest.FreeAddress(p.t), p.t.TempDir()
	local := []string{
		"listen 443", "listen " + address, "bind :443", "bind " + address, "/etc/ssl/assay", p.dir, "/var/log/nginx", dir,
	}
	for i, m := range p.fleet.members {
		local = append(local, fmt.Sprintf("10.0.0.%d:8080", i+1), m.http)
	}
	config = strings.NewReplacer(local...).Replace(config)

	args := []string{"-db", "-n", "200", "-f", dir + "/config"}
	if filepath.Base(program) == "nginx" {
		args = []string{"-e", "stderr", "-p", dir, "-c", dir + "/config"}
		for _, use := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
			config += fmt.Sprintf("%s_temp_path %[1]s;\n", use)
		}
		config = "daemon off; master_process off; pid pid; events {} http { access_log off;\n" + config + "}"
	}
	if err := os.WriteFile(dir+"/config", []byte(config), 0o600); err != nil {
		p.t.Fatal(err)
	}

	proxy := spawn(p.t, exec.Command(program, args...))
	awaitCode(p.t, func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return fmt.Errorf("%w: %s", err, proxy.log())
		}
		return conn.Close()
	}, "")
	return p.with("ASSAY_URL=https://" + address)
}
