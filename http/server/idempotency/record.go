package idempotency

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"hash"
	"io"
	"net/http"
)

// recorder captures the status and up to maxReplyBytes of the body.
type recorder struct {
	http.ResponseWriter
	status     int
	buf        bytes.Buffer
	overflowed bool
}

func (c *recorder) Unwrap() http.ResponseWriter { return c.ResponseWriter }

func (c *recorder) WriteHeader(status int) {
	if status >= 200 && c.status == 0 {
		c.status = status
	}
	c.ResponseWriter.WriteHeader(status)
}

func (c *recorder) Write(p []byte) (int, error) {
	c.status = cmp.Or(c.status, http.StatusOK)

	c.overflowed = c.overflowed || c.buf.Len()+len(p) > maxReplyBytes
	if c.overflowed {
		c.buf = bytes.Buffer{}
	} else {
		c.buf.Write(p)
	}
	return c.ResponseWriter.Write(p)
}

// fingerprint identifies a request body.
type fingerprint struct {
	size int64
	sum  [sha256.Size]byte
}

// hashingBody hashes a request body as it is read.
type hashingBody struct {
	io.ReadCloser
	sum    hash.Hash
	size   int64
	sawEOF bool
}

func (f *hashingBody) Read(p []byte) (int, error) {
	n, err := f.ReadCloser.Read(p)
	f.sum.Write(p[:n])
	f.size += int64(n)
	f.sawEOF = f.sawEOF || errors.Is(err, io.EOF)
	return n, err
}

// fingerprint returns nil unless the body was fully read.
func (f *hashingBody) fingerprint() *fingerprint {
	if !f.sawEOF {
		return nil
	}
	return &fingerprint{f.size, [sha256.Size]byte(f.sum.Sum(nil))}
}
