package auth_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/storage/errs"
)

func read(t *testing.T, text string) (*auth.Service, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return auth.New(auth.Config{TokenFile: name})
}

func TestIdentify(t *testing.T) {
	tokens, err := read(t, "# ours\n\naaaaaaaaaaaaaaaaaaaa\nlab bbbbbbbbbbbbbbbbbbbb\n")
	if err != nil {
		t.Fatal(err)
	}

	for header, want := range map[string]string{
		"Bearer aaaaaaaaaaaaaaaaaaaa": "token-1", "bearer bbbbbbbbbbbbbbbbbbbb": "lab",
		"": "", "Bearer": "", "Bearer ": "", "Bearer aaaaaaaaaaaaaaaaaaa": "", "Basic aaaaaaaaaaaaaaaaaaaa": "",
		"Bearer #": "",
	} {
		r := &http.Request{Method: http.MethodGet, Header: http.Header{"Authorization": {header}}}
		got, err := tokens.Identify(r)
		if got.Name != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v; want %q", header, got.Name, err, want)
		}
		if err != nil && (!errs.Is(err, errs.Unauthed) || strings.Contains(err.Error(), "aaaa")) {
			t.Errorf("%q: error %v", header, err)
		}
	}
}

// The generated name of an unnamed token does not depend on the other lines of the file.
func TestGeneratedNamesAreStable(t *testing.T) {
	const a, b, c = "aaaaaaaaaaaaaaaaaaaa\n", "bbbbbbbbbbbbbbbbbbbb\n", "cccccccccccccccccccc\n"
	name := func(file, token string) string {
		tokens, err := read(t, file)
		if err != nil {
			t.Fatal(err)
		}
		who, err := tokens.Identify(&http.Request{Header: http.Header{"Authorization": {"Bearer " + token}}})
		if err != nil {
			t.Fatal(err)
		}
		return who.Name
	}
	first := name(a+b+c, b)
	if digest := name(c+b, b); digest != first {
		t.Errorf("it was %s and is %s", first, digest)
	}

	if other := name(b+c, c); other == first || other == name(a+b+c, a) {
		t.Errorf("two tokens are called %s", other)
	}
}

func TestTokenFileIsReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const a, b = "aaaaaaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbbbbbb"
		name := filepath.Join(t.TempDir(), "tokens")
		write := func(text string) {
			must(t, os.WriteFile(name, []byte(text), 0o600))
			time.Sleep(time.Second / 2)
		}
		write(a)
		r := newRig(t, auth.Config{TokenFile: name})
		session := r.session(r.verify(a, remote, ""), auth.Browser)
		r.user("ada")
		must(t, r.Store().Rights(r.as(r.verify(session, remote, ""))).Can("administer"))

		write("\ufeff" + b + "\r\ntypo\r\n")
		r.verify(b, remote, "")
		r.verify(a, remote, "bad-token")
		r.verify(session, remote, "bad-token")

		write("")
		r.verify(b, remote, "bad-token")
		write(b)
		r.verify(b, remote, "")

		must(t, os.Remove(name))
		time.Sleep(time.Second / 2)
		r.verify(b, remote, "bad-token")
	})
}

func TestBadFiles(t *testing.T) {
	for _, text := range []string{"", "# nothing\n", "short\n", "a b cccccccccccccccccccc\n"} {
		_, err := read(t, text)
		if err == nil {
			t.Errorf("%q was taken", text)
		}
	}
	if _, err := auth.New(auth.Config{TokenFile: filepath.Join(t.TempDir(), "absent")}); err == nil {
		t.Error("an absent file was taken")
	}
}
