package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/errs"
)

// requestState is the response writer of a request, together with what the middleware knows about that request.
//
// It renews the write deadline before every write. With an idle limit of 60 s, a result can stream for hours, but a client that stops reading is disconnected after a minute.
type requestState struct {
	http.ResponseWriter
	control      *http.ResponseController
	idle         time.Duration
	http2        bool // see clearDeadline
	status       int
	bytes        int64
	params       *urlParams
	queryID      string // for the access log
	principal    string
	relayed      bool   // another member authenticated and forwarded the request
	sessionToken string // the encoded session, if any
	session      *sessions.State
}

func (x *requestState) Unwrap() http.ResponseWriter { return x.ResponseWriter }

func (x *requestState) WriteHeader(status int) {
	if status >= 200 && x.status == 0 {
		x.status = status
	}
	x.ResponseWriter.WriteHeader(status)
}

func (x *requestState) Write(p []byte) (int, error) {
	if x.status == 0 {
		x.status = http.StatusOK
	}
	x.extendDeadline()
	n, err := x.ResponseWriter.Write(p)
	x.clearDeadline()
	x.bytes += int64(n)
	return n, err
}

// FlushError supports http.ResponseController.
func (x *requestState) FlushError() error {
	x.extendDeadline()
	defer x.clearDeadline()
	return x.control.Flush()
}

// extendDeadline gives the client another idle period to accept the next write.
func (x *requestState) extendDeadline() {
	x.control.SetWriteDeadline(time.Now().Add(x.idle)) //nolint:errcheck // fails only on test writers
}

// clearDeadline lifts the deadline between writes on HTTP/2, which resets a stream at the deadline even if no write is pending and the server is still computing rows. On HTTP/1 the deadline affects only writes.
func (x *requestState) clearDeadline() {
	if x.http2 {
		x.control.SetWriteDeadline(time.Time{}) //nolint:errcheck // as above
	}
}

// idleTimeoutBody applies a deadline to each read of a request body, so an upload may take hours but may not stall.
//
// On HTTP/1 the deadline is cleared at EOF, because net/http continues to read in the background and would mistake a timeout for a disconnect. It remains after any other error, and also covers bodies that no handler reads: net/http drains the body before responding and would otherwise wait forever for a stalled client.
//
// HTTP/2 does not drain the body, and its deadline fires even when no read is pending, so there it is set only during reads.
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
	x, _ := r.Context().Value(stateKey{}).(*requestState)
	return x
}

func withState(r *http.Request, x *requestState) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), stateKey{}, x))
}
