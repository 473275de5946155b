package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/blueprint"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/storagetest"
	"github.com/assaydb/assay/storage/testtier"
)

func (s site) bytesScanned(sql string) int64 {
	s.Helper()
	res, err := s.node.Engine().Query(s.ctx, &planner.Request{SQL: sql})
	s.must(err)
	defer res.Close()
	for {
		b, err := res.Next(s.ctx)
		s.must(err)
		if b == nil {
			return res.Stats().BytesScanned
		}
	}
}

func TestRareTestReadsAFiftiethOfItsColumns(t *testing.T) {
	testtier.Integration(t, "loads 2 million rows")
	const rows = 2_000_000
	csv := []byte(resultsHeader)
	counts := map[string]int{}
	for _, r := range storagetest.LabMonth(rows) {
		taken := time.Date(2025, 1, 1, 0, 0, r.Second, 0, time.UTC).Format(time.DateTime)
		csv = fmt.Appendf(csv, "R%09d,P%08d,%s,%s,%d\n", r.Number, r.Patient, r.TestCode(), taken, r.Hundredths)
		counts[r.TestCode()]++
	}

	setUp := blueprint.Blueprint{Patient: "patient", Measure: measure.Columns{Test: "test", Time: "taken"}}
	order := "ORDER BY (" + strings.Join(setUp.Definition().SortBy, ", ") + ")"
	s := openQuietSite(t, nil)
	s.sql(fmt.Sprintf(createResults, ", PRIMARY KEY (id)", order))
	s.deliver("r", "H1", "2025-01", string(csv))

	for _, question := range []string{
		"SELECT MEDIAN(value), COUNT(DISTINCT patient) FROM r",
		"SELECT DATE(taken), AVG(value) FROM r GROUP BY 1",
		"SELECT BIT_XOR(CRC32(CONCAT(test, value))) FROM r",
	} {
		whole := s.bytesScanned(question)
		var most int64
		for test, count := range counts {
			if count <= rows/1000 {
				only := "FROM (SELECT * FROM r WHERE test = '" + test + "') rare"
				most = max(most, s.bytesScanned(strings.Replace(question, "FROM r", only, 1)))
			}
		}
		t.Logf("%s reads %d bytes, and up to %d for a rare test", question, whole, most)
		if most == 0 || most > whole/50 {
			t.Error("that is more than a fiftieth")
		}
	}
}
