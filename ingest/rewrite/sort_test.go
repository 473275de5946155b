package rewrite_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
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
	for disk, want := range map[diskWithSpare]string{size: "disk-full", 2 * size: ""} {
		rw := rewrite.New(rewrite.Config{Writer: writer, Pieces: pieces.New(pieces.Config{}), Disk: disk})
		if got := ingesttest.Code(rw.CheckSort(&sorted)); got != want {
			t.Errorf("with %d bytes free for %d: %q, want %q", disk, size, got, want)
		}
	}
}
