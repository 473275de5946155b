package repair_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node/peer/peertest"
	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// instant is a catalog that every node sees at once, and a gossip in which everyone lives.
type instant struct{ *catalog.Machine }

func (i instant) WaitIndex(ctx context.Context, index uint64) error {
	for i.Snapshot().Index() < index {
		select {
		case <-time.After(time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func (instant) Alive(string) bool        { return true }
func (instant) Changed() <-chan struct{} { return nil }

// port is a node with a real peer port.
type port struct {
	store  *storage.Store
	repair *repair.Repair
}

// open starts nodes whose downloads are each cut once, after some bytes.
func openPorts(t *testing.T, log instant, cuts *atomic.Int64, ids ...string) map[string]*port {
	t.Helper()
	networks, nodes := peertest.Listen(t, ids...), map[string]*port{}
	for id, network := range networks {
		if _, err := log.Apply(
			catalog.Encode(&catalog.PutMember{Member: catalog.Member{ID: id, Role: catalog.RoleAll}})); err != nil {
			t.Fatal(err)
		}

		n := &port{store: newStore(t)}
		var err error
		if n.repair, err = repair.New(repair.Config{
			Node: id, Store: n.store, Catalog: log, Call: network, Gossip: log,
		}); err != nil {
			t.Fatal(err)
		}

		n.store.SetFetcher(n.repair)
		for pattern, h := range n.repair.Handlers() {
			network.Handle(pattern, cutOnce(h, cuts))
		}

		network.Ready()
		ctx, stop := context.WithCancel(context.Background())
		var work sync.WaitGroup
		work.Go(func() { n.repair.Run(ctx) })
		t.Cleanup(func() {
			stop()
			work.Wait()
		})
		nodes[id] = n
	}
	return nodes
}

func newStore(t *testing.T) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return s
}

// cutOnce breaks off the first answer to each request for a file from its beginning.
func cutOnce(h repair.Handler, cuts *atomic.Int64) repair.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/file/") && r.Header.Get("Range") == "" {
			cuts.Add(1)
			w = &short{ResponseWriter: w, left: 300_000}
		}
		return h(w, r)
	}
}

type short struct {
	http.ResponseWriter
	left int
}

func (s *short) Write(p []byte) (int, error) {
	if s.left -= len(p); s.left < 0 {
		panic(http.ErrAbortHandler)
	}
	return s.ResponseWriter.Write(p)
}

func body(n int) ([]byte, schema.Digest) {
	raw := make([]byte, n)
	for i := range raw {
		raw[i] = byte(rand.Uint32())
	}
	return raw, sha256.Sum256(raw)
}

// TestOverThePort sends, refuses, fetches and fills over real connections, of which every download is cut once.
func TestOverThePort(t *testing.T) {
	log := instant{catalog.New()}
	var cuts atomic.Int64
	nodes := openPorts(t, log, &cuts, "n1", "n2", "n3")
	def := schema.Table{
		Name: "t", Codec: schema.CodecZstd, Columns: []schema.Column{{ID: 1, Name: "a", Type: schema.TypeVarchar}},
		NextColumn: 2,
	}
	res, err := log.Apply(catalog.Encode(&catalog.PutTable{Table: def, At: 1}))
	if err != nil {
		t.Fatal(err)
	}

	raw, sum := body(1_000_000)
	now := time.Now().UnixMicro()
	d := catalog.Delivery{ID: schema.NewID(), Table: res.Table.ID, Append: true, Accepted: 1, LoadedAt: now}
	seg := schema.Segment{
		ID: schema.NewID(), Table: d.Table, Delivery: d.ID, Rows: 1, Bytes: int64(len(raw)), SHA256: sum,
	}
	for place := placement.New(log.Snapshot().Members(), 2); !place.Holds("n1", seg.ID); {
		seg.ID = schema.NewID() // so that one node is left that has to fetch it
	}

	c := storage.SegmentReplica(&seg)
	if err := nodes["n1"].store.Receive(t.Context(), c, bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}

	wait := func(what string, holds func() bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("%s: not within a minute; n1 %+v", what, nodes["n1"].repair.Status())
			}
		}
	}
	wait("three members", func() bool { others, _ := nodes["n1"].repair.Replication(); return others == 2 })
	bad := bytes.Clone(raw)
	bad[5] ^= 1
	if err := nodes["n1"].repair.Send(t.Context(), c, bytes.NewReader(bad)); !errs.Is(err, errs.Unavailable) ||
		!strings.Contains(err.Error(), "SHA-256") {
		t.Fatalf("wrong bytes: %v", err)
	}

	if err := nodes["n1"].repair.Send(t.Context(), c, bytes.NewReader(raw)); err != nil {
		t.Fatal(err)
	}
	if !nodes["n2"].store.HasReplica(c) && !nodes["n3"].store.HasReplica(c) {
		t.Fatal("it was sent and is nowhere")
	}
	if _, err := log.Apply(catalog.Encode(&catalog.CommitDelivery{
		Delivery: d, Segments: []schema.Segment{seg}, Expect: 1, StartedAt: now,
	})); err != nil {
		t.Fatal(err)
	}

	if _, err := log.Apply(catalog.Encode(&catalog.SetReplicas{N: 3})); err != nil {
		t.Fatal(err)
	}

	wait("three copies", func() bool {
		return nodes["n1"].store.HasReplica(c) && nodes["n2"].store.HasReplica(c) && nodes["n3"].store.HasReplica(c)
	})
	if cuts.Load() == 0 {
		t.Error("no download was cut")
	}
}

// Propose commits at once.
func (i instant) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	return i.Apply(catalog.Encode(c))
}

// TestLoadOnOneNodeReadOnAnother loads with the real loader. At its commit every file is on two nodes, and a third
// reads what it does not have.
func TestLoadOnOneNodeReadOnAnother(t *testing.T) {
	log := instant{catalog.New()}
	nodes := openPorts(t, log, new(atomic.Int64), "n1", "n2", "n3")
	loader, err := ingest.New(ingest.Config{
		Store: nodes["n1"].store, Catalog: log, Copies: nodes["n1"].repair, TempDir: t.TempDir(),
	})
	if err != nil {
		t.Fatal(err)
	}

	for others := 0; others < 2; others, _ = nodes["n1"].repair.Replication() {
		time.Sleep(time.Millisecond)
	}

	r, err := loader.Load(t.Context(), &ingest.Request{
		Table: "t", Source: "H1", Period: "2025-01", Body: strings.NewReader("a,b\n1,x\n2,y\n3,z\n"),
	})
	if err != nil {
		t.Fatal(err)
	}

	for seg := range log.Snapshot().SegmentsOf(r.DeliveryID) {
		on := 0
		for _, n := range nodes {
			if n.store.HasReplica(storage.SegmentReplica(seg)) {
				on++
			}
		}

		if on < 2 {
			t.Errorf("segment %s is on %d nodes", seg.ID, on)
		}

		for id, n := range nodes {
			f, release, err := n.store.OpenSegment(t.Context(), seg)
			if err != nil {
				t.Fatalf("%s: %v", id, err)
			}
			if _, rows, err := f.HashColumns(t.Context(), 1); err != nil || rows != 3 {
				t.Errorf("%s reads %d rows, %v", id, rows, err)
			}
			release()
		}
	}
}
