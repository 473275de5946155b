package permissions_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
)

// BenchmarkListPolicy asks one question of 4 million rows in turns: under a policy with a list of a million patients,
// and with the same join written by hand. It reports the ratio of the median times.
func BenchmarkListPolicy(b *testing.B) {
	const listed, rows = 1_000_000, 4_000_000
	db := open(b)
	db.must("CREATE TABLE labs (patient TEXT, test TEXT, value INT)", "CREATE TABLE list (patient TEXT)",
		"CREATE USER ana DEFAULT ROLE analyst", "CREATE USER sam DEFAULT ROLE steward")
	labs, list := []byte("patient,test,value\n"), []byte("patient\n")
	for i := range rows {
		labs = fmt.Appendf(labs, "P%07d,T%d,%d\n", i*7919%(2*listed), i%23, i%500)
	}
	for i := range listed {
		list = fmt.Appendf(list, "P%07d\n", 2*i)
	}
	db.load("labs", "H1", string(labs))
	db.load("list", "H1", string(list))

	for _, operator := range []string{"IN", "NOT IN"} {
		b.Run(operator, func(b *testing.B) {
			db.must("CREATE OR REPLACE ROW POLICY p ON labs AS RESTRICTIVE TO ana USING (patient " + operator + " TABLE list)")
			times := map[string][]time.Duration{}
			ask := func(user, where string) string {
				sql := "SELECT test, COUNT(*), AVG(value) FROM labs " + where + " GROUP BY test ORDER BY test"
				start := time.Now()
				text, _, err := db.query(db.as(user), &planner.Request{SQL: sql, Cache: "bypass"})
				if err != nil {
					b.Fatal(err)
				}
				times[user] = append(times[user], time.Since(start))
				return text
			}

			for b.Loop() {
				if ask("ana", "") != ask("sam", "WHERE patient "+operator+" (SELECT patient FROM list)") {
					b.Fatal("the policy and the join give different answers")
				}
			}
			median := func(user string) float64 {
				slices.Sort(times[user])
				return float64(times[user][len(times[user])/2])
			}
			b.ReportMetric(median("ana")/median("sam"), "policy/join")
			b.ReportMetric(median("ana")/rows, "policy-ns/row")
		})
	}
}
