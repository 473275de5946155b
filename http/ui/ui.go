package ui

import (
	"bytes"
	"crypto/rand"
	"embed"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"

	"github.com/andybalholm/brotli"
)

//go:embed dist
var dist embed.FS

// policy confines the page to its node, and forbids turning strings into markup. The nonce is for the editor's styles.
const policy = "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-{nonce}'; img-src 'self'; " +
	"connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
	"require-trusted-types-for 'script'"

var (
	mediaTypes    = map[string]string{".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml"}
	acceptsBrotli = regexp.MustCompile(`(^|,)\s*br\s*(,|$)`)
)

// Handler serves the console to browsers, and passes all other requests to api.
func Handler(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		if !reads || !servePage(w, r) && !serveAsset(w, r) {
			api.ServeHTTP(w, r)
		}
	})
}

func servePage(w http.ResponseWriter, r *http.Request) bool {
	if r.URL.Path != "/" || !strings.Contains(r.Header.Get("Accept"), "text/html") {
		return false
	}
	page, err := dist.ReadFile("dist/index.html")
	if err != nil {
		return false
	}

	nonce, h := strings.NewReplacer("{nonce}", rand.Text()), w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", nonce.Replace(policy))
	h.Set("Cache-Control", "no-store")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("X-Content-Type-Options", "nosniff")
	_, _ = nonce.WriteString(w, string(page)) // fails only if the client has gone
	return true
}

func serveAsset(w http.ResponseWriter, r *http.Request) bool {
	name, ok := strings.CutPrefix(r.URL.Path, "/assets/")
	if !ok {
		return false
	}
	packed, err := dist.ReadFile("dist/" + name + ".br")
	if err != nil {
		return false
	}

	h := w.Header()
	h.Set("Content-Type", mediaTypes[path.Ext(name)]+"; charset=utf-8")
	h.Set("Cache-Control", "public, max-age=31536000, immutable") // the name holds a hash of the content
	h.Set("Vary", "Accept-Encoding")
	h.Set("X-Content-Type-Options", "nosniff")

	var body io.Reader = bytes.NewReader(packed)
	if acceptsBrotli.MatchString(r.Header.Get("Accept-Encoding")) {
		h.Set("Content-Encoding", "br")
	} else {
		body = brotli.NewReader(body)
	}
	_, _ = io.Copy(w, body) // fails only if the client has gone
	return true
}
