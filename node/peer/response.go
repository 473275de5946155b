package peer

import (
	"net/http"
	"strconv"
)

// responseWriter reports a handler's outcome in a trailer, which it declares before the body.
type responseWriter struct {
	http.ResponseWriter
	wroteHeader bool
	hasTrailer  bool
}

// WriteHeader sends the header, declaring the trailer if the body is chunked.
func (a *responseWriter) WriteHeader(status int) {
	if status >= http.StatusOK && !a.wroteHeader {
		a.wroteHeader = true
		empty := status == http.StatusNoContent || status == http.StatusNotModified
		if h := a.Header(); h.Get("Content-Length") == "" && !empty {
			h.Add("Trailer", outcomeTrailer)
			a.hasTrailer = true
		}
	}
	a.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (a *responseWriter) Write(b []byte) (int, error) {
	if !a.wroteHeader {
		a.WriteHeader(http.StatusOK)
	}
	return a.ResponseWriter.Write(b)
}

// Flush implements http.Flusher.
func (a *responseWriter) Flush() { a.FlushError() } //nolint:errcheck // the next write fails too

// FlushError is Flush for http.ResponseController.
func (a *responseWriter) FlushError() error {
	if !a.wroteHeader {
		a.WriteHeader(http.StatusOK)
	}
	return http.NewResponseController(a.ResponseWriter).Flush()
}

// Unwrap is for http.ResponseController.
func (a *responseWriter) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// finish sends the handler's outcome to the caller.
func (a *responseWriter) finish(err error) {
	switch {
	case err == nil && !a.wroteHeader:
		a.Header().Set("Content-Length", "0")
		a.WriteHeader(http.StatusOK)
	case err == nil && a.hasTrailer:
		a.Header().Set(outcomeTrailer, outcomeOK)
	case err == nil:
	case !a.wroteHeader:
		p, status := newProblem(err)
		text := p.encode()
		h := a.Header()
		connection := h.Get("Connection")
		clear(h)
		if connection != "" {
			h.Set("Connection", connection)
		}
		h.Set("Content-Type", "application/json")
		h.Set("Content-Length", strconv.Itoa(len(text)))
		a.WriteHeader(status)
		a.Write(text) //nolint:errcheck // the caller has gone
	case a.hasTrailer:
		p, _ := newProblem(err)
		a.Header().Set(outcomeTrailer, p.outcome())
	default:
		panic(http.ErrAbortHandler) // with Content-Length sent, only an abort can signal failure
	}
}
