package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// requestState is the response writer of a request, together with what the middleware knows about that request.
//
// It renews the write deadline before every write. With an idle limit of 60 s, a result can stream for hours, but a
// client that stops reading is disconnected after a minute.
type requestState struct {
	http.ResponseWriter
	control      *http.ResponseController
	idle         time.Duration
	http2        bool // see clearDeadline
	status       int
	bytes        int64
	params       *urlParams
	queryID      string // for the access log
	identity     auth.Identity
	relayed      bool   // another member authenticated and forwarded the request
	sessionToken string // the encoded session, if any
	session      *sessions.State

	endpointVersion string // of the definition that the request runs, if any

	caller  permit.Caller
	account *quota.Account
	trail   trail.Request

	warnings expr.Warnings // raised below the handler, such as by a late mirror; a statement collects its own
	changed  bool          // a statement changed something, so no limit may withhold its response

	version *catalog.Condition // of the definition that the request changes, if any

	conditions []func(permit.Caller) error // see sendWhile
}

func (state *requestState) Unwrap() http.ResponseWriter { return state.ResponseWriter }

func (state *requestState) WriteHeader(status int) {
	if status >= 200 && state.status == 0 {
		state.status = status
		if state.version != nil && status < http.StatusMultipleChoices {
			state.Header().Set("ETag", state.version.ETag)
		}
		for _, w := range state.warnings.Since(0) {
			addWarning(state.Header(), planner.WarningOf(w))
		}
	}
	state.ResponseWriter.WriteHeader(status)
}

func (state *requestState) Write(p []byte) (int, error) {
	if state.status == 0 {
		state.status = http.StatusOK
	}
	state.extendDeadline()
	n, err := state.ResponseWriter.Write(p)
	state.clearDeadline()
	state.bytes += int64(n)
	return n, err
}

// FlushError supports http.ResponseController.
func (state *requestState) FlushError() error {
	state.extendDeadline()
	defer state.clearDeadline()
	return state.control.Flush()
}

// extendDeadline gives the client another idle period to accept the next write.
func (state *requestState) extendDeadline() {
	state.control.SetWriteDeadline(time.Now().Add(state.idle)) //nolint:errcheck // fails only on test writers
}

// clearDeadline lifts the deadline between writes on HTTP/2, which resets a stream at the deadline even if no write is
// pending and the server is still computing rows. On HTTP/1 the deadline affects only writes.
func (state *requestState) clearDeadline() {
	if state.http2 {
		state.control.SetWriteDeadline(time.Time{}) //nolint:errcheck // as above
	}
}

// idleTimeoutBody applies a deadline to each read of a request body, so an upload may take hours but may not stall.
//
// On HTTP/1 the deadline is cleared at EOF, because net/http continues to read in the background and would mistake a
// timeout for a disconnect. It remains after any other error, and also covers bodies that no handler reads: net/http
// drains the body before responding and would otherwise wait forever for a stalled client.
//
// HTTP/2 does not drain the body, and its deadline fires even when no read is pending, so there it is set only during
// reads.
type idleTimeoutBody struct {
	io.ReadCloser
	control *http.ResponseController
	idle    time.Duration
	http2   bool
}

func (b *idleTimeoutBody) Read(p []byte) (int, error) {
	b.control.SetReadDeadline(time.Now().Add(b.idle)) //nolint:errcheck // as above
	n, err := b.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) || b.http2 && err == nil {
		b.control.SetReadDeadline(time.Time{}) //nolint:errcheck // as above
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return n, errs.New(errs.Timeout, "upload-stalled", "no request data was received for %s", b.idle)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, errs.New(errs.Invalid, "body-cut", "the connection closed before the body was complete: %w", err)
	}
	return n, err
}

type stateKey struct{}

// stateOf returns the state that the middleware attached to r.
func stateOf(r *http.Request) *requestState {
	state, _ := r.Context().Value(stateKey{}).(*requestState)
	return state
}

// principalOf returns the caller's name, which is empty if authentication is off.
func principalOf(r *http.Request) string {
	if state := stateOf(r); state != nil {
		return state.identity.Name
	}
	return ""
}

func withState(r *http.Request, state *requestState) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), stateKey{}, state))
}
