package node_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/dashboard"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// busyLabs is a protected table that is large enough for its partial aggregates to be kept.
type busyLabs struct {
	site
	rng *rand.Rand
}

const busyHospitals = 4

func newBusyLabs(s site, seed uint64) busyLabs {
	l := busyLabs{s.withUsers(), rand.New(rand.NewPCG(seed, 1))}
	l.sql("CREATE TABLE labs (id TEXT, patient TEXT, test TEXT, taken TIMESTAMP, value DECIMAL(18,4), "+
		"value__comparator TEXT, unit TEXT, high DECIMAL(18,4), PRIMARY KEY (id)) ORDER BY (test, taken) "+
		"SUBJECT (patient) PER SOURCE PROTECTED", "GRANT SELECT ON labs TO ana", "GRANT SELECT (id) ON labs TO ana")
	l.standardize(l.columns())
	l.deliver("labs_mapping", "", "",
		mappingColumns+",GLU,mg/dL,,,glucose,mmol/L,0.05,\n,GLU,mmol/L,,,glucose,mmol/L,,\n")
	for hospital := range busyHospitals {
		l.send(hospital, 1, 2000)
		l.send(hospital, 2, 1000)
	}
	l.optOut("'H0'")
	return l
}

func (busyLabs) columns() measure.Columns {
	return measure.Columns{Test: "test", Value: "value", Unit: "unit", Time: "taken", RefHigh: "high"}
}

// send delivers a month, which amends some results of the month before.
func (l busyLabs) send(hospital, month, rows int) schema.ID {
	csv := []byte("id,patient,test,taken,value,unit,high\n")
	for row := range rows {
		amends := 1 - min(row%50, 1)
		csv = fmt.Appendf(csv, "%d-%d,P%d,%s,2025-%02d-%02d 23:30:00,%s%d,%s,50\n",
			month-amends, row+amends, (row+amends)%300, l.oneOf("GLU", "GLU", "K", "TSH"), month, 1+row%28,
			l.oneOf("", "", "", "", "", "<", ">"), l.rng.IntN(90), []string{"mg/dL", "mmol/L"}[hospital%2])
	}
	return l.deliver("labs", fmt.Sprint("H", hospital), fmt.Sprintf("2025-%02d", month), string(csv)).DeliveryID
}

func (l busyLabs) oneOf(choices ...string) string { return choices[l.rng.IntN(len(choices))] }

func (l busyLabs) optOut(source string) {
	l.sql(fmt.Sprintf("INSERT INTO opt_outs (source, patient) VALUES (%s, 'P%d')", source, l.rng.IntN(300)))
}

// dashboard returns the cards of the first dashboard for glucose, and the queries that find tests.
func (l busyLabs) dashboard() (all []planner.Request) {
	view, _ := l.node.Catalog().Snapshot().View("labs_standard")
	t := l.table("labs")
	first := dashboard.First(dashboard.Results{
		Table: t, Columns: t.Columns, Measure: l.columns(), Standard: view, Patients: true, Periods: 2,
	})
	for _, card := range first.Cards {
		filters := []planner.Filter{
			{Name: "test", Filter: bind.Filter{Column: "code_best", Values: []string{"glucose"}}},
			{Name: "hospital", Filter: bind.Filter{Column: "_source"}},
			{Name: "period", Filter: bind.Filter{Column: "_period"}},
			{Name: "unit", Filter: bind.Filter{Column: "unit_best", Values: []string{"mmol/L"}}},
		}
		isIgnored := func(f planner.Filter) bool { return slices.Contains(card.Ignores, f.Name) }
		all = append(all, planner.Request{SQL: card.SQL, Filters: slices.DeleteFunc(filters, isIgnored)})
	}
	for _, sql := range []string{
		"SELECT code_best, COUNT(*) FROM labs_standard GROUP BY 1",
		"SELECT code_best, unit_best, MIN(_period) FROM labs_standard GROUP BY 1, 2 " +
			"HAVING COUNT(DISTINCT _subject) > 10",
		"SELECT unit, MEDIAN(value), COUNT(DISTINCT _subject), COUNT(*) FROM labs " +
			"WHERE test = 'K' AND value__comparator IS NULL GROUP BY 1",
		measure.Unmapped(t, view, l.columns(), measure.Scope{}).SQL,
	} {
		all = append(all, planner.Request{SQL: sql})
	}
	return all
}

// sourcesRead is a store that notes whose results are scanned.
type sourcesRead struct {
	operator.Scanner
	sources sync.Map
	rows    atomic.Int64 // that the scans of results have returned
}

func (s *sourcesRead) Scan(ctx context.Context, req *scan.Request) (scan.Scan, error) {
	opened, err := s.Scanner.Scan(ctx, req)
	if err != nil || req.Table.Name != "labs" {
		return opened, err
	}
	for _, seg := range req.Segments {
		for _, part := range seg.Parts {
			s.sources.Store(part.Source, true)
		}
	}
	return countedScan{opened, &s.rows}, nil
}

type countedScan struct {
	scan.Scan
	rows *atomic.Int64
}

func (s countedScan) Reader() scan.Reader { return countedReader{s.Scan.Reader(), s.rows} }

type countedReader struct {
	scan.Reader
	rows *atomic.Int64
}

func (r countedReader) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := r.Reader.Next(ctx)
	if b != nil {
		r.rows.Add(int64(b.NumSelected()))
	}
	return b, err
}

// take returns the sources since the last call.
func (s *sourcesRead) take() string {
	var all []string
	for source := range s.sources.Range {
		all = append(all, source.(string))
	}
	s.sources.Clear()
	slices.Sort(all)
	return strings.Join(all, " ")
}

// openWatchedSite returns a node that runs its queries on so many simulated ones.
func openWatchedSite(t *testing.T, nodes ...string) (site, *sourcesRead) {
	return openWatchedSiteIn(t, t.TempDir(), nodes...)
}

func openWatchedSiteIn(t *testing.T, dir string, nodes ...string) (site, *sourcesRead) {
	read := &sourcesRead{}
	bySource := func(seg *schema.Segment) int {
		hospital, _ := strconv.Atoi(strings.TrimPrefix(seg.Parts[0].Source, "H")) // 0 for a list
		return hospital % len(nodes)
	}
	flags := map[string]string{"data": dir, "compact": "off"}
	s := openSite(t, flags, node.ScatterConfig(func(env operator.Env) scatter.Config {
		read.Scanner, env.Storage = env.Storage, read
		env.Debug.NoFusion = len(nodes) > 1
		cluster := scatter.NewLoopback(env, bySource, nodes...)
		return scatter.Config{Local: cluster.Local(), Cluster: cluster}
	}))
	return s, read
}

func TestRepeatedDashboardReadsOnlyTheSourceThatChanged(t *testing.T) {
	for _, nodes := range [][]string{{"a"}, {"a", "b"}}[testtier.Size(t, 1, 0):] {
		s, read := openWatchedSite(t, nodes...)
		l := newBusyLabs(s, 1)
		l.send(0, 3, 1000) // it stays the largest, with which one card compares the others
		expectRead := func(when string, reader site, cache, want string) {
			for _, req := range l.dashboard() {
				read.take()
				req.Cache = cache
				_, err := reader.try(req)
				l.must(err)
				if got := read.take(); got != want {
					t.Errorf("%d nodes, %s: read %q, want %q, in %.80q", len(nodes), when, got, want, req.SQL)
				}
			}
		}

		const all = "H0 H1 H2 H3"
		expectRead("at first", l.as("ana"), "", all)
		l.send(2, 3, 100)
		expectRead("after a delivery", l.as("ana"), "", "H2")
		l.optOut("'H1'")
		expectRead("after an opt-out", l.as("ana"), "", "H1")
		expectRead("past the cache", l.as("ana"), "bypass", all)
		expectRead("for another reader", l.as("stella"), "", all)
		l.sql("CREATE ROLE other")
		expectRead("under other rules", l.as("ana"), "", all)
		l.node.Engine().ForgetResults()
		expectRead("after an erasure's sweep", l.as("ana"), "", all)
	}
}

func TestCompactionKeepsLargeSourcesApart(t *testing.T) {
	s, read := openWatchedSite(t, "a")
	l := newBusyLabs(s, 1)
	l.send(0, 3, 2000)
	l.send(1, 3, 2000)
	done, err := l.node.Compact(l.ctx, l.table("labs").ID, nil)
	l.must(err)
	if done.SegmentsAfter != 3 {
		t.Errorf("%d segments are left of two large sources and two small ones", done.SegmentsAfter)
	}

	const patients = "SELECT COUNT(DISTINCT _subject) FROM labs"
	l.as("ana").sql(patients)
	for source, want := range map[string]string{"'H0'": "H0", "'H2'": "H2 H3"} {
		l.optOut(source)
		read.take()
		l.as("ana").sql(patients)
		if got := read.take(); got != want {
			t.Errorf("after an opt-out at %s, a count of patients reads %q, want %q", source, got, want)
		}
	}
}

func (l busyLabs) randomAggregation() planner.Request {
	call := func() string {
		return l.oneOf("COUNT(*)", "COUNT(DISTINCT _subject)", "COUNT(DISTINCT unit)", "AVG(value_best)", "MAX(taken)",
			"MEDIAN(value)", "PERCENTILE_CONT(value_best, 0.9)", "PERCENTILE_DISC(value_best * 30000, 0.4)",
			"PERCENTILE_SIGN(value_best, 0.1)", "STDDEV(value)", "SUM(1 / (value - 7))", "MEDIAN(value * 1e0)",
			"MEDIAN(IF(value > high, high, value))", "COUNT(IF(unit = 'mg/dL', 1, NULL))")
	}
	key := l.oneOf("test", "_period", "_source", "_delivery", "DATE(taken)", "unit_best", "value > high")
	where := l.oneOf("TRUE", "test = 'K'", "code_best = 'glucose'", "test IN ('K', 'TSH') AND _period > '2025-01'",
		"value > (SELECT MEDIAN(value) FROM labs WHERE test = 'K')")
	return planner.Request{
		SQL:  fmt.Sprintf("SELECT %s, %s, %s FROM labs_standard WHERE %s GROUP BY 1", key, call(), call(), where),
		Zone: l.oneOf("UTC", "Asia/Tokyo"),
	}
}

// TestHuntWithWarmPartials asks random questions again after each kind of change, and compares the answers and their
// warnings with those that bypass the cache. Many small hospitals send beside the large ones, and the node restarts
// between opt-outs. With ASSAY_SOAK, it tries further seeds for that long.
func TestHuntWithWarmPartials(t *testing.T) {
	span := testtier.SoakTime()
	seeds := uint64(testtier.Size(t, 1, 2))
	for seed, began := uint64(0), time.Now(); seed < seeds || time.Since(began) < span; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir := t.TempDir()
			open := func() site {
				s, _ := openWatchedSiteIn(t, dir, []string{"a", "b"}[:1+seed%2]...)
				return s
			}
			newBusyLabs(open(), seed).hunt(testtier.Size(t, 2, 16), testtier.Size(t, 12, 50), open)
		})
	}
}

// expectOptOutsHidden has an oracle without marks, since a query that bypasses the result cache still uses them.
func (l busyLabs) expectOptOutsHidden(after string) {
	const (
		totals = "SELECT _source, COUNT(*), COUNT(DISTINCT _subject), MAX(id) FROM labs l " +
			"WHERE (unit = 'mg/dL' OR test = 'K') %s GROUP BY 1" // which the hunt's policy admits
		notListed = "AND NOT EXISTS (SELECT 1 FROM opt_outs o " +
			"WHERE o.patient = l.patient AND COALESCE(o.source, l._source) = l._source)"
	)
	got, want := l.as("ana").sql(fmt.Sprintf(totals, "")), l.sql(fmt.Sprintf(totals, notListed))
	if got.rows != want.rows {
		l.Fatalf("after %s, a reader sees\n%s\nbut those who have not opted out have\n%s", after, got.rows, want.rows)
	}
}

func (l busyLabs) hunt(randomQuestions, smallHospitals int, open func() site) {
	for i := range smallHospitals {
		l.send(busyHospitals+i, 1+l.rng.IntN(2), 2+600/(1+l.rng.IntN(60)))
	}
	restart := func() {
		l.must(l.node.Close())
		l.site = open()
	}

	questions := l.dashboard()
	for range randomQuestions {
		questions = append(questions, l.randomAggregation())
	}
	compare := func(after string) {
		l.expectOptOutsHidden(after)
		for _, req := range questions {
			got, err := l.as("ana").accepting().try(req)
			l.must(err)
			req.Cache = "bypass"
			want, err := l.as("ana").accepting().try(req)
			l.must(err)
			if got != want {
				l.Fatalf("after %s: %s\n got %+v\nwant %+v", after, req.SQL, got, want)
			}
		}
	}

	sql := func(text string) func() { return func() { l.sql(text) } }
	changes := []struct {
		name string
		make func()
	}{
		{"a revert", func() {
			loaded := l.send(l.rng.IntN(busyHospitals), 3, 500)
			compare("a load")
			_, err := l.node.Loader().Revert(l.ctx, loaded, txn.Choices{})
			l.must(err)
		}},
		{"a replacement in a merged segment", func() {
			_, err := l.node.Compact(l.ctx, l.table("labs").ID, nil)
			l.must(err)
			compare("a compaction")
			l.send(1, 2, 900)
		}},
		{"an opt-out", func() { l.optOut("'H2'") }},
		{"opt-outs between restarts", func() {
			for _, hospital := range []int{1, busyHospitals + l.rng.IntN(smallHospitals)} {
				source := fmt.Sprintf("'H%d'", hospital)
				l.sql("INSERT INTO opt_outs (source, patient) VALUES (" + source + ", 'P1')") // whom all have
				restart()                                                                     // with the hidden rows of the list before
				l.expectOptOutsHidden("an opt-out and a restart")
				l.optOut(source)
			}
			l.expectOptOutsHidden("a restart and an opt-out")
			restart() // with those of today's list
		}},
		{"a delivery of a small hospital", func() { l.send(busyHospitals+l.rng.IntN(smallHospitals), 3, 40) }},
		{"an opt-out at all hospitals", func() { l.optOut("NULL") }},
		{"a withdrawn opt-out", sql("DELETE FROM opt_outs WHERE source = 'H0'")},
		{"a policy", sql("CREATE ROW POLICY low ON labs AS RESTRICTIVE TO ana USING (unit = 'mg/dL' OR test = 'K')")},
		{"a mapping", sql("UPDATE labs_mapping SET factor = 0.06 WHERE unit = 'mg/dL'")},
		{"an erasure", func() { l.erase("P7@H3") }},
	}
	compare("the set-up")
	for _, i := range l.rng.Perm(len(changes)) {
		changes[i].make()
		compare(changes[i].name)
	}
}
