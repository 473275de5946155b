package server

import (
	"net/http"

	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/raft/saved"
)

// preconditionOf reads the headers that guard a change to a definition.
func preconditionOf(r *http.Request) saved.Precondition {
	return saved.Precondition{IfMatch: r.Header.Get("If-Match"), IfNoneMatch: r.Header.Get("If-None-Match")}
}

// withPreconditionStatus gives the status 412 to a change that they stopped.
func withPreconditionStatus(err error) error {
	if saved.PreconditionFailed(err) {
		return problem.StatusError{Status: http.StatusPreconditionFailed, Err: err}
	}
	return err
}
