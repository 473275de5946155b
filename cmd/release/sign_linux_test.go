package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
)

// TestSignatureIsCheckedAsTheManualSays runs the commands of docs/install.md on genuine and on altered files.
func TestSignatureIsCheckedAsTheManualSays(t *testing.T) {
	testtier.Integration(t, "needs OpenSSH")
	if _, err := exec.LookPath("ssh-keygen"); err != nil {
		t.Skip("ssh-keygen is not installed")
	}
	t.Setenv("SSH_AUTH_SOCK", "")
	page, err := os.ReadFile("../../docs/install.md")
	check(t, err)
	steps := regexp.MustCompile("(?s)## Check a download\n.*?```sh\n(.*?)```").FindSubmatch(page)
	if steps == nil {
		t.Fatal("the page does not show how to check a download")
	}

	dir := t.TempDir()
	maintainer, stranger := filepath.Join(dir, "maintainer"), filepath.Join(dir, "stranger")
	for _, key := range []string{maintainer, stranger} {
		check(t, exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).Run())
	}

	for _, c := range []struct {
		name, key, alter string
		valid            bool
	}{
		{"genuine", maintainer, "", true},
		{"an altered package", maintainer, "echo x > assay.deb", false},
		{"altered checksums", maintainer, "echo x > assay.deb; sha256sum assay.deb > SHA256SUMS", false},
		{"another key", stranger, "", false},
		{"signed again", maintainer, "", true},
		{"built again without a key", "", "", false},
	} {
		r := &release{dist: dir, signingKey: c.key}
		check(t, r.checkSigningKey())
		check(t, r.write("assay.deb", []byte("package")))
		check(t, r.writeChecksums())
		check(t, r.signChecksums())

		shell := exec.Command("sh", "-c", c.alter+"\n"+string(steps[1]))
		shell.Dir = dir
		if out, err := shell.CombinedOutput(); (err == nil) != c.valid {
			t.Errorf("%s: %v\n%s", c.name, err, out)
		}
	}
}

func TestMissingSigningKeyStopsTheBuild(t *testing.T) {
	t.Setenv("SOURCE_DATE_EPOCH", "1")
	r := &release{version: "1.2.3", signingKey: filepath.Join(t.TempDir(), "mistyped")}
	if err := r.run("linux/amd64"); err == nil || !strings.Contains(err.Error(), "signing key") {
		t.Errorf("got %v", err)
	}
}
