package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/protection"
)

// withSpellings adds a protected table that ana reads. Each value occurs once.
func (s site) withSpellings(key string) site {
	s.withUsers().sql("CREATE TABLE labs (id TEXT, patient TEXT, value INT"+key+") SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT (patient, value) ON labs TO ana")
	s.deliver("labs", "H1", "2025-01", wishColumns+"R1,007712,1\nR2,AB 12,2\nR3,55,3\nR4,055,4\nR5,P010,5\n")
	s.deliver("labs", "H2", "2025-01", wishColumns+"R1,007712,6\nR2,7712,7\n")
	return s
}

func (s site) optOut(patient string) (warnings string) {
	s.Helper()
	return s.sql("INSERT INTO opt_outs VALUES ('H1', '" + patient + "')").warnings
}

func (s site) expectSimilar(want string) {
	s.Helper()
	s.expect("SELECT patient FROM opt_outs WHERE _period = 'similar'", want, "")
}

func (s site) replaceOptOuts(lines string) *ingest.Receipt {
	s.Helper()
	r, err := s.upload("table=opt_outs&mode=replace", "source,patient\n"+lines)
	s.must(err)
	return r
}

func TestOptOutHidesSimilarNumbers(t *testing.T) {
	s := openQuietSite(t, nil).withSpellings("")
	ana := s.as("ana")
	s.sql("CREATE TABLE bare AS SELECT value FROM labs", "GRANT SELECT (value) ON bare TO ana")

	warnings := s.optOut("7712") // H2 has that number, but for a patient of its own
	if !strings.Contains(warnings, "opt-out-similar") || strings.Contains(warnings, "007712") {
		t.Errorf("the INSERT warns %q", warnings)
	}
	ana.expectValues("labs", "2 3 4 5 6 7")

	s.optOut("55") // it matches, so 055 is somebody else
	s.optOut("P100")
	s.deliver("opt_outs", "", "", "source,patient\nH1,ab12\n")
	for _, table := range []string{"labs", "bare"} {
		ana.expectValues(table, "4 5 6 7")
	}

	s.sql("UPDATE opt_outs SET patient = 'p10' WHERE patient = 'P100'")
	ana.expectValues("labs", "4 6 7")
	s.expectSimilar("007712 | AB 12 | P010")
}

func TestSimilarNumberArrivesAfterItsOptOut(t *testing.T) {
	test := func(s site) {
		s.optOut("x81")
		s.optOut("x82")
		s.optOut("x83")
		s.optOut("x84")
		s.deliver("labs", "H1", "2025-02", wishColumns+"R6,X81,8\nR7,X84,9\nR8,x84,10\n")
		s.deliver("labs", "H2", "2025-02", wishColumns+"R6,X82,11\n")
		arrived := s.asOfNow()
		s.sql("UPDATE labs SET patient = 'X083' WHERE value = 5")
		s.expectSimilar("P010 | X083 | X81") // with the earlier number of X083
		s.as("ana").expectValues("labs", "1 11 2 3 4 6 7 9")
		s.as("ana").expectValues(arrived+" WHERE value > 7", "11 9")
	}
	for name, key := range wishKeys {
		t.Run(name, func(t *testing.T) { test(openQuietSite(t, nil).withSpellings(key)) })
	}
}

func TestStewardDecidesOnSimilarNumbers(t *testing.T) {
	s := openQuietSite(t, nil).withSpellings("")
	ana, sam := s.as("ana"), s.as("sam")
	s.replaceOptOuts("H1,7712\nH1,ab12\n")

	// A file decides nothing, and at no index does the list lack the similar numbers.
	r := s.replaceOptOuts("H1,7712\nH1,ab12\nH1,55\n")
	if r.List.Added != 1 || r.List.Removed != 0 || strings.Contains(fmt.Sprint(r.Warnings), "undoes") {
		t.Errorf("the receipt has %+v, and warns %q", r.List, r.Warnings)
	}
	loaded, _ := s.node.Catalog().Snapshot().Delivery(r.DeliveryID)
	s.expect(fmt.Sprint("SELECT COUNT(*) FROM opt_outs FOR VERSION AS OF ", loaded.Added), "5", "")

	sam.sql("INSERT INTO opt_outs VALUES ('H1', '007712')", "DELETE FROM opt_outs WHERE _period = 'similar'")
	s.deliver("labs", "H1", "2025-02", wishColumns+"R6,AB 12,8\n")
	s.replaceOptOuts("H1,007712\nH1,ab12\n")
	s.expectSimilar("")
	ana.expectValues("labs", "2 3 4 5 6 7 8")

	// The decision ends with its entry. Deleting a slip shows nobody.
	sam.sql("DELETE FROM opt_outs WHERE patient = 'ab12'")
	s.optOut("ab12")
	if got := sam.sql("DELETE FROM opt_outs WHERE patient = 'ab12'").warnings; !strings.Contains(got, "still has 1 number") {
		t.Errorf("the DELETE warns %q", got)
	}
	ana.expectValues("labs", "3 4 5 6 7")
	s.replaceOptOuts("H1,55\n")
	ana.expectValues("labs", "1 2 4 5 6 7 8")
}

func TestSimilarNumbersAreOnlyForClearReaders(t *testing.T) {
	s := openQuietSite(t, nil).withSpellings("")
	s.sql("CREATE USER clerk", "GRANT SELECT (source, patient) ON opt_outs TO clerk",
		"GRANT LOAD, DELETE ON opt_outs TO clerk", "GRANT ERASE ON *.* TO clerk")
	clerk := s.as("clerk")
	clerk.optOut("7712")
	clerk.expect("SELECT patient FROM opt_outs", "7712", "")
	s.as("sam").expectSimilar("007712")

	for who, want := range map[string]string{"clerk": "[{1 }]", "sam": "[{1 AB 12}]"} {
		plan, err := s.node.Erasures().Plan(s.as(who).ctx, people("ab12@H1"))
		if s.must(err); fmt.Sprint(plan.Similar) != want {
			t.Errorf("the dry run of %s has %v", who, plan.Similar)
		}
	}
}

func TestLeaderFindsTheSimilarNumbersThatNoCommitHas(t *testing.T) {
	s := openQuietSite(t, nil).withSpellings("")
	s.sql("CREATE TABLE visits (patient TEXT, value INT)")
	s.deliver("visits", "H1", "2025-01", "patient,value\nV07,1\nV8,2\n")
	check := s.node.Rewriter().NewSimilarCheck()
	s.must(check.Step(s.ctx))

	s.optOut("v7")
	s.sql("ALTER TABLE visits SET SUBJECT (patient) PER SOURCE PROTECTED")
	s.must(check.Step(s.ctx))
	s.expectSimilar("V07")

	// Without its similar entries and its records, the list is as release 0.6 has left it.
	s.optOut("7712")
	s.sql("DELETE FROM opt_outs WHERE _period = '" + protection.SimilarPeriod + "'")
	s.forgetRecords(catalog.SimilarKind)
	s.must(s.node.Rewriter().NewSimilarCheck().Step(s.ctx))
	s.expectSimilar("007712 | V07")

	var index uint64
	for range 2 { // the first may record that it has seen its own entries
		index = s.node.Catalog().Snapshot().Index()
		s.must(s.node.Rewriter().NewSimilarCheck().Step(s.ctx))
	}
	if s.node.Catalog().Snapshot().Index() != index {
		t.Error("each new leader checks again")
	}
}

func (s site) forgetRecords(kind string) {
	s.Helper()
	var forget catalog.WriteRecords
	for name := range s.node.Catalog().Snapshot().Records(kind).Prefix("") {
		forget.Put = append(forget.Put, catalog.Record{Kind: kind, Name: name})
	}
	_, err := s.node.Catalog().Propose(s.ctx, &forget)
	s.must(err)
}

func TestErasureOfASlipIsRefused(t *testing.T) {
	s := openSite(t, nil).withSpellings("")
	s.sql("CREATE TABLE visits (patient INT) SUBJECT (patient) PER SOURCE PROTECTED")
	s.deliver("visits", "H1", "2025-01", "patient\n007712\n") // it cannot tell which spelling is right
	for _, slip := range []string{"7712@H1", "55@H1 ab12@H1", "p10@H1"} {
		_, err := s.node.Erasures().Start(s.ctx, people(slip))
		if s.expectCode(err, "similar-number"); strings.Contains(fmt.Sprint(err), "12") {
			t.Errorf("the refusal names a number: %v", err)
		}
	}
	s.expectValues("labs", "1 2 3 4 5 6 7")

	confirmed, err := s.node.Erasures().Start(s.ctx, []erasure.Subject{{Identifier: "p10", Source: "H1", AsWritten: true}})
	s.must(err)
	s.awaitErasure(confirmed.ID)
	s.erase("55@H1 7712@H2 7712@H1 007712@H1 nobody@H1")
	s.erase("55@H1") // as for a table that has got its subject since
	s.expectValues("labs", "2 4 5 6")
}

func TestErasureCountsCurrentRowsApart(t *testing.T) {
	s := openSite(t, nil).withWishes(wishKeys["key"])
	s.sql("UPDATE labs SET patient = 'P9' WHERE patient = 'P2' AND _source = 'H1'")
	s.deliver("labs", "H1", "2025-02", wishColumns+"R6,P2,6\n")
	expect := func(r *erasure.Report, rows, earlier int64) {
		t.Helper()
		if len(r.Tables) != 1 || r.Tables[0].Rows != rows || r.Tables[0].EarlierRows != earlier {
			t.Errorf("the report has %+v, want %d rows and %d earlier ones", r.Tables, rows, earlier)
		}
	}
	plan := func(number string, others bool) *erasure.Report {
		r, err := s.node.Erasures().Plan(s.ctx, []erasure.Subject{{Identifier: number, Source: "H1", OtherNumbers: others}})
		s.must(err)
		return r
	}

	expect(plan("P2", false), 1, 2)
	expect(plan("P9", false), 2, 2)
	expect(plan("P2", true), 3, 2)
	expect(s.erase("P2@H1"), 1, 2)
	s.expectValues("labs", "1 2 3 4 5")
	expect(plan("P2", true), 2, 0)
}
