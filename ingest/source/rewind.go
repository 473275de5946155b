package source

import (
	"bytes"
	"io"
	"sync/atomic"
)

// Rewinder records the start of a stream, so that it can be read a second time.
type Rewinder struct {
	r        io.Reader
	err      error // sticky, so that a second reading ends the same way
	recorded bytes.Buffer
	released atomic.Bool
}

// NewRewinder records what is read from r until Release or Rewind.
func NewRewinder(r io.Reader) *Rewinder { return &Rewinder{r: r} }

// Read implements io.Reader.
func (r *Rewinder) Read(p []byte) (n int, _ error) {
	if r.err == nil {
		n, r.err = r.r.Read(p)
	}
	if r.released.Load() {
		r.recorded = bytes.Buffer{}
	} else {
		r.recorded.Write(p[:n])
	}
	return n, r.err
}

// Release discards the recording. It may be called concurrently with Read.
func (r *Rewinder) Release() { r.released.Store(true) }

// Rewind returns the stream from its start. No Read may be in progress, and Release must not have been called.
func (r *Rewinder) Rewind() io.Reader {
	r.Release()
	return io.MultiReader(bytes.NewReader(r.recorded.Bytes()), r)
}
