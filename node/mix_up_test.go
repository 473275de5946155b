package node_test

import (
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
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
	held := s.offer("labs", "H1", "2025-02", wishColumns+"R1,P7,1\n")
	_, err := s.node.Loader().Approve(s.as("sam").ctx, held.DeliveryID, "sam", declared)
	s.must(err)

	wrong := s.offer("labs", "H1", "2025-03", wishColumns+"R4,P8,4\n")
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

// P2 passes R3 on and keeps R2. That R2 is then sent again must not make it look like a new row of a merged number.
func TestResentResultMergesNobody(t *testing.T) {
	for name, resend := range map[string]func(s site){
		"the month is replaced": func(s site) {
			s.must(s.send(ingest.Request{Table: "labs", Source: "H1", Period: "2025-01", Mode: ingest.ModeReplace},
				wishColumns+"R1,P1,1\nR2,P2,7\nR3,P9,3\nR4,P3,4\n"))
		},
		"the result is amended": func(s site) { s.deliver("labs", "H1", "2025-02", wishColumns+"R2,P2,7\n") },
	} {
		t.Run(name, func(t *testing.T) {
			for _, expired := range []bool{false, true} {
				forEachKey(t, func(s site, _ string) {
					s.sql("UPDATE labs SET patient = 'P9' WHERE id = 'R3'")
					if resend(s); expired {
						s.expireHistory()
					}
					s.expectListedWith("P2", "P2")
					s.expectListedWith("P9", "P9")
					s.erase("P2@H1")
					s.expectValues("labs", "1 3 4 5")
				})
			}
		})
	}
}

func TestResultThatComesBackMergesNobody(t *testing.T) {
	s := openQuietSite(t, nil).withWishes(wishKeys["key"])
	s.sql("UPDATE labs SET patient = 'P9' WHERE id = 'R3'", "UPDATE labs SET patient = 'P8' WHERE id = 'R2'")
	s.must(s.approveHeld(s.offer("labs", "H1", "2025-02", wishColumns+"R2,P2,7\n")))
	s.expectListedWith("P9", "P9")
}

// A hospital that has not heard of a merge sends the same results under the old number.
func TestMergeOutlastsAFileWithTheOldNumber(t *testing.T) {
	forEachKey(t, func(s site, _ string) {
		s.sql("UPDATE labs SET patient = 'P8' WHERE patient = 'P1'")
		r, err := s.node.Loader().Load(s.ctx, &ingest.Request{
			Table: "labs", Source: "H1", Period: "2025-01", Mode: ingest.ModeReplace,
			Body: strings.NewReader(wishColumns + "R1,P1,8\nR2,P2,2\nR3,P2,3\nR4,P3,4\n"),
		})
		if s.must(err); r.State == receipt.StateHeld {
			s.must(s.approveHeld(r))
		}
		s.expectListedWith("P8", "P1 | P8")
	})
}

// R3 passes through P8, whose rows an erasure then takes out of the history.
func TestOptOutReachesPastAnErasedNumber(t *testing.T) {
	forEachKey(t, func(s site, _ string) {
		past := s.asOfNow()
		s.deliver("labs", "H1", "2025-02", wishColumns+"R6,P8,6\n")
		s.sql("UPDATE labs SET patient = 'P7' WHERE id = 'R3'", "UPDATE labs SET patient = 'P8' WHERE id = 'R3'",
			"UPDATE labs SET patient = 'P9' WHERE id = 'R3'")
		s.erase("P8@H1")
		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P9')")
		s.as("ana").expectValues(past+" WHERE value <> 2", "1 4 5") // the past may hide all of P2
		s.as("ana").expectValues("labs", "1 2 4 5")

		s.erase("P9@H1")
		s.expectValues(past, "1 2 4 5")
	})
}
