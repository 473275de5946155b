package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/supersede"
)

// keptDeletions returns the requests that revert the deliveries in the state deletions.
func (n *keyedNode) keptDeletions(want int) (reverts []string) {
	n.t.Helper()
	out := n.must("POST /v1/sql?format=csv SELECT delivery_id FROM assay.deliveries WHERE state = 'deletions'")
	for _, id := range strings.Fields(out)[1:] {
		reverts = append(reverts, "POST /v1/deliveries/"+id+"/revert")
	}
	if len(reverts) != want {
		n.t.Fatalf("%d deliveries keep deletions, want %d", len(reverts), want)
	}
	return reverts
}

func TestKeyedDeletionOutlastsItsFile(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		const rows = "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F "
		january := n.load("2025-01", rows+"C,P1,2025-01-05,1,F D,P739104621,2025-01-05,1,F")
		n.must(n.change("DELETE FROM labs WHERE id = 'B'"))
		n.sql("UPDATE labs SET value = 7 WHERE id = 'A'")
		n.sql("DELETE FROM labs WHERE id <> 'B'")
		n.says(fmt.Sprintf("POST /v1/deliveries/%s/revert", january.DeliveryID), "DELETE of 3 rows also applies")

		n.must("POST /v1/tables/labs/retype?column=value&type=VARCHAR")
		eraseAndSettle(t, n.url, "P739104621")
		if files := filesWith(t, "P739104621", n.data); len(files) > 0 {
			n.t.Fatalf("the patient is in %v", files)
		}
		n.kill()
		n.start()

		n.counts("2024-12", "A,P1,2025-01-05,0,P", supersede.Counts{Outdated: 1})
		n.counts("2025-01", rows+"C,P1,2025-01-05,2,C",
			supersede.Counts{New: 2, Undeleted: 1, Unchanged: 1, StillDeleted: 1})
		n.has("B=1 C=2")
		if out := job(t, n.url, "verify"); !strings.Contains(out, `"damaged":[]`) {
			n.t.Errorf("verify: %s", out)
		}
		n.must(n.keptDeletions(1)[0])
		n.has("A=1 B=1 C=2")
	})
}

func TestKeyedDeletionReturnsToItsFile(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P1,,1,F B,P1,,1,F")
	undo := n.change("DELETE FROM labs WHERE id = 'A'")
	second := n.load("2025-01", "B,P2,,2,F")
	n.keptDeletions(0)
	n.act("approve", second)
	third := n.counts("2025-01", "A,P1,,1,F B,P2,,3,F", supersede.Counts{Amended: 1, Unchanged: 1, StillDeleted: 1})
	n.keptDeletions(1)
	n.has("B=3")

	n.act("revert", third)
	n.act("revert", second)
	n.keptDeletions(0)
	n.has("B=1")
	n.must(undo)
	n.has("A=1 B=1")
}

func TestKeyedResultStaysReinstated(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P1,,1,F B,P1,,1,F")
	n.sql("DELETE FROM labs WHERE id = 'A'")
	n.load("2025-01&force=1&mode=append", "A,P1,,1,F")
	for _, value := range []string{"2", "3"} {
		n.load("2025-01", "A,P1,,1,F B,P1,,"+value+",F")
		n.has("A=1 B=" + value)
	}
	held := n.load("2025-01", "A,P1,,1,F B,P2,,4,F")
	n.act("approve", held)
	n.has("A=1 B=4")
	n.act("revert", held)
	n.has("A=1 B=3")
}

func TestKeyedDeletionInTheWrongPeriod(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	wrong := n.load("2025-03", "A,P1,,1,F B,P1,,1,F")
	n.sql("DELETE FROM labs")
	n.act("revert", wrong)
	n.says(keyedLoad("2025-02", "A,P1,,2,F"), "wrong period, have a steward revert delivery")
	n.load("2025-03", "B,P1,,1,F")
	n.load("2025-04", "B,P3,,4,F")
	n.needsApproval(n.keptDeletions(1)[0])
	n.has("A=2 B=4")
}

func TestKeyedDeletionOutlastsItsKey(t *testing.T) {
	t.Parallel()
	for _, change := range []string{"DROP PRIMARY KEY", "DROP PRIMARY KEY, ADD PRIMARY KEY (id, value)"} {
		t.Run(change, func(t *testing.T) {
			n := newKeyedNode(t, keyedTable)
			n.load("2025-03", "A,P1,,3,F B,P1,,3,F")
			n.sql("DELETE FROM labs WHERE id = 'A'")
			n.load("2025-01", "A,P1,,1,P B,P1,,1,P")
			n.load("2025-02", "A,P1,,,X")
			n.load("2025-04", "A,P1,,4,P A,P1,,3,F")
			n.sql("ALTER TABLE labs " + change)
			n.has("B=1 B=3")
		})
	}
}

func TestKeyedDeletionWhileTheKeyIsDropped(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	january := n.load("2025-01", "A,P1,,1,F B,P1,,1,F")
	undo := n.change("DELETE FROM labs")
	n.sql("ALTER TABLE labs DROP PRIMARY KEY")
	n.says(fmt.Sprintf("POST /v1/deliveries/%s/revert", january.DeliveryID), `"replaced":null`)
	n.says(undo, "deletions, revert delivery")

	n.load("2025-02", "B,P1,,1,F")
	n.says("POST /v1/sql ALTER TABLE labs ADD PRIMARY KEY (id)", "brought back 1 result")
	n.load("2025-01", "A,P1,,1,F")
	n.has("B=1")
}

func TestKeyedDeletionUnderAnotherKey(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		const a = "A,P1,2025-01-05,1,F "
		january := n.load("2025-01", a)
		n.sql("UPDATE labs SET id = 'A2'")
		february := n.load("2025-02", a+"B,P1,2025-02-05,2,F")
		n.sql("DELETE FROM labs WHERE id = 'A2'")
		n.needsApproval(fmt.Sprintf("POST /v1/deliveries/%s/revert", january.DeliveryID))
		n.has("A=1 B=2")

		n.act("revert", february)
		n.counts("2025-01", a, supersede.Counts{New: 1, Overwritten: 1})
	})
}

func TestKeyedDeletionIsNotAClerksToEnd(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P1,,1,F B,P1,,1,F")
	n.sql("DELETE FROM labs WHERE id = 'A'")
	n.becomeClerk()
	n.load("2025-01", "A,P1,,1,F B,P1,,2,F")
	n.says(n.keptDeletions(1)[0], "access-denied")

	held := n.load("2025-02", "B,P2,,3,F")
	n.says(fmt.Sprintf("POST /v1/deliveries/%s/revert", held.DeliveryID), `"state":"rejected"`)
	n.admin = "root"
	n.has("B=2")
}

func (n *keyedNode) becomeClerk() {
	const password = " IDENTIFIED BY '" + samplePassword + "'"
	n.sql("CREATE USER root" + password + " DEFAULT ROLE administrator")
	n.admin = "root"
	n.sql("CREATE USER clerk" + password + " DEFAULT ROLE hospital ATTRIBUTE source = ('H1')")
	n.sql("GRANT SELECT, LOAD ON labs FOR OWN SOURCE TO hospital")
	n.admin = "clerk"
}
