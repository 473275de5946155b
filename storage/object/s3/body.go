package s3

import (
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
)

// objectBody is an object being read. It classifies read errors as transient.
type objectBody struct {
	s   *Store
	key string
	r   io.ReadCloser
}

func (b *objectBody) Read(p []byte) (int, error) {
	n, err := b.r.Read(p)
	if err != nil && err != io.EOF {
		err = errs.New(errs.Unavailable, "object-read", "read object %q from %s: %w", b.key, b.s, err)
	}
	return n, err
}

func (b *objectBody) Close() error { return b.r.Close() }

// idleLimit is the longest wait for the next bytes of a body. Without it a stalled server would block the reader
// forever, and an overall deadline would abort transfers that are merely slow.
type idleLimit time.Duration

func (l idleLimit) watch(r io.ReadCloser) io.ReadCloser {
	w := &idleReader{r: r, limit: time.Duration(l)}
	w.timer = time.AfterFunc(w.limit, func() { r.Close() })
	return w
}

type idleReader struct {
	r     io.ReadCloser
	limit time.Duration
	timer *time.Timer
}

func (w *idleReader) Read(p []byte) (int, error) {
	w.timer.Reset(w.limit)
	n, err := w.r.Read(p)
	if !w.timer.Stop() && err != nil && err != io.EOF {
		err = errs.New(errs.Unavailable, "object-silent", "no data received for %s: %w", w.limit, err)
	}
	return n, err
}

func (w *idleReader) Close() error {
	w.timer.Stop()
	return w.r.Close()
}

// checksumFilter removes response checksums that do not cover the body, so that the SDK does not reject intact data.
// Garage returns the checksum of a multipart object's checksums without the "-N" that marks it as such, and some
// servers return a whole object's checksum with a range.
type checksumFilter struct{ awss3.HTTPClient }

// Do implements awss3.HTTPClient.
func (c checksumFilter) Do(r *http.Request) (*http.Response, error) {
	resp, err := c.HTTPClient.Do(r)
	if err != nil || r.Method != http.MethodGet {
		return resp, err
	}

	h := resp.Header
	composite := strings.Contains(h.Get("ETag"), "-") && h.Get("X-Amz-Checksum-Type") != "FULL_OBJECT"
	if composite || resp.StatusCode == http.StatusPartialContent {
		maps.DeleteFunc(h, func(name string, _ []string) bool { return strings.HasPrefix(name, "X-Amz-Checksum-") })
	}
	return resp, nil
}
