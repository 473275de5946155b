package peer

import (
	"crypto/tls"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// conn is a connection to an authenticated node.
type conn struct {
	*tls.Conn
	raw        net.Conn
	node       string
	created    time.Time
	count      *counters
	peeked     []byte      // consumed by route, replayed by Read
	readClosed atomic.Bool // an unread body remains, so no more requests are read
	overLimit  error       // set if it exceeds a limit on connections; it then serves only Raft
	reset      bool        // Close discards unsent data
	onClose    func()
	once       sync.Once
	closeErr   error
	abortErr   atomic.Pointer[error] // set by abort
}

// abort closes the socket and makes reads and writes fail with cause.
func (c *conn) abort(cause error) {
	c.abortErr.CompareAndSwap(nil, &cause)
	c.raw.Close()
}

func (c *conn) wrapErr(err error) error {
	if cause := c.abortErr.Load(); cause != nil && err != nil {
		return *cause
	}
	return err
}

// Read implements io.Reader and counts the bytes.
func (c *conn) Read(b []byte) (int, error) {
	if len(c.peeked) > 0 {
		n := copy(b, c.peeked)
		c.peeked = c.peeked[n:]
		return n, nil
	}
	if c.readClosed.Load() {
		return 0, io.EOF
	}
	n, err := c.Conn.Read(b)
	c.count.received.Add(int64(n))
	return n, c.wrapErr(err)
}

// Write implements io.Writer and counts the bytes.
func (c *conn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.count.sent.Add(int64(n))
	return n, c.wrapErr(err)
}

// Close closes the connection. It is idempotent.
func (c *conn) Close() error {
	c.once.Do(func() {
		if c.readClosed.Load() {
			c.linger()
		}
		if t, ok := c.raw.(*net.TCPConn); ok && c.reset {
			// Send RST: a FIN could queue behind a full window while the peer keeps working on an abandoned call.
			t.SetLinger(0) //nolint:errcheck // only delays the close
			c.closeErr = c.raw.Close()
		} else {
			c.closeErr = c.Conn.Close()
		}
		c.onClose()
	})
	return c.closeErr
}

// linger lets the peer finish reading the response, which closing while it is still sending would discard.
func (c *conn) linger() {
	if c.CloseWrite() == nil && c.raw.SetReadDeadline(time.Now().Add(time.Second)) == nil {
		io.Copy(io.Discard, c.raw) //nolint:errcheck // ends on close or timeout
	}
}
