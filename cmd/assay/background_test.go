package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/backup"
)

func TestStatusNamesBackupsThatNeverSucceeded(t *testing.T) {
	t.Parallel()
	mirror := t.TempDir()
	obstacle := filepath.Join(mirror, strings.Split(backup.SnapshotKey("x"), "/")[0])
	noError(t, os.WriteFile(obstacle, nil, 0o600))
	n := start(t, t.TempDir(), "--mirror", "file://"+mirror, "--backup-every", "1s")

	await := func(path, want string) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
			_, body := get(t, n.url+path)
			if regexp.MustCompile(want).MatchString(body) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("no %s in %s", want, body)
			}
		}
	}
	await("/v1/cluster", `"degraded"[^}]*cannot make or prune the scheduled backups`)
	await("/metrics", `assay_background_failing\{work="backup"\} 1`)

	noError(t, os.Remove(obstacle))
	await("/metrics", `assay_background_failing\{work="backup"\} 0`)
	await("/v1/cluster", `healthy: one node`)
}
