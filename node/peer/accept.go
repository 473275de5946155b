package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// acceptLoop runs until Close.
func (n *Network) acceptLoop() {
	for {
		select {
		case n.handshakes <- struct{}{}:
		case <-n.closing.Done():
			return
		}

		raw, err := n.listener.Accept()
		if err != nil {
			<-n.handshakes
			if n.closing.Err() != nil {
				return
			}
			n.log.Warn("cannot accept a peer connection", "error", err)
			loop.Sleep(n.closing, 100*time.Millisecond) // usually out of file descriptors
			continue
		}
		n.start(func() { n.handleConn(raw) })
	}
}

// handleConn authenticates an inbound connection and routes it by protocol.
func (n *Network) handleConn(raw net.Conn) {
	c, err := n.handshake(raw)
	<-n.handshakes
	if err != nil {
		raw.Close()
		n.logRefusal(raw, "", err)
		return
	}
	if err := n.route(c); err != nil {
		c.Close()
		n.logRefusal(raw, c.node, err)
	}
}

const refusalLogInterval = 10 * time.Second

// logRefusal logs a rejected connection. Warnings are rate-limited so that outsiders cannot flood the log, and port
// probes are only logged at debug level.
func (n *Network) logRefusal(raw net.Conn, node string, err error) {
	level := slog.LevelWarn
	last, now := n.lastWarning.Load(), time.Now().UnixNano()
	var netErr net.Error
	switch {
	case n.closing.Err() != nil, errors.Is(err, io.EOF), errors.As(err, &netErr) && netErr.Timeout(),
		now-last < int64(refusalLogInterval):
		level = slog.LevelDebug
	default:
		n.lastWarning.Store(now)
	}
	n.log.Log(n.closing, level, "refused a connection", "from", raw.RemoteAddr().String(), "node", node,
		"error", explainAlert(err))
}

// handshake runs the TLS handshake under a timeout and applies the connection limits.
func (n *Network) handshake(raw net.Conn) (*conn, error) {
	ctx, cancel := context.WithTimeout(n.closing, n.cfg.Limits.Handshake)
	defer cancel()
	t := tls.Server(raw, n.cfg.Identity.Server())
	if err := t.HandshakeContext(ctx); err != nil {
		return nil, err
	}

	node, err := certs.NodeOf(t.ConnectionState().PeerCertificates[0])
	if err != nil {
		return nil, err
	}

	r := n.remote(node)
	c := n.newConn(t, raw, r)
	if err := n.countConnection(c, r); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// newConn wraps a connection and registers it with the monitor.
func (n *Network) newConn(t *tls.Conn, raw net.Conn, r *remote) *conn {
	c := &conn{Conn: t, raw: raw, node: r.node, created: time.Now(), count: &r.counters}
	c.onClose = n.monitor.watch(raw, r.node, false, c.abort)
	return c
}

// route passes c to Raft or to the HTTP server, depending on its first bytes.
func (n *Network) route(c *conn) error {
	// A client may dial before it has a request, so the idle timeout applies here.
	wait := n.cfg.Limits.Idle
	if c.overLimit != nil {
		wait = n.cfg.Limits.Handshake
	}
	if err := c.SetReadDeadline(time.Now().Add(wait)); err != nil {
		return err
	}

	var first [len(preface)]byte
	if _, err := io.ReadFull(c, first[:]); err != nil {
		return err
	}
	if string(first[:]) == preface {
		return n.raft.admit(c)
	}

	c.peeked = first[:]
	if err := c.SetReadDeadline(time.Time{}); err != nil {
		return err
	}
	if !n.httpConns.offer(c, n.cfg.Limits.Handshake) {
		return errClosing
	}
	return nil
}

// explainAlert turns a TLS alert from the peer into an actionable error.
func explainAlert(err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "remote error" {
		return errs.New(errs.Unauthed, "certificate-refused", "the other side refuses this node's certificate: %w",
			err).
			WithHint("see its log; all nodes of a cluster need certificates from the same authority")
	}
	return err
}
