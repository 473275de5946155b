package download

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/storage/errs"
)

// ServeContent is http.ServeContent, but returns its failures instead of sending them as plain text.
func ServeContent(w http.ResponseWriter, r *http.Request, modified time.Time, content io.ReadSeeker) error {
	out := &failureTrap{ResponseWriter: w}
	http.ServeContent(out, r, "", modified, content)

	var err error
	switch out.status {
	case 0:
		return out.failedWrite
	case http.StatusRequestedRangeNotSatisfiable:
		err = errs.New(errs.Invalid, "bad-range", "the range %q is not within the result", r.Header.Get("Range"))
	case http.StatusPreconditionFailed:
		err = errs.New(errs.Conflict, "precondition-failed", "the result does not meet the request's precondition")
	default:
		return fmt.Errorf("serve the result: status %d", out.status)
	}
	return problem.StatusError{Status: out.status, Err: err}
}

// failureTrap discards an error response and records its status.
type failureTrap struct {
	http.ResponseWriter
	status      int
	failedWrite error // which http.ServeContent ignores
}

func (t *failureTrap) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		t.status = status
		return
	}
	t.ResponseWriter.WriteHeader(status)
}

func (t *failureTrap) Write(p []byte) (int, error) {
	if t.status != 0 {
		return len(p), nil
	}
	n, err := t.ResponseWriter.Write(p)
	t.failedWrite = err
	return n, err
}
