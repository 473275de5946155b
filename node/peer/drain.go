package peer

import (
	"io"
	"sync/atomic"
	"time"
)

// These bound the work for one request. Exceeding them only costs its connection.
const (
	drainTimeout  = 50 * time.Millisecond // the caller may await the response before sending more
	maxDrainBytes = 256 << 10
)

// requestBody records whether a request body was fully consumed.
type requestBody struct {
	io.ReadCloser
	consumed atomic.Bool
}

// Read implements io.Reader.
func (b *requestBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF {
		b.consumed.Store(true)
	}
	return n, err
}

// Close closes the body; net/http discards the remainder.
func (b *requestBody) Close() error {
	b.consumed.Store(true)
	return b.ReadCloser.Close()
}

// drain discards the unread part of a body and reports whether the connection is reusable. It is not if the remainder
// is too large or too slow. Draining must precede the handler's return: otherwise net/http does it and, in full-duplex
// mode, starts two concurrent reads and drops the connection during the next call.
func (c *conn) drain(body *requestBody) bool {
	if body.consumed.Load() {
		return true
	}
	// A read deadline would not do: net/http starts a background read at the end of the body and would mistake the
	// timeout for a disconnect.
	timer := time.AfterFunc(drainTimeout, c.closeRead)
	io.CopyN(io.Discard, body, maxDrainBytes) //nolint:errcheck // checked through body.consumed
	if timer.Stop() && body.consumed.Load() {
		return true
	}
	c.closeRead()
	return false
}

func (c *conn) closeRead() {
	c.readClosed.Store(true)
	c.SetReadDeadline(time.Unix(1, 0)) //nolint:errcheck // only interrupts a pending read
}
