package consensus_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
)

// world is a few nodes in one process and the links between them, which can be cut in each direction.
type world struct {
	t    testing.TB
	dir  string
	tune func(id string, c *consensus.Config)

	spoilt atomic.Int32 // 1: damage the next snapshot
	lossy  atomic.Int32 // one in this many responses is lost; 0 for none
	sent   atomic.Int32
	late   sync.WaitGroup

	mu    sync.Mutex
	ports map[string]*port // by address
	logs  map[string]*consensus.Log
	cut   map[[2]string]bool
	lives map[string]int
}

func newWorld(t testing.TB, tune func(id string, c *consensus.Config)) *world {
	w := &world{
		t: t, dir: t.TempDir(), tune: tune, ports: map[string]*port{}, logs: map[string]*consensus.Log{},
		cut: map[[2]string]bool{}, lives: map[string]int{},
	}
	t.Cleanup(func() {
		w.heal()
		for _, id := range w.up() {
			w.stop(id)
		}
		w.late.Wait()
	})
	return w
}

// start runs a node. The first bootstraps the cluster and the others join it.
func (w *world) start(id string) {
	w.t.Helper()
	w.join(id, w.open(id))
}

// open starts a node without joining, at a fresh address that it returns.
func (w *world) open(id string) string {
	w.t.Helper()
	w.mu.Lock()
	w.lives[id]++
	p := &port{
		w: w, id: id, address: fmt.Sprintf("%s-%d:7950", id, w.lives[id]), in: make(chan net.Conn),
		closed: make(chan struct{}),
	}
	w.ports[p.address] = p
	first := len(w.lives) == 1
	w.mu.Unlock()
	conf := consensus.Config{
		Dir: filepath.Join(w.dir, id), NodeID: id, Network: p, Join: !first, StateInterval: 200 * time.Millisecond,
		WrapStore: consensus.NoSync, SupportedLevel: sameRelease,
		Forward: func(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
			return w.forward(ctx, id, node, kind, body)
		},
	}
	if os.Getenv("RAFT_LOG") != "" {
		conf.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug})).
			With("at", id)
	}

	if w.tune != nil {
		w.tune(id, &conf)
	}

	l, err := consensus.Open(conf)
	if err != nil {
		w.t.Fatal(err)
	}

	w.mu.Lock()
	w.logs[id] = l
	w.mu.Unlock()
	return p.address
}

// find simulates gossip: it returns a node's current address.
func (w *world) find(id string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	for address, p := range w.ports {
		if p.id == id {
			return address
		}
	}
	return ""
}

// join retries until a member admits the node.
func (w *world) join(id, address string) {
	w.t.Helper()
	l := w.log(id)
	m := catalog.Member{ID: id, Address: address, Role: catalog.RoleAll, HTTP: "https://" + id}
	send := func(ctx context.Context, kind string, body []byte) (response []byte, err error) {
		for _, other := range w.up() {
			if other != id || len(w.lives) == 1 {
				if response, err = w.forward(ctx, id, other, kind, body); err == nil {
					return response, nil
				}
			}
		}
		return nil, err
	}
	var err error
	for range 40 {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		err = l.Join(ctx, m, send)
		cancel()
		if err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	w.t.Fatalf("node %s does not get in: %v", id, err)
}

func (w *world) log(id string) *consensus.Log {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.logs[id]
}

func (w *world) up() (ids []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range 20 {
		if id := fmt.Sprintf("n%d", i); w.logs[id] != nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// kill stops a node abruptly.
func (w *world) kill(id string) {
	w.mu.Lock()
	l := w.logs[id]
	delete(w.logs, id)
	var ports []*port
	for address, p := range w.ports {
		if p.id == id {
			ports = append(ports, p)
			delete(w.ports, address)
		}
	}
	w.mu.Unlock()
	for _, p := range ports {
		_ = p.Close()
	}

	if err := l.Close(); err != nil {
		w.t.Error(err)
	}
}

// stop shuts a node down gracefully.
func (w *world) stop(id string) {
	l := w.log(id)
	if err := l.Close(); err != nil {
		w.t.Error(err)
	}
	w.mu.Lock()
	delete(w.logs, id)
	w.mu.Unlock()
}

// sever cuts the link from one node to another until heal is called.
func (w *world) sever(from, to string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut[[2]string{from, to}] = true
}

func (w *world) heal() {
	w.mu.Lock()
	defer w.mu.Unlock()
	clear(w.cut)
}

// isolate cuts a node off from all others.
func (w *world) isolate(id string) {
	for _, other := range w.up() {
		if other != id {
			w.sever(id, other)
			w.sever(other, id)
		}
	}
}

func (w *world) passes(from, to string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.cut[[2]string{from, to}]
}

// forward simulates a request and its response. Cutting a link loses messages in flight. A lossy world also drops some
// responses and delays some requests.
func (w *world) forward(ctx context.Context, from, to, kind string, body []byte) ([]byte, error) {
	l := w.log(to)
	if l == nil {
		return nil, errs.New(errs.Unavailable, "node-unreachable", "connect to %s: %w",
			to, &net.OpError{Op: "dial", Err: errors.New("refused")})
	}
	if !w.passes(from, to) {
		return nil, w.lost(ctx, to)
	}

	n := int32(0)
	if lossy := w.lossy.Load(); lossy > 0 && kind == "propose" {
		n = w.sent.Add(1) % lossy
	}
	if n == 1 { // it is slow, and the caller gives up on it
		w.late.Go(func() {
			time.Sleep(300 * time.Millisecond)
			_, _ = l.Serve(context.Background(), kind, body)
		})
		return nil, errs.New(errs.Unavailable, "node-unreachable", "node %s broke off", to)
	}

	response, err := l.Serve(ctx, kind, body)
	if n == 2 || !w.passes(to, from) {
		return nil, w.lost(ctx, to)
	}
	if e := errs.As(err); e != nil {
		return nil, errs.New(e.Kind, e.Code, "%s", e.Detail) // wrapped causes are not serialized
	}
	return response, err
}

// lost simulates the delayed error of a broken connection.
func (w *world) lost(ctx context.Context, to string) error {
	select {
	case <-ctx.Done():
		return errs.New(errs.Timeout, "timeout", "node %s did not answer in time", to)
	case <-time.After(50 * time.Millisecond):
		return errs.New(errs.Unavailable, "node-unreachable", "node %s broke off", to)
	}
}

// port is a node's end of the network.
type port struct {
	w           *world
	id, address string
	in          chan net.Conn
	closed      chan struct{}
	once        sync.Once
}

func (p *port) Network() string { return "memory" }
func (p *port) String() string  { return p.address }
func (p *port) Addr() net.Addr  { return p }

func (p *port) Close() error {
	p.once.Do(func() { close(p.closed) })
	return nil
}

func (p *port) Accept() (net.Conn, error) {
	select {
	case c := <-p.in:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *port) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	p.w.mu.Lock()
	to := p.w.ports[address]
	p.w.mu.Unlock()
	if to == nil {
		return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
	}
	if !p.w.passes(p.id, to.id) || !p.w.passes(to.id, p.id) {
		<-ctx.Done()
		return nil, &net.OpError{Op: "dial", Err: ctx.Err()}
	}

	a, b := net.Pipe()
	select {
	case to.in <- &wire{Conn: b, w: p.w, from: to.id, to: p.id}:
		return &wire{Conn: a, w: p.w, from: p.id, to: to.id}, nil
	case <-to.closed:
	case <-ctx.Done():
	}
	return nil, errors.Join(&net.OpError{Op: "dial", Err: errors.New("refused")}, a.Close(), b.Close())
}

// wire is one end of a connection. Writes block while the link is cut, as TCP would keep retransmitting.
type wire struct {
	net.Conn
	w        *world
	from, to string
	deadline atomic.Int64
	closed   atomic.Bool
}

func (c *wire) SetDeadline(t time.Time) error {
	c.note(t)
	return c.Conn.SetDeadline(t)
}

func (c *wire) SetWriteDeadline(t time.Time) error {
	c.note(t)
	return c.Conn.SetWriteDeadline(t)
}

func (c *wire) note(t time.Time) {
	if c.deadline.Store(0); !t.IsZero() {
		c.deadline.Store(t.UnixNano())
	}
}

func (c *wire) Write(b []byte) (int, error) {
	for !c.w.passes(c.from, c.to) {
		if d := c.deadline.Load(); c.closed.Load() || d != 0 && time.Now().UnixNano() > d {
			return 0, os.ErrDeadlineExceeded
		}
		time.Sleep(5 * time.Millisecond)
	}
	return c.Conn.Write(c.w.spoil(b))
}

func (c *wire) Close() error {
	c.closed.Store(true)
	return c.Conn.Close()
}

// until waits for a condition, at most a minute.
func (w *world) until(what string, ok func() bool) {
	w.t.Helper()
	for started := time.Now(); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Since(started) > time.Minute {
			for _, id := range w.up() {
				w.t.Logf("%+v", w.log(id).Status())
			}
			w.t.Fatalf("after a minute: %s", what)
		}
	}
}

// voters waits for the given number of reachable voters.
func (w *world) voters(n int) {
	w.t.Helper()
	w.until(fmt.Sprintf("there are not %d voters", n), func() bool {
		id := w.leader()
		if id == "" {
			return false
		}
		voters := 0
		for _, s := range w.log(id).Servers() {
			if s.Voter && s.Reachable {
				voters++
			}
		}
		return voters == n
	})
}

// leader returns the node that leads, empty for none.
func (w *world) leader() string {
	for _, id := range w.up() {
		if w.log(id).IsLeader() {
			return id
		}
	}
	return ""
}

// agree waits until all nodes reach the same index, then compares their states.
func (w *world) agree() {
	w.t.Helper()
	var first *catalog.Snapshot
	for _, id := range w.up() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		if err := w.log(id).Barrier(ctx); err != nil {
			w.t.Fatalf("barrier on %s: %v", id, err)
		}

		cancel()
		s := w.log(id).Snapshot()
		if first == nil {
			first = s
		}
		if s.Index() != first.Index() || s.Epoch() != first.Epoch() || s.StateHash() != first.StateHash() {
			w.t.Fatalf("node %s is at index %d, epoch %d, the first at %d, %d; their states differ",
				id, s.Index(), s.Epoch(), first.Index(), first.Epoch())
		}
		if d := w.log(id).Status().Diverged; len(d) > 0 {
			w.t.Fatalf("%v were found to differ", d)
		}
	}
}
