package node_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assaydb/assay/node/rollups"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/dashboard"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// countedLabs is a protected table of results with names, ranges, limits and words, and readers of different sight.
type countedLabs struct {
	site
	rng *rand.Rand

	patientType string
	nextID      int
	sent        map[string][]int // the numbers of each hospital's results
}

const countedPatients = 120

// labsShape has what a table of results can be like. The zero value is the one that the set-up recommends.
type labsShape struct {
	valueType, patientType, layout string
	sharesNumbers                  bool
}

var countedColumns = measure.Columns{
	Test: "test", Name: "test_name", Value: "value", Unit: "unit", RefLow: "low", RefHigh: "high", Time: "taken",
}

// These are ways in which BI tools ask for the time. A delivery's samples are from 23:30 UTC on the 1st to the 28th of
// its month, so east of Greenwich those of February end in March.
var (
	timeGroups = []string{
		"DATE_TRUNC('month', taken)", "DATE_TRUNC('quarter', taken)", "YEAR(taken)", "DATE_FORMAT(taken, '%Y-%m')",
		"YEAR(taken), MONTH(taken)", "EXTRACT(YEAR_MONTH FROM taken)", "CAST(DATE_FORMAT(taken, '%Y-%m-01') AS DATE)",
		"DATE(taken)", "DAYOFWEEK(taken)", "taken IS NULL", "IF(taken < '2025-03-01', test, unit)",
		"CONCAT(test, YEAR(taken))", "COALESCE(MONTH(taken), 0)", "MONTH(taken + INTERVAL 2 DAY)",
	}
	timeConditions = []string{
		"taken >= '2025-02-01'", "taken < '2025-03-01'", "taken > '2025-02-01 23:30:00'", "taken <= '2025-02-28 23:30:00'",
		"taken BETWEEN '2025-02-01' AND '2025-03-15'", "NOT (taken >= '2025-03-01')", "YEAR(taken) = 2025",
		"MONTH(taken) IN (1, 3)", "DATE(taken) >= '2025-02-02'", "DATE_FORMAT(taken, '%Y-%m') <> '2025-02'",
		"taken IS NULL", "taken IS NOT NULL", "taken = '2025-03-01 00:00:00'", "HOUR(taken) = 23",
	}
	timeZones = []string{"", "", "Europe/Berlin", "America/Los_Angeles", "+14:00"}
)

func newCountedLabs(s site, seed uint64, shape labsShape) *countedLabs {
	if shape == (labsShape{}) {
		shape = labsShape{valueType: "DECIMAL(18,4)", patientType: "TEXT", layout: "ORDER BY (test, taken)"}
	}
	l := &countedLabs{
		site: s.withUsers(), rng: rand.New(rand.NewPCG(seed, 2)), patientType: shape.patientType,
		sent: map[string][]int{},
	}
	numbering := " PER SOURCE"
	if shape.sharesNumbers {
		numbering = ""
	}
	l.sql(fmt.Sprintf("CREATE TABLE labs (id BIGINT, patient %s, test TEXT, test_name TEXT, taken TIMESTAMP, "+
		"value %s, value__comparator TEXT, value__text TEXT, unit TEXT, low DECIMAL(9,1), high DECIMAL(9,1), "+
		"PRIMARY KEY (id)) %s SUBJECT (patient)%s PROTECTED", shape.patientType, shape.valueType, shape.layout, numbering))
	l.sql("CREATE USER both ATTRIBUTE source = 'H1'", "GRANT hospital TO both", "GRANT analyst TO both",
		"CREATE USER few", "GRANT analyst TO few", "GRANT SELECT ON labs TO ana, both, few",
		"GRANT SELECT (id) ON labs TO ana, both, few")
	l.standardize(countedColumns)
	l.deliver("labs_mapping", "", "",
		mappingColumns+",GLU,mg/dL,,,glucose,mmol/L,0.0555,\n,GLU,mmol/L,,,glucose,mmol/L,,\n")
	return l
}

func (l *countedLabs) oneOf(choices ...string) string { return choices[l.rng.IntN(len(choices))] }

func (l *countedLabs) patient(n int) string {
	if l.patientType == "TEXT" {
		return fmt.Sprint("P", n)
	}
	return fmt.Sprint(1000 + n)
}

// send delivers a month, of which some rows amend earlier results. Only patient 0 has the test RARE.
func (l *countedLabs) send(source string, month, rows, amended int) schema.ID {
	csv := []byte("id,patient,test,test_name,taken,value,unit,low,high\n")
	earlier := slices.Clone(l.sent[source])
	l.rng.Shuffle(len(earlier), func(i, j int) { earlier[i], earlier[j] = earlier[j], earlier[i] })
	for row := range rows {
		l.nextID++
		id := l.nextID
		if row < min(amended, len(earlier)) {
			id = earlier[row]
		} else {
			l.sent[source] = append(l.sent[source], id)
		}

		patient, test := id%countedPatients, l.oneOf("GLU", "GLU", "K", "TSH", "NA")
		unit := []string{"mg/dL", "mmol/L"}[int(source[1])%2]
		if patient == 0 {
			test = "RARE"
		} else if test == "NA" {
			unit = l.oneOf("", "mmol/L", "mEq/L")
		}
		value := fmt.Sprintf("%s%d%s", l.oneOf("", "", "", "", "", "", "", "<", ">"), l.rng.IntN(25), l.oneOf("", ".5"))
		if l.rng.IntN(20) == 0 {
			value = l.oneOf("", "hemolyzed", "call Dr Secret", "-0")
		}
		csv = fmt.Appendf(csv, "%d,%s,%s,Name of %[3]s,2025-%02d-%02d 23:30:00,%s,%s,%s\n",
			id, l.patient(patient), test, month, 1+row%28, value, unit, l.oneOf("3,20", "3,20", "4,18", ",15", ","))
	}
	return l.deliver("labs", source, fmt.Sprintf("2025-%02d", month), string(csv)).DeliveryID
}

// optOut takes the source as SQL.
func (l *countedLabs) optOut(source string, patient int) {
	l.sql(fmt.Sprintf("INSERT INTO opt_outs (source, patient) VALUES (%s, '%s')", source, l.patient(patient)))
}

// count runs the job that builds all rollups, and waits for it.
func (l *countedLabs) count() {
	l.Helper()
	t := l.table("labs")
	spec, err := l.node.RollupSpec(l.ctx, t)
	l.must(err)
	job, err := l.node.Pieces().Start(l.ctx, spec, t.ID)
	l.must(err)
	l.eventually("the rollups", func() bool {
		now, found := l.node.Pieces().Get(job.ID)
		if found && now.Failure != nil {
			l.Fatal(now.Failure.Err())
		}
		return found && !now.Ended.IsZero()
	})
}

func (l *countedLabs) status() rollups.Status {
	status, err := l.node.RollupStatus(l.ctx, l.table("labs"))
	l.must(err)
	return status
}

// rollupLines returns what EXPLAIN says about rollups.
func (s site) rollupLines(sql string) string {
	s.Helper()
	isOther := func(line string) bool { return !strings.HasPrefix(line, "rollup") }
	return strings.Join(slices.DeleteFunc(strings.Split(s.sql("EXPLAIN "+sql).rows, " | "), isOther), "\n")
}

// page returns the pickers and cards of the first dashboard for glucose, without its count of patients, and the
// steward's reports.
func (l *countedLabs) page() (all []planner.Request) {
	view, _ := l.node.Catalog().Snapshot().View("labs_standard")
	t := l.table("labs")
	declared, _ := measure.Of(l.node.Catalog().Snapshot(), t)
	test := planner.Filter{Name: "test", Filter: bind.Filter{Column: "code_best", Values: []string{"glucose"}}}
	first := dashboard.First(dashboard.Results{
		Table: t, Columns: t.Columns, Measure: declared, Standard: view, Periods: 2,
	})
	for _, card := range first.Cards {
		filters := []planner.Filter{
			test,
			{Name: "hospital", Filter: bind.Filter{Column: "_source"}},
			{Name: "period", Filter: bind.Filter{Column: "_period"}},
			{Name: "unit", Filter: bind.Filter{Column: "unit_best", Values: []string{"mmol/L"}}},
		}
		isIgnored := func(f planner.Filter) bool { return slices.Contains(card.Ignores, f.Name) }
		all = append(all, planner.Request{SQL: card.SQL, Filters: slices.DeleteFunc(filters, isIgnored)})
	}

	const picker = "SELECT %s, COUNT(*) FROM labs_standard WHERE %[1]s IS NOT NULL GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 99"
	for _, column := range []string{"_source", "_period", "unit_best"} {
		all = append(all, planner.Request{SQL: fmt.Sprintf(picker, column), Filters: []planner.Filter{test}})
	}
	for _, sql := range []string{
		fmt.Sprintf(picker, "code_best"),
		"SELECT code_best, test_name, COUNT(*) FROM labs_standard WHERE CAST(test_name AS CHAR) <> '' GROUP BY 1, 2",
		"SELECT code_best, test_name, unit_best, MIN(_period), MAX(_period) FROM labs_standard GROUP BY 1, 2, 3",
		measure.Tests(t, declared, measure.Scope{}).SQL,
		measure.Unmapped(t, view, declared, measure.Scope{}).SQL,
		measure.Distribution(t, declared, measure.Scope{}).SQL,
		measure.StandardDistribution(view, measure.Scope{}).SQL,
	} {
		all = append(all, planner.Request{SQL: sql})
	}
	return all
}

// expectAsFromRows compares an answer and its warnings, or a refusal, with what the segments give.
func (s site) expectAsFromRows(after string, req planner.Request) {
	s.Helper()
	s = s.accepting() // the rows and the warnings say more than a refusal
	got, gotErr := s.try(req)
	req.Cache, req.Debug.NoRollups, req.Debug.NoIndex = "bypass", true, true
	want, wantErr := s.try(req)
	sortLines := func(text string) string {
		return strings.Join(slices.Sorted(strings.Lines(text)), "")
	}
	got.warnings, want.warnings = sortLines(got.warnings), sortLines(want.warnings)
	if got != want || fmt.Sprint(gotErr) != fmt.Sprint(wantErr) {
		s.Fatalf("after %s: %s\n got %+v, %v\nwant %+v, %v", after, req.SQL, got, gotErr, want, wantErr)
	}
}
