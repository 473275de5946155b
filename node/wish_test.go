package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/schema"
)

const wishColumns = "id,patient,value\n"

// wishKeys are the ways in which a table can tie the versions of a result together.
var wishKeys = map[string]string{"key": ", PRIMARY KEY (id)", "none": "", "key with patient": ", PRIMARY KEY (patient, id)"}

// withWishes adds a protected table that ana reads. Each value occurs once.
func (s site) withWishes(key string) site {
	s.withUsers().sql("CREATE TABLE labs (id TEXT, patient TEXT, value INT"+key+") SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON labs TO ana", "GRANT SELECT (id) ON labs TO ana")
	s.deliver("labs", "H1", "2025-01", wishColumns+"R1,P1,1\nR2,P2,2\nR3,P2,3\nR4,P3,4\n")
	s.deliver("labs", "H2", "2025-01", wishColumns+"R2,P2,5\n")
	return s
}

// withWholeStudy lets dana read all of labs.
func (s site) withWholeStudy() site {
	s.sql("CREATE USER dana")
	s.putDocument("labs", "dictionary", `{"open":true}`)
	s.as("dana").apply(study.Spec{
		Purpose: "pairs", End: "2999-01-01", Members: []string{"dana"},
		Tables: []study.Table{{Name: "labs", Columns: []string{"value"}}},
	})
	s.must(s.as("sam").approve())
	return s
}

func (s site) expectValues(from, values string) {
	s.Helper()
	s.expect("SELECT value FROM "+from, strings.ReplaceAll(values, " ", " | "), "")
}

// expectExposure checks how the identifier appears, and whether opt-outs hold.
func (s site) expectExposure(grantee, object, want string) {
	s.Helper()
	s.expect(fmt.Sprintf("SELECT identifier, opt_outs FROM assay.exposure WHERE grantee = '%s' AND object = '%s'",
		grantee, object), want, "")
}

// asOfNow returns a FROM clause that will go on reading the present version of labs.
func (s site) asOfNow() string {
	return fmt.Sprint("labs FOR VERSION AS OF ", s.node.NewAccessStore().Catalog().Snapshot().Index())
}

func (s site) send(req ingest.Request, csv string) error {
	req.Body = strings.NewReader(csv)
	_, err := s.node.Loader().Load(s.ctx, &req)
	return err
}

func (s site) approveHeld(r *ingest.Receipt) error {
	s.Helper()
	if r.State != receipt.StateHeld {
		s.Fatalf("the file is not held: %+v", r)
	}
	_, err := s.node.Loader().Approve(s.ctx, r.DeliveryID, "sam", txn.Choices{})
	return err
}

func (s site) takeBack(r *ingest.Receipt) {
	s.Helper()
	_, err := s.node.Loader().Revert(s.ctx, r.DeliveryID, txn.Choices{})
	s.must(err)
}

// update runs a statement, and returns a function that reverts it.
func (s site) update(sql string) (revert func() error) {
	s.Helper()
	text, _, _ := strings.Cut(s.sql(sql).rows, ",")
	id, err := schema.ParseID(text)
	s.must(err)
	return func() error {
		_, err := s.node.Rewriter().RevertChange(s.ctx, id, txn.Choices{})
		return err
	}
}

func forEachKey(t *testing.T, test func(s site, key string)) {
	for name, key := range wishKeys {
		t.Run(name, func(t *testing.T) { test(openSite(t, nil).withWishes(key), name) })
	}
}

func TestWishFollowsAnUpdate(t *testing.T) {
	forEachKey(t, func(s site, key string) {
		ana, sam := s.as("ana"), s.as("sam")
		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P2')")
		for _, set := range []string{"'P9' WHERE value = 2", "id", "CONCAT('X', RAND())"} {
			s.refuses("UPDATE labs SET patient = "+set, "opt-out-unclear")
		}
		if key != "key with patient" {
			s.refuses("UPDATE labs SET patient = NULL", "opt-out-unclear")
		}

		merged := sam.sql("UPDATE labs SET patient = 'P9' WHERE patient = 'P2' AND _source = 'H1'")
		if !strings.Contains(merged.warnings, "opt-out-carried") {
			s.Errorf("the merge warns %q", merged.warnings)
		}
		ana.expectValues("labs", "1 4 5")
		sam.sql("UPDATE labs SET patient = CONCAT('00', patient)")
		ana.expectValues("labs", "1 4 5")
		s.expect("SELECT * FROM opt_outs", "H1,00P9 | H1,P2 | H1,P9", "")
		s.expectExposure("ana", "labs", "pseudonym,yes")
		s.expectCode(s.send(ingest.Request{Table: "opt_outs", Mode: ingest.ModeReplace}, "source,patient\nH1,P2\n"),
			"list-incomplete")

		sam.sql("SET STATEMENT assay_mix_up = 1 FOR UPDATE labs SET patient = 'P7' WHERE value = 2")
		ana.expectValues("labs", "1 2 4 5")
	})
}

func TestWishReachesEarlierNumbers(t *testing.T) {
	forEachKey(t, func(s site, _ string) {
		ana, dana := s.as("ana"), s.withWholeStudy().as("dana")
		dana.sql("CREATE TABLE study_g.t AS SELECT value FROM labs")
		past := s.asOfNow()
		revert := s.update("UPDATE labs SET patient = 'P9' WHERE patient = 'P2' AND _source = 'H1'")
		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P9')")
		ana.expectValues(past, "1 4 5")
		dana.expectValues("study_g.t", "1 4 5")
		s.expectExposure("dana", "study_g.t", "none,yes")

		s.must(revert())
		ana.expectValues("labs", "1 4 5")
	})
}

func TestWishFollowsAnApprovedCorrection(t *testing.T) {
	s := openSite(t, nil).withWishes(wishKeys["key"])
	ana, sam := s.as("ana"), s.as("sam")
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P2'), ('', 'P3')")
	s.must(sam.approveHeld(s.offer("labs", "H1", "2025-02", wishColumns+"R4,P8,4\n")))
	ana.expectValues("labs", "1 5")

	some := s.offer("labs", "H1", "2025-03", wishColumns+"R2,P7,2\n")
	s.expectCode(sam.approveHeld(some), "opt-out-unclear")
	_, err := s.node.Loader().Approve(sam.ctx, some.DeliveryID, "sam", txn.Choices{MixUp: true})
	s.must(err)
	ana.expectValues("labs", "1 2 5")
	s.expectExposure("ana", "labs", "pseudonym,yes")
}

func TestWishOnAPolicysListFollowsToo(t *testing.T) {
	s := openSite(t, nil).withWishes("")
	s.sql("CREATE TABLE plain (patient TEXT)", "INSERT INTO plain VALUES ('P1')",
		"CREATE TABLE dated (patient TEXT, since DATE)", "INSERT INTO dated VALUES ('P3', '2025-01-01')",
		"CREATE ROW POLICY p ON labs AS RESTRICTIVE USING (patient NOT IN TABLE plain AND patient NOT IN TABLE dated)",
		"UPDATE labs SET patient = 'P8' WHERE patient = 'P1'")
	const merge = "UPDATE labs SET patient = 'P9' WHERE patient = 'P3'"
	s.refuses(merge, "opt-out-unclear")
	s.sql("INSERT INTO dated VALUES ('P9', '2025-01-01')", merge)
	s.as("ana").expectValues("labs", "2 3 5")
}

func (s site) expectNoVersions(key ...string) {
	s.Helper()
	found, err := s.node.Loader().Versions(s.ctx, "labs", keys.VersionsRequest{Source: "H1", Key: key})
	s.must(err)
	if len(found.Versions) > 0 {
		s.Errorf("%s has the versions %+v", key, found.Versions)
	}
}

func TestWishErasesVersionsUnderEarlierNumbers(t *testing.T) {
	forEachKey(t, func(s site, key string) {
		s.withWholeStudy().as("dana").sql("CREATE TABLE study_g.t AS SELECT patient, value FROM labs")
		first := s.asOfNow()
		s.sql("UPDATE labs SET patient = 'P8', value = 7 WHERE value = 2")
		second := s.asOfNow()
		s.sql("OPTIMIZE TABLE labs", "UPDATE labs SET patient = 'P9' WHERE patient = 'P8'")
		s.must(s.update("UPDATE labs SET patient = 'P9' WHERE patient = 'P1'")())

		s.expectBeyondReach(s.erase("P9@H1"), "copies under an earlier number", "study_g.t")
		for _, from := range []string{first, second, "labs"} {
			s.expectValues(from, "1 3 4 5")
		}
		s.expectExposure("dana", "study_g.t", "pseudonym,yes")
		switch key {
		case "none":
			return
		case "key":
			s.expectNoVersions("R2")
		default:
			s.expectNoVersions("P2", "R2")
		}
		s.deliver("labs", "H1", "2025-02", wishColumns+"R2,P2,2\nR6,P2,6\n")
		s.expectValues("labs", "1 3 4 5 6")
	})
}

// The rows of the earlier number are copied in a type that did not exist while they counted.
func TestWishErasesEarlierNumbersAfterAWidening(t *testing.T) {
	for _, widening := range []string{"DECIMAL(12,2)", "TEXT"} {
		for _, last := range []string{"OPTIMIZE TABLE labs", "ALTER TABLE labs DROP COLUMN day"} {
			forEachKey(t, func(s site, _ string) {
				s.sql("ALTER TABLE labs ADD COLUMN score DECIMAL(9,1)", "ALTER TABLE labs ADD COLUMN day DATE",
					"UPDATE labs SET score = value / 2, day = '2025-01-09'")
				before := s.asOfNow()
				s.sql("UPDATE labs SET patient = 'P9' WHERE value = 2")
				s.sql("ALTER TABLE labs MODIFY COLUMN score "+widening, "ALTER TABLE labs MODIFY COLUMN day TIMESTAMP")
				s.sql("UPDATE labs SET score = 0.25 WHERE value < 4", last)

				s.erase("P9@H1")
				s.expectValues(before, "1 3 4 5")
				s.expectValues("labs", "1 3 4 5")
			})
		}
	}
}

func TestWishErasesCorrectedResults(t *testing.T) {
	s := openSite(t, nil).withWishes(wishKeys["key"])
	past := s.asOfNow()
	s.must(s.approveHeld(s.offer("labs", "H1", "2025-02", wishColumns+"R2,P9,2\nR4,P8,4\n")))
	s.erase("P9@H1")
	s.expectNoVersions("R2")
	s.erase("P3@H1") // R4 has left this patient, and stays
	s.expectValues(past, "1 3 5")
	s.expectValues("labs", "1 3 4 5")
	s.sql("ALTER TABLE labs DROP PRIMARY KEY")
	s.expectValues("labs", "1 3 4 5")
}

func TestWishHoldsACorrectionToAnErasedPatient(t *testing.T) {
	s := openSite(t, nil).withWishes(wishKeys["key"])
	s.erase("P8@H1")
	const file = wishColumns + "R4,P8,4\nR6,P1,6\nR7,P8,7\n"
	held := s.offer("labs", "H1", "2025-02", file)
	if held.Accepted != 1 || held.Excluded != 2 || !strings.Contains(held.HeldFor, "1 result of another patient") {
		t.Errorf("the receipt is %+v", held)
	}
	s.must(s.approveHeld(held))
	s.as("ana").expectValues("labs", "1 2 3 5 6")
	s.expectExposure("ana", "labs", "pseudonym,yes")

	s.deliver("labs", "H1", "2025-03", file+"R8,P8,8\nR8,P1,8\n")
	s.expectValues("labs", "1 2 3 5 6 8")
	s.expectCode(s.send(ingest.Request{Table: "labs", Source: "H1", Period: "2025-04"}, wishColumns+"R9,P1,9\nR9,P8,9\n"),
		"reused-keys")
}

func TestWishReachesMatchedControls(t *testing.T) {
	s := openSite(t, nil).withWishes("").withWholeStudy()
	dana := s.as("dana")
	const pairs = " FROM labs a JOIN labs b ON a.value = 1 AND b.value > 1"
	unnamed := []string{
		"a.patient, b.value" + pairs, "b.value, a.value AS own" + pairs, "a.patient, UPPER(b.patient) AS other, b.value" + pairs,
		"patient, LEAD(value) OVER (ORDER BY value) AS value FROM labs",
	}
	dana.sql("CREATE TABLE study_g.pairs AS SELECT a.patient AS one, b.patient AS other, b.value" + pairs)

	for _, wish := range []struct {
		make func()
		left string
	}{
		{func() { s.sql("INSERT INTO opt_outs VALUES ('H1', 'P2')") }, "4 5"},
		{func() { s.erase("P3@H1") }, "5"},
		{func() { s.sql("INSERT INTO opt_outs VALUES ('', 'P2')") }, ""},
	} {
		for i, query := range unnamed {
			name := fmt.Sprint("study_g.t", i)
			dana.sql("CREATE TABLE "+name+" AS SELECT "+query, "SELECT * FROM "+name)
		}
		s.expectExposure("dana", "study_g.t0", "pseudonym,yes")
		wish.make()

		dana.expectValues("study_g.pairs", wish.left)
		s.expectExposure("dana", "study_g.pairs", "pseudonym,yes")
		for i := range unnamed {
			name := fmt.Sprint("study_g.t", i)
			dana.refuses("SELECT * FROM "+name, "copy-closed")
			s.expectExposure("dana", name, "")
			s.as([]string{"dana", "sam"}[i%2]).sql("DROP TABLE " + name)
		}
	}
}

func TestWishCoversTwinSources(t *testing.T) {
	s := openSite(t, nil).withWishes("").withWholeStudy()
	ana, store := s.as("ana"), s.node.NewAccessStore()
	for _, code := range []string{"h1", "H1 ", "H 1", "h\u00a01"} {
		err := s.send(ingest.Request{Table: "labs", Source: code, Period: "2025-02"}, wishColumns+"R6,P1,6\n")
		if s.expectCode(err, "twin-source"); !strings.Contains(fmt.Sprint(err), `"H1"`) {
			t.Errorf("%q: %v", code, err)
		}
	}
	s.expectCode(sources.Put(s.ctx, store, sources.Source{Code: "h1"}), "twin-source")
	s.takeBack(s.deliver("labs", "h3", "2025-01", wishColumns+"R1,P1,0\n"))
	s.takeBack(s.deliver("labs", "H3", "2025-01", wishColumns+"R1,P1,0\n"))

	distinct := sources.Source{Code: "h1", DistinctFrom: []string{"H1"}}
	s.expectCode(sources.Put(s.as("sam").ctx, store, distinct), "access-denied")
	s.must(sources.Put(s.as("adam").ctx, store, distinct))
	s.deliver("labs", "h1", "2025-02", wishColumns+"R6,P1,6\nR7,P3,7\n")
	s.as("dana").sql("CREATE TABLE study_g.t AS SELECT patient, value FROM labs")
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')")
	ana.expectValues("labs", "2 3 4 5 6 7")

	// Without the declaration, the two are a pair as an earlier release has left it.
	s.must(sources.Delete(s.ctx, store, "h1"))
	ana.expectValues("labs", "2 3 4 5 7")
	s.deliver("labs", "h1", "2025-03", wishColumns+"R8,P4,8\n")
	s.as("dana").expectValues("study_g.t", "2 3 4 5 7")
	s.expectExposure("ana", "labs", "pseudonym,yes")
	s.must(s.as("h1").answer("declines"))
	s.as("dana").expectValues("labs", "5")
	s.as("dana").expectValues("study_g.t", "5")

	s.expectBeyondReach(s.erase("P3@H1"), "twin sources", `"h1"`)
	ana.expectValues("labs", "2 3 5 7 8")
	r, err := s.node.Erasures().Start(s.ctx, []erasure.Subject{{Identifier: "P3", Source: "H1", Twins: true}})
	s.must(err)
	s.awaitErasure(r.ID)
	ana.expectValues("labs", "2 3 5 8")

	s.sql("CREATE TABLE refusals (source TEXT, patient TEXT) SUBJECT (patient) PER SOURCE (source)",
		"INSERT INTO refusals VALUES ('H1', 'P4')",
		"CREATE ROW POLICY p ON labs AS RESTRICTIVE USING (patient NOT IN TABLE refusals)")
	ana.expectValues("labs", "2 3 5")
}

func TestWishListsAreKnownByTheirSyntax(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)", "CREATE TABLE refusals (patient TEXT, consent TEXT)",
		"INSERT INTO refusals VALUES ('P1', 'no'), ('p2', 'no')", "GRANT SELECT ON labs TO ana")
	const create = "CREATE OR REPLACE ROW POLICY p ON labs AS RESTRICTIVE USING "
	for _, using := range []string{
		"COALESCE((SELECT MAX(consent) FROM refusals r WHERE r.patient = labs.patient), 'yes') = 'yes'",
		"(patient IN (SELECT patient FROM refusals)) <> TRUE",
	} {
		s.expect(create+"("+using+")", "", "1 of the entries of refusals matches nobody")
		s.as("ana").expectValues("labs", "7 9")
		s.refuses("TRUNCATE refusals", "list-emptied")
		s.expectCode(s.send(ingest.Request{Table: "refusals"}, "patient,consent\n,no\n"), "list-incomplete")
		s.expectExposure("ana", "labs", "pseudonym,yes")
	}
	s.sql(create+"(LEFT(test, 1) = 'G' AND patient IN TABLE refusals)", "TRUNCATE refusals")

	s.deliver("labs", "H3", "2025-01", labColumns+"abc,K,1\n")
	for i, file := range []string{"P7\nP2\n", "abc\nxyz\n", "AB-17\nAB-18\n"} {
		name := fmt.Sprint("headless", i)
		s.deliver(name, "", "", file)
		s.refuses(create+"(patient NOT IN TABLE "+name+")", "list-incomplete")
	}

	// An earlier release has accepted such a list. So does this one while the list is empty.
	s.sql("CREATE TABLE old (P8 TEXT)", create+"(patient NOT IN TABLE old)")
	s.deliver("labs", "H3", "2025-01", labColumns+"P8,K,1\n")
	s.as("ana").expectValues("labs", "4 5 7 9")
	s.expectCode(s.send(ingest.Request{Table: "old"}, "P8\nP2\n"), "list-incomplete")
}

func TestPastOfADroppedColumnStaysHidden(t *testing.T) {
	s := openQuietSite(t, nil).withUsers()
	s.sql("CREATE TABLE labs (value INT, born DATE) SUBJECT NONE", "CREATE MASK ON labs (born) USING YEAR",
		"INSERT INTO labs VALUES (1, '1970-05-06')")
	masked := s.asOfNow()
	s.sql("DROP MASK ON labs (born)")
	between := s.asOfNow()
	s.sql("ALTER TABLE labs DROP COLUMN born", "ALTER TABLE labs ADD COLUMN born DATE")

	ana := s.as("ana")
	ana.expect("SELECT * FROM "+masked, "1", "")
	s.sql("DELETE FROM labs WHERE value = 1")
	ana.refuses("SELECT * FROM "+masked, "access-denied")
	ana.expect("SELECT * FROM "+between, "1", "")
	s.sql("GRANT HISTORY ON labs TO ana")
	ana.expect("SELECT * FROM "+masked, "1", "")
	s.as("sam").expect("SELECT * FROM "+masked, "1,1970-05-06", "")
	s.expectExposure("ana", "labs", "") // it lists only tables with a subject
}

func TestRevertRestoresACorrection(t *testing.T) {
	for _, periodColumn := range []string{"", "month"} {
		s := openQuietSite(t, nil).withWishes(", month TEXT" + wishKeys["key"])
		load := func(period, lines string) *ingest.Receipt {
			req := &ingest.Request{Table: "labs", Source: "H3", Period: period, Body: strings.NewReader(wishColumns + lines)}
			req.Mode, req.Options.PeriodColumn = ingest.ModeReplace, periodColumn
			r, err := ingesttest.LoadApproved(s.ctx, s.node.Loader(), req)
			s.must(err)
			return r
		}
		const own = "labs WHERE _source = 'H3'"
		load("2025-01", "R1,P1,101\n")
		s.sql("UPDATE labs SET value = 7 WHERE value = 101")
		load("2025-03", "R1,P1,101\nR2,P1,8\n")
		load("2025-04", "R1,P1,101\nR3,P1,9\n")

		for period, lines := range map[string]string{"2025-01": "R2,P1,8\n", "2025-02": "R1,P1,55\n"} {
			wrong := load(period, lines)
			s.expectValues(own, "101 8 9")
			if wrong.Results.Overwritten != 1 {
				t.Errorf("the receipt of %s has %+v", period, wrong.Results)
			}
			s.takeBack(wrong)
			s.as("ana").expectValues(own, "7 8 9")
		}
		s.expectExposure("ana", "labs", "pseudonym,yes")
	}
}

func TestDeletionOutlastsARetypeOfItsKey(t *testing.T) {
	s := openQuietSite(t, nil)
	for table, retype := range map[string]func(){
		"altered": func() { s.sql("ALTER TABLE altered MODIFY id TEXT") },
		"retyped": func() {
			_, err := s.node.Rewriter().Retype(s.ctx, &rewrite.RetypeRequest{Table: "retyped", Column: "id", Type: schema.TypeVarchar})
			s.must(err)
		},
	} {
		const file = wishColumns + "1,P1,1\n002,P2,2\n003,P3,3\n"
		s.sql("CREATE TABLE " + table + " (id INT PRIMARY KEY, patient TEXT, value INT)")
		s.deliver(table, "H1", "2025-01", file)
		s.sql("UPDATE "+table+" SET value = 9 WHERE id = 3", "DELETE FROM "+table+" WHERE id > 1")
		retype()
		for _, period := range []string{"2025-02", "2025-01"} {
			s.deliver(table, "H1", period, file+"02,P4,4\n")
			s.expectValues(table, "1 4")
		}
	}
}

func TestWishFollowsOnThreeNodes(t *testing.T) {
	sites := openThreeSites(t)
	s := sites[1].withWishes(wishKeys["key"])
	past := s.asOfNow()
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P2')", "UPDATE labs SET patient = 'P9' WHERE patient = 'P2'")
	s.as("ana").expectValues("labs", "1 4 5")
	s.erase("P9@H1")
	s.expectValues(past, "1 4 5")
	s.expectNoVersions("R2")
}

func TestLaterOptOutListsTheMergedNumber(t *testing.T) {
	for name, key := range wishKeys {
		s := openQuietSite(t, nil).withWishes(key)
		s.sql("UPDATE labs SET patient = 'P8' WHERE patient = 'P1'", "UPDATE labs SET patient = 'P9' WHERE id = 'R3'")
		s.deliver("labs", "H1", "2025-02", wishColumns+"R5,P1,6\n")
		if name == "none" {
			s.deliver("opt_outs", "", "", "source,patient\nH1,P8\nH1,P9\n")
		} else {
			s.sql("INSERT INTO opt_outs VALUES ('H1', 'P8'), ('H1', 'P9')")
		}
		s.expect("SELECT patient FROM opt_outs", "P1 | P8 | P9", "") // P2 has kept a result
		s.as("ana").expectValues("labs", "2 4 5")
	}
}

func TestCohortFollowsChangedNumbers(t *testing.T) {
	for _, subject := range []string{"(patient) PER SOURCE", "(patient)"} {
		s, _ := openQuietSite(t, nil).withStudy(subject)
		s.must(s.as("sam").approve())
		s.sql("UPDATE labs SET patient = CONCAT('0', patient)")
		s.as("dana").expect(rowsBySource, "H1,3 | H2,2", "")

		swap := s.sql("UPDATE labs SET patient = IF(patient = '0P1', '0P2', '0P1') WHERE _source = 'H1'")
		if !strings.Contains(swap.warnings, "cohort-outdated") {
			t.Errorf("swapping two numbers warns of %q", swap.warnings)
		}
	}
}

func TestOptOutUnderTheOldNumberFollowsAMerge(t *testing.T) {
	forEachKey(t, func(s site, key string) {
		s.deliver("labs", "H1", "2025-02", wishColumns+"R6,P4,6\nR7,P4,7\nR8,P5,8\n")
		s.sql("UPDATE labs SET patient = 'P8' WHERE patient = 'P1'",
			"UPDATE labs SET patient = 'P9' WHERE patient IN ('P8', 'P3')",
			"UPDATE labs SET patient = 'P7' WHERE id = 'R3'",    // P2 keeps a result
			"UPDATE labs SET patient = id WHERE patient = 'P4'") // P4 was two people
		s.must(s.update("UPDATE labs SET patient = 'P6' WHERE patient = 'P5'")())

		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1'), ('H1', 'P2'), ('H1', 'P4')")
		s.expect("SELECT patient FROM opt_outs", "P1 | P2 | P3 | P4 | P8 | P9", "")
		s.as("ana").expectValues("labs", "3 5 6 7 8")

		if key == "key" {
			s.must(s.approveHeld(s.offer("labs", "H2", "2025-02", wishColumns+"R2,P9,5\n")))
			s.deliver("opt_outs", "", "2025-02", "source,patient\nH2,P2\n")
			s.as("ana").expectValues("labs", "3 6 7 8")
		}
	})
}

func TestOptOutUnderTheOldNumberMatches(t *testing.T) {
	forEachKey(t, func(s site, _ string) {
		s.sql("UPDATE labs SET patient = 'P8' WHERE patient = 'P1'", "UPDATE labs SET patient = 'P9' WHERE patient = 'P8'",
			"UPDATE labs SET patient = 'P7' WHERE patient = 'P3'")
		got := s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')").warnings
		if !strings.Contains(got, "opt-out-carried") || strings.Contains(got, "nobody") {
			s.Errorf("the INSERT warns %q", got)
		}
		r := s.deliver("opt_outs", "", "2025-02", "source,patient\nH1,P3\nH2,P3\n")
		if n := r.List.Unmatched; n == nil || *n != 1 {
			s.Errorf("the load warns %q, although only the entry of H2 matches nobody", r.Warnings)
		}
	})
}
