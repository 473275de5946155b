package share_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/node/peer"
	"github.com/assaydb/assay/node/peer/peertest"
	"github.com/assaydb/assay/node/share"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// instant is a catalog of one node.
type instant struct{ *catalog.Machine }

func (i instant) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	return i.Apply(catalog.Encode(c))
}

// alone reports other members but replicates nothing.
type alone struct{}

func (alone) Replication() (int, int)                                   { return 2, 1 }
func (alone) Send(context.Context, storage.Replica, io.ReaderAt) error  { return nil }
func (alone) Stage(context.Context, *storage.Sealed) error              { return nil }
func (alone) EnsureReplicated(context.Context, []storage.Replica) error { return nil }

type node struct {
	network *peer.Network
	log     instant
	store   *storage.Store
	loader  *ingest.Loader
	helped  atomic.Int64
	refuses atomic.Bool
}

// ConvertRun counts successes. A refusal comes after part of the request was read, while the sender is still writing.
func (n *node) ConvertRun(ctx context.Context, request io.ReadCloser, to io.Writer) error {
	if n.refuses.Load() {
		if _, err := io.CopyN(io.Discard, request, 1000); err != nil {
			return err
		}
		return errs.New(errs.DiskFull, "disk-full", "no room is left")
	}
	err := n.loader.ConvertRun(ctx, request, to)
	if err == nil {
		n.helped.Add(1)
	}
	return err
}

func open(t *testing.T, ids ...string) map[string]*node {
	t.Helper()
	networks, nodes := peertest.Listen(t, ids...), map[string]*node{}
	for _, id := range ids {
		n := &node{network: networks[id], log: instant{catalog.New()}}
		var err error
		if n.store, err = storage.Open(storage.Config{Dir: t.TempDir()}); err != nil {
			t.Fatal(err)
		}

		n.loader, err = ingest.New(ingest.Config{
			Store: n.store, Catalog: n.log, Copies: alone{}, TempDir: t.TempDir(), DistributeFrom: 100_000,
			RunBytes: 1 << 20,
			Workers:  share.NewClient(id, n.network, func() []string { return ids }),
		})
		if err != nil {
			t.Fatal(err)
		}

		share.NewServer(n, 0).Register(func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
			n.network.Handle(pattern, h)
		})
		n.network.Ready()
		t.Cleanup(func() {
			if err := n.store.Close(context.Background()); err != nil {
				t.Error(err)
			}
		})
		nodes[id] = n
	}
	return nodes
}

// load creates a table from a file and returns the receipt's columns.
func (n *node) load(t *testing.T, l *ingest.Loader, table, text string) []receipt.Column {
	t.Helper()
	def := schema.Table{
		Name: table, Codec: schema.CodecZstd, NextColumn: 3,
		Columns: []schema.Column{
			{ID: 1, Name: "a", Type: schema.TypeInt64}, {ID: 2, Name: "b", Type: schema.TypeVarchar},
		},
	}
	if _, err := n.log.Propose(t.Context(), &catalog.PutTable{Table: def, At: 1}); err != nil {
		t.Fatal(err)
	}

	r, err := l.Load(t.Context(), &ingest.Request{Table: table, Body: strings.NewReader(text)})
	if err != nil {
		t.Fatal(err)
	}
	return r.Columns
}

// TestOverThePort distributes uploads over real connections, including to a node that refuses mid-request.
func TestOverThePort(t *testing.T) {
	nodes := open(t, "n1", "n2", "n3")
	var b strings.Builder
	b.WriteString("a,b\n")
	for i := range 300_000 {
		fmt.Fprintf(&b, "%d,text of row %d\n", i%1000, i)
	}

	n := nodes["n1"]
	single, err := ingest.New(ingest.Config{Store: n.store, Catalog: n.log, TempDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}

	want := n.load(t, single, "single", b.String())
	for _, refuses := range []bool{false, true} {
		before := nodes["n3"].helped.Load()
		nodes["n2"].refuses.Store(refuses)
		if got := n.load(t, n.loader, fmt.Sprint("shared_", refuses), b.String()); !reflect.DeepEqual(got, want) {
			t.Errorf("refuses %v: the columns are %+v, alone they were %+v", refuses, got, want)
		}
		if nodes["n3"].helped.Load() == before || nodes["n2"].helped.Load() == 0 {
			t.Errorf("refuses %v: the others were given nothing", refuses)
		}
	}
}
