package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// maxIdleConns covers the leases and fragments of 16 queries; beyond it a call only pays for a handshake. The other
// values concern one connection, whatever the size of the cluster.
const (
	dialTimeout  = 5 * time.Second
	maxIdleConns = 64               // per node
	idleTimeout  = 90 * time.Second // below Limits.Idle, so the client closes first
	bufferBytes  = 64 << 10         // must fit the longest outcome trailer
)

func (n *Network) newTransport(r *remote) *http.Transport {
	return &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			address, ok := n.addressOf(r.node)
			if !ok {
				return nil, errs.New(errs.Unavailable, errcode.NodeUnreachable,
					"no address of node %s is known", r.node)
			}
			c, err := n.dial(ctx, r.node, address)
			if err != nil {
				return nil, err // avoid a typed nil
			}
			c.reset = true
			return c, nil
		},
		MaxIdleConnsPerHost: maxIdleConns,
		IdleConnTimeout:     min(idleTimeout, n.cfg.Limits.Idle/2),
		DisableCompression:  true,
		ReadBufferSize:      bufferBytes,
		WriteBufferSize:     bufferBytes,
	}
}

func (n *Network) addressOf(node string) (string, bool) {
	if node == n.cfg.Identity.Node() {
		return n.listener.Addr().String(), true
	}
	return n.cfg.Address(node)
}

// dial connects to address and verifies that the peer is node want. An empty want accepts any node.
func (n *Network) dial(ctx context.Context, want, address string) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	d := net.Dialer{KeepAliveConfig: keepAlive()}
	raw, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, errs.New(errs.Unavailable, errcode.NodeUnreachable, "connect to node %s: %w", want, err)
	}

	t := tls.Client(raw, n.cfg.Identity.Client(want))
	if err := t.HandshakeContext(ctx); err != nil {
		raw.Close()
		if errs.As(err) != nil {
			return nil, errs.New(errs.Unavailable, "wrong-node", "connect to node %s at %s: %w", want, address, err)
		}
		return nil, errs.New(errs.Unavailable, errcode.NodeUnreachable, "connect to node %s at %s: %w",
			want, address, explainAlert(err))
	}

	node, err := certs.NodeOf(t.ConnectionState().PeerCertificates[0])
	if err != nil {
		raw.Close()
		return nil, err
	}
	return n.newConn(t, raw, n.remote(node)), nil
}

// Call sends r, whose URL has only a path and a query, to a node. Any status but 2xx is returned as an error. The
// caller must close the response body. Canceling ctx or closing the body early aborts the connection, cancels the
// handler's context and closes r.Body, possibly during a Read.
func (n *Network) Call(ctx context.Context, node string, r *http.Request) (*http.Response, error) {
	remote := n.remote(node)
	remote.calls.Add(1)
	callCtx, cancel := context.WithCancel(ctx)
	resp, err := remote.transport.RoundTrip(outgoing(callCtx, r))
	if err != nil {
		cancel()
		remote.errors.Add(1)
		return nil, n.callError(ctx, node, err)
	}
	if resp.StatusCode/100 != 2 {
		defer cancel()
		defer resp.Body.Close()
		remote.errors.Add(1)
		text, err := io.ReadAll(io.LimitReader(resp.Body, maxProblemBytes+1))
		if err != nil {
			return nil, n.callError(ctx, node, err)
		}
		return nil, decodeProblem(node, text)
	}

	resp.Body = &responseBody{ReadCloser: resp.Body, resp: resp, cancel: cancel, wrapErr: func(err error) error {
		remote.errors.Add(1)
		if err == nil {
			return decodeOutcome(node, resp.Trailer.Get(outcomeTrailer))
		}
		return n.callError(ctx, node, err)
	}}
	return resp, nil
}

// outgoing adapts r for http.Transport. The transport waits for a pending body read even after cancellation, so
// cancellation also closes the body.
func outgoing(ctx context.Context, r *http.Request) *http.Request {
	r = r.WithContext(ctx)
	r.URL = &url.URL{Scheme: "http", Host: "node", Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: r.URL.RawQuery}
	r.Host, r.RequestURI = "", ""
	if r.Header == nil {
		r.Header = http.Header{}
	}
	if body := r.Body; body != nil && body != http.NoBody {
		context.AfterFunc(ctx, func() { body.Close() })
	}
	return r
}

// callError classifies the cause of a missing or truncated response.
func (n *Network) callError(ctx context.Context, node string, err error) error {
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errs.New(errs.Timeout, "timeout", "node %s did not answer in time: %w", node, ctx.Err())
	case ctx.Err() != nil:
		return errs.New(errs.Canceled, "canceled", "the call to node %s was canceled: %w", node, ctx.Err())
	case errs.As(err) != nil:
		return err
	}
	return errs.New(errs.Unavailable, errcode.NodeUnreachable,
		"lost the connection to node %s: %w", node, explainAlert(err))
}

// responseBody returns io.EOF only if the remote handler succeeded.
type responseBody struct {
	io.ReadCloser
	resp    *http.Response
	cancel  context.CancelFunc
	wrapErr func(error) error
	err     error
}

// Read implements io.Reader.
func (b *responseBody) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.ReadCloser.Read(p)
	if err != nil {
		b.err = b.finalError(err)
		err = b.err
	}
	return n, err
}

func (b *responseBody) finalError(err error) error {
	if err != io.EOF {
		return b.wrapErr(err)
	}
	if b.resp.ContentLength >= 0 || b.resp.Request.Method == http.MethodHead {
		return io.EOF
	}

	switch b.resp.Trailer.Get(outcomeTrailer) {
	case outcomeOK:
		return io.EOF
	case "":
		return b.wrapErr(io.ErrUnexpectedEOF)
	}
	return b.wrapErr(nil)
}

// Close ends the call.
func (b *responseBody) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}
