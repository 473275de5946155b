package node_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/node/optout"
)

func TestOptOutIsWithdrawnWhole(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	s.sql("CREATE TABLE k (patient TEXT, value INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON k TO analyst")
	s.deliver("k", "H1", "2025-01", "patient,value\nP1,1\nP1,2\nP2,3\nP003,4\nP4,5\n")
	s.deliver("k", "H2", "2025-01", "patient,value\nP1,6\nP4,7\n")
	list, stella := optout.List{Loader: s.node.Loader(), Run: s.node.Engine().Query}, s.as("stella")
	record := func(source, patient string, wantAdded bool) {
		t.Helper()
		if r, err := list.Record(stella.ctx, optout.Number{Source: source, Patient: patient}); r.Added != wantAdded {
			t.Fatalf("%s %s: %+v, %v", source, patient, r, err)
		}
	}
	withdraw := func(source, patient, want, visible string) {
		t.Helper()
		w, err := list.Withdraw(stella.ctx, optout.Number{Source: source, Patient: patient}, false)
		if got := fmt.Sprint(w); got != want || err != nil {
			t.Errorf("%s %s: got %s, want %s: %v", source, patient, got, want, err)
		}
		s.as("ana").expect("SELECT value FROM k", visible, "")
	}

	record("H1", "P1", true)
	record("H1", " P1 ", false)
	s.as("sam").sql("INSERT INTO opt_outs VALUES ('H1', 'P1'), ('H2', 'P1')")
	s.sql("UPDATE k SET patient = 'P9' WHERE patient = 'P1' AND _source = 'H1'")
	record("H1", "p3", true) // it hides P003
	record("H1", "P4", true)
	record("", "P4", true)
	s.as("ana").expect("SELECT value FROM k", "3", "")

	found, err := list.Search(stella.ctx, optout.Number{Source: "H1", Patient: "p"})
	s.must(err)
	var lines []string
	for _, e := range found.Entries {
		lines = append(lines, fmt.Sprint(e.Number, e.CarriedOver, e.RecordedAt.IsZero(), e.RecordedBy == "stella"))
	}
	want := "[{ P4} false false true {H1 P4} false false true {H1 p3} false false true {H1 P9} true false false " +
		"{H1 P1} false false true]"
	if fmt.Sprint(lines) != want || found.Total != 5 {
		t.Errorf("found %d: %s", found.Total, lines)
	}

	withdraw("H1", "P1", "{[{H1 P1} {H1 P9}] 3 2 0 [] []}", "1 | 2 | 3")
	withdraw("H1", "p3", "{[{H1 P003} {H1 p3}] 2 1 0 [] []}", "1 | 2 | 3 | 4")
	withdraw("H1", "P4", "{[{H1 P4}] 1 0 1 [{ P4}] []}", "1 | 2 | 3 | 4")
	withdraw("", "P4", "{[{ P4}] 1 2 0 [] []}", "1 | 2 | 3 | 4 | 5 | 7")

	// A steward decides that a mistyped opt-out means P2, who later consents.
	record("H1", "p2", true)
	record("H1", "P2", true)
	stella.sql("DELETE FROM opt_outs WHERE _period = 'similar'")
	withdraw("H1", "P2", "{[{H1 P2}] 1 1 0 [] [{H1 p2}]}", "1 | 2 | 3 | 4 | 5 | 7")
	withdraw("H1", "p2", "{[{H1 p2}] 1 0 0 [] []}", "1 | 2 | 3 | 4 | 5 | 7")

	// The entry that came in one statement with a withdrawn one still has its author.
	found, err = list.Search(stella.ctx, optout.Number{})
	if err != nil || len(found.Entries) != 1 || found.Entries[0].RecordedBy != "sam" {
		t.Errorf("%+v, %v", found, err)
	}
	_, err = list.Withdraw(stella.ctx, optout.Number{Source: "H1", Patient: "P1"}, false)
	s.expectCode(err, "not-found")
	if _, err := list.Withdraw(s.as("ana").ctx, optout.Number{Source: "H2", Patient: "P1"}, true); err == nil {
		t.Error("an analyst has looked into the list")
	}
}
