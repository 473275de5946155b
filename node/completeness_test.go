package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/raft/tables"
)

const threeMonths = `{"sources":["H1","H2","H3"],"periods":{"from":"2025-01","to":"2025-03"},"due_day":10}`

func (s site) putDocument(table, kind, body string) {
	s.Helper()
	t, _ := s.node.Catalog().Snapshot().Table(table)
	s.must(tables.PutDocument(s.ctx, s.node.Catalog(), catalog.Document{Kind: kind, Table: t.ID, Body: body}))
}

func (s site) list(entries ...sources.Source) {
	s.Helper()
	s.must(sources.Put(s.ctx, s.node.NewAccessStore(), entries...))
}

func (s site) deliverMonth(source, month string, rows int) *ingest.Receipt {
	return s.deliver("results", source, month, monthOfResults(source, month, rows))
}

func monthOfResults(source, month string, rows int) string {
	row := fmt.Sprintf("%s,%s-15,%[2]s-15 10:00:00,1950-06-01,1\n", source, month)
	return "site,taken,taken_at,born,value\n" + strings.Repeat(row, rows)
}

// withGaps adds a table of which H2 has not delivered February, and H3 neither February nor March.
func (s site) withGaps() site {
	s.sql("CREATE TABLE results (site TEXT, taken DATE, taken_at TIMESTAMP, born DATE, value INT) SUBJECT NONE")
	for _, slot := range []string{"H1 01", "H1 02", "H1 03", "H2 01", "H2 03", "H3 01"} {
		s.deliverMonth(slot[:2], "2025-"+slot[3:], 1)
	}
	s.putDocument("results", coverage.Kind, threeMonths)
	return s
}

// expectWarnings checks all warnings of a query, twice, so that the second answer comes from the cache.
func (s site) expectWarnings(req planner.Request, want ...string) answer {
	s.Helper()
	var a answer
	for range 2 {
		var err error
		a, err = s.try(req)
		s.must(err)
		got := strings.FieldsFunc(a.warnings, func(r rune) bool { return r == '\n' })
		fits := len(got) == len(want)
		for i := 0; fits && i < len(want); i++ {
			fits = strings.Contains(got[i], want[i])
		}
		if !fits {
			s.Errorf("%s\n got %q\nwant %q", req.SQL, got, want)
		}
	}
	return a
}

func (s site) expectGaps(sql string, want ...string) {
	s.Helper()
	s.expectWarnings(planner.Request{SQL: sql}, want...)
}

func (s site) expectComplete(sql, rows string, want ...string) {
	s.Helper()
	if a := s.expectWarnings(planner.Request{SQL: sql, CompleteOnly: true}, want...); a.rows != rows {
		s.Errorf("%s: got %q, want %q", sql, a.rows, rows)
	}
}

const (
	countResults = "SELECT COUNT(*) FROM results"
	bySource     = "SELECT _source, COUNT(*) FROM results GROUP BY 1"
	unnamedGaps  = "incomplete: some of the deliveries that are expected are missing or held"
)

func TestIncompleteFollowsTheFilter(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	s.expectGaps(countResults, "incomplete: 1 of 3 hospitals has delivered all that is due to results; "+
		"the answer is incomplete for H2 (2025-02 missing), H3 (2025-02 to 2025-03 missing)")

	for where, want := range map[string]string{
		"_period = '2025-03'":                        "2 of 3 hospitals",
		"_period = '2025-02' AND _source <> 'H1'":    "0 of 2 hospitals",
		"LOWER(_source) IN ('h1', 'h2')":             "1 of 2 hospitals",
		"RIGHT(_period, 1) = '3'":                    "2 of 3 hospitals",
		"site = 'H2'":                                "0 of 1 hospital ",
		"taken >= '2025-03-01'":                      "2 of 3 hospitals",
		"taken_at >= '2025-03-01' AND value > 0":     "2 of 3 hospitals",
		"born < '1960-01-01'":                        "1 of 3 hospitals",
		"_source = 'H2' OR _period = '2025-01'":      "2 of 3 hospitals",
		"_source = 'H1' OR value > 0":                "1 of 3 hospitals",
		"_source = 'H1' OR _period = '2025-01'":      "",
		"_period < '2025-02'":                        "",
		"_source = 'H1'":                             "",
		"site = 'H1'":                                "",
		"taken < '2025-02-01'":                       "",
		"taken_at < '2025-02-01'":                    "",
		"YEAR(taken) = 2024":                         "",
		"_source = 'H2' AND _period <> '2025-02'":    "",
		"taken BETWEEN '2025-01-05' AND '2025-01-9'": "",
	} {
		if sql := countResults + " WHERE " + where; want == "" {
			s.expectGaps(sql)
		} else {
			s.expectGaps(sql, want)
		}
	}

	s.sql("CREATE VIEW march AS SELECT * FROM results WHERE _period = '2025-03'")
	s.expectGaps("SELECT COUNT(*) FROM march", "2 of 3 hospitals")
	s.expectGaps("SELECT value FROM march UNION ALL SELECT value FROM results WHERE _source = 'H2'", "1 of 3 hospitals")
	s.expect("SELECT source, period FROM assay.coverage WHERE state = 'missing' AND expected AND due_at < NOW()",
		"H2,2025-02 | H3,2025-02 | H3,2025-03", "")
}

func TestIncompleteSaysWhichShareOfTheFilesIsMissing(t *testing.T) {
	s := openQuietSite(t, nil).withGaps().withUsers()
	s.sql("CREATE USER masked", "GRANT SELECT ON results TO masked",
		"CREATE MASK ON results (_source) TO masked USING NULL")
	for _, c := range []struct {
		user, where string
		want        int
	}{
		{"ana", "TRUE", 34}, // 3 of 9
		{"ana", "_source = 'H3'", 67},
		{"ana", "_period = '2025-02' AND _source <> 'H1'", 100},
		{"masked", "TRUE", 0},
	} {
		res, err := s.node.Engine().Query(s.as(c.user).ctx, &planner.Request{SQL: countResults + " WHERE " + c.where})
		s.must(err)
		res.Close()
		if len(res.Warnings) != 1 || res.Warnings[0].MissingPercent != c.want {
			t.Errorf("%s, where %s: %+v, want %d%% missing", c.user, c.where, res.Warnings, c.want)
		}
	}
}

func TestIncompleteFollowsTheCatalog(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	const h2 = countResults + " WHERE _source = 'H2'"
	s.expectGaps(h2, "H2 (2025-02 missing)")
	before := s.node.Catalog().Snapshot().Index()

	s.putDocument("results", "checks", `{"rows_change":0.5}`)
	held := s.offer("results", "H2", "2025-02", monthOfResults("H2", "2025-02", 500))
	s.expectGaps(h2, "H2 (2025-02 held)")
	_, err := s.node.Loader().Approve(s.ctx, held.DeliveryID, "root", txn.Choices{})
	s.must(err)
	s.expectGaps(h2)
	s.expect("SELECT source, period, row_count FROM assay.coverage WHERE unusual", "H2,2025-02,500", "")
	s.expectWarnings(planner.Request{SQL: h2, At: before}, "H2 (2025-02 missing)")
	s.expectGaps(h2)

	_, err = s.node.Loader().Revert(s.ctx, held.DeliveryID, txn.Choices{})
	s.must(err)
	s.expectGaps(h2, "H2 (2025-02 missing)")
	s.putDocument("results", coverage.Kind, strings.Replace(threeMonths, ":10", ":3660", 1))
	s.expectGaps(h2)

	// A hospital owes only its own periods, and the list decides who is expected.
	s.putDocument("results", coverage.Kind,
		`{"all_sources":true,"periods":{"from":"2025-01","to":"2025-03"},"due_day":9}`)
	s.list(sources.Source{Code: "H1"}, sources.Source{Code: "H3", LastPeriod: "2025-01"})
	s.expectGaps(countResults)
	s.list(sources.Source{Code: "H4", FirstPeriod: "2025-03-10"})
	s.expectGaps(countResults, "2 of 3 hospitals have delivered all that is due to results; "+
		"the answer is incomplete for H4 (2025-03 missing)")
	s.sql("TRUNCATE TABLE results")
	s.expectGaps(countResults, "0 of 3 hospitals")
}

func TestAttendanceFollowsTheClock(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	tracker, snap := coverage.NewTracker(s.node.Catalog().Snapshot), s.node.Catalog().Snapshot()
	table, _ := snap.Table("results")
	deadline := time.Date(2025, 3, 11, 0, 0, 0, 0, time.UTC)
	for _, step := range []struct {
		after time.Duration
		gaps  int
	}{{-time.Second, 0}, {0, 2}, {30 * 24 * time.Hour, 2}, {31 * 24 * time.Hour, 3}, {-time.Hour, 0}} {
		if a := tracker.Attendance(snap, [2]uint64{1}, table, deadline.Add(step.after)); a.Gaps != step.gaps {
			t.Errorf("%v after the deadline: %d gaps, want %d", step.after, a.Gaps, step.gaps)
		}
	}
}

func TestIncompleteTellsOnlyWhatTheReaderMayKnow(t *testing.T) {
	s := openQuietSite(t, nil).withGaps().withUsers()
	s.sql("CREATE USER h2 ATTRIBUTE source = 'H2'", "GRANT hospital TO h2",
		"CREATE USER masked", "CREATE USER north", "CREATE USER some", "CREATE USER outsider",
		"GRANT SELECT ON results TO masked, north, some",
		"CREATE MASK ON results (_source) TO masked USING NULL",
		"CREATE ROW POLICY every ON results TO masked, analyst, hospital USING (TRUE)",
		"CREATE ROW POLICY north ON results TO north USING (_source IN ('H1', 'H2'))",
		"CREATE ROW POLICY some ON results TO some USING (value > 0)",
		"CREATE SQL SECURITY DEFINER VIEW totals AS SELECT _period AS month, COUNT(*) AS n FROM results GROUP BY 1",
		"GRANT SELECT ON totals TO outsider, h2")

	s.as("ana").expectGaps(countResults, "1 of 3 hospitals")
	s.as("h1").expectGaps(countResults)
	s.as("h1").expectGaps(countResults + " WHERE _source = 'H3'")
	s.as("h2").expectGaps(countResults, "0 of 1 hospital have delivered all that is due to results; "+
		"the answer is incomplete for H2 (2025-02 missing)")
	s.as("north").expectGaps(countResults, "1 of 2 hospitals")
	s.as("some").expectGaps(countResults)
	s.as("masked").expectGaps(countResults, unnamedGaps)
	s.as("outsider").expectGaps("SELECT SUM(n) FROM totals", unnamedGaps)
	s.as("h2").expectGaps("SELECT SUM(n) FROM totals", unnamedGaps)

	s.as("north").expectComplete(bySource, "H1,3", "complete-only: this answer keeps the 1 of 2 hospitals")
	s.as("masked").expectComplete(countResults, "6", "complete-only-ignored", unnamedGaps)
	s.as("h2").expectComplete("SELECT SUM(n) FROM totals", "6", "complete-only-ignored", unnamedGaps)

	s.list(sources.Source{Code: "H1", Contacts: []string{"a@h1.test"}}, sources.Source{Code: "H2", Name: "Two"})
	const listed = "SELECT source, name, contacts FROM assay.sources"
	s.as("stella").expect(listed, "H1,NULL,a@h1.test | H2,Two,NULL", "")
	s.as("ana").expect(listed, "H1,NULL,NULL | H2,Two,NULL", "")
	s.as("h1").expect(listed, "H1,NULL,a@h1.test", "")
	s.as("masked").expect(listed, "", "")
	s.sql("CREATE DATABASE study", "CREATE USER tim", "GRANT ALL ON study.* TO tim", "CREATE TABLE study.own (a INT)")
	s.as("tim").expect(listed, "", "")
	s.as("h2").expect("SELECT DISTINCT source FROM assay.coverage", "H2", "")
	s.expect("CREATE USER h02 ATTRIBUTE source = 'h-02'", "", `did you mean "H2"?`)
}

func TestOptOutsHideTheRowsOfAFileButNotItsArrival(t *testing.T) {
	s := openQuietSite(t, nil).withGaps().withUsers()
	s.deliverMonth("H9", "2024-01", 1)
	s.sql("ALTER TABLE results SET SUBJECT (site) PER SOURCE", "ALTER TABLE results SET PROTECTED",
		"GRANT SELECT ON results TO ana")

	const slots = "SELECT COUNT(*), COUNT_IF(state = 'loaded'), COUNT(row_count), COUNT(unusual) FROM assay.coverage " +
		"WHERE table_name = 'results'"
	s.expect(slots, "10,7,10,10", "")
	s.as("ana").expect(slots, "9,6,0,0", "")
	s.as("ana").expectGaps(countResults, "1 of 3 hospitals")

	s.sql("CREATE ROW POLICY some ON results AS RESTRICTIVE TO ana USING (value > 0)")
	s.as("ana").expect(slots, "0,0,0,0", "")
}

func TestCompleteOnly(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	s.expectComplete(bySource, "H1,3", "keeps the 1 of 3 hospitals that delivered to results throughout")
	s.expectComplete("SELECT DISTINCT site FROM results WHERE taken >= '2025-03-01'", "H1 | H2", "the 2 of 3")
	s.expectComplete(countResults+" WHERE _period = '2025-01'", "3")
	s.expectComplete("SELECT DISTINCT a.site FROM results a JOIN results b USING (site) "+
		"WHERE a._period = '2025-01' AND b._period = '2025-03'", "H1 | H2", "the 2 of 3")
	s.expect("SET STATEMENT assay_complete_only = 1 FOR "+countResults, "3", "complete-only")

	// Neither change touches a row, so the cache must notice by itself.
	s.list(sources.Source{Code: "H2", FirstPeriod: "2025-03"})
	s.expectComplete(bySource, "H1,3", "the 1 of 3")
	s.putDocument("results", coverage.Kind, strings.Replace(threeMonths, "2025-01", "2025-03", 1))
	s.expectComplete(bySource, "H1,3 | H2,2", "the 2 of 3")

	_, err := s.try(planner.Request{SQL: "DELETE FROM results WHERE value = 1", CompleteOnly: true})
	s.must(err)
	s.expect(countResults, "0", "")
}

// A hospital that left only the table with the gap would seem to have patients without results.
func TestCompleteOnlyLeavesAllTables(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	for _, source := range []string{"H1", "H2", "H3"} {
		s.deliver("visits", source, "2025-01", "site\n"+source+"\n")
	}
	s.sql("CREATE REFERENCE TABLE names AS SELECT site FROM visits", "CREATE TABLE copied AS SELECT site FROM visits",
		"CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS n FROM visits")

	const kept = "the 1 of 3"
	s.expectComplete("SELECT COUNT(*) FROM visits WHERE site NOT IN (SELECT site FROM results)", "0", kept)
	s.expectComplete("SELECT site FROM visits UNION SELECT site FROM results", "H1", kept)
	s.expectComplete("SELECT site FROM names UNION SELECT site FROM results", "H1 | H2 | H3", kept)
	s.expectComplete("SELECT site FROM copied UNION SELECT site FROM results", "H1 | H2 | H3", kept)
	s.expectComplete("SELECT COUNT(*) FROM visits", "3")
	s.expectComplete("SELECT MAX(n) FROM total, results", "3", "complete-only-ignored", kept)
}

func TestIncompleteMaterializedViews(t *testing.T) {
	s := openQuietSite(t, nil).withGaps()
	s.sql("CREATE MATERIALIZED VIEW slots AS SELECT _source AS h, _period, COUNT(*) AS n FROM results GROUP BY 1, 2",
		"CREATE MATERIALIZED VIEW months AS SELECT _period AS month, COUNT(*) AS n FROM results GROUP BY 1",
		"CREATE MATERIALIZED VIEW first AS SELECT COUNT(*) AS n FROM results WHERE _source = 'H1'",
		"CREATE MATERIALIZED VIEW most AS SELECT MAX(n) AS n FROM months WHERE month >= '2025-03'")

	s.expectGaps("SELECT * FROM slots", "1 of 3 hospitals")
	s.expectGaps("SELECT * FROM slots WHERE h = 'H1'")
	s.expectGaps("SELECT * FROM slots WHERE _period = '2025-03'", "2 of 3 hospitals")
	s.expectGaps("SELECT * FROM months WHERE month = '2025-01'")
	s.expectGaps("SELECT * FROM first")
	s.expectGaps("SELECT * FROM most", "2 of 3 hospitals")
	s.expectComplete("SELECT h, SUM(n) FROM slots GROUP BY 1", "H1,3", "the 1 of 3")
	s.expectComplete("SELECT SUM(n) FROM months", "6", "complete-only-ignored", "1 of 3 hospitals")
}

// BenchmarkIncomplete asks the same cached question with and without 200 hospitals by 120 months to look through.
func BenchmarkIncomplete(b *testing.B) {
	s := openQuietSite(b, nil).withGaps()
	var hospitals []sources.Source
	for i := range 200 {
		hospitals = append(hospitals, sources.Source{Code: fmt.Sprint("H", i)})
	}
	s.list(hospitals...)

	for _, c := range [][2]string{
		{"expected", `{"all_sources":true,"periods":{"from":"2015-04","to":"2025-03"},"due_day":10}`}, {"plain", ""},
	} {
		s.putDocument("results", coverage.Kind, c[1])
		b.Run(c[0], func(b *testing.B) {
			for b.Loop() {
				s.sql(countResults + " WHERE taken >= '2020-01-01' AND _source <> 'H7'")
			}
		})
	}
}
