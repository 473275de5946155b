package hunt

import (
	"fmt"
	"slices"
	"testing"
)

// DuckDB cannot say which rows a page without ORDER BY has, so pages are compared with those of an unclipped scan.
func TestPagesAmongSupersededRows(t *testing.T) {
	for _, layout := range []Layout{{}, {Replace: true}, {Compact: true, Replace: true, OrderBy: "k"}} {
		table := Table{Name: "t", Columns: []Column{{Name: "id", Type: "INT"}, {Name: "k", Type: "INT"}}, Layout: layout}
		table.Deliveries = make([][]string, 3)
		for id := range 9000 {
			table.Deliveries[id/3000] = append(table.Deliveries[id/3000], fmt.Sprintf("%d,%d", id, id%7))
		}
		a, err := startAssay(t.Context(), t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = a.node.Close() })
		if err := a.load(t.Context(), &table, ""); err != nil {
			t.Fatal(err)
		}
		ask := func(sql string) []string {
			res, err := a.execute(t.Context(), query(sql), defaultVariant())
			if err != nil {
				t.Fatal(err)
			}
			return res.rows
		}

		for _, offset := range []int{1, 2999, 3000, 4500, 5999, 6000, 6001, 8990, 9000} {
			for _, count := range []int{1, 1500, 3000} {
				sql := fmt.Sprintf("SELECT * FROM t LIMIT %d OFFSET %d", count, offset)
				got, want := ask(sql), ask("SET STATEMENT assay_disable = 'pruning' FOR "+sql)
				if !slices.Equal(got, want) || len(got) != min(count, 9000-offset) {
					t.Errorf("%+v: %s has %d rows, and %d unclipped", layout, sql, len(got), len(want))
				}
			}
		}
	}
}
