package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/schema"
)

func newTimedLabs(t *testing.T) *countedLabs {
	return newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
}

// sendTimes delivers a hundred results for each time, of which "" is NULL.
func (l *countedLabs) sendTimes(source, period string, times ...string) {
	csv := []byte("id,patient,test,taken,value,unit\n")
	for row := range 100 * len(times) {
		l.nextID++
		csv = fmt.Appendf(csv, "%d,P%d,K,%s,%d,mmol/L\n", l.nextID, 1+row%50, times[row%len(times)], row%7)
	}
	l.deliver("labs", source, period, string(csv))
}

// expectByTime checks how many rollups a query reads, how many groups its times leave to the rows, and its answer.
func (l *countedLabs) expectByTime(zone, sql string, rollups, undecided int) {
	l.Helper()
	want := fmt.Sprintf("rollup of labs: %d read", rollups)
	if rollups == 0 {
		want = "rollup of labs: not used"
	}
	if undecided > 0 {
		want += fmt.Sprintf("; groups of segments read as rows: %d with times that the query tells apart", undecided)
	}
	plan, err := l.try(planner.Request{SQL: "EXPLAIN " + sql, Zone: zone})
	l.must(err)
	if !strings.Contains(" | "+plan.rows+" | ", " | "+want+" | ") {
		l.Errorf("EXPLAIN %s in zone %q\n has %q\nwant %q", sql, zone, plan.rows, want)
	}
	for _, reader := range []site{l.site, l.as("ana")} {
		for lazy := range int64(2) {
			req := planner.Request{SQL: sql, Zone: zone, Cache: "bypass", Debug: planner.Debug{LazySegments: lazy}}
			reader.expectAsFromRows("the loads", req)
		}
	}
}

func TestRollupsAnswerWhereBoundsDecideTheTime(t *testing.T) {
	l := newTimedLabs(t)
	l.count()
	const byMonth = "SELECT DATE_TRUNC('month', taken), AVG(value) FROM labs WHERE test = 'K' GROUP BY 1"
	for _, c := range []struct {
		zone, sql          string
		rollups, undecided int
	}{
		{"", byMonth, 4, 0},
		{"America/Los_Angeles", byMonth, 4, 0},
		{"Europe/Berlin", byMonth, 2, 2}, // the last samples of February are from March there
		{"Europe/Berlin", "SELECT YEAR(taken), COUNT(taken) FROM labs GROUP BY 1", 4, 0},
		{"", "SELECT DATE_FORMAT(taken, '%Y-%m'), MEDIAN(value_best) FROM labs_standard GROUP BY 1", 4, 0},
		{"", "SELECT YEAR(taken), MONTH(taken), COUNT(*) FROM labs GROUP BY ROLLUP (1, 2)", 4, 0},
		{"", "SELECT MONTH(d), COUNT(*) FROM (SELECT DATE(taken) AS d FROM labs) t GROUP BY 1", 4, 0},
		{"", "SELECT AVG(value) FROM labs WHERE test = 'K' AND taken >= '2017-01-01'", 4, 0},
		{"", "SELECT AVG(value) FROM labs WHERE taken >= '2025-02-01'", 2, 0},
		{"", "SELECT AVG(value) FROM labs WHERE taken >= '2025-01-15'", 2, 2},
		{"", "SELECT AVG(value) FROM labs WHERE taken >= '2025-01-01 23:30:00'", 4, 0},
		{"", "SELECT AVG(value) FROM labs WHERE taken > '2025-01-01 23:30:00'", 2, 2},
		{"", "SELECT AVG(value) FROM labs WHERE taken >= '2025-02-01' OR test = 'K'", 4, 0},
		{"", "SELECT test, SUM(IF(taken < '2025-02-01', value, 0)) FROM labs GROUP BY 1", 4, 0},
		{"", "SELECT m, COUNT(*) FROM labs JOIN (SELECT 2 AS m UNION SELECT 3) t ON m = MONTH(taken) GROUP BY 1", 4, 0},
		{"", "SELECT DATE(taken), COUNT(*) FROM labs GROUP BY 1", 0, 4},
		{"", "SELECT HOUR(taken), COUNT(*) FROM labs GROUP BY 1", 0, 4},
	} {
		l.expectByTime(c.zone, c.sql, c.rollups, c.undecided)
	}
	l.expectLines("SELECT test, MAX(taken) FROM labs GROUP BY 1", "not have the column taken")
}

func TestRollupsOfMissingAndMixedTimes(t *testing.T) {
	l := newCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}), 1, labsShape{})
	l.sendTimes("H0", "2025-01", "2025-01-03 08:00:00", "2025-01-30 08:00:00")
	l.sendTimes("H0", "2025-02", "2025-02-03 08:00:00", "2025-02-20 08:00:00")
	l.sendTimes("H1", "2025-01", "")
	l.sendTimes("H2", "2025-01", "2025-01-03 08:00:00", "")
	l.sendTimes("H3", "2025-02", "2025-01-31 23:59:59", "2025-02-01 00:00:00")
	l.count()

	const byMonth = "SELECT DATE_FORMAT(taken, '%Y-%m') AS m, COUNT(*), COUNT(taken) FROM labs GROUP BY 1"
	const months = "2025-01,400,400 | 2025-02,300,300 | NULL,200,0"
	l.expect(byMonth, months, "")
	l.expectByTime("", byMonth, 3, 2)
	l.expectByTime("+01:00", byMonth, 4, 1)
	l.expectByTime("", "SELECT test, COUNT(*) FROM labs WHERE taken IS NULL GROUP BY 1", 1, 1)
	l.expectByTime("", "SELECT test, COUNT(*) FROM labs WHERE taken >= '2025-01-01' GROUP BY 1", 3, 1)

	_, err := l.node.Compact(l.ctx, l.table("labs").ID, nil) // which puts several deliveries into one group
	l.must(err)
	l.count()
	l.expect(byMonth, months, "")
	for _, key := range timeGroups {
		sql := fmt.Sprintf("SELECT %s, SUM(value) FROM labs GROUP BY %[1]s", key)
		l.as("ana").expectAsFromRows("a compaction", planner.Request{SQL: sql})
	}
}

func TestRollupsOfDailyDeliveries(t *testing.T) {
	l := newCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}), 1, labsShape{})
	_, err := l.node.Rewriter().Retype(l.ctx, &rewrite.RetypeRequest{Table: "labs", Column: "taken", Type: schema.TypeDate})
	l.must(err)
	l.sendTimes("H0", "2025-01", "2025-01-03")
	l.sendTimes("H1", "2025-01", "2025-01-04")
	l.sendTimes("H2", "2025-01", "2025-01-03", "2025-01-04")
	l.count()

	const byDay = "SELECT taken, COUNT(*) FROM labs GROUP BY 1"
	l.expect(byDay, "2025-01-03,200 | 2025-01-04,200", "")
	l.expectByTime("-08:00", byDay, 2, 1)
	l.expectByTime("", "SELECT test, MAX(taken) FROM labs WHERE taken IN ('2025-01-04', '2025-01-09') GROUP BY 1", 1, 1)
	l.expectByTime("", "SELECT MONTH(taken), SUM(value) FROM labs GROUP BY 1", 3, 0)
}

func TestRollupsOfCompactedMonths(t *testing.T) {
	l := newTimedLabs(t)
	_, err := l.node.Compact(l.ctx, l.table("labs").ID, nil)
	l.must(err)
	l.count()
	const byYear = "SELECT YEAR(taken), _period, AVG(value) FROM labs GROUP BY 1, 2"
	if lines := l.rollupLines(byYear); !strings.Contains(lines, " read") || strings.Contains(lines, "as rows") {
		t.Errorf("EXPLAIN has %q", lines)
	}
	l.as("ana").expectAsFromRows("a compaction", planner.Request{SQL: byYear})
	l.as("ana").expectAsFromRows("a compaction", planner.Request{SQL: strings.Replace(byYear, "YEAR", "MONTH", 1)})
}

func TestRollupsObeyRulesAboutTheTime(t *testing.T) {
	l := newTimedLabs(t)
	l.count()
	for _, rule := range []string{
		"CREATE MASK ON labs (taken) TO few USING YEAR", "CREATE OR REPLACE MASK ON labs (taken) TO few USING NULL",
		"CREATE ROW POLICY late ON labs AS RESTRICTIVE TO ana USING (taken >= '2025-01-15')",
	} {
		l.sql(rule)
		reader := l.as("few")
		if strings.Contains(rule, "POLICY") {
			reader = l.as("ana")
		}
		for i, key := range timeGroups {
			where := timeConditions[i%len(timeConditions)]
			for _, sql := range []string{
				fmt.Sprintf("SELECT %s, SUM(value) FROM labs GROUP BY %[1]s", key),
				"SELECT test, SUM(value) FROM labs WHERE " + where + " GROUP BY 1",
			} {
				req := planner.Request{SQL: sql, Zone: timeZones[i%len(timeZones)]}
				_, err := reader.accepting().try(req)
				l.must(err)
				reader.expectAsFromRows(rule, req)
			}
		}
	}
}

// A view can hide the true times by moving them, for all rows alike or by a number of days that depends on the row.
func TestRollupsOfShiftedTimes(t *testing.T) {
	l := newTimedLabs(t)
	l.count()
	const view = "CREATE OR REPLACE SQL SECURITY DEFINER VIEW shifted AS " +
		"SELECT test, value, taken + INTERVAL (%s) DAY AS taken FROM labs"
	const byMonth = "SELECT DATE_FORMAT(taken, '%Y-%m'), SUM(value) FROM shifted GROUP BY 1"
	l.sql(fmt.Sprintf(view, "2"))
	l.expectLines(byMonth, "rollup: used")
	l.expectAsFromRows("one shift", planner.Request{SQL: byMonth})

	l.sql(fmt.Sprintf(view, "LENGTH(test) * 9"))
	l.expectLines(byMonth, "rollup: not used")
	l.expectAsFromRows("a shift for each test", planner.Request{SQL: byMonth})
}

// The bounds of a delivery include the samples of patients who have opted out.
func TestExplainHidesTheBoundsOfTimes(t *testing.T) {
	l := newTimedLabs(t)
	l.count()
	const since = "SELECT test, SUM(value) FROM labs WHERE _source = 'H1' AND taken >= '%s' GROUP BY 1"
	for _, day := range []string{"2025-01-01", "2025-02-15", "2025-03-01"} {
		if got := l.as("ana").rollupLines(fmt.Sprintf(since, day)); got != "rollup: used where there is one" {
			t.Errorf("since %s, EXPLAIN has %q", day, got)
		}
	}
}
