package peer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Network is this node's endpoint for traffic between nodes.
type Network struct {
	cfg         Config
	log         *slog.Logger
	listener    net.Listener
	advertise   address
	mux         *http.ServeMux
	server      *http.Server
	httpConns   *chanListener
	raft        *Streams
	handshakes  chan struct{}
	open        atomic.Int64 // inbound connections
	monitor     *monitor
	vouched     vouchCache
	ready       atomic.Bool
	lastWarning atomic.Int64    // when a refusal was last logged as a warning, in Unix nanoseconds
	closing     context.Context // canceled by Close
	close       context.CancelFunc
	running     sync.WaitGroup

	mu    sync.Mutex
	nodes map[string]*remote
}

// address implements net.Addr for a HOST:PORT string.
type address string

func (address) Network() string  { return "tcp" }
func (a address) String() string { return string(a) }

// Listen opens the port and starts serving.
func Listen(cfg Config) (*Network, error) {
	if err := cfg.complete(); err != nil {
		return nil, err
	}

	lc := net.ListenConfig{KeepAliveConfig: keepAlive()}
	l, err := lc.Listen(context.Background(), "tcp", cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("listen for other nodes: %w", err)
	}

	n := &Network{
		cfg:        cfg,
		log:        cfg.Logger,
		listener:   l,
		advertise:  address(cfg.Advertise),
		mux:        http.NewServeMux(),
		nodes:      map[string]*remote{},
		handshakes: make(chan struct{}, cfg.Limits.Handshakes),
		monitor:    newMonitor(),
	}
	if cfg.Advertise == "" {
		if l.Addr().(*net.TCPAddr).IP.IsUnspecified() {
			l.Close()
			return nil, errs.New(errs.Invalid, "no-address", "other nodes cannot reach this one at %s", l.Addr()).
				WithHint("set the address to publish with --advertise")
		}
		n.advertise = address(l.Addr().String())
	}

	n.closing, n.close = context.WithCancel(context.Background())
	n.httpConns, n.raft = newChanListener(n.advertise), &Streams{newChanListener(n.advertise), n}
	n.server = n.newServer()
	n.HandleOpen("GET "+vouchPath, n.handleVouch)
	n.start(n.acceptLoop)
	n.start(func() { n.monitor.run(n.closing) })
	n.start(func() {
		if err := n.server.Serve(n.httpConns); !errors.Is(err, http.ErrServerClosed) && n.closing.Err() == nil {
			n.log.Error("the peer server stopped", "error", err)
		}
	})
	return n, nil
}

func (n *Network) start(run func()) {
	n.running.Add(1)
	go func() {
		defer n.running.Done()
		run()
	}()
}

// Addr is the address at which other nodes reach this one.
func (n *Network) Addr() net.Addr { return n.advertise }

// Ready signals that all handlers are registered. Until then an unknown route yields Unavailable instead of NotFound.
func (n *Network) Ready() { n.ready.Store(true) }

// Raft returns the stream layer for Raft.
func (n *Network) Raft() *Streams { return n.raft }

// Shutdown stops accepting calls and waits for running ones until ctx is done. Close must follow.
func (n *Network) Shutdown(ctx context.Context) error { return n.server.Shutdown(ctx) }

// Drop aborts all connections to and from a node, so that calls fail at once and can be retried elsewhere. Use it when
// a node seems dead but its kernel still acknowledges packets, as with a suspended process.
func (n *Network) Drop(node string) {
	n.monitor.abortIf(func(w *watched) error {
		if w.node != node {
			return nil
		}
		return errDropped
	})
}

// Close closes the port and all connections, cancels running handlers and waits for them.
func (n *Network) Close() error {
	n.mu.Lock() // see trackHandler
	n.close()
	n.mu.Unlock()
	err := n.listener.Close()
	if errors.Is(err, net.ErrClosed) {
		err = nil
	}

	n.server.Close()
	err = errors.Join(err, n.raft.Close())
	n.monitor.abortIf(func(*watched) error { return errClosing })
	n.mu.Lock()
	for _, r := range n.nodes {
		r.transport.CloseIdleConnections()
	}
	n.mu.Unlock()
	n.running.Wait()
	return err
}

// keepAlive returns settings that detect a dead peer on an idle connection within ten seconds.
func keepAlive() net.KeepAliveConfig {
	return net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 2 * time.Second, Count: 3}
}
