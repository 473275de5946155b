package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// pagedTable loads t(id, k) in three deliveries of so many rows, and returns a function that queries it on some nodes.
func pagedTable(t *testing.T, layout Layout, rows int) func(sql string, nodes int) []string {
	table := Table{Name: "t", Columns: []Column{{Name: "id", Type: "INT"}, {Name: "k", Type: "INT"}}, Layout: layout}
	table.Deliveries = make([][]string, 3)
	for id := range 3 * rows {
		table.Deliveries[id/rows] = append(table.Deliveries[id/rows], fmt.Sprintf("%d,%d", id, id%7))
	}
	a, err := startAssay(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.node.Close() })
	if err := a.load(t.Context(), &table, ""); err != nil {
		t.Fatal(err)
	}

	return func(sql string, nodes int) []string {
		variant := defaultVariant()
		variant.Nodes = nodes
		res, err := a.execute(t.Context(), query(sql), variant)
		if err != nil {
			t.Fatal(err)
		}
		return res.rows
	}
}

// DuckDB cannot say which rows a page without ORDER BY has, so pages are compared with those of an unclipped scan.
func TestPagesAmongSupersededRows(t *testing.T) {
	for _, layout := range []Layout{{}, {Replace: true}, {Compact: true, Replace: true, OrderBy: "k"}} {
		ask := pagedTable(t, layout, 3000)
		for _, offset := range []int{1, 2999, 3000, 4500, 5999, 6000, 6001, 8990, 9000} {
			for _, count := range []int{1, 1500, 3000} {
				sql := fmt.Sprintf("SELECT * FROM t LIMIT %d OFFSET %d", count, offset)
				got, want := ask(sql, 1), ask("SET STATEMENT assay_disable = 'pruning' FOR "+sql, 1)
				if !slices.Equal(got, want) || len(got) != min(count, 9000-offset) {
					t.Errorf("%+v: %s has %d rows, and %d unclipped", layout, sql, len(got), len(want))
				}
			}
		}
	}
}

// A deep page of a filtered table is found by one scan and read by another, which must agree on the rows' positions.
func TestDeepFilteredPages(t *testing.T) {
	for _, layout := range []Layout{{Replace: true}, {Compact: true, Replace: true, OrderBy: "k"}} {
		ask := pagedTable(t, layout, 21_000)
		for filter, rows := range map[string]int{"k <> 3": 54_000, "k > 1 AND id >= 21000": 30_000} {
			for _, offset := range []int{17_990, 29_995, rows} {
				for _, count := range []int{10, 3000} {
					sql := fmt.Sprintf("SELECT * FROM t WHERE %s LIMIT %d OFFSET %d", filter, count, offset)
					if plan := strings.Join(ask("EXPLAIN "+sql, 1), "\n"); !strings.Contains(plan, "join semi") {
						t.Errorf("%s is planned as\n%s", sql, plan)
					}
					want := ask("SET STATEMENT assay_disable = 'top_n' FOR "+sql, 1)
					for _, nodes := range []int{1, 3} {
						if got := ask(sql, nodes); !slices.Equal(got, want) || len(got) != min(count, rows-offset) {
							t.Errorf("%+v: %s has %d rows on %d nodes, want %d", layout, sql, len(got), nodes, len(want))
						}
					}
				}
			}
		}
	}
}
