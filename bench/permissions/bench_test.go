package permissions_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
)

// BenchmarkCheck sets all checks of a statement, among 200 users, beside a whole query of four rows.
func BenchmarkCheck(b *testing.B) {
	const sql = "SELECT site, AVG(crp) FROM labs WHERE ward > 0 GROUP BY site"
	db := openLabs(b)
	for i := range 200 {
		db.must(fmt.Sprintf("CREATE USER u%d DEFAULT ROLE analyst ATTRIBUTE site = 'H1'", i))
	}
	db.must("CREATE USER plain, restricted DEFAULT ROLE analyst ATTRIBUTE site = 'H1'")
	stmt, _ := sqlparse.Parse(sql)

	for _, user := range []string{"plain", "restricted"} {
		if user == "restricted" {
			db.must("CREATE ROW POLICY own ON labs USING (site = USER_ATTRIBUTE('site'))",
				"CREATE MASK ON labs (patient) USING HASH")
		}
		ctx, snap := db.as(user), db.node.Catalog().Snapshot()
		labs, _ := snap.Table("labs")

		b.Run(user+"/check", func(b *testing.B) {
			for b.Loop() {
				r := guard.New(db.access.Rights(ctx), snap)
				if _, err := r.Authorize(stmt); err != nil || !r.Access(labs).Visible {
					b.Fatal(err)
				}
			}
		})
		b.Run(user+"/query", func(b *testing.B) {
			for b.Loop() {
				if _, _, err := db.query(ctx, &planner.Request{SQL: sql, Cache: "bypass"}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
