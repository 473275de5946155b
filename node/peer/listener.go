package peer

import (
	"net"
	"sync"
	"time"
)

// chanListener is a net.Listener fed by Network.route.
type chanListener struct {
	conns  chan net.Conn
	addr   net.Addr
	closed chan struct{}
	once   sync.Once
}

func newChanListener(addr net.Addr) *chanListener {
	return &chanListener{conns: make(chan net.Conn), addr: addr, closed: make(chan struct{})}
}

// Accept returns the next connection, net.ErrClosed after Close.
func (q *chanListener) Accept() (net.Conn, error) {
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

// offer passes c to Accept and reports whether it was accepted in time.
func (q *chanListener) offer(c net.Conn, timeout time.Duration) bool {
	t := time.NewTimer(timeout)
	defer t.Stop()
	select {
	case q.conns <- c:
		return true
	case <-q.closed:
	case <-t.C:
	}
	return false
}

// Addr is the address at which other nodes reach this one.
func (q *chanListener) Addr() net.Addr { return q.addr }

// Close unblocks Accept. Accepted connections stay open.
func (q *chanListener) Close() error {
	q.once.Do(func() { close(q.closed) })
	return nil
}
