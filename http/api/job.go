package api

import (
	"net/http"
	"strings"
)

// With PreferHeader set to RespondAsync, a client asks for a job instead of waiting for the answer. A server that
// cannot start one answers as usual, so the same request works with every release.
const (
	PreferHeader = "Prefer"
	RespondAsync = "respond-async"
)

// PrefersJob reports whether RespondAsync is among a request's preferences.
func PrefersJob(h http.Header) bool {
	for preference := range strings.SplitSeq(strings.Join(h.Values(PreferHeader), ","), ",") {
		if strings.EqualFold(strings.TrimSpace(preference), RespondAsync) {
			return true
		}
	}
	return false
}

// JobOutcome has the fields that the API adds to a stored job.
type JobOutcome struct {
	Remaining *int64   `json:"remaining,omitempty"` // units of work left, while running
	Error     *Problem `json:"error,omitempty"`
}
