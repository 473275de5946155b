package node_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/erasure"
)

// In these tests, labs has the values 1 for P1, 2 and 3 for P2, and 4 for P3 of H1, and 5 for P2 of H2.

func openStudySite(t *testing.T) (s, dana site) {
	s = openSite(t, nil).withWishes(wishKeys["key"]).withWholeStudy()
	return s, s.as("dana")
}

func TestTotalsLoseOnlyTheirSinglePatients(t *testing.T) {
	for _, subject := range []string{"PER SOURCE", ""} {
		s := openSite(t, nil).withWishes("")
		s.sql("ALTER TABLE labs SET SUBJECT (patient) " + subject)
		dana := s.withWholeStudy().as("dana")
		// The sums are 1 of P1, 5 of P2, and 9 of P3 and the other hospital's P2.
		const totals = " AS SELECT SUM(value) AS value FROM labs GROUP BY value DIV 2"
		dana.sql("CREATE TABLE study_g.t"+totals, "CREATE MATERIALIZED VIEW study_g.m"+totals,
			"CREATE TABLE study_g.total AS SELECT SUM(value) AS value FROM study_g.t")
		s.expectExposure("dana", "study_g.t", "none,yes")

		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')")
		dana.expectValues("study_g.t", "5 9")
		if rows := dana.sql("SELECT value FROM study_g.m").rows; rows != "5 | 9" {
			t.Errorf("the materialized view shows %s", rows)
		}
		s.expectValues("study_g.t", "1 5 9")

		report := s.erase("P2@H1")
		s.expectValues("study_g.t", "1 9")
		if text := fmt.Sprint(report.Places); strings.Contains(text, "study_g.t") {
			t.Errorf("the report doubts a table that it has cleared: %s", text)
		}

		s.sql("DELETE FROM opt_outs")
		dana.expectValues("study_g.t", "1 9")
		s.must(s.as("h1").answer("declines"))
		dana.expectValues("study_g.t", "9")
		dana.expectValues("study_g.total", "15")
	}
}

func TestListsOfSeveralPatientsClose(t *testing.T) {
	s, dana := openStudySite(t)
	const recursion = "WITH RECURSIVE r (value) AS (%s UNION ALL SELECT value + 1 FROM r WHERE value < 2) SELECT * FROM r"
	staysOpen := map[string]bool{
		"SELECT GROUP_CONCAT(value) AS v FROM labs":                      false,
		"SELECT JSON_ARRAYAGG(value) AS v FROM labs GROUP BY _source":    false,
		"SELECT GROUP_CONCAT(value) AS v FROM labs GROUP BY value DIV 1": true,
		"SELECT GROUP_CONCAT(DISTINCT _source) AS v FROM labs":           true,
		fmt.Sprintf(recursion, "SELECT DISTINCT value FROM labs"):        false,
		fmt.Sprintf(recursion, "SELECT MIN(value) FROM labs"):            false,
		fmt.Sprintf(recursion, "SELECT COUNT(*) FROM labs"):              true,
		"SELECT HISTOGRAM(value) AS v FROM labs":                         false,
	}
	names := map[string]string{}
	for query, open := range staysOpen {
		names[query] = fmt.Sprint("study_g.t", len(names))
		made := dana.sql("CREATE TABLE " + names[query] + " AS " + query)
		if strings.Contains(made.warnings, "untraced-copy") == open {
			t.Errorf("%s warns %q", query, made.warnings)
		}
	}
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P3')")
	for query, open := range staysOpen {
		if _, err := dana.try(planner.Request{SQL: "SELECT * FROM " + names[query]}); (err == nil) != open {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func TestUpdateRecordsWhereValuesComeFrom(t *testing.T) {
	s, dana := openStudySite(t)
	file := "patient,score\nnobody,0\n"
	for row := range strings.SplitSeq(dana.sql("SELECT patient, MIN(value) FROM labs GROUP BY 1").rows, " | ") {
		file += row + "\n"
	}
	dana.deliver("study_g.scores", "", "", file)
	const update = "UPDATE study_g.scores SET value = (SELECT MAX(value) FROM labs l WHERE l.patient = scores.patient)"
	dana.sql("ALTER TABLE study_g.scores ADD COLUMN value INT")
	before := planner.Request{SQL: "SELECT COUNT(*) FROM study_g.scores", AtTime: time.Now()}
	dana.sql(update + " WHERE score > 1")
	columns := func() int {
		def, _ := s.node.Catalog().Snapshot().Table("study_g.scores")
		return len(def.Columns)
	}
	had := columns()
	if dana.sql(update+" WHERE score > 1", update+" WHERE score > 3"); columns() != had {
		t.Errorf("repeating the statement has added %d columns", columns()-had)
	}
	s.expectExposure("dana", "study_g.scores", "none,yes")

	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P2')")
	dana.expectValues("study_g.scores", "4 5 NULL NULL")
	if past, err := dana.try(before); past.rows != "5" {
		t.Errorf("the version before the statement has %s rows: %v", past.rows, err)
	}
	s.erase("P2@H2")
	s.expectValues("study_g.scores", "3 4 NULL NULL")
	s.must(s.as("h1").answer("declines"))
	dana.expectValues("study_g.scores", "NULL NULL")
	dana.deliver("study_g.scores", "", "", "patient,score\nlater,0\n")
	dana.expect("SELECT score FROM study_g.scores", "0 | 0 | 1", "")
}

func TestHospitalsTableNeverCloses(t *testing.T) {
	s := openSite(t, nil).withWishes(", note INT")
	s.sql("CREATE TABLE visits (patient TEXT, stay INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON visits TO ana")
	s.deliver("visits", "H1", "2025-01", "patient,stay\nP1,11\nP2,12\n")

	const reveal = "SET STATEMENT assay_reveal_hidden = 1 FOR "
	for _, sql := range []string{
		"INSERT INTO labs (patient, value) SELECT a.patient, b.stay FROM visits a, visits b",
		"INSERT INTO labs (value) SELECT DISTINCT stay FROM visits",
		"INSERT INTO labs (patient, value) SELECT CONCAT('X', patient), value FROM labs",
		reveal + "UPDATE labs SET note = (SELECT MAX(stay) FROM visits v WHERE v.stay = labs.value + 9)",
		reveal + "UPDATE labs SET note = (SELECT MAX(stay) FROM visits v WHERE v.patient = labs.patient)", // also H2's P2
		reveal + "UPDATE labs SET note = (SELECT value FROM labs o WHERE o.value = labs.value + 1)",
	} {
		s.refuses(sql, "untraceable-write")
	}
	s.sql(reveal+"UPDATE labs SET note = (SELECT MAX(stay) FROM visits v WHERE v._subject = labs._subject)",
		"UPDATE labs SET note = (SELECT AVG(value) FROM labs) WHERE note IS NULL",
		"UPDATE labs SET note = 0 WHERE value + 10 IN (SELECT stay FROM visits)",
		"UPDATE labs SET patient = 'P9' WHERE patient = 'P1'", "INSERT INTO opt_outs VALUES ('H1', 'P1')")
	s.as("ana").expectValues("labs", "2 3 4 5")

	s.sql("CREATE TABLE pairs AS SELECT a.patient, b.stay FROM visits a, visits b")
	s.expectCode(s.send(ingest.Request{Table: "pairs", Source: "H1", Period: "2025-01"}, "patient,stay\nP1,1\n"),
		"untraceable-write")
}

func TestRefusalJudgesTheVersionThatIsRead(t *testing.T) {
	s, dana := openStudySite(t)
	const pairs = " AS SELECT a.patient, b.value FROM labs a, labs b"
	dana.sql("CREATE TABLE study_g.dropped"+pairs, "CREATE TABLE study_g.replaced"+pairs,
		"CREATE TABLE study_g.other"+pairs+" WHERE a._source = 'H2' AND b._source = 'H2'")
	then := planner.Request{AtTime: time.Now()}
	dana.sql("DROP TABLE study_g.dropped", "CREATE OR REPLACE TABLE study_g.replaced AS SELECT 1 AS value")

	for _, isOpen := range []bool{true, false} {
		for _, table := range []string{"dropped", "replaced"} {
			then.SQL = "SELECT value FROM study_g." + table
			if _, err := dana.try(then); (err == nil) != isOpen {
				t.Errorf("%s: %v", table, err)
			}
		}
		s.must(s.as("h1").answer("declines"))
	}
	dana.expectValues("study_g.other", "5")
	dana.sql("CREATE TABLE study_g.later" + pairs)
	dana.expectValues("study_g.later", "5")
	s.sql("UNDO DROP TABLE study_g.dropped")
	dana.refuses("SELECT * FROM study_g.dropped", "access-denied")
}

func TestAuditNamesTheHospitalsBehindACopy(t *testing.T) {
	s, dana := openStudySite(t)
	dana.sql("CREATE TABLE study_g.one AS SELECT DISTINCT value FROM labs WHERE _source = 'H2'",
		"CREATE TABLE study_g.two AS SELECT value FROM study_g.one UNION ALL SELECT value FROM labs",
		"SELECT * FROM study_g.one", "SELECT * FROM study_g.two")
	s.must(s.as("h1").answer("declines"))
	dana.sql("SELECT value + 1 FROM study_g.two")
	s.expect("SELECT action, sources FROM assay.audit WHERE user_name = 'dana' AND outcome = 'started' AND "+
		"table_reads IS NOT NULL", "create table,H1,H2 | create table,H2 | select,H1,H2 | select,H2 | select,H2", "")
}

func TestConcurrentInsertsExtendOneOrigin(t *testing.T) {
	s := openQuietSite(t, nil).withWishes("")
	const hospitals = 6
	for i := range hospitals {
		s.deliver("labs", fmt.Sprint("K", i), "2025-01", wishColumns+"R1,P1,1\n")
	}
	s.sql("CREATE TABLE t AS SELECT value FROM labs WHERE _source = 'H2'")
	failures := make([]error, hospitals)
	var inserts sync.WaitGroup
	for i := range hospitals {
		inserts.Go(func() {
			_, failures[i] = s.try(planner.Request{SQL: fmt.Sprintf("INSERT INTO t SELECT value FROM labs WHERE _source = 'K%d'", i)})
		})
	}
	inserts.Wait()
	for _, err := range failures {
		s.must(err)
	}
	def, _ := s.node.Catalog().Snapshot().Table("t")
	if got := def.HospitalCodes(); !slices.Equal(got, strings.Fields("H2 K0 K1 K2 K3 K4 K5")) {
		t.Errorf("the table records %v", got)
	}
}

func TestErasureFindsOtherNumbers(t *testing.T) {
	request := func(number string, others bool) []erasure.Subject {
		return []erasure.Subject{{Identifier: number, Source: "H1", OtherNumbers: others}}
	}
	forEachKey(t, func(s site, _ string) {
		s.sql("CREATE TABLE visits (patient TEXT, value INT) SUBJECT (patient) PER SOURCE PROTECTED",
			"GRANT SELECT ON visits TO ana")
		s.deliver("visits", "H1", "2025-01", "patient,value\nP1,11\nP2,12\nP3,13\n")
		s.sql("UPDATE labs SET patient = 'P9' WHERE patient = 'P1'", "UPDATE visits SET patient = 'P9' WHERE patient = 'P1'",
			"UPDATE labs SET patient = 'P8' WHERE patient = 'P3'", // only in labs
			"UPDATE labs SET patient = 'P7' WHERE value = 2")      // a mix-up, after which P2 keeps a result
		erase := func(subjects []erasure.Subject, planned string) *erasure.Report {
			s.Helper()
			plan, err := s.node.Erasures().Plan(s.ctx, subjects)
			if s.must(err); fmt.Sprint(plan.OtherNumbers) != planned {
				s.Errorf("the dry run names %v, want %s", plan.OtherNumbers, planned)
			}
			started, err := s.node.Erasures().Start(s.ctx, subjects)
			s.must(err)
			report := s.awaitErasure(started.ID)
			if started.OtherNumbers != nil || report.OtherNumbers != nil || report.OthersRemain != plan.OthersRemain {
				s.Errorf("the report is %+v", report)
			}
			return report
		}

		s.expectBeyondReach(erase(request("P1", false), "[{1 {P9 H1} false}]"), "other numbers", "labs, visits")
		s.expectBeyondReach(erase(request("P8", false), "[{1 {P3 H1} false}]"), "other numbers", "in: visits.")
		erase(request("P7", true), "[]")
		s.expectValues("labs", "1 3 5")
		s.expectValues("visits", "11 12 13")

		// The rows that showed the changes are gone, and the links remain.
		s.sql("INSERT INTO opt_outs VALUES ('H1', 'P8')")
		s.as("ana").expectValues("visits", "11 12")
		if report := erase(request("P1", true), "[{1 {P9 H1} true}]"); report.OthersErased != 1 {
			s.Errorf("the report is %+v", report)
		}
		s.deliver("visits", "H1", "2025-02", "patient,value\nP9,14\nP1,15\n")
		s.expectValues("labs", "3 5")
		s.expectValues("visits", "12 13")
		erase(request("P1", false), "[]")
	})
}

func TestTotalsServeAsBefore(t *testing.T) {
	s, dana := openStudySite(t)
	const totals = " AS SELECT SUM(value) AS value FROM labs GROUP BY value DIV 2"
	s.sql("CREATE TABLE granted"+totals, "GRANT SELECT ON granted TO study_g", "INSERT INTO opt_outs VALUES ('H1', 'P1')")
	dana.expectValues("granted", "5 9")
	s.sql("DELETE FROM opt_outs")

	dana.sql("CREATE TABLE study_g.t" + totals)
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'P1')")
	dana.sql("DROP TABLE study_g.t", "UNDO DROP TABLE study_g.t", "TRUNCATE study_g.t", "UNDO TRUNCATE TABLE study_g.t")
	dana.expectValues("study_g.t", "5 9")
	if made := dana.sql("CREATE TABLE study_g.u LIKE study_g.t"); strings.Contains(made.warnings, "private") {
		t.Errorf("a table like one of totals warns %q", made.warnings)
	}

	s.sql("CREATE TABLE lookup (value INT)", "INSERT INTO lookup VALUES (0)", "INSERT INTO lookup SELECT MAX(value) FROM labs")
	if places := fmt.Sprint(s.erase("P3@H1").Places); strings.Contains(places, "before they had their subject") {
		t.Errorf("the report doubts a table that never had identifiers: %s", places)
	}

	s.must(s.as("h1").answer("declines"))
	dana.expectValues("granted", "9")
}

func TestNoWishTakesATestFromOtherPatients(t *testing.T) {
	const mapped = "SELECT NULL AS source, test, unit, NULL AS first_period, NULL AS last_period, LOWER(test) AS code, " +
		"unit AS standard_unit, 1.0 AS factor, 0.0 AS offset FROM labs GROUP BY test, unit"
	for _, linksLater := range []bool{false, true} {
		s := openSite(t, nil).withUsers()
		s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value DECIMAL(9,1), unit TEXT) SUBJECT (patient) PROTECTED")
		s.deliver("labs", "H1", "2025-01", resultColumns+"P1,ZINC,80,ug/dL\n")
		if linksLater {
			s.sql("CREATE TABLE labs_mapping (source TEXT, test TEXT, unit TEXT, first_period TEXT, last_period TEXT, "+
				"code TEXT, standard_unit TEXT, factor DECIMAL(18,9), offset DECIMAL(18,9))", "INSERT INTO labs_mapping "+mapped)
			s.standardize(usualColumns)
		} else {
			s.standardize(usualColumns).sql("INSERT INTO labs_mapping " + mapped)
		}

		s.deliver("labs", "H2", "2025-01", resultColumns+"P2,ZINC,90,\n")
		s.sql("UPDATE labs SET unit = (SELECT MAX(unit) FROM labs o WHERE o.test = labs.test AND o._source = 'H1')")
		s.refuses("UPDATE labs SET value = (SELECT MAX(value) FROM labs o WHERE o._source = 'H1')", "untraceable-write")
		s.sql("CREATE TABLE kept AS SELECT code_std, value_std FROM labs_standard")
		s.erase("P1")
		s.expect("SELECT code_std, ROUND(value_std) FROM labs_standard", "zinc,90", "")
		s.expect("SELECT code_std FROM kept", "zinc", "")
	}
}
