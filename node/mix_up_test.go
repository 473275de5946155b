package node_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
)

const asMixUp = "SET STATEMENT assay_mix_up = 1 FOR "

// expireHistory purges every delivery that has been replaced.
func (s site) expireHistory() {
	s.Helper()
	_, err := s.node.Catalog().Propose(s.ctx, &catalog.SetRetention{})
	s.must(err)
	_, err = s.node.Catalog().Propose(s.ctx, &catalog.PurgeExpired{Now: time.Now().UnixMicro()})
	s.must(err)
}

// expectListedWith lists a patient of H1 alone, and checks which numbers are then on the list.
func (s site) expectListedWith(patient, want string) {
	s.Helper()
	s.sql("INSERT INTO opt_outs VALUES ('H1', '" + patient + "')")
	s.expect("SELECT patient FROM opt_outs", want, "")
	s.sql("DELETE FROM opt_outs WHERE TRUE")
}

func (s site) expectMixUps(want int) {
	s.Helper()
	if got := protection.MixUps(s.node.Catalog().Snapshot(), s.table("labs").ID); len(got) != want {
		s.Errorf("the mix-ups are %v, want %d", got, want)
	}
}

func TestDeclaredMixUpMergesNobody(t *testing.T) {
	forEachKey(t, func(s site, key string) {
		past := s.asOfNow()
		s.sql(asMixUp+"UPDATE labs SET patient = 'P7' WHERE patient = 'P1'",
			"UPDATE labs SET patient = 'P8' WHERE patient = 'P3'",
			"UPDATE labs SET value = 9 WHERE value = 2")
		expectApart := func() {
			s.Helper()
			s.expectListedWith("P1", "P1")
			s.expectListedWith("P7", "P7")
		}
		expectApart()
		s.expectListedWith("P3", "P3 | P8")

		// The result was P7's all along, so the opt-out still hides it in the history.
		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P7')")
		s.as("ana").expectValues(past, "2 3 4 5")
		s.sql("DELETE FROM opt_outs WHERE TRUE")

		s.expireHistory()
		expectApart()
		if key != "none" {
			s.expectListedWith("P8", "P3 | P8")
		}
	})
}

func TestMixUpEndsAChainOfNumbers(t *testing.T) {
	forEachKey(t, func(s site, _ string) {
		s.sql("UPDATE labs SET patient = 'P8' WHERE patient = 'P1'",
			asMixUp+"UPDATE labs SET patient = 'P9' WHERE patient = 'P8'")
		s.expectListedWith("P1", "P1 | P8")
		s.expectListedWith("P9", "P9")
	})
}

// A declaration that was left on by mistake must not show a patient whose whole number changes.
func TestMixUpLiftsNoOptOutOfAWholeNumber(t *testing.T) {
	s := openQuietSite(t, nil).withWishes("")
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')", asMixUp+"UPDATE labs SET patient = 'P9' WHERE patient = 'P1'")
	s.as("ana").expectValues("labs", "2 3 4 5")
}

func TestMixUpOfAFileIsRemembered(t *testing.T) {
	s := openQuietSite(t, nil).withWishes(wishKeys["key"])
	declared := txn.Choices{MixUp: true, ApproveReused: true}
	held := s.deliver("labs", "H1", "2025-02", wishColumns+"R1,P7,1\n")
	_, err := s.node.Loader().Approve(s.as("sam").ctx, held.DeliveryID, "sam", declared)
	s.must(err)

	wrong := s.deliver("labs", "H1", "2025-03", wishColumns+"R4,P8,4\n")
	s.must(s.approveHeld(wrong))
	_, err = s.node.Loader().Revert(s.as("sam").ctx, wrong.DeliveryID, declared)
	s.must(err)

	for range 2 {
		for _, patient := range []string{"P1", "P7", "P3", "P8"} {
			s.expectListedWith(patient, patient)
		}
		s.expireHistory()
	}

	own := s.deliver("labs", "H1", "2025-04", wishColumns+"R9,P9,9\n")
	_, err = s.node.Loader().Revert(s.as("h1").ctx, own.DeliveryID, declared)
	s.must(err)
	s.expectMixUps(2) // a hospital cannot declare one
}

func TestMixUpsDoNotPileUp(t *testing.T) {
	s := openQuietSite(t, nil).withWishes("")
	s.sql(asMixUp + "UPDATE labs SET value = 9 WHERE value = 2")
	s.expectMixUps(0)
	s.sql(asMixUp+"UPDATE labs SET patient = 'P7' WHERE value = 1", asMixUp+"UPDATE labs SET patient = 'P8' WHERE value = 4")
	s.expectMixUps(2)
	s.expireHistory()
	s.sql(asMixUp + "UPDATE labs SET patient = 'P9' WHERE value = 3")
	s.expectMixUps(1)
}
