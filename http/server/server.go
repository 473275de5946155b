package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/http/limit"
	"github.com/assaydb/assay/storage/errs"
)

// Server serves the HTTP API. It owns the listener lifecycle and the middleware; the handlers do the rest.
type Server struct {
	cfg      Config
	deps     Dependencies
	log      *slog.Logger
	metrics  *metrics
	loads    *limit.Semaphore
	replies  *Cache
	queries  *Runner
	owners   ownerCache
	routes   []route
	http     *http.Server
	draining atomic.Bool
	drained  context.Context // canceled when draining begins, which ends event streams
	drain    context.CancelFunc
	running  atomic.Int64 // requests in flight, excluding public routes
}

// New builds a server from its parts.
func New(cfg Config, parts Dependencies) (*Server, error) {
	cfg = cfg.withDefaults()
	s := &Server{
		cfg: cfg, deps: parts, log: parts.Logger, loads: limit.NewSemaphore("uploads (max-loads)", cfg.MaxLoads, loadQueueTimeout),
		replies: newReplies(),
	}
	s.drained, s.drain = context.WithCancel(context.Background())
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	s.metrics = newMetrics(s)
	var err error
	if s.queries, err = openBackground(cfg, parts.Engine, s.log, s.metrics); err != nil {
		return nil, err
	}
	s.routes = s.table()
	s.http = &http.Server{
		Handler:           s.withBodyDeadline(newRouter(s.routes, s.wrap, s.unrouted)),
		ReadHeaderTimeout: cfg.HeaderTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
		// ReadTimeout and WriteTimeout would bound whole uploads and results: exchange and idleTimeoutBody set a deadline for every
		// single read and write instead.
	}
	return s, nil
}

// Handler returns the API as an http.Handler.
func (s *Server) Handler() http.Handler { return s.http.Handler }

// Serve accepts connections on l until Shutdown. If tlsConfig is not nil, it accepts only TLS.
func (s *Server) Serve(l net.Listener, tlsConfig *tls.Config) error {
	l = limit.Listener(l, s.cfg.MaxConns)
	var err error
	if tlsConfig != nil {
		s.http.TLSConfig = tlsConfig
		err = s.http.ServeTLS(l, "", "")
	} else {
		err = s.http.Serve(l)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("serve HTTP: %w", err)
}

// ServeAdmin serves profiles and metrics until ctx is done. l must be a loopback listener.
func (s *Server) ServeAdmin(ctx context.Context, l net.Listener) error {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.Handle("/metrics", s.metrics.handler())
	admin := &http.Server{Handler: mux, ReadHeaderTimeout: s.cfg.HeaderTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes}
	stop := context.AfterFunc(ctx, func() { _ = admin.Close() })
	defer stop()
	if err := admin.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve admin: %w", err)
	}
	return nil
}

// Drain makes /readyz and all new requests return 503, so that load balancers and clients go elsewhere. Running requests continue.
func (s *Server) Drain() {
	s.draining.Store(true)
	s.drain()
}

// drainPoll is how often Shutdown checks for running work.
const drainPoll = 10 * time.Millisecond

// Shutdown drains the server, waits for running requests and background queries until ctx is done, and aborts the rest. The listener stays open while it waits, so that a load balancer sees /readyz fail instead of a refused connection.
func (s *Server) Shutdown(ctx context.Context) error {
	s.Drain()
	s.waitIdle(ctx)
	s.queries.Close()
	err := s.http.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		s.log.Warn("aborting requests that are still running")
		err = s.http.Close()
	}
	return err
}

// withBodyDeadline sets the initial read deadline of an HTTP/1 body, even if no handler reads it. See idleTimeoutBody.
func (s *Server) withBodyDeadline(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 && r.ProtoMajor < 2 {
			http.NewResponseController(w).SetReadDeadline(time.Now().Add(s.cfg.IdleRead)) //nolint:errcheck // fails only on test writers
		}
		next.ServeHTTP(w, r)
	})
}

// waitIdle waits until no work is running or ctx is done.
func (s *Server) waitIdle(ctx context.Context) {
	tick := time.NewTicker(drainPoll)
	defer tick.Stop()
	for s.running.Load() > 0 || s.queries.Busy() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// wrap adds the middleware to a route: deadlines, authentication, error and panic handling, metrics and the access log.
func (s *Server) wrap(rt route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if e, ok := w.(interface{ Unwrap() http.ResponseWriter }); ok {
			w = e.Unwrap() // bypass echo's writer; requestState already counts bytes
		}
		control, start := http.NewResponseController(w), time.Now()
		x := &requestState{ResponseWriter: w, control: control, idle: s.cfg.IdleWrite, http2: r.ProtoMajor >= 2}
		r.Body = &idleTimeoutBody{ReadCloser: r.Body, control: control, idle: s.cfg.IdleRead, http2: x.http2}
		r = withState(r, x)
		err := s.dispatch(rt, x, r)
		s.finish(rt, x, r, err, time.Since(start))
		x.extendDeadline() // for the final flush by net/http
	})
}

func (s *Server) dispatch(rt route, x *requestState, r *http.Request) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = bugOf(p, s.log.With("route", rt.path))
		}
	}()
	x.Header().Set("X-Content-Type-Options", "nosniff")
	if !rt.public {
		s.running.Add(1)
		defer s.running.Add(-1)
	}
	if err := s.authenticate(rt, x, r); err != nil {
		return err
	}
	if s.draining.Load() && !rt.public {
		return errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}
	if x.params, err = parseParams(r, rt.query...); err != nil && !rt.public {
		return err
	}
	if rt.session {
		if err := x.readSession(r); err != nil {
			return err
		}
	}
	if node, err := s.remoteOwner(rt, r); err != nil {
		return err
	} else if node != "" {
		return s.Forward(x, r, node)
	}
	if key := r.Header.Get("Idempotency-Key"); key != "" && rt.method == http.MethodPost {
		return s.replies.once(key, x, r, rt.handle)
	}
	return rt.handle(x, r)
}

// FromPanic logs a recovered panic and returns an error for the client. It logs the stack but not the value, which may contain patient data.
func bugOf(p any, log *slog.Logger) error {
	log.Error("panic while serving request", "type", fmt.Sprintf("%T", p), "stack", string(debug.Stack()))
	return errs.New(errs.Internal, "internal", "the server hit a bug; see its log for the stack trace")
}

// authenticate sets the principal. A forwarded request was already authenticated by the first node.
func (s *Server) authenticate(rt route, x *requestState, r *http.Request) (err error) {
	if x.principal, x.relayed = r.Context().Value(principalKey{}).(string); x.relayed || rt.public {
		return nil
	}
	if s.deps.Tokens == nil {
		return rejectCrossSite(r)
	}
	x.principal, err = s.deps.Tokens.Identify(r)
	return err
}

// finish logs the request and reports its error: as a problem if nothing has been sent yet, otherwise by aborting the connection. Bodies, SQL and tokens are never logged.
func (s *Server) finish(rt route, x *requestState, r *http.Request, err error, elapsed time.Duration) {
	status := x.status
	if err != nil && status == 0 {
		status = writeProblem(x, err)
	} else if status == 0 {
		status = http.StatusOK
	}
	s.metrics.observeRequest(rt, status, elapsed)
	attrs := []any{
		"method", rt.method, "route", rt.path, "status", status, "bytes", x.bytes,
		"ms", float64(elapsed.Microseconds()) / 1000, "remote", r.RemoteAddr,
	}
	if x.queryID != "" {
		attrs = append(attrs, "query", x.queryID)
	}
	if x.principal != "" {
		attrs = append(attrs, "who", x.principal)
	}
	s.logAccess(rt, status, err, attrs)
	if err != nil && x.status != 0 && x.status < 400 {
		panic(http.ErrAbortHandler)
	}
}

func (s *Server) logAccess(rt route, status int, err error, attrs []any) {
	level := slog.LevelInfo
	if rt.public {
		level = slog.LevelDebug
	}
	if err != nil {
		p, _ := problemOf(err)
		attrs = append(attrs, "code", p.Code)
		if status >= 500 && errs.As(err) == nil {
			// Unclassified errors come from bugs or the OS. They mention files and calls, never values.
			attrs = append(attrs, "error", err.Error())
		}
		if status >= 500 {
			level = slog.LevelError
		}
	}
	s.log.Log(context.Background(), level, "request", attrs...)
}

// writeUnrouted responds to a path or method that matches no route.
func (s *Server) unrouted(w http.ResponseWriter, r *http.Request, err error) {
	var method methodError
	if errors.As(err, &method) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusMethodNotAllowed)
		p := problem{Type: "about:blank", Title: "Method not allowed", Status: http.StatusMethodNotAllowed, Code: "method-not-allowed", Detail: method.Error()}
		w.Write(append(marshal(p), '\n')) //nolint:errcheck // the client has disconnected
		return
	}
	writeProblem(w, err)
}

// principalOf returns the caller's name, which is empty if authentication is off.
func principalOf(r *http.Request) string {
	if x := stateOf(r); x != nil {
		return x.principal
	}
	return ""
}
