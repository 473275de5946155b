package main

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/supersede"
)

// change runs a statement, and returns the request that undoes it.
func (n *keyedNode) change(statement string) (undo string) {
	n.t.Helper()
	id, _, _ := strings.Cut(strings.Fields(n.must("POST /v1/sql?format=csv " + statement))[1], ",")
	return "POST /v1/changes/" + id + "/revert"
}

// counts loads a file, whose dry run and receipt must both have some counts.
func (n *keyedNode) counts(period, rows string, want supersede.Counts) (r ingest.Receipt) {
	n.t.Helper()
	for _, request := range []string{period + "&dry_run=1", period} {
		if r = n.load(request, rows); r.Results.Counts != want {
			n.t.Fatalf("%s: %+v, want %+v", request, r.Results.Counts, want)
		}
	}
	return r
}

func eachKindOfExport(t *testing.T, test func(n *keyedNode)) {
	t.Parallel()
	for _, exports := range []string{"periodic", "cumulative"} {
		t.Run(exports, func(t *testing.T) {
			n := newKeyedNode(t, keyedTable)
			n.must(`PUT /v1/tables/labs/sources/H1 {"options":{"exports":"` + exports + `"}}`)
			test(n)
		})
	}
}

func TestKeyKeepsARepeatDeleted(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		const a = "A,P1,2025-01-05,1,F "
		still := supersede.Counts{New: 1, Unchanged: 1, StillDeleted: 1}
		january := n.load("2025-01", "A,P1,2025-01-05,7,P A,P1,2025-01-05,8,P "+a)
		undo := n.change("DELETE FROM labs")
		february := n.counts("2025-02", a+"B,P1,2025-02-05,2,F", still)
		n.has("B=2")
		n.must(undo)
		n.has("A=1 B=2")

		n.sql("DELETE FROM labs WHERE id = 'A'")
		n.must("POST /v1/tables/labs/retype?column=value&type=SMALLINT")
		n.sql("ALTER TABLE labs ADD COLUMN ward VARCHAR")
		n.must(`PUT /v1/tables/labs {"policy":{"columns":"add"}}`)
		n.counts("2025-03", a+"C,P1,2025-03-05,3,F", still)
		n.act("revert", january)
		n.act("revert", february)
		n.counts("2025-03&force=1", a+"D,P1,2025-03-05,3,F", still)
		n.sql("DELETE FROM labs")
		n.sql("ALTER TABLE labs DROP PRIMARY KEY")
		n.has("")
		n.sql("ALTER TABLE labs ADD PRIMARY KEY (id)")

		back := supersede.Counts{New: 1, Undeleted: 1}
		amended := n.counts("2025-04", "A,P1,2025-01-05,4,C", back)
		n.has("A=4")
		n.act("revert", amended)
		n.has("")
		n.counts("2025-03&force=1&mode=append", a, back)
		n.has("A=1")
		n.counts("2025-04", a+"E,P1,2025-04-05,4,F", supersede.Counts{New: 1, Unchanged: 1})
	})
}

func TestKeyKeepsARepeatUpdated(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		const sent = "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F C,P1,2025-01-05,1,F "
		january := n.load("2025-01", sent)
		n.sql("UPDATE labs SET value = 5, patient = 'P2' WHERE id = 'A'")
		n.sql("UPDATE labs SET value = 6 WHERE id = 'A'")
		n.sql("UPDATE labs SET id = 'B2' WHERE id = 'B'")
		undo := n.change("UPDATE labs SET status = 'X' WHERE id = 'C'")
		n.counts("2025-02", sent+"D,P1,2025-02-05,2,F", supersede.Counts{New: 1, Unchanged: 3, StillUpdated: 3})
		n.has("A=6 B2=1 D=2")
		n.must(undo)
		n.sql("ALTER TABLE labs SET REACH 6")
		n.has("A=6 B2=1 C=1 D=2")

		march := n.counts("2025-03", "A,P2,2025-01-05,3,C", supersede.Counts{Amended: 1, Overwritten: 1})
		n.has("A=3 B2=1 C=1 D=2")
		n.act("revert", march)
		n.must(n.change("DELETE FROM labs"))
		n.has("A=6 B2=1 C=1 D=2")
		n.act("revert", january)
		n.has("A=1 B=1 C=1 D=2")
	})
}

func TestKeyedFileIsRevertedAfterStatements(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		n.load("2025-01", "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F")
		february := n.load("2025-02", "A,P1,2025-01-05,2,C B,P1,2025-01-05,2,C C,P1,2025-02-05,2,F")
		n.sql("DELETE FROM labs WHERE id IN ('A', 'C')")
		n.sql("UPDATE labs SET value = 9")
		n.load("2024-12", "C,P1,2025-02-05,0,P")
		n.act("revert", february)
		n.kill()
		n.start()
		n.has("B=1")
		n.says("POST /v1/deliveries/"+february.DeliveryID.String()+"/revert", "not-in-force")
	})
}

func TestKeyOfAnInsertedRow(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.sql("INSERT INTO labs (id, patient, value) VALUES ('A', 'P1', 9), ('B', 'P9', 9), ('I', 'P1', 9)")
	n.counts("2025-01", "A,P1,,1,F B,P1,,1,F C,P1,,1,F", supersede.Counts{New: 3, AlsoInserted: 1})
	n.sql("DELETE FROM labs WHERE _source = '' AND id < 'C'")
	for _, set := range []string{"'I' WHERE id = 'A'", "'A' WHERE id = 'I'", "'Z' WHERE id IN ('A', 'I')"} {
		n.says("POST /v1/sql UPDATE labs SET id = "+set, "duplicate-key")
	}
	n.sql("UPDATE labs SET id = IF(id = 'A', 'I', 'A') WHERE id IN ('A', 'I')")

	undo := n.change("DELETE FROM labs WHERE id = 'C'")
	n.sql("INSERT INTO labs (id, value) VALUES ('C', 9)")
	n.says(undo, "would count twice")
	n.has("A=9 B=1 C=9 I=1")
	n.says("PUT /v1/tables/labs/load "+keyedHeader+"B,P1,,1,F", "names no source")
}

func TestKeyInSeveralMonthsOfAnExport(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	r := n.counts("2025-09&exports=rolling&max_rejects=1", "A,P1,2025-09-05,1,P A,P1,2025-01-05,2,F "+
		"B,P1,2025-01-05,1,P B,P1,2025-09-05,2,F B,P1,2025-01-05,3,F,ragged C,P1,,1,F C,P1,2025-01-05,1,X",
		supersede.Counts{New: 2, Withdrawn: 1, Repeated: 3})
	n.has("A=2 B=2")
	n.sql("ALTER TABLE labs DROP PRIMARY KEY, ADD PRIMARY KEY (id, patient) WITHDRAWN WHEN status = 'X'")
	n.has("A=2 B=2")
	n.act("revert", r)

	n.sql("ALTER TABLE labs DROP PRIMARY KEY, ADD PRIMARY KEY (id)")
	const reused = "A,P1,2025-09-05,1,F A,P2,2025-08-05,2,F"
	n.says(keyedLoad("2025-10&exports=rolling&dry_run=1", reused), "under dates of several months")
	n.act("approve", n.counts("2025-10&exports=rolling", reused, supersede.Counts{New: 1, Repeated: 1, Reused: 1}))
	n.has("A=2")
}

func TestKeyedApprovalUndoesNoStatementUnseen(t *testing.T) {
	eachKindOfExport(t, func(n *keyedNode) {
		const rows = "A,P1,2025-01-05,2,C B,P1,2025-01-05,2,C C,P2,2025-02-05,2,C"
		n.load("2025-01", "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F C,P1,2025-01-05,1,F D,P1,2025-01-05,1,F")
		held := n.load("2025-02", rows)
		n.sql("DELETE FROM labs WHERE id = 'A'")
		n.sql("UPDATE labs SET value = 9 WHERE id = 'B'")
		n.says("POST /v1/deliveries/"+held.DeliveryID.String()+"/approve", "UPDATE of 2 results")
		n.has("B=9 C=1 D=1")

		n.act("reject", held)
		held = n.counts("2025-02", rows, supersede.Counts{New: 1, Amended: 2, Reused: 1, Undeleted: 1, Overwritten: 1})
		n.sql("DELETE FROM labs WHERE id = 'D'")
		n.act("approve", held)
		n.has("A=2 B=2 C=2")
	})
}
