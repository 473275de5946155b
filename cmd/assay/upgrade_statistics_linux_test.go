package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/assaydb/assay/storage/segment"
)

// Release 0.6 takes packed statistics for damaged, so a node writes them only once the level has risen.
func TestUpgradePacksStatistics(t *testing.T) {
	notShort(t)
	f := newFleet(t, 1, site{release: lastRelease().binary(t), flags: []string{"--replicas", "1", "--compact", "off"}})
	m := f.members[0]
	wantPacked := func(want int) {
		t.Helper()
		queryCSV(t, m.url, "INSERT INTO labs SELECT n FROM GENERATE_SERIES(1, 5000) s (n)")
		paths, err := filepath.Glob(filepath.Join(m.data, "segments", "*", "*", "*.stats"))
		noError(t, err)
		packed := 0
		for _, path := range paths {
			data, err := os.ReadFile(path)
			noError(t, err)
			stats, err := segment.DecodeStats(data)
			noError(t, err)
			if stats.Packed && stats.Columns[0].Name == "sample" {
				packed++
			}
		}
		if len(paths) == 0 || packed != want {
			t.Errorf("%d of %d files are packed, want %d", packed, len(paths), want)
		}
	}

	queryCSV(t, m.url, "CREATE TABLE labs (sample INT)")
	f.upgradeAll()
	wantPacked(0)
	f.run("cluster", "upgrade")
	wantPacked(1)
	mentions(t, completeJob(t, m.url, "verify"), `"damaged":[]`)
}
