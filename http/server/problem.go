package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/assaydb/assay/storage/errs"
)

// problem is an RFC 9457 body.
type problem struct {
	Type        string       `json:"type"`
	Title       string       `json:"title"`
	Status      int          `json:"status"`
	Detail      string       `json:"detail"`
	Code        string       `json:"code"`
	Hint        string       `json:"hint,omitempty"`
	SQL         *errs.SQLPos `json:"sql,omitempty"`
	Suggestions []string     `json:"suggestions,omitempty"`
	MySQL       *mysqlCode   `json:"mysql,omitempty"`

	Estimate *errs.Estimate `json:"estimate,omitempty"` // with scan-limit-exceeded

	*formAnswer // of a form with several files
}

type mysqlCode struct {
	Errno    int    `json:"errno"`
	SQLState string `json:"sqlstate"`
}

// httpMapping is the HTTP representation of an errs.Kind.
type httpMapping struct {
	status int
	title  string
	code   string // used if the error has no code
	retry  int    // Retry-After in seconds; 0 omits the header
}

const statusClientClosed = 499

func mappingOf(kind errs.Kind) httpMapping {
	switch kind {
	case errs.Invalid:
		return httpMapping{http.StatusBadRequest, "Bad request", "bad-request", 0}
	case errs.Meaning:
		return httpMapping{http.StatusUnprocessableEntity, "Unprocessable request", "unprocessable", 0}
	case errs.NotFound:
		return httpMapping{http.StatusNotFound, "Not found", "not-found", 0}
	case errs.Denied:
		return httpMapping{http.StatusForbidden, "Not allowed", "denied", 0}
	case errs.Unauthed:
		return httpMapping{http.StatusUnauthorized, "Not authenticated", "unauthenticated", 0}
	case errs.Conflict:
		return httpMapping{http.StatusConflict, "Conflict", "conflict", 0}
	case errs.Gone:
		return httpMapping{http.StatusGone, "Gone", "gone", 0}
	case errs.TooLarge:
		return httpMapping{http.StatusRequestEntityTooLarge, "Too large", "too-large", 0}
	case errs.MediaType:
		return httpMapping{http.StatusUnsupportedMediaType, "Unsupported media type", "unsupported-media-type", 0}
	case errs.Limit:
		return httpMapping{http.StatusUnprocessableEntity, "Limit exceeded", "limit-exceeded", 0}
	case errs.Busy:
		return httpMapping{http.StatusTooManyRequests, "Too many requests", "busy", 1}
	case errs.Unavailable:
		return httpMapping{http.StatusServiceUnavailable, "Unavailable", "unavailable", 2}
	case errs.DiskFull:
		return httpMapping{http.StatusInsufficientStorage, "Disk full", "disk-full", 0}
	case errs.Canceled:
		return httpMapping{statusClientClosed, "Canceled", "canceled", 0}
	case errs.Timeout:
		return httpMapping{http.StatusGatewayTimeout, "Timed out", "timeout", 0}
	case errs.Corrupt:
		return httpMapping{http.StatusInternalServerError, "Corrupt data", "corrupt", 0}
	}
	return httpMapping{http.StatusInternalServerError, "Internal error", "internal", 0}
}

// Classify assigns a kind to the standard library errors that occur while serving a request.
func classify(err error) error {
	if errs.As(err) != nil {
		return err
	}
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return errs.New(errs.TooLarge, "body-too-large", "the body is larger than the limit of %d bytes", large.Limit).WithHint("for uploads, raise the limit with --max-upload")
	case errors.Is(err, context.DeadlineExceeded):
		return errs.New(errs.Timeout, "timeout", "the request timed out")
	case errors.Is(err, context.Canceled):
		return errs.New(errs.Canceled, "canceled", "the request was canceled")
	}
	return err
}

// From converts an error to a problem. The text of an unclassified error is withheld because it may reveal data that is not the caller's.
func problemOf(err error) (problem, httpMapping) {
	err = classify(err)
	o := mappingOf(errs.KindOf(err))
	p := problem{Type: "about:blank", Title: o.title, Status: o.status, Code: o.code}
	e := errs.As(err)
	if e == nil {
		p.Detail = "internal error; see the server log for details"
		return p, o
	}
	plain := *e
	plain.Hint = ""
	p.Detail, p.Hint, p.SQL, p.Suggestions = plain.Error(), e.Hint, e.SQL, e.Suggestions
	p.Estimate = e.Estimate
	if e.Code != "" {
		p.Code = e.Code
	}
	var form *formError
	if errors.As(err, &form) {
		p.formAnswer, p.Detail = form.Result, fmt.Sprintf("%d of %d files failed, the rest were loaded; first error: %s", form.Result.Failed, len(form.Result.Files), p.Detail)
	}
	if own := statusOf(err); own != 0 {
		p.Status, o.status = own, own
	}
	if e.SQL != nil || e.MySQL != 0 {
		p.MySQL = mysqlOf(e)
	}
	return p, o
}

// PrescribedStatus returns the status of the StatusError in err's chain, or 0.
func statusOf(err error) int {
	var own statusError
	if errors.As(err, &own) {
		return own.Status
	}
	return 0
}

// mysqlOf returns the MySQL code set by the SQL layer, or a default for the error's kind.
func mysqlOf(e *errs.Error) *mysqlCode {
	errno := e.MySQL
	if errno == 0 {
		switch e.Kind {
		case errs.Invalid:
			errno = 1064
		case errs.NotFound:
			errno = 1146
		case errs.Denied:
			errno = 1142
		case errs.Timeout:
			errno = 3024
		case errs.Canceled:
			errno = 1317
		default:
			errno = 1105
		}
	}
	states := map[int]string{
		1064: "42000", 1146: "42S02", 1054: "42S22", 1142: "42000", 1050: "42S01", 1051: "42S02", 1055: "42000", 1060: "42S21",
		1305: "42000", 1317: "70100", 1264: "22003", 1365: "22012", 1292: "22007", 1690: "22003", 1046: "3D000", 1052: "23000",
	}
	state := states[errno]
	if state == "" {
		state = "HY000"
	}
	return &mysqlCode{Errno: errno, SQLState: state}
}

// Write sends err as a problem response and returns its status.
func writeProblem(w http.ResponseWriter, err error) int {
	p, o := problemOf(err)
	h := w.Header()
	h.Del("Content-Encoding")
	h.Del("Content-Disposition")
	h.Set("Content-Type", "application/problem+json")
	if o.retry > 0 {
		h.Set("Retry-After", strconv.Itoa(o.retry))
	}
	if o.status == http.StatusUnauthorized {
		h.Set("WWW-Authenticate", `Bearer realm="assay"`)
	}
	w.WriteHeader(o.status)
	body, _ := json.Marshal(p)
	w.Write(append(body, '\n')) //nolint:errcheck // the client has disconnected
	return o.status
}
