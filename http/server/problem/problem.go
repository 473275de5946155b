// Package problem converts errors to RFC 9457 problem responses. It has the only mapping from error kinds to HTTP
// statuses and MySQL codes. Start with From and Write.
//
// Test it with: make test PKG=./http/server
package problem

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/report"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/remedy"
)

// StatusClientClosed is nginx's status for a request that the client abandoned.
const StatusClientClosed = 499

// httpMapping is the HTTP representation of an errs.Kind.
type httpMapping struct {
	status int
	code   string // used if the error has no code
	retry  int    // Retry-After in seconds; 0 omits the header
}

func mappingOf(kind errs.Kind) httpMapping {
	switch kind {
	case errs.Invalid:
		return httpMapping{http.StatusBadRequest, "bad-request", 0}
	case errs.Meaning:
		return httpMapping{http.StatusUnprocessableEntity, "unprocessable", 0}
	case errs.NotFound:
		return httpMapping{http.StatusNotFound, "not-found", 0}
	case errs.Denied:
		return httpMapping{http.StatusForbidden, "denied", 0}
	case errs.Unauthed:
		return httpMapping{http.StatusUnauthorized, "unauthenticated", 0}
	case errs.Conflict:
		return httpMapping{http.StatusConflict, "conflict", 0}
	case errs.Gone:
		return httpMapping{http.StatusGone, "gone", 0}
	case errs.TooLarge:
		return httpMapping{http.StatusRequestEntityTooLarge, "too-large", 0}
	case errs.MediaType:
		return httpMapping{http.StatusUnsupportedMediaType, "unsupported-media-type", 0}
	case errs.Limit:
		return httpMapping{http.StatusUnprocessableEntity, "limit-exceeded", 0}
	case errs.Busy:
		return httpMapping{http.StatusTooManyRequests, "busy", 1}
	case errs.Unavailable:
		return httpMapping{http.StatusServiceUnavailable, "unavailable", 2}
	case errs.DiskFull:
		return httpMapping{http.StatusInsufficientStorage, "disk-full", 0}
	case errs.Canceled:
		return httpMapping{StatusClientClosed, "canceled", 0}
	case errs.Timeout:
		return httpMapping{http.StatusGatewayTimeout, "timeout", 0}
	case errs.Corrupt:
		return httpMapping{http.StatusInternalServerError, "corrupt", 0}
	}
	return httpMapping{http.StatusInternalServerError, "internal", 0}
}

// titleOf returns the status phrase, which RFC 9457 prescribes as the title of a problem of type about:blank.
func titleOf(status int) string {
	switch status {
	case StatusClientClosed:
		return "Client Closed Request"
	case 460: // defined by tus
		return "Checksum Mismatch"
	}
	return http.StatusText(status)
}

// Classify assigns a kind to the standard library errors that occur while serving a request.
func Classify(err error) error {
	if err = errs.ClassifyOpenFiles(err); errs.As(err) != nil {
		return err
	}

	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return errs.New(errs.TooLarge, "body-too-large", "the body is larger than the limit of %d bytes", large.Limit).
			WithHint("for uploads, raise the limit with --max-upload")
	case errors.Is(err, context.DeadlineExceeded):
		return errs.New(errs.Timeout, "timeout", "the request timed out")
	case errors.Is(err, context.Canceled):
		return errs.New(errs.Canceled, "canceled", "the request was canceled")
	}
	return err
}

// From converts an error to a problem. The text of an unclassified error is withheld because it may reveal data that is
// not the caller's.
func From(err error) api.Problem {
	err = Classify(err)
	p := describe(err)
	if p.CorrectedSQL == "" { // otherwise the message must end with it
		p.Hint = cmp.Or(p.Hint, remedy.For(p.Code), remedy.For(mappingOf(errs.KindOf(err)).code))
	}
	p.Docs = api.ErrorDocs(p.Code)
	return p
}

func describe(err error) api.Problem {
	m := mappingOf(errs.KindOf(err))
	p := api.Problem{Type: "about:blank", Title: titleOf(m.status), Status: m.status, Code: m.code}
	e := errs.As(err)
	if e == nil {
		p.Detail = "internal error; see the server log for details"
		return p
	}

	plain := *e
	plain.Hint = ""
	p.Detail, p.Hint = plain.Error(), e.Hint
	p.SQL = e.SQL
	p.Suggestions = e.Suggestions
	p.Estimate = e.Estimate
	if e.Code != "" {
		p.Code = e.Code
	}

	if d, ok := errors.AsType[*planner.Doubts](err); ok {
		p.CorrectedSQL, p.Assumes = d.Corrected, d.Assumes
		for i, w := range d.Warnings {
			p.Doubts = append(p.Doubts, api.Doubt{Code: w.Code, Message: w.Message, Found: d.Facts[i]})
		}
	}

	if q, ok := errors.AsType[*quota.Exceeded](err); ok {
		p.Quota = &api.Quota{
			Limit: q.Limit, Value: q.Value, Subject: q.Subject, RetryAfter: int(q.RetryAfter.Seconds()),
		}
	}

	if budget, ok := errors.AsType[*usage.Exceeded](err); ok {
		p.Quota = budgetQuota(budget)
	}

	if form, ok := errors.AsType[*FormError](err); ok {
		p.FormResult = form.Result
		p.Detail = form.summary() + p.Detail
	}
	if status := PrescribedStatus(err); status != 0 {
		p.Status, p.Title = status, titleOf(status)
	}
	if e.SQL != nil || e.MySQL != 0 {
		p.MySQL = MySQLCode(e)
	}
	return p
}

// Write sends err as a problem response and returns its status.
func Write(w http.ResponseWriter, err error) int { return WriteAs(w, err, false) }

// Prepare sets the headers of the response to err, and returns the problem.
func Prepare(w http.ResponseWriter, err error) api.Problem {
	p := From(err)
	h := w.Header()
	h.Del("Content-Encoding")
	h.Del("Content-Disposition")
	h.Set("Content-Type", "application/problem+json")
	if p.Quota != nil {
		h.Set("Retry-After", strconv.Itoa(p.Quota.RetryAfter))
	} else if retry := mappingOf(errs.KindOf(Classify(err))).retry; retry > 0 {
		h.Set("Retry-After", strconv.Itoa(retry))
	}
	if p.Status == http.StatusUnauthorized && h.Get("WWW-Authenticate") == "" {
		h.Set("WWW-Authenticate", `Bearer realm="assay"`)
	}
	return p
}

// WriteAs is Write with a choice of plain text.
func WriteAs(w http.ResponseWriter, err error, text bool) int {
	p := Prepare(w, err)
	if text {
		report.Write(w, p.Status, report.Refusal(&p)) //nolint:errcheck // the client has disconnected
		return p.Status
	}
	w.WriteHeader(p.Status)
	body, _ := json.Marshal(p)
	w.Write(append(body, '\n')) //nolint:errcheck // the client has disconnected
	return p.Status
}

func budgetQuota(e *usage.Exceeded) *api.Quota {
	q := &api.Quota{
		Limit: e.Limit, Value: e.Value, Subject: fmt.Sprintf("user %q", e.User), RenewsAt: e.Renews,
		RetryAfter: max(int(time.Until(e.Renews).Seconds()), 0) + 1,
	}
	if !e.Withheld {
		q.Remaining = &e.Left
	}
	return q
}
