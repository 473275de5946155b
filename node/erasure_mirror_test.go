package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/raft/erasure"
)

func TestErasureWaitsForWhatACrashLeftInTheMirror(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"mirror": "file://" + dir, "backup-keep": "0"}).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")

	plant := func(key string) string {
		name := filepath.Join(dir, key)
		s.must(os.MkdirAll(filepath.Dir(name), 0o700))
		s.must(os.WriteFile(name, []byte("P77"), 0o600))
		return name
	}
	halfWritten, unfinished := plant(".tmp/segment"), plant(backup.SnapshotKey("20200101T000000Z-1-scheduled"))
	plant("backups/20200101T000000Z-2/backup.json")

	id := s.startErasure("P77@H1")
	awaitFiles := func(state erasure.PlaceState) {
		s.eventually("the state "+string(state), func() bool {
			return slices.ContainsFunc(s.awaitErasure(id).Places, func(p erasure.Place) bool {
				return p.Name == "retired files in the mirror" && p.State == state
			})
		})
	}
	awaitFiles(erasure.PlaceUntil)
	s.must(os.Chtimes(halfWritten, time.Time{}, time.Now().Add(-25*time.Hour)))
	awaitFiles(erasure.PlaceDone)

	s.expectBeyondReach(s.awaitErasure(id), "kept backups", "20200101T000000Z-2")
	for _, name := range []string{halfWritten, unfinished} {
		if _, err := os.Stat(name); !os.IsNotExist(err) {
			t.Errorf("%s is left: %v", name, err)
		}
	}
}
