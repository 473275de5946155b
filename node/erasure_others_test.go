package node_test

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/erasure"
)

func TestErasureRunsNoScheduleAgain(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	s := sim.withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)", "CREATE TABLE done (period TEXT)")
	sim.put(s.as("adam"), "note", schedule.Spec{OnDelivery: "labs", SQL: "INSERT INTO done VALUES (:period)"})
	s.deliver("labs", "H1", "2025-03", labColumns+"P1,K,4\nP2,K,5\n")
	sim.pass(time.Hour)

	s.inBackground(s.node.Erasures().Run)
	s.erase("P1")
	s.deliver("labs", "H1", "2025-04", labColumns+"P2,K,5\n")
	sim.pass(time.Hour)
	s.expect("SELECT period FROM done", "2025-03 | 2025-04", "")
}

func TestApprovalsAndRevertsGoOnDuringAnErasure(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	change := s.sql("DELETE FROM labs WHERE test = 'GLU' AND patient = 'P1'")
	s.putDocument("labs", "checks", `{"rows_change":0.5}`)
	held := s.offer("labs", "H2", "2025-02", labColumns+"P1,K,1\nP5,K,2\nP6,K,3\n")

	running := s.startErasure("P1")
	_, err := s.node.Loader().Approve(s.ctx, held.DeliveryID, "root", txn.Choices{})
	s.must(err)
	s.revertChange(change)

	s.inBackground(s.node.Erasures().Run)
	s.awaitErasure(running)
	s.expect("SELECT patient FROM labs", "P2 | P3 | P5 | P6", "")
}

func TestErasureReportsHeldRowsWithoutASource(t *testing.T) {
	s := openSite(t, nil).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")
	if r := s.offer("labs", "", "", "patient,test\nP1,K\n,K\n"); r.HeldFor == "" {
		t.Fatal("the file is not held")
	}
	s.expectBeyondReach(s.erase("P1@H1"), "rows without a source", "labs (1 row)")
}

func TestLongGoneQueryNodeClearsItself(t *testing.T) {
	dir, data := t.TempDir(), t.TempDir()
	authority, _, err := certs.NewAuthority(dir)
	site{TB: t}.must(err)
	site{TB: t}.must(authority.Add([]certs.Node{{ID: "n1"}, {ID: "q1"}}))
	gossip := unusedAddress(t)
	s := openSite(t, map[string]string{
		"node-id": "n1", "certs": filepath.Join(dir, "n1"), "peer": unusedAddress(t), "gossip": gossip, "replicas": "1",
	}).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	segment := s.sql("SELECT _segment FROM labs WHERE patient = 'P3'").rows
	isCached := func() (found bool) {
		_ = filepath.WalkDir(data, func(name string, _ fs.DirEntry, _ error) error {
			found = found || strings.Contains(name, segment)
			return nil
		})
		return found
	}

	flags := map[string]string{
		"node-id": "q1", "certs": filepath.Join(dir, "q1"), "peer": unusedAddress(t), "gossip": unusedAddress(t),
		"join": gossip, "role": "query", "data": data, "result-cache": "off",
	}
	t.Run("before it stops", func(t *testing.T) {
		q := openSite(t, flags)
		q.eventually("a cached copy", func() bool { q.sql("SELECT * FROM labs"); return isCached() })
	})

	id := s.startErasure("P3")
	isReported := func(state erasure.PlaceState) bool {
		return slices.ContainsFunc(s.awaitErasure(id).Places, func(p erasure.Place) bool {
			return p.Name == "node q1" && p.State == state
		})
	}
	s.eventually("the report to end without the node", func() bool {
		s.node.SetLastSeen("q1", time.Now().Add(-time.Hour))
		return isReported(erasure.BeyondReach) && s.awaitErasure(id).State == erasure.Done
	})

	openSite(t, flags)
	s.eventually("the node to report", func() bool { return isReported(erasure.PlaceDone) })
	if isCached() {
		t.Error("the node still has the segment")
	}
}
