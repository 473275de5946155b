package node_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

func walkedQueries() []string {
	return []string{
		"SELECT test, _period, COUNT(*), SUM(value), ROUND(AVG(value), 9), MEDIAN(value), COUNT(DISTINCT patient) " +
			"FROM labs GROUP BY 1, 2 ORDER BY 3",
		"SELECT _source, _period AS month, MAX(value) AS top, ROUND(SUM(value) / COUNT(*), 9) AS mean FROM labs l " +
			"WHERE test <> 'T0' GROUP BY l._period, _source HAVING COUNT(*) > 1",
		"SELECT MIN(patient) AS first FROM high GROUP BY month",
	}
}

func TestSummariesKeepDigitsAndLimits(t *testing.T) {
	s := openQuietSite(t, nil)
	s.deliver("labs", "H0", "2025-01", labColumns+"P1,T1,>60\nP2,T1,70\nP3,T1,71\n")
	s.sql("CREATE MATERIALIZED VIEW rates AS SELECT _period, 5 * COUNT(*) / 100000 AS rate FROM labs GROUP BY 1",
		"CREATE MATERIALIZED VIEW results (p, v) AS SELECT patient, value FROM labs")
	s.expect("SELECT ROUND(rate * 100000) FROM rates", "15", "")
	s.expect("SELECT AS_REPORTED(v) FROM results WHERE p = 'P1'", ">60", "")
}

func TestSummariesEqualTheirQueriesOnOneNode(t *testing.T) {
	s := openQuietSite(t, nil)
	steps := 100
	if testing.Short() {
		steps = 20
	}
	walkSummaries([]site{s}, steps, func(int) { s.settle() })
}

func TestSummariesEqualTheirQueriesOnThreeNodes(t *testing.T) {
	testtier.Integration(t, "starts a cluster")
	sites := openThreeSites(t)
	walkSummaries(sites, 24, func(step int) {
		if step%9 == 8 { // a new leader, probably during a refresh
			sites[0].eventually("another leader", func() bool {
				return sites[0].node.Catalog().Transfer(sites[0].ctx, "") == nil
			})
		}
	})
}

// walkSummaries changes a table at random. A view must always equal its query, and after every third step its
// stored rows must catch up.
func walkSummaries(sites []site, steps int, beforeWaiting func(step int)) {
	rng := rand.New(rand.NewPCG(51, uint64(len(sites))))
	pick := func() site {
		s := sites[rng.IntN(len(sites))]
		s.eventually("a leader", func() bool { return s.node.Catalog().Barrier(s.ctx) == nil })
		return s
	}
	pick().deliver("labs", "H0", "2025-01", labColumns+"P1,T1,1.5\nP2,T1,70.5\n")
	pick().sql("CREATE VIEW high AS SELECT patient, _period AS month FROM labs WHERE value > 50")
	for i, q := range walkedQueries() {
		pick().sql(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, q))
	}

	for step := range steps {
		pick().changeAtRandom(rng, 1+3*step/steps)
		s := pick()
		s.checkViews()
		if step%3 == 2 {
			beforeWaiting(step)
			s.eventually(fmt.Sprint("the views at step ", step), s.viewsAreStored)
			s.checkViews()
		}
	}
}

func (s site) checkViews() {
	for i, q := range walkedQueries() {
		got := s.sql(fmt.Sprint("SELECT * FROM v", i))
		if want := s.sql(q); got.rows != want.rows || got.header != want.header {
			s.Fatalf("%s\n got %v\nwant %v", q, got, want)
		}
	}
}

// viewsAreStored reports whether no materialized view waits for a refresh.
func (s site) viewsAreStored() bool {
	snap := s.node.Catalog().Snapshot()
	return !slices.ContainsFunc(snap.Tables(), func(t *schema.Table) bool {
		state, err := summary.Load(snap, t)
		return t.Summary && (err != nil || summary.LagOf(snap, s.node.NewAccessStore().Policy(), t, state).Behind())
	})
}

// randomLabs returns a file whose values have a number of decimal places. More of them widen the table.
func randomLabs(rng *rand.Rand, rows, places int) string {
	var csv strings.Builder
	csv.WriteString(labColumns)
	for range rows {
		fmt.Fprintf(&csv, "P%d,T%d,%.*f\n", rng.IntN(6), rng.IntN(3), places, 100*rng.Float64())
	}
	return csv.String()
}

func (s site) changeAtRandom(rng *rand.Rand, places int) {
	snap := s.node.Catalog().Snapshot()
	labs, _ := snap.Table("labs")
	switch rng.IntN(11) {
	case 0:
		s.sql(fmt.Sprintf("UPDATE labs SET value = 100 - value WHERE patient = 'P%d'", rng.IntN(6)))
	case 1:
		s.sql(fmt.Sprintf("DELETE FROM labs WHERE patient = 'P%d' OR _period = '2025-0%[1]d'", rng.IntN(6)))
	case 2:
		s.sql(fmt.Sprintf("INSERT INTO labs VALUES ('P7', 'T1', %d), ('P8', NULL, NULL)", rng.IntN(99)))
	case 3, 4:
		newest := slices.Collect(snap.Deliveries(labs.ID))
		_, err := s.node.Loader().Revert(s.ctx, newest[rng.IntN(min(3, len(newest)))].ID, txn.Choices{})
		if !errs.Is(err, errs.Conflict) {
			s.must(err)
		}
	case 5:
		for _, table := range []string{"labs", "v0", "v1"} {
			s.compact(table)
		}
	case 6:
		s.sql(fmt.Sprint("CREATE OR REPLACE VIEW high AS SELECT patient, _period AS month FROM labs WHERE value > ",
			rng.IntN(99)), "REFRESH MATERIALIZED VIEW v1")
	default:
		s.deliver("labs", fmt.Sprint("H", rng.IntN(3)), fmt.Sprint("2025-0", 1+rng.IntN(4)),
			randomLabs(rng, 2+rng.IntN(8), places))
	}
}

// BenchmarkSummaryRefresh corrects the newest month of two tables in turn, one with 1 month and one with 120. It
// reports the ratio of the median times of the refreshes that follow.
func BenchmarkSummaryRefresh(b *testing.B) {
	const sources, rows = 4, 5000
	s, rng := openQuietSite(b, nil), rand.New(rand.NewPCG(1, 1))
	deliver := func(months, source, month int) {
		s.deliver(fmt.Sprint("labs", months), fmt.Sprint("H", source),
			time.Date(2015, time.Month(month), 1, 0, 0, 0, 0, time.UTC).Format("2006-01"), randomLabs(rng, rows, 2))
	}
	times := map[int][]time.Duration{1: nil, 120: nil}
	for months := range times {
		for i := range months * sources {
			deliver(months, i%sources, 1+i/sources)
		}
		s.sql(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS "+
			"SELECT _period, test, COUNT(DISTINCT patient), MEDIAN(value) FROM labs%[1]d GROUP BY 1, 2", months))
	}

	for b.Loop() {
		for months := range times {
			deliver(months, 0, months)
			started := time.Now()
			s.expect(fmt.Sprint("REFRESH MATERIALIZED VIEW v", months), "1,3", "")
			times[months] = append(times[months], time.Since(started))
		}
	}

	median := func(months int) float64 {
		slices.Sort(times[months])
		return times[months][len(times[months])/2].Seconds()
	}
	b.ReportMetric(1000*median(1), "month1-ms")
	b.ReportMetric(median(120)/median(1), "month120/month1")
}
