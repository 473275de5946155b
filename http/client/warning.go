package client

import (
	"net/http"
	"net/url"
	"regexp"

	"github.com/assaydb/assay/http/api"
)

// encodedLetters matches what the server has percent-encoded, since a header has only ASCII.
var encodedLetters = regexp.MustCompile(`(%[89A-F][0-9A-F])+`)

func warningsIn(h http.Header) (warnings []string) {
	for _, text := range h.Values(api.WarningHeader) {
		warnings = append(warnings, encodedLetters.ReplaceAllStringFunc(text, func(run string) string {
			letters, _ := url.PathUnescape(run) // the pattern admits only valid escapes
			return letters
		}))
	}
	return warnings
}
