package object

import (
	"io"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// s3Body is an object being read. It classifies read errors as transient.
type s3Body struct {
	s   *S3
	key string
	r   io.ReadCloser
}

func (b *s3Body) Read(p []byte) (int, error) {
	n, err := b.r.Read(p)
	if err != nil && err != io.EOF {
		err = errs.New(errs.Unavailable, "object-read", "read object %q from %s: %w", b.key, b.s, err)
	}
	return n, err
}

func (b *s3Body) Close() error { return b.r.Close() }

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
