package main

import (
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/testtier"
)

// remains is what is left of a release's cluster.
type remains string

const (
	itsDirectory remains = "directory"
	itsMirror    remains = "mirror"
	itsBackup    remains = "backup"
)

// recovered is a data directory made of a release's remains, on which this version has not served yet.
type recovered struct {
	release
	from      remains
	data      string
	answers   []exchange
	published []string // the tables that other engines could read
}

// forAllRemains runs a test on the data directory, the mirror and the backup of every recording.
func forAllRemains(t *testing.T, test func(*testing.T, recovered)) {
	for _, r := range recordings() {
		for _, from := range []remains{itsDirectory, itsMirror, itsBackup} {
			t.Run(fmt.Sprint(r, "/", from), func(t *testing.T) {
				t.Parallel()
				test(t, r.recover(t, from))
			})
		}
	}
}

func (r release) recover(t *testing.T, from remains) recovered {
	data, answers := r.unpack(t)
	d := recovered{r, from, data, answers, publishedTables(t, data)}
	if from == itsDirectory {
		return d
	}

	d.data = filepath.Join(t.TempDir(), "restored")
	restore := exec.Command(binary(t), "restore", "--from", "file://"+data+"/mirror", "--data", d.data)
	if from == itsBackup {
		restore.Args = append(restore.Args, "--backup", "latest")
	}
	if out, err := restore.CombinedOutput(); err != nil {
		t.Fatalf("restore: %v: %s", err, out)
	}
	if r.hasInbox() { // a restored inbox tries its failed files again, and a local one was only on its node
		d.answers = slices.DeleteFunc(answers, func(e exchange) bool { return e.Request == askSampleObjects })
	}
	return d
}

// publishedTables lists the Iceberg tables in the mirror of a data directory.
func publishedTables(t *testing.T, data string) []string {
	paths, err := filepath.Glob(filepath.Join(data, "mirror", "iceberg", "*", "metadata", "*.metadata.json"))
	noError(t, err)
	names := map[string]bool{}
	for _, path := range paths {
		names[filepath.Base(filepath.Dir(filepath.Dir(path)))] = true
	}
	return slices.Sorted(maps.Keys(names))
}

// serveWhole starts this version, and checks that everybody sees what the release has shown them, and no more.
func (d recovered) serveWhole(t *testing.T) *sampleNode {
	n := d.serve(t, binary(t), d.data)
	n.wantLevel(catalog.MinLevel)
	if d.release == unraisedRelease() {
		n.wantErasureFinished()
	}
	n.wantAnswers(d.answers)
	mentions(t, n.runJob("/v1/verify"), `"damaged":[]`)
	if n.admin != "" {
		mentions(t, n.must("POST /v1/audit/verify"), `"problems":[]`)
	}

	n.must("PUT /v1/tables/newest/load?source=H1&period=2025-01 n\n1\n")
	n.must(`PUT /v1/tables/newest/publication {"published":true}`)
	pollUntil(t, "the newest table is published", func() bool {
		return slices.Contains(publishedTables(t, d.data), "newest")
	})
	for _, table := range publishedTables(t, d.data) {
		// Release 0.1 showed every table to other engines, though not through Iceberg.
		if table != "newest" && !slices.Contains(d.published, table) && d.level > catalog.LevelBase {
			t.Errorf("%s is published, and only %v were", table, d.published)
		}
	}
	return n
}

// TestReleaseData opens what each release has left. It goes on working with a data directory, and raises its level.
func TestReleaseData(t *testing.T) {
	t.Parallel()
	forAllRemains(t, func(t *testing.T, d recovered) {
		n := d.serveWhole(t)
		if d.from != itsDirectory {
			return
		}

		changed := d.work(n, d.data)
		n.wantLevel(catalog.MinLevel)
		n.must("POST /v1/cluster/upgrade")
		n.kill()
		n = d.serve(t, binary(t), d.data)
		n.wantLevel(catalog.MaxLevel)
		n.wantAnswers(changed)
		if d.hasInbox() {
			n.wantInboxMigrated(d.data)
		}
	})
}

// isMigrationStep reports whether a failpoint belongs to the first start on a release's data.
func isMigrationStep(name string) bool { return strings.HasPrefix(name, "upgrade/") }

// passes reports whether the migration comes to a failpoint.
func (d recovered) passes(name string) bool {
	switch step := strings.TrimPrefix(name, "upgrade/"); {
	case step == "copying":
		return d.level < catalog.MinLevel
	case strings.HasPrefix(step, "inbox-"):
		return d.hasLocalInbox() && d.from == itsDirectory
	case strings.HasPrefix(step, "embargo-"), strings.HasPrefix(step, "traits-"):
		return d.release == unraisedRelease()
	}
	return isMigrationStep(name)
}

// Each start goes on from the last kill, and is killed at the next step.
func TestKillAtEveryStepOfAMigration(t *testing.T) {
	t.Parallel()
	testtier.Integration(t, "builds a server with failpoints")
	bin := failing(t)
	forAllRemains(t, func(t *testing.T, d recovered) {
		for _, name := range failpoint.Names {
			if !d.passes(name) {
				continue
			}
			_, err := launchIn(t, []string{"ASSAY_FAILPOINT=" + name}, bin, d.data, timelessFlags()...)
			if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.Exited() {
				t.Fatalf("the server was not killed at %s: %v", name, err)
			}
		}
		d.serveWhole(t)
	})
}
