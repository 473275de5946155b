package gate

import (
	"cmp"
	"net/http"
	"slices"
	"time"
)

const (
	revocableBytes = 256 << 10              // the most that is sent between two checks
	recheckEvery   = 100 * time.Millisecond // for what ends without a change of the catalog
)

// Revocable ends a response once its recipient has lost the right to it. The caller must call Finish.
type Revocable struct {
	http.ResponseWriter
	Index func() uint64 // of the catalog
	Check func() error  // returns why the response must end, or nil

	index   uint64
	checked time.Time
	refusal error
}

// Write implements http.ResponseWriter.
func (w *Revocable) Write(p []byte) (written int, _ error) {
	for chunk := range slices.Chunk(p, revocableBytes) {
		if index := w.Index(); w.refusal == nil && (index != w.index || time.Since(w.checked) > recheckEvery) {
			w.index, w.checked = index, time.Now()
			w.refusal = w.Check()
		}
		if w.refusal != nil {
			return written, w.refusal
		}

		n, err := w.ResponseWriter.Write(chunk)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

// Unwrap supports http.ResponseController.
func (w *Revocable) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Finish takes the handler's error and returns that of the request.
func (w *Revocable) Finish(err error) error {
	if w.refusal != nil {
		DropResultHeaders(w)
	}
	return cmp.Or(w.refusal, err)
}
