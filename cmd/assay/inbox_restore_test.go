package main

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// inboxSite is a node with the sample inbox. Hospital Hk sends the value 10^k, so a sum shows what is loaded how often.
type inboxSite struct {
	*sampleNode
	bin, data, mirror string
}

func newInboxSite(t *testing.T) *inboxSite {
	s := &inboxSite{
		sampleNode: &sampleNode{t: t}, bin: binary(t), data: filepath.Join(t.TempDir(), "data"), mirror: t.TempDir(),
	}
	s.sampleNode = s.serve(s.data)
	noError(t, os.Mkdir(sampleInboxDir(s.data), 0o755))
	s.must(putSampleInbox(s.data))
	return s
}

func (s *inboxSite) serve(data string, flags ...string) *sampleNode {
	usual := []string{"--mirror", "file://" + s.mirror, "--inbox-roots", os.TempDir(), "--compact", "off"}
	return &sampleNode{t: s.t, process: serve(s.t, s.bin, data, append(usual, flags...)...)}
}

func hospitalKey(k int) string { return fmt.Sprintf("H%d/2025-01.csv", k) }

func (s *inboxSite) drop(hospitals ...int) {
	for _, k := range hospitals {
		dropSample(s.t, s.data, hospitalKey(k), "n\n1"+strings.Repeat("0", k)+"\n")
	}
}

func (s *inboxSite) revert(k int) {
	s.must("POST /v1/deliveries/" + s.sampleObject(hospitalKey(k)).Delivery.String() + "/revert")
}

func (s *inboxSite) want(status string, sum int) {
	s.t.Helper()
	s.await("GET /v1/inboxes/drop", status)
	s.await(askCSV+"SELECT SUM(n) FROM dropped_off", fmt.Sprintf("\n%d\n", sum))
}

func (s *inboxSite) shutDown() {
	drained(s.t, s.url)
	s.stop()
}

func (s *inboxSite) restore(flags ...string) (data, report string) {
	data = filepath.Join(s.t.TempDir(), "restored")
	args := append([]string{"restore", "--from", "file://" + s.mirror, "--data", data}, flags...)
	out, err := exec.Command(s.bin, args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("restore: %v: %s", err, out)
	}
	return data, string(out)
}

func (s *inboxSite) mirroredSegments() map[string]bool {
	drained(s.t, s.url)
	paths := map[string]bool{}
	noError(s.t, filepath.WalkDir(s.mirror, func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Ext(path) == ".parquet" {
			paths[path] = true
		}
		return nil
	}))
	return paths
}

func TestInboxGoesOnAfterARestore(t *testing.T) {
	t.Parallel()
	s := newInboxSite(t)
	s.drop(0, 1, 2)
	s.want(`"loaded":3`, 111)
	s.revert(1)
	s.revert(2)
	kept := s.mirroredSegments()
	s.drop(3)
	s.want(`"loaded":4`, 1001)
	all := s.mirroredSegments()
	s.shutDown()
	for path := range all {
		if !kept[path] {
			noError(t, os.Remove(path))
		}
	}

	s.drop(4)
	for _, copied := range []int{0, 2} {
		noError(t, os.Chtimes(filepath.Join(sampleInboxDir(s.data), hospitalKey(copied)), time.Time{}, time.Now()))
	}
	data, report := s.restore()
	mentions(t, report, "1 file: "+hospitalKey(3))
	s.sampleNode = s.serve(data, "--node-id", "other")
	s.want(`"loaded":4,"retry":0,"dead":0,"waiting":0,"withdrawn":1`, 11001)
	s.must("POST /v1/inboxes/drop/retry?key=" + hospitalKey(2))
	s.want(`"loaded":5`, 11101)
}

func TestInboxWaitsAfterABackup(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"kept", "deleted", "old-access", "table-dropped"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			s := newInboxSite(t)
			s.drop(0)
			s.want(`"loaded":1`, 1)
			s.runJob("/v1/backups")
			s.drop(1, 2, 3, 4)
			s.want(`"loaded":5`, 11111)
			s.revert(2)
			s.must(askCSV + "DELETE FROM dropped_off WHERE _source = 'H3'")
			s.must("PUT /v1/tables/dropped_off/load?source=H4&period=2025-01&mode=replace n\n7\n")

			flags, waiting := []string{"--backup", "latest"}, `"waiting":2`
			switch how {
			case "deleted":
				s.must("DELETE /v1/inboxes/drop")
				waiting = `"state":"paused","last_scan"`
			case "old-access":
				flags = append(flags, "--old-access")
			case "table-dropped":
				s.must(askCSV + "DROP TABLE dropped_off")
			}
			s.shutDown()
			s.drop(5)

			data, report := s.restore(flags...)
			mentions(t, report, "assay inbox resume drop")
			s.sampleNode = s.serve(data)
			s.must(putSampleInbox(s.data)) // is no resume
			s.want(waiting, 1)
			mentions(t, s.must("GET /v1/inboxes/drop/waiting"), hospitalKey(1))
			if how != "deleted" {
				mentions(t, s.must("GET /v1/cluster"), "assay inbox resume")
			}

			s.must("POST /v1/inboxes/drop/resume")
			s.want(`"loaded":3,"retry":0,"dead":0,"waiting":0,"withdrawn":3`, 100011)
			s.must("POST /v1/inboxes/drop/retry?withdrawn=1")
			s.want(`"loaded":6`, 111111)
		})
	}
}

func TestInboxKeepsAHeldFileThroughARestore(t *testing.T) {
	t.Parallel()
	s := newInboxSite(t)
	s.drop(0)
	s.want(`"loaded":1`, 1)
	s.must(`PUT /v1/tables/dropped_off/checks {"rows_change":0.1}`)
	dropSample(t, s.data, "H0/2025-02.csv", "n\n"+strings.Repeat("1\n", 500))
	s.want(`"loaded":2`, 1)
	s.shutDown()

	data, _ := s.restore()
	s.sampleNode = s.serve(data)
	s.want(`"loaded":2`, 1)
	s.must("POST /v1/deliveries/" + s.sampleObject("H0/2025-02.csv").Delivery.String() + "/approve")
	s.want(`"loaded":2`, 501)
}

func TestInboxOfADrillOrAReplacedClusterIsHeld(t *testing.T) {
	t.Parallel()
	s := newInboxSite(t)
	s.drop(0)
	s.want(`"loaded":1`, 1)
	drained(t, s.url)

	data, _ := s.restore()
	successor, _ := s.restore()
	drill := s.serve(data, "--mirror", "none")
	drill.must("POST /v1/inboxes/drop/resume")
	s.drop(1, 2)
	s.want(`"loaded":3`, 111)
	mentions(t, drill.must("GET /v1/inboxes/drop"), `"state":"held","error"`) // without a last scan
	drill.stop()

	// The successor catches up on what has happened since its restore.
	s.revert(1)
	s.shutDown()
	s.sampleNode = s.serve(successor)
	s.want(`"loaded":2,"retry":0,"dead":0,"waiting":0,"withdrawn":1`, 101)
	s.serve(s.data).await("GET /v1/inboxes/drop", "cluster-replaced")
}

func TestInboxWaitsForItsRenamedTable(t *testing.T) {
	t.Parallel()
	s := newInboxSite(t)
	s.drop(0)
	s.want(`"loaded":1`, 1)
	s.must(askCSV + "ALTER TABLE dropped_off SET SUBJECT (n)")
	s.must(askCSV + "RENAME TABLE dropped_off TO elsewhere")
	s.await("GET /v1/inboxes/drop", "was renamed")
	s.drop(1)
	s.must(askCSV + "RENAME TABLE elsewhere TO dropped_off")
	s.want(`"loaded":2`, 11)
}
