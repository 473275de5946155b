package peer

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// preface starts a Raft stream and is echoed to accept it. Its last byte is the version.
const preface = "RAF1"

// Streams is Raft's stream layer. Closing it leaves the rest of the Network running.
type Streams struct {
	*chanListener
	n *Network
}

// Dial opens a stream to a member at address. It fails if another node answers there, or if the member does not know
// this node. The caller names the node, because after a move the catalog may still list another one at that address.
func (s *Streams) Dial(ctx context.Context, node, address string) (net.Conn, error) {
	c, err := s.n.dial(ctx, node, address)
	if err != nil {
		return nil, err
	}
	if !s.n.isMember(ctx, c.node) {
		c.Close()
		return nil, errs.New(errs.Unavailable, errcode.WrongNode, "node %s answers at %s, and it is not a member",
			c.node, address)
	}

	if err := s.exchangePreface(ctx, c); err != nil {
		c.Close()
		return nil, errs.New(errs.Unavailable, errcode.NodeUnreachable,
			"node %s at %s refused a Raft stream from node %s: %w",
			c.node, address, s.n.cfg.Identity.Node(), explainAlert(err))
	}
	return c, nil
}

func (s *Streams) exchangePreface(ctx context.Context, c *conn) error {
	deadline := time.Now().Add(s.n.cfg.Limits.Handshake)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}

	stop := context.AfterFunc(ctx, func() { c.SetDeadline(time.Unix(1, 0)) }) //nolint:errcheck // aborting anyway
	defer stop()
	if err := c.SetDeadline(deadline); err != nil {
		return err
	}
	if _, err := io.WriteString(c, preface); err != nil {
		return err
	}

	var echo [len(preface)]byte
	if _, err := io.ReadFull(c, echo[:]); err != nil {
		return err
	}
	if string(echo[:]) != preface {
		return errors.New("protocol version mismatch")
	}
	if !stop() {
		return ctx.Err()
	}
	return c.SetDeadline(time.Time{})
}

// admit echoes the preface of an inbound stream and passes the stream to Raft.
func (s *Streams) admit(c *conn) error {
	select {
	case <-s.closed:
		return errClosing
	default:
	}

	if !s.n.isMember(s.n.closing, c.node) {
		return errors.New("it is not a member")
	}

	c.SetWriteDeadline(time.Now().Add(s.n.cfg.Limits.Handshake)) //nolint:errcheck // the write fails too
	if _, err := io.WriteString(c, preface); err != nil {
		return err
	}
	if err := c.SetDeadline(time.Time{}); err != nil {
		return err
	}
	if !s.offer(c, s.n.cfg.Limits.Handshake) {
		return errors.New("Raft is not running here")
	}
	return nil
}
