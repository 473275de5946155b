package repair_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storagetest"
)

// world is a cluster in one process, on disks in memory and a network that can fail. It is meant for a synctest bubble,
// where its time passes at once.
type world struct {
	t     *testing.T
	mu    sync.Mutex
	rnd   *rand.Rand
	log   *catalog.Machine
	table *schema.Table
	nodes map[string]*node
	moved chan struct{} // closed when someone comes or goes
	files []file        // all that the catalog wants
	wiped []wipe        // lately
	rough bool          // the network fails now and then
	lag   int           // how much later than the leader a node may apply a command, in milliseconds
	trip  int           // how long a call may be under way, in milliseconds

	calls  atomic.Int64
	config func(*repair.Config)
}

type file struct {
	storage.Replica
	body []byte
}

type wipe struct {
	at   time.Time
	disk *storagetest.Disk
}

func newWorld(t *testing.T, seed uint64, nodes int) *world {
	w := &world{
		t: t, rnd: rand.New(rand.NewPCG(seed, 1)), log: catalog.New(), nodes: map[string]*node{},
		moved: make(chan struct{}), lag: 300, trip: 10,
	}
	def := *storagetest.Table()
	def.ID, def.Version, def.PartitionBy = 0, 0, nil
	w.table = w.apply(&catalog.PutTable{Table: def, At: time.Now().UnixMicro()}).Table
	for i := range nodes {
		w.join(fmt.Sprintf("n%d", i+1))
	}
	time.Sleep(time.Second) // until they know each other
	return w
}

// apply is a command that the leader has committed. Each node sees it a little later.
func (w *world) apply(c catalog.Command) catalog.Result {
	w.t.Helper()
	res, err := w.log.Apply(catalog.Encode(c))
	if err != nil {
		w.t.Fatalf("%T: %v", c, err)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.nodes {
		select {
		case n.late <- struct{}{}:
		default:
		}
	}
	return res
}

// do changes what other goroutines read.
func (w *world) do(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) chance(percent int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rough && w.rnd.IntN(100) < percent
}

// delay is a random time of at most so many milliseconds.
func (w *world) delay(limit *int) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Duration(1+w.rnd.IntN(*limit)) * time.Millisecond
}

func (w *world) random(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rnd.IntN(n)
}

// node is a member: its disk outlives it.
type node struct {
	*world
	id     string
	disk   *storagetest.Disk
	store  *storage.Store
	repair *repair.Repair
	mux    *http.ServeMux
	late   chan struct{}
	stop   func()
	gone   bool // not a member any more
	paused bool // takes calls and never answers

	seen    sync.Mutex
	view    *catalog.Snapshot
	applied chan struct{}
}

// join adds a member with an empty disk and starts it.
func (w *world) join(id string) *node {
	n := &node{
		world: w, id: id, disk: storagetest.NewDisk("/data"), late: make(chan struct{}, 1),
		applied: make(chan struct{}), view: w.log.Snapshot(),
	}
	w.mu.Lock()
	w.nodes[id] = n
	w.mu.Unlock()
	w.setState(id, "")
	n.start()
	return n
}

// setState changes a member. One whose id begins with q only runs queries.
func (w *world) setState(id, state string) {
	m := catalog.Member{ID: id, Role: catalog.RoleAll, State: state}
	if id[0] == 'q' {
		m.Role = catalog.RoleQuery
	}
	w.apply(&catalog.PutMember{Member: m})
}

// start opens the store on what the disk has and runs its repair.
func (n *node) start() {
	n.t.Helper()
	var err error
	if n.store, err = storage.Open(storage.Config{Dir: "/data", FS: disk{n.disk, n}}); err != nil {
		n.t.Fatal(err)
	}

	cfg := repair.Config{Node: n.id, Store: n.store, Catalog: n, Call: n, Gossip: n}
	if n.config != nil {
		n.config(&cfg)
	}
	if n.repair, err = repair.New(cfg); err != nil {
		n.t.Fatal(err)
	}

	n.store.SetFetcher(n.repair)
	n.mux = http.NewServeMux()
	for pattern, h := range n.repair.Handlers() {
		n.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { w.(*answer).err = h(w, r) })
	}

	ctx, cancel := context.WithCancel(context.Background())
	var work sync.WaitGroup
	work.Go(func() { n.repair.Run(ctx) })
	work.Go(func() { n.follow(ctx) })
	n.set(func() {
		n.stop = func() {
			cancel()
			work.Wait()
			if err := n.store.Close(context.Background()); err != nil {
				n.t.Error(err)
			}
		}
	})
}

// set changes who is up, and tells everyone.
func (n *node) set(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
	close(n.moved)
	n.moved = make(chan struct{})
}

// halt stops the node; what was not synced may be lost.
func (n *node) halt(crash bool) {
	n.mu.Lock()
	stop := n.stop
	n.mu.Unlock()
	if stop == nil {
		return
	}
	n.set(func() { n.stop = nil })
	stop()
	if crash {
		seed := uint64(n.random(1 << 30))
		n.do(func() { n.disk = n.disk.PowerCut(seed) })
	}
}

// wipe gives the halted node an empty disk.
func (n *node) wipe() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wiped = append(n.wiped, wipe{time.Now(), n.disk})
	n.disk = storagetest.NewDisk("/data")
}

func (w *world) close() {
	for _, n := range w.nodes {
		n.halt(false)
	}
}

// follow applies commands after a while.
func (n *node) follow(ctx context.Context) {
	for {
		time.Sleep(n.delay(&n.lag))
		n.seen.Lock()
		n.view = n.log.Snapshot()
		close(n.applied)
		n.applied = make(chan struct{})
		n.seen.Unlock()
		select {
		case <-n.late:
		case <-ctx.Done():
			return
		}
	}
}

// Snapshot implements repair.Catalog.
func (n *node) Snapshot() *catalog.Snapshot {
	n.seen.Lock()
	defer n.seen.Unlock()
	return n.view
}

// WaitIndex implements repair.Catalog.
func (n *node) WaitIndex(ctx context.Context, index uint64) error {
	for {
		n.seen.Lock()
		there, applied := n.view.Index() >= index, n.applied
		n.seen.Unlock()
		if there {
			return nil
		}
		select {
		case <-applied:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Alive implements repair.Gossip.
func (n *node) Alive(id string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.nodes[id] != nil && n.nodes[id].stop != nil
}

// Changed implements repair.Gossip.
func (n *node) Changed() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.moved
}

// answer is what a handler wrote and returned.
type answer struct {
	*httptest.ResponseRecorder
	err error
}

var errLine = errs.New(errs.Unavailable, "node-unreachable", "the line is dead")

// Call implements repair.Caller: as package peer does it, over a line that loses requests, replies and the ends of
// bodies, and turns bits.
func (n *node) Call(ctx context.Context, to string, req *http.Request) (*http.Response, error) {
	n.calls.Add(1)
	n.mu.Lock()
	other := n.nodes[to]
	up := other != nil && other.stop != nil && n.stop != nil
	paused := up && other.paused
	n.mu.Unlock()
	if paused {
		<-ctx.Done()
		return nil, errs.New(errs.Canceled, "canceled", "%w", ctx.Err())
	}

	time.Sleep(n.delay(&n.trip))
	if !up || n.chance(5) {
		return nil, errLine
	}

	a := &answer{ResponseRecorder: httptest.NewRecorder()}
	done := make(chan struct{})
	go func() {
		defer close(done)
		r := req.Clone(ctx)
		if r.Body == nil {
			r.Body = http.NoBody
		}
		other.mux.ServeHTTP(a, r)
	}()

	select {
	case <-done:
	case <-ctx.Done():
		<-done // handlers end with their context
		return nil, errs.New(errs.Canceled, "canceled", "%w", ctx.Err())
	}

	if n.chance(5) {
		return nil, errLine
	}
	if a.err != nil {
		return nil, a.err
	}

	resp := a.Result()
	if resp.StatusCode/100 != 2 {
		return nil, errs.New(errs.Internal, "status", "status %d", resp.StatusCode)
	}
	if strings.Contains(req.URL.Path, "/file/") && req.Method == http.MethodGet {
		resp.Body = n.spoil(resp.Body)
	}
	return resp, nil
}

// spoil cuts a body short, turns a bit, or lets it pass.
func (n *node) spoil(body io.ReadCloser) io.ReadCloser {
	raw, err := io.ReadAll(body)
	if err != nil || len(raw) == 0 {
		return body
	}

	switch {
	case n.chance(10):
		return io.NopCloser(io.MultiReader(bytes.NewReader(raw[:len(raw)/2]), broken{}))
	case n.chance(5):
		raw[n.random(len(raw))] ^= 4
	case n.chance(5):
		time.Sleep(5 * time.Second)
	}
	return io.NopCloser(bytes.NewReader(raw))
}

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, errLine }

// disk lets no node delete a copy that the others still need.
type disk struct {
	*storagetest.Disk
	n *node
}

// Remove implements vfs.FS.
func (d disk) Remove(name string) error {
	err := d.Disk.Remove(name)
	if c, ok := d.n.fileAt(name); ok && err == nil {
		if left, want := d.n.copies(&c), d.n.log.Snapshot().Replicas(); left < want {
			d.n.t.Errorf("%s dropped %s: %d copies are left of %d", d.n.id, &c, left, want)
		}
	}
	return err
}

func (w *world) fileAt(path string) (storage.Replica, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, f := range w.files {
		if f.Name() == filepath.Base(path) && f.Delivery.String() == filepath.Base(filepath.Dir(path)) {
			return f.Replica, true
		}
	}
	return storage.Replica{}, false
}

// copies counts the members' disks that have a file, with those that were wiped only just: nobody could know.
func (w *world) copies(c *storage.Replica) (n int) {
	path := fmt.Sprintf("/data/segments/%d/%s/%s", c.Table, c.Delivery, c.Name())
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, m := range w.nodes {
		if _, err := m.disk.Stat(path); err == nil && !m.gone {
			n++
		}
	}

	for _, x := range w.wiped {
		if _, err := x.disk.Stat(path); err == nil && time.Since(x.at) < time.Minute {
			n++
		}
	}
	return n
}

// load commits a delivery whose files are on one node, and on others if it sends them.
func (w *world) load(at *node, segments int, send bool) error {
	now := time.Now().UnixMicro()
	c := &catalog.CommitDelivery{
		Expect: 1, StartedAt: now,
		Delivery: catalog.Delivery{ID: schema.NewID(), Table: w.table.ID, Append: true, LoadedAt: now},
	}
	c.Delivery.SHA256[0], c.Delivery.SHA256[1] = byte(len(w.files)), byte(len(w.files)>>8)
	var fresh []file
	for i := range segments {
		f := w.file(c.Delivery.ID)
		f.Segment = schema.NewID()
		fresh = append(fresh, f)
		c.Segments = append(c.Segments, schema.Segment{
			ID: f.Segment, Table: w.table.ID, Delivery: c.Delivery.ID, Rows: 1, Bytes: f.Bytes, SHA256: f.SHA256,
		})
		c.Delivery.Accepted = int64(i + 1)
	}

	side := w.file(c.Delivery.ID)
	side.File = "receipt.json"
	fresh = append(fresh, side)
	c.Delivery.Files = []catalog.File{{Name: side.File, Bytes: side.Bytes, SHA256: side.SHA256}}
	for _, f := range fresh {
		if err := at.store.Receive(context.Background(), f.Replica, bytes.NewReader(f.body)); err != nil {
			return err
		}
		if send {
			if err := at.repair.Send(context.Background(), f.Replica, bytes.NewReader(f.body)); err != nil {
				return err
			}
			if n := w.copies(&f.Replica); n < 2 {
				w.t.Errorf("%s was sent and is on %d nodes", &f.Replica, n)
			}
		}
	}

	w.mu.Lock()
	w.files = append(w.files, fresh...)
	w.mu.Unlock()
	w.apply(c)
	return nil
}

func (w *world) file(delivery schema.ID) file {
	body := make([]byte, 1+w.random(3000))
	for i := range body {
		body[i] = byte(w.random(256))
	}
	return file{
		storage.Replica{Table: w.table.ID, Delivery: delivery, Bytes: int64(len(body)), SHA256: sha256.Sum256(body)},
		body,
	}
}

// settled says what is not where it belongs; nil when all is.
func (w *world) settled() error {
	view := w.log.Snapshot()
	rule := placement.New(view.Members(), view.Replicas())
	for _, f := range w.files {
		for id, n := range w.nodes {
			if n.gone || n.stop == nil {
				continue
			}
			if should, has := rule.Holds(id, f.PlacementKey()), n.store.HasReplica(f.Replica); should != has {
				return fmt.Errorf("%s on %s: %v, should be %v", &f.Replica, id, has, should)
			}
		}
	}
	return nil
}

var errNever = errors.New("an hour has passed")

// settle waits until everything is where it belongs, and whole, and nothing more moves.
func (w *world) settle() {
	w.t.Helper()
	err := errNever
	for range 1800 {
		if err = w.settled(); err == nil {
			break
		}
		time.Sleep(2 * time.Second)
	}

	if err != nil {
		for id, n := range w.nodes {
			w.t.Logf("%s: %+v", id, n.repair.Status())
		}
		w.t.Fatalf("after an hour: %v", err)
	}

	for _, f := range w.files {
		for id, n := range w.nodes {
			if n.gone || n.stop == nil || !n.store.HasReplica(f.Replica) {
				continue
			}
			body, err := n.store.OpenReplica(f.Replica)
			if err != nil {
				w.t.Fatal(err)
			}
			if raw, err := io.ReadAll(body); err != nil || !bytes.Equal(raw, f.body) {
				w.t.Fatalf("%s on %s has other bytes, %v", &f.Replica, id, err)
			}
			body.Close()
		}
	}
}

// fetched is how many files all nodes have fetched since they started.
func (w *world) fetched() (n int64) {
	for _, m := range w.nodes {
		if m.stop != nil {
			n += m.repair.Status().Fetched.Files
		}
	}
	return n
}
