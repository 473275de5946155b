package ingest_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// neighbours simulates other nodes and records what they receive.
type neighbours struct {
	others, wanted int
	mu             sync.Mutex
	early, staged  map[schema.ID]int
	secured        int
	err            error // of Send and Stage
}

func newNeighbours(others, wanted int) *neighbours {
	return &neighbours{others: others, wanted: wanted, early: map[schema.ID]int{}, staged: map[schema.ID]int{}}
}

func (n *neighbours) Replication() (peers, factor int) { return n.others, n.wanted }

func (n *neighbours) Send(_ context.Context, c storage.Replica, body io.ReaderAt) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	raw, err := io.ReadAll(io.NewSectionReader(body, 0, c.Bytes+1))
	if err != nil || int64(len(raw)) != c.Bytes {
		return errors.New("another length than told")
	}
	n.early[c.Key()]++
	return n.err
}

func (n *neighbours) Stage(_ context.Context, sealed *storage.Sealed) error {
	for c := range sealed.Replicas() {
		n.staged[c.Key()]++
	}
	return n.err
}

func (n *neighbours) EnsureReplicated(_ context.Context, files []storage.Replica) error {
	n.secured += len(files)
	return n.err
}

func (r *rig) with(change func(*ingest.Config)) {
	r.t.Helper()
	cfg := ingest.Config{Store: r.store, Catalog: r.log, TempDir: r.t.TempDir()}
	change(&cfg)
	var err error
	if r.loader, err = ingest.New(cfg); err != nil {
		r.t.Fatal(err)
	}
}

// Checks the moment of the commit for a declared, a new and an unsorted table.
func TestEveryFileIsOnTwoNodesBeforeTheCommit(t *testing.T) {
	r := newRig(t, 0)
	n := newNeighbours(2, 2)
	r.with(func(c *ingest.Config) { c.Copies = n })
	r.create("declared", []string{"h VARCHAR", "v BIGINT"}, []string{"h"}, []string{"v"})
	commits := 0
	r.log.before = func(c catalog.Command) {
		commit, ok := c.(*catalog.CommitDelivery)
		if !ok {
			return
		}

		commits++
		for i := range commit.Segments {
			if id := commit.Segments[i].ID; n.early[id]+n.staged[id] != 1 {
				t.Errorf("segment %s was sent %d times early and %d times late", id, n.early[id], n.staged[id])
			}
		}

		for _, f := range commit.Delivery.Files {
			c := storage.FileReplica(0, commit.Delivery.ID, storage.FileRef(f))
			if n.staged[c.Key()] != 1 {
				t.Errorf("%s was sent %d times", f.Name, n.staged[c.Key()])
			}
		}
	}
	r.mustLoad("declared", "h,v\nA,1\nB,2\nC,3\n")
	if len(n.early) != 3 {
		t.Errorf("%d segments were sent while the load went on, want 3", len(n.early))
	}

	r.mustLoad("fresh", "h,v\nA,1\n")
	if commits != 2 {
		t.Fatalf("%d commits", commits)
	}
	if again := r.mustLoad("fresh", "h,v\nA,1\n"); !again.Duplicate || n.secured == 0 {
		t.Errorf("a repeated load is told durable without a look: %+v", again)
	}
}

func TestAcks(t *testing.T) {
	down := errs.New(errs.Unavailable, "no-second-node", "nobody is there")
	for name, c := range map[string]struct {
		others, wanted int
		err            error
		mirror         bool
		ack            write.Ack
		code           string // of the error
		sent, mirrored bool
	}{
		"default, alone":                 {wanted: 2},
		"default, one copy":              {others: 2, wanted: 1},
		"default":                        {others: 2, wanted: 2, sent: true},
		"local":                          {others: 2, wanted: 2, ack: write.AckLocal},
		"quorum, alone, no mirror":       {wanted: 2, ack: write.AckQuorum, code: "no-mirror"},
		"quorum, alone":                  {wanted: 2, ack: write.AckQuorum, mirror: true, mirrored: true},
		"quorum, all others down":        {others: 2, wanted: 2, err: down, code: "no-second-node"},
		"quorum, others down, mirror up": {others: 2, wanted: 2, err: down, mirror: true, sent: true, mirrored: true},
		"mirror":                         {others: 2, wanted: 2, ack: write.AckMirror, mirror: true, mirrored: true},
	} {
		t.Run(name, func(t *testing.T) {
			r, n, m := newRig(t, 0), newNeighbours(c.others, c.wanted), &fakeMirror{}
			n.err = c.err
			r.with(func(cfg *ingest.Config) {
				if cfg.Copies = n; c.mirror {
					cfg.Mirror = m
				}
			})
			_, err := r.load("t", "a\n1\n", func(q *ingest.Request) { q.Ack = c.ack })
			if c.code != "" {
				if e := errs.As(err); e == nil || !strings.Contains(err.Error(), "second node") && e.Code != c.code {
					t.Fatalf("%v, want %s", err, c.code)
				}
				if len(r.rows("t")) > 0 {
					t.Fatal("a refused load was committed")
				}
				return
			}

			if err != nil {
				t.Fatal(err)
			}
			if sent := len(n.staged) > 0; sent != c.sent || len(m.staged) > 0 != c.mirrored {
				t.Fatalf("sent to nodes: %v, to the object store: %v", sent, len(m.staged) > 0)
			}
		})
	}
}
