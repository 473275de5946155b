package node_test

import (
	"testing"

	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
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
