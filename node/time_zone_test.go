package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/saved"
)

const (
	daysOfVisits = "SELECT DATE(seen) AS d FROM visits"
	dayInUTC     = "2024-12-31"
	dayInVienna  = "2025-01-01"
)

// withVisit adds a visit at half past midnight in Vienna.
func (s site) withVisit() site {
	s.sql("CREATE TABLE visits (seen TIMESTAMP)", "INSERT INTO visits VALUES ('2024-12-31 23:30:00Z')")
	return s
}

func (s site) setZone(zone string) {
	s.must(platform.Set(s.ctx, s.node.Catalog(), platform.Settings{TimeZone: zone}))
}

func (s site) sessionAfter(sql string) *sessions.State {
	res, err := s.node.Engine().Query(s.ctx, &planner.Request{SQL: sql})
	s.must(err)
	s.must(res.Close())
	return res.Session
}

func TestStatementsUseThePlatformsZone(t *testing.T) {
	const query = "SELECT DATE(seen), @@time_zone, @@global.time_zone, @@system_time_zone, " +
		"HOUR(CONVERT_TZ('2025-01-01 12:00:00', 'UTC', 'SYSTEM')) FROM visits"
	s := openQuietSite(t, nil).withVisit()
	s.expect(query, dayInUTC+",+00:00,+00:00,UTC,12", "")
	s.expect(daysOfVisits, dayInUTC, "") // it is cached now

	s.setZone("Europe/Vienna")
	s.expect(daysOfVisits, dayInVienna, "")
	for _, c := range []struct {
		req  planner.Request
		want string
	}{
		{planner.Request{}, dayInVienna + ",Europe/Vienna"},
		{planner.Request{Zone: "UTC"}, dayInUTC + ",UTC"},
		{planner.Request{Session: s.sessionAfter("SET time_zone = '+00:00'")}, dayInUTC + ",UTC"},
		{planner.Request{Session: s.sessionAfter("SET time_zone = 'SYSTEM'")}, dayInVienna + ",Europe/Vienna"},
		{planner.Request{Session: s.sessionAfter("SET time_zone = DEFAULT")}, dayInVienna + ",Europe/Vienna"},
	} {
		c.req.SQL = query
		got, err := s.try(c.req)
		if want := c.want + ",Europe/Vienna,Europe/Vienna,13"; err != nil || got.rows != want {
			t.Errorf("got %q, %v; want %q", got.rows, err, want)
		}
	}
}

func TestRulesAndStoredViewsKeepTheirZone(t *testing.T) {
	s := openQuietSite(t, nil).withVisit().withUsers()
	s.as("stella").sql("CREATE MATERIALIZED VIEW earlier AS "+daysOfVisits,
		"CREATE SQL SECURITY DEFINER VIEW lent AS "+daysOfVisits)
	s.setZone("Europe/Vienna")
	s.as("stella").sql("CREATE MATERIALIZED VIEW later AS " + daysOfVisits)

	s.sql("INSERT INTO visits VALUES ('2025-01-01 00:45:00')")
	for range 2 { // computed for the reader, and then stored
		s.expect("SELECT DISTINCT d FROM earlier", dayInUTC, "")
		s.expect("SELECT DISTINCT d FROM later", dayInVienna, "")
		s.settle()
	}
	s.expect("SELECT DISTINCT d FROM lent", dayInUTC, "")

	s.sql("CREATE ROW POLICY old ON visits TO ana USING (YEAR(seen) = 2024 AND seen < '2025-01-01')")
	s.as("ana").expect("SELECT COUNT(*) FROM visits", "2", "")
}

// questionsOfDays read the zone in each kind of node. Each gives the day of the one visit.
var questionsOfDays = []string{
	daysOfVisits,
	"SELECT DATE_FORMAT(seen, '%Y-%m-%d') AS d FROM visits GROUP BY 1",
	"SELECT MAX(CAST(seen AS DATE)) AS d FROM visits",
	"SELECT d FROM (VALUES ('2024-12-31'), ('2025-01-01')) t(d) JOIN visits ON DATE(seen) = d",
	"SELECT d FROM (VALUES ('2024-12-31'), ('2025-01-01')) t(d) WHERE EXISTS (SELECT 1 FROM visits " +
		"WHERE seen >= d AND seen < d + INTERVAL 1 DAY)",
	"SELECT IF(COUNT(*) = 1, '2025-01-01', '2024-12-31') AS d FROM visits WHERE seen >= '2025-01-01'",
	"SELECT DATE(TIMESTAMP '2024-12-31 23:30:00Z') AS d FROM visits",
	"WITH RECURSIVE r(d) AS (SELECT DATE(seen) FROM visits UNION SELECT d FROM r) SELECT d FROM r",
	// Summer time begins on the way, so 100 days later the clock is at the same time only in the view's own zone.
	"SELECT IF(MAX(t) = MAX(seen + INTERVAL 100 DAY), MAX(DATE(seen)), NULL) AS d " +
		"FROM visits, generate_series(seen, seen + INTERVAL 2410 HOUR, INTERVAL 100 DAY) g(t)",
}

func (s site) expectDay(view string, req planner.Request, want string) {
	s.Helper()
	req.SQL = "SELECT d FROM " + view
	if got, err := s.try(req); err != nil || got.rows != want {
		s.Errorf("%s in zone %q: got %q, %v; want %q", view, req.Zone, got.rows, err, want)
	}
}

func TestViewWithOwnersRightsCountsThePlatformsDays(t *testing.T) {
	s := openQuietSite(t, nil).withVisit().withUsers()
	s.setZone("Europe/Vienna")
	for i, query := range questionsOfDays {
		s.as("stella").sql(fmt.Sprintf("CREATE SQL SECURITY DEFINER VIEW v%d AS %s", i, query))
	}
	s.setZone("America/New_York")
	for i := range questionsOfDays {
		for _, zone := range []string{"", "UTC", "-03:30"} {
			s.expectDay(fmt.Sprint("v", i), planner.Request{Zone: zone}, dayInVienna)
		}
	}
}

func TestViewOfAnEarlierVersionKeepsItsDays(t *testing.T) {
	s := openQuietSite(t, nil).withVisit()
	s.setZone("Europe/Vienna")
	for i, query := range questionsOfDays {
		name := fmt.Sprint("v", i)
		s.sql("CREATE VIEW "+name+" AS "+query, "CREATE VIEW over_"+name+" AS SELECT * FROM "+name)
		s.expectDay(name, planner.Request{}, dayInVienna)
		s.expectDay(name, planner.Request{Zone: "UTC"}, dayInUTC)

		stored, _ := s.node.Catalog().Snapshot().View(name)
		put := &catalog.PutTable{Table: *stored, Expect: stored.Version, At: time.Now().UnixMicro()}
		put.Table.Zone = ""
		_, err := s.node.Catalog().Propose(s.ctx, put)
		s.must(err)

		s.expectDay(name, planner.Request{}, dayInUTC)
		s.expectDay("over_"+name, planner.Request{}, dayInUTC)
		s.expectDay(name, planner.Request{Zone: "Europe/Vienna"}, dayInVienna)
		s.expectDay(name, planner.Request{Session: s.sessionAfter("SET time_zone = 'Asia/Tokyo'")}, dayInVienna)
	}
	s.expect("SELECT d, DATE(seen) FROM v0, visits", dayInUTC+","+dayInVienna, "")

	s.sql("CREATE TABLE days (d DATE)")
	insert := planner.Request{SQL: "INSERT INTO days SELECT d FROM v0"}
	job, err := planner.NewJobStatement(s.ctx, s.node.Engine().Query, insert)
	s.must(err)
	_, err = s.node.Engine().RunJob(s.ctx, job)
	s.must(err)
	s.expect("SELECT d FROM days", dayInUTC, "")

	s.sql("CREATE OR REPLACE VIEW v0 AS " + daysOfVisits)
	s.expectDay("v0", planner.Request{}, dayInVienna)
}

func TestSchedulesAndJobsKeepTheirZone(t *testing.T) {
	const insert = "INSERT INTO days " + daysOfVisits
	s := openQuietSite(t, nil).withVisit()
	s.sql("CREATE TABLE days (d DATE)", "CREATE TABLE arrivals (n INT)")
	put := func(name string) string {
		spec := schedule.Spec{OnDelivery: "arrivals", SQL: insert}
		view, _, err := s.node.Scheduler().Put(s.ctx, name, spec, saved.PutOptions{})
		s.must(err)
		return view.TimeZone
	}

	put("earlier")
	s.setZone("Europe/Vienna")
	if again, later := put("earlier"), put("later"); again != "" || later != "Europe/Vienna" {
		t.Errorf("the zones are %q and %q", again, later)
	}
	s.deliver("arrivals", "H1", "2025-01", "n\n1\n")
	s.settle()
	s.expect("SELECT d FROM days", dayInUTC+" | "+dayInVienna, "")

	job, err := planner.NewJobStatement(s.ctx, s.node.Engine().Query, planner.Request{SQL: insert})
	s.must(err)
	s.setZone("America/New_York")
	s.sql("DELETE FROM days")
	_, err = s.node.Engine().RunJob(s.ctx, job)
	s.must(err)
	s.expect("SELECT d FROM days", dayInVienna, "")
}

func TestConvertingFromUTCGivesOneAnswerInEverySession(t *testing.T) {
	s := openQuietSite(t, nil).withVisit().withUsers()
	const hourInTokyo = "SELECT HOUR(CONVERT_TZ(seen, 'UTC', 'Asia/Tokyo')) AS h FROM visits"
	s.as("stella").sql("CREATE VIEW plain AS "+hourInTokyo, "CREATE SQL SECURITY DEFINER VIEW lent AS "+hourInTokyo)
	s.setZone("Europe/Vienna")

	hourOf := func(x string) string { return "HOUR(CONVERT_TZ(" + x + ", 'UTC', 'Asia/Tokyo'))" }
	for _, c := range [][2]string{
		{"HOUR(CONVERT_TZ(seen, 'UTC', 'Europe/Vienna'))", "0"},
		{"HOUR(CONVERT_TZ(seen, '+00:00', '-05:00'))", "18"},
		{hourOf("MAX(seen)"), "8"},
		{hourOf("seen + INTERVAL 1 HOUR"), "9"},
		{hourOf("FROM_UNIXTIME(3600)"), "10"},
		{hourOf("'2025-01-01 12:00:00'"), "21"},
		{hourOf("TIMESTAMP '2025-01-01 12:00:00'"), "21"},
		{hourOf("seen AT TIME ZONE 'UTC'"), "8"},
		{hourOf("NOW() - INTERVAL UNIX_TIMESTAMP() SECOND"), "9"},
		{"seen = CONVERT_TZ('2025-01-01 08:30:00', 'Asia/Tokyo', 'UTC')", "true"},
		{"CONVERT_TZ('2025-01-01 00:31:00', 'Europe/Vienna', '+00:00') > seen", "true"},
		{"seen BETWEEN CONVERT_TZ('2025-01-01', 'Europe/Vienna', 'UTC') " +
			"AND CONVERT_TZ('2025-01-01 00:30:00', 'Europe/Vienna', 'UTC')", "true"},
		{"CONVERT_TZ('2025-01-01 08:30:00', 'Asia/Tokyo', 'UTC') = '2024-12-31 23:30:00'", "true"},
		{"(SELECT h FROM plain)", "8"},
		{"(SELECT h FROM lent)", "8"},
	} {
		expression, want := c[0], c[1]
		for _, zone := range []string{"", "UTC", "-03:30"} {
			got, err := s.try(planner.Request{SQL: "SELECT " + expression + " FROM visits", Zone: zone})
			if err != nil || got.rows != want {
				t.Errorf("%s in zone %q: got %q, %v; want %q", expression, zone, got.rows, err, want)
			}
		}
	}
}

const (
	endOfJanuary  = "id,taken\n1,2025-01-31 23:30:00\n"
	endOfFebruary = "id,taken\n2,2025-02-28 23:30:00\n"
)

func (s site) expectHours(table, want string) {
	s.Helper()
	s.expect("SELECT HOUR(taken) FROM "+table, want, "")
}

func (s site) declaredZone(table string) string {
	zone, err := measure.DeclaredZone(s.node.Catalog().Snapshot(), s.table(table))
	s.must(err)
	return zone
}

func TestFirstFileMakesATableFollowThePlatform(t *testing.T) {
	s := openQuietSite(t, nil)
	s.deliver("early", "H1", "2025-01", endOfJanuary)
	s.sql("CREATE TABLE unused (id INT, taken TIMESTAMP)",
		"CREATE TABLE keyed (id INT, taken TIMESTAMP, PRIMARY KEY (id))")
	s.setZone("Europe/Vienna")

	s.deliver("early", "H1", "2025-02", endOfFebruary)
	s.expectHours("early", "0 | 0") // both were read in UTC

	_, err := s.node.Loader().Load(s.ctx, &ingest.Request{
		Table: "unused", Rehearse: true, Body: strings.NewReader(endOfJanuary),
	})
	s.must(err)
	if zone := s.declaredZone("unused"); zone != "" {
		t.Errorf("a dry run has declared %q", zone)
	}

	_, err = s.upload("table=like_keyed&template=keyed&source=H1&period=2025-01", endOfJanuary)
	s.must(err)
	for _, table := range []string{"unused", "keyed", "created", "like_keyed"} {
		s.deliver(table, "H1", "2025-01", endOfJanuary)
		s.deliver(table, "H2", "2025-02", endOfFebruary)
		s.expectHours(table, "23 | 23")
	}

	s.sql("CREATE TABLE inserted (id INT, taken TIMESTAMP)", "INSERT INTO inserted VALUES (3, '2025-03-31 23:30:00')")
	s.deliver("inserted", "H1", "2025-01", endOfJanuary)
	s.expectHours("inserted", "23 | 23")
}

func TestHeldFirstFileAndRemovedRolesKeepTheZone(t *testing.T) {
	s := openQuietSite(t, nil)
	s.setZone("Europe/Vienna")
	s.sql("CREATE TABLE labs (id TEXT, taken TIMESTAMP, test TEXT, value INT) SUBJECT (id)")
	s.must(measure.Declare(s.ctx, s.node.Catalog(), s.table("labs"), measure.Columns{Test: "test", Value: "value"}))

	// It is held because a spreadsheet has damaged the patient's number.
	const damaged = "id,taken,test,value\n1.23457E+11,2025-01-31 23:30:00,K,4\n"
	held, err := s.upload("table=labs&source=H1&period=2025-01", damaged)
	s.must(err)
	_, hasRoles := measure.Of(s.node.Catalog().Snapshot(), s.table("labs"))
	if !hasRoles || held.State != receipt.StateHeld {
		t.Fatalf("the table has roles: %t; the file is %q", hasRoles, held.State)
	}
	_, err = s.node.Loader().Approve(s.ctx, held.DeliveryID, "steward", txn.Choices{})
	s.must(err)

	s.must(measure.Undeclare(s.ctx, s.node.Catalog(), s.table("labs")))
	s.deliver("labs", "H1", "2025-02", "id,taken,test,value\n2,2025-02-28 23:30:00,K,4\n")
	s.expectHours("labs", "23 | 23")
}

func TestConcurrentFirstFilesAreReadAlike(t *testing.T) {
	s := openQuietSite(t, nil)
	s.setZone("Europe/Vienna")
	s.sql("CREATE TABLE unused (id INT, taken TIMESTAMP)")
	for _, table := range []string{"unused", "created"} {
		var loads sync.WaitGroup
		for _, source := range []string{"H1", "H2", "H3"} {
			loads.Go(func() {
				_, err := s.upload("force=1&period=2025-01&table="+table+"&source="+source, endOfJanuary)
				if err != nil {
					t.Error(err)
				}
			})
		}
		loads.Wait()
		s.expectHours(table, "23 | 23 | 23")
	}
}

func TestLoadDataUsesOnlyAZoneThatTheSessionHasSet(t *testing.T) {
	s := openQuietSite(t, nil)
	expect := func(setting, want string) {
		t.Helper()
		session := s.sessionAfter("SET time_zone = " + setting)
		if got := planner.ZoneOfLoad(session, s.node.Catalog().Snapshot()); got != want {
			t.Errorf("%s: got %q, want %q", setting, got, want)
		}
	}
	expect("'+00:00'", "")
	s.setZone("Europe/Vienna")
	expect("DEFAULT", "")
	expect("'SYSTEM'", "")
	expect("'+00:00'", "UTC")
	expect("'Asia/Tokyo'", "Asia/Tokyo")
}
