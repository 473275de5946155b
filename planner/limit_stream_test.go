package planner_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/ways"
)

// A large LIMIT without ORDER BY streams, and has the rows that a sort by position has, in the same order.
func TestLargeLimitStreams(t *testing.T) {
	const rows = 120_000
	hits := func() (n int64) {
		for _, c := range ways.All() {
			if c.Way == "sort: a scan in order" {
				n += c.Hits()
			}
		}
		return n
	}
	for _, loopback := range testtier.OneIn(t, 2, []bool{false, true}) {
		n := newNodeWith(t, loopback, storage.Config{RowGroupRows: 20_000, PageRows: 2_000})
		(&conversation{T: t, engine: n.engine}).must("CREATE TABLE t (a INT, b INT)")
		for part := range 4 {
			var cells [][]string
			for i := part * rows; i < (part+1)*rows; i++ { // a falls, so that its statistics suggest another order
				cells = append(cells, []string{strconv.Itoa(-i), strconv.Itoa(i % 1000)})
			}
			n.load(t, "t", "H1", fmt.Sprint("p", part), cells)
		}

		for _, tail := range testtier.OneIn(t, 6, []string{
			"LIMIT 3000", "LIMIT 3000 OFFSET 119000", "WHERE b > 1 LIMIT 5000", "WHERE b < 100 LIMIT 2000 OFFSET 11000",
			"WHERE b = 7 LIMIT 2000", "WHERE b = 7 OR a < -400000 LIMIT 2000 OFFSET 5", // sparse
		}) {
			sql, before := "SELECT a, b FROM t "+tail, hits()
			got, _, err := texts(t.Context(), n.engine, &planner.Request{SQL: sql})
			if err != nil || hits() == before {
				t.Fatalf("%s: not streamed, %v", sql, err)
			}
			sorted := "SET STATEMENT assay_disable = 'top_n' FOR " + sql
			want, _, err := texts(t.Context(), n.engine, &planner.Request{SQL: sorted})
			if err != nil || len(got) < 400 || !slices.EqualFunc(got, want, slices.Equal) {
				t.Errorf("%s: %d rows differ from %d sorted ones, %v", sql, len(got), len(want), err)
			}
		}
	}
}
