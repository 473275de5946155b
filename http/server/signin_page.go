package server

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html"
	"net/http"
	"strings"
)

var (
	//go:embed page/signin.html
	pageHTML string
	//go:embed page/signin.css
	pageStyle string
	//go:embed page/signin.js
	pageScript string
)

func serveSignInPage(w http.ResponseWriter, _ *http.Request) error {
	return writeSignInPage(w, http.StatusOK, "")
}

// writeSignInPage responds with the sign-in page, which shows the failure if there is one.
func writeSignInPage(w http.ResponseWriter, status int, failure string) error {
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Content-Security-Policy", "default-src 'none'; connect-src 'self'; base-uri 'none'; form-action 'none'; "+
		"frame-ancestors 'none'; style-src "+hashSource(pageStyle)+"; script-src "+hashSource(pageScript))
	w.WriteHeader(status)

	_, err := strings.NewReplacer(
		"</style>", pageStyle+"</style>",
		"</script>", pageScript+"</script>",
		`role="alert">`, `role="alert">`+html.EscapeString(failure),
	).WriteString(w, pageHTML)
	return err
}

// hashSource returns the Content-Security-Policy source that allows exactly this inline text.
func hashSource(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
