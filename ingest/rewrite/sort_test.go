package rewrite_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// diskWithSpare stores every segment, and has so many bytes free.
type diskWithSpare int64

func (diskWithSpare) HasReplica(storage.Replica) bool { return true }

func (d diskWithSpare) SpareBytes() (int64, bool) { return int64(d), true }

func TestSortNeedsFreeSpace(t *testing.T) {
	s := ingesttest.New(t)
	s.Send("2025-01", "1,p1,2.0 2,p2,1.0")
	writer := s.Loader.Writer()
	sorted := *s.Table()
	sorted.SortBy = []uint32{sorted.Columns[2].ID}

	size := diskWithSpare(writer.Snapshot().Totals(sorted.ID).Bytes)
	for disk, want := range map[diskWithSpare]string{2 * size: "disk-full", 3 * size: ""} {
		rw := rewrite.New(rewrite.Config{Writer: writer, Pieces: pieces.New(pieces.Config{}), Disk: disk})
		if got := ingesttest.Code(rw.CheckSort(&sorted)); got != want {
			t.Errorf("with %d bytes free for %d: %q, want %q", disk, size, got, want)
		}
	}
}

// member is the catalog of one node of a cluster.
type member struct {
	*catalogtest.Log
	leads bool
}

func (m member) IsLeader() bool { return m.leads }

func TestSortChecksTheFreeSpaceOfEveryNode(t *testing.T) {
	s := ingesttest.New(t)
	s.Send("2025-01", "1,p1,2.0 2,p2,1.0")
	sorted := *s.Table()
	sorted.SortBy = []uint32{sorted.Columns[2].ID}
	ingesttest.Must(s.Log.Propose(t.Context(), &catalog.PutTable{Table: sorted, Expect: sorted.Version, At: 2}))

	runners := map[string]*pieces.Runner{}
	peers := &pieces.Peers{
		Workers: func() []string { return []string{"leader", "full"} },
		Alive:   func(string) bool { return true },
		Holders: func(schema.ID) []string { return []string{"leader"} },
		Call: func(_ context.Context, node string, r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			err := runners[node].Serve(w, r)
			return w.Result(), err
		},
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for node, disk := range map[string]diskWithSpare{"leader": 1 << 30, "full": 1} {
		runner := pieces.New(pieces.Config{
			Node: node, Catalog: member{s.Log, node == "leader"}, Peers: peers, Dir: t.TempDir(),
		})
		rewrite.New(rewrite.Config{Writer: s.Loader.Writer(), Committer: s.Committer(), Pieces: runner, Disk: disk})
		runners[node] = runner
		running.Go(func() { runner.Run(t.Context()) })
	}

	job := ingesttest.Must(runners["leader"].Start(t.Context(), pieces.Spec{Kind: rewrite.SortJob}, sorted.ID))
	for job.Ended.IsZero() {
		time.Sleep(10 * time.Millisecond)
		job, _ = runners["leader"].Get(job.ID)
	}
	if job.Failure == nil || !strings.Contains(job.Failure.Err().Error(), "on node full") {
		t.Errorf("the job ends with %+v", job.Failure)
	}
}
