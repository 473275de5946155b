package main

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/ingest/supersede"
)

// needsApproval makes a request that is refused without approve_reused.
func (n *keyedNode) needsApproval(request string) {
	n.t.Helper()
	before := n.rows()
	n.says(request, "reused-keys.*approve_reused=1")
	n.has(before)
	n.must(request + "?approve_reused=1")
}

func TestKeyIsReusedByARevertOrApproval(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-02", "A,P2,,2,F")
	replacement := n.load("2025-02", "B,P2,,2,F")
	n.load("2025-01", "A,P1,,1,F C,P1,,1,F")
	n.needsApproval(fmt.Sprintf("POST /v1/deliveries/%s/revert", replacement.DeliveryID))
	n.has("A=2 C=1")

	undo := n.change("DELETE FROM labs WHERE id = 'C'")
	n.load("2025-03", "C,P3,,3,F")
	n.needsApproval(undo)
	n.must(n.change("DELETE FROM labs"))

	held := n.load("2025-04", "A,P4,,4,F D,P4,,4,F")
	n.load("2025-03&mode=append", "D,P3,,3,F")
	n.needsApproval(fmt.Sprintf("POST /v1/deliveries/%s/approve", held.DeliveryID))
	n.has("A=4 C=3 D=4")

	n.sql("TRUNCATE TABLE labs")
	may := n.load("2025-05", "A,P5,,5,F")
	n.says("POST /v1/sql UNDO TRUNCATE TABLE labs", "reused-keys")
	n.act("revert", may)
	n.sql("UNDO TRUNCATE TABLE labs")
	n.has("A=4 C=3 D=4")
}

func TestKeyIsReusedInItsPeriodOrPastNobody(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	reused := supersede.Counts{Amended: 1, Reused: 1}
	n.load("2025-01", "A,P1,,1,F")
	held := n.counts("2025-01", "A,P2,,2,F", reused)
	n.has("A=1")
	n.act("approve", held)
	n.has("A=2")
	n.act("revert", held)

	n.load("2025-02", "A,,,2,F")
	n.load("2025-03", "A,,,3,F")
	n.act("reject", n.counts("2025-04", "A,P2,,4,F", reused))
	n.counts("2025-04", "A,P1,,4,F", supersede.Counts{Amended: 1})
}

func TestKeyOfAnErasedPatientRestoresNobody(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P1,,1,F B,P1,,1,F C,P1,,1,F D,P1,,1,F E,P1,,1,F")
	n.act("approve", n.load("2025-02", "A,P2,,2,F B,P2,,2,F C,P2,,2,F D,P2,,2,F"))
	third := n.load("2025-04", "D,P3,,4,F")
	n.act("approve", third)
	eraseAndSettle(t, n.url, "P2")

	march := n.load("2025-03", "A,P1,,3,F B,P1,,1,F E,P1,,3,F")
	n.has("D=4 E=3") // the erased results stay out under their earlier number, whatever their cells
	n.act("revert", march)
	n.has("D=4 E=1")
	for _, rows := range []string{"A,P1,,1,F C,P1,,5,F D,P1,,1,F E,P1,,5,F", "D,P1,,1,F E,P1,,5,F"} {
		january := n.load("2025-01", rows)
		n.has("D=4 E=5")
		n.act("revert", january)
		n.has("D=4 E=1")
	}
	n.needsApproval(fmt.Sprintf("POST /v1/deliveries/%s/revert", third.DeliveryID))
}

func TestKeyGivesAClerkNoMoreRights(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-02", "A,P2,,2,F")
	replacement := n.load("2025-02", "B,P2,,2,F")
	n.load("2025-01", "A,P1,,1,F")
	n.sql("INSERT INTO labs (id, patient) VALUES ('I', 'P1'), ('J', 'P9'), ('K', NULL)")

	n.becomeClerk()
	n.says(fmt.Sprintf("POST /v1/deliveries/%s/revert?approve_reused=1", replacement.DeliveryID), "reused-keys")
	n.says(keyedLoad("2025-03", "I,P1,,3,F J,,,3,F K,P1,,3,F"), `"new":3,.*"also_inserted":1[,}]`)
}

func TestKeyOfAResultThatWasGivenToAnErasedPatient(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	const rows = "A,P1,2025-01-05,1,F B,P2,2025-01-05,1,F C,P1,2025-01-05,1,F D,P1,2025-01-05,1,F "
	january := n.load("2025-01&exports=cumulative", rows)
	n.sql("UPDATE labs SET patient = 'P2' WHERE id = 'A'")
	eraseAndSettle(t, n.url, "P2")

	r := n.load("2025-02", rows+"E,P1,2025-02-05,2,F")
	if r.Excluded != 1 || len(r.Warnings) > 0 {
		t.Errorf("%d excluded; a warning would hold every export from now on: %q", r.Excluded, r.Warnings)
	}
	n.has("C=1 D=1 E=2")
	n.needsApproval(fmt.Sprintf("POST /v1/deliveries/%s/revert", january.DeliveryID))
}
