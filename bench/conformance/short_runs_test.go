package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

// panels returns results in which an order's number and patient fill a few adjacent rows, except in one stretch. One
// late row has an amount whose products need more than 64 bits.
func panels(r *rand.Rand) conformance.Table {
	table := conformance.Table{Name: "t", Columns: []string{
		"id INT", "ord TEXT", "mrn TEXT", "visit BIGINT", "ward INT", "price DECIMAL(18,2)", "qty BIGINT", "x DOUBLE",
		"note TEXT",
	}}
	orNull := func(text string) string { return []string{"", text}[min(r.IntN(12), 1)] }
	for order := 0; len(table.Rows) < 140_000; order++ {
		keys := fmt.Sprintf("ORD/%d/%d,%s,%s,%d", order/20_000, order,
			orNull(fmt.Sprintf("MRN-%d%s", r.IntN(30_000), strings.Repeat("-x", r.IntN(40)/39*70))),
			orNull(fmt.Sprint(r.Int64()>>r.IntN(50))), r.IntN(20))
		results := 1 + r.IntN(8)
		if order/10_000 == 1 {
			results = 1
		}
		for range results {
			id, price := len(table.Rows), orNull(fmt.Sprintf("%d.%02d", r.IntN(200)-20, r.IntN(100)))
			if id == 130_000 {
				price = "9999999999999999.99"
			}
			table.Rows = append(table.Rows, fmt.Sprintf("%d,%s,%s,%d,%de-2,%s", id, keys, price, 10+r.IntN(90),
				r.IntN(1e6), orNull(strings.Repeat("lipaemic ", r.IntN(5))+"ok")))
		}
	}
	return table
}

func TestResultsOfPanels(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), panels(r)); err != nil {
		t.Fatal(err)
	}
	same := func(sql, other string) {
		t.Helper()
		got, want := askRows(t, a, sql), askRows(t, a, other)
		slices.Sort(got)
		if slices.Sort(want); len(got) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}

	logged := wayNamed("keys once per run")
	before := logged.Hits()
	for range testtier.Size(t, 4, 12) { // hashing a key once per run changes nothing
		keys := one("ord", "mrn", "visit", "mrn, ord", "ward, visit, mrn", "ward")
		calls := one("", ", COUNT(*)", ", SUM(price * qty), AVG(x), MAX(note)", ", MEDIAN(price), COUNT(DISTINCT ord)",
			", ARG_MAX(note, id), ARG_MIN(mrn, price)", ", COUNT(DISTINCT mrn, visit), COUNT(DISTINCT mrn)")
		sql := "SELECT " + keys + calls + " FROM t" + one("", "", " WHERE qty > 20") + " GROUP BY " + keys
		same(sql, "SET STATEMENT assay_disable = 'runs, row_logs' FOR "+sql)
	}
	if logged.Hits() == before {
		t.Error("no runs were logged")
	}

	// So does keeping the rows of a pivot narrow, and counting equal rows before their fractions are computed.
	const pivot = "MAX(IF(qty < 25, price, NULL)), SUM(IF(qty > 80, x, NULL)), COUNT(IF(qty % 5 = 0, note, NULL)), " +
		"MIN(IF(qty = 50, note, NULL)), AVG(IF(qty < 25, price * qty, NULL)), MEDIAN(IF(qty > 30, price, NULL)), " +
		"COUNT(DISTINCT IF(qty > 80, note, NULL)), SUM(IF(qty = 11, price, NULL)), " +
		"MAX(IF(x > 9000, price, NULL)) FROM t "
	var wide strings.Builder // more conditions than a word has bits, and a value that overflows in all other rows
	for qty := 10; qty < 80; qty++ {
		fmt.Fprintf(&wide, ", MIN(IF(qty = %d AND ward < 9, 9223372036854775728 + qty, NULL))", qty)
	}
	const means = " FROM t JOIN (SELECT ward, AVG(qty) AS m FROM t GROUP BY ward) w USING (ward) "
	for way, queries := range map[string][]string{
		"among conditional calls": {
			"SELECT ward, " + pivot + "GROUP BY 1", "SELECT id % 700" + wide.String() + " FROM t GROUP BY 1",
			"SELECT ord, " + pivot + "GROUP BY 1", "SELECT mrn, ward, " + pivot + "WHERE qty <> 30 GROUP BY 1, 2",
		},
		"fractions once": {
			"SELECT ward, SUM((qty - m) * (qty - m)), AVG(ABS(qty - m)), COUNT(*), MAX(qty / m)" + means + "GROUP BY 1",
			"SELECT SUM(qty / m), COUNT(*), STDDEV(qty - m)" + means + "WHERE qty > 3 * m",
		},
	} {
		before := wayNamed(way).Hits()
		for _, sql := range queries {
			same(sql, "SET STATEMENT assay_disable = 'pivots, eager' FOR "+sql)
		}
		if wayNamed(way).Hits() == before {
			t.Errorf("no query took the way %q", way)
		}
	}

	// Flags skip the rows in which they are 0, and a small group's set skips the value that it has had last.
	const flags = "SUM(IF(qty < 25, 1, 0)), MAX(CASE WHEN price > 150 THEN 2 ELSE 0 END), SUM(IF(x IS NULL, 3, 0)), " +
		"MIN(IF(qty < 25, 1, 0)), MAX(IF(qty < 25, -1, 0))"
	same("SELECT ord, "+flags+" FROM t GROUP BY 1",
		"SELECT ord, "+strings.ReplaceAll(strings.ReplaceAll(flags, ", 0)", ", id * 0)"), "ELSE 0", "ELSE id * 0")+
			" FROM t GROUP BY 1")
	const sets = "SELECT id DIV 5 % 9000, COUNT(DISTINCT ward), COUNT(DISTINCT LEFT(note, ward)), " +
		"COUNT(DISTINCT visit) FROM t GROUP BY 1"
	same(sets, "SET STATEMENT assay_disable = 'runs' FOR "+sets)

	// A later row whose tested column is NULL counts as a match, and is returned once for each.
	const later = "SELECT a.id, b.id FROM t a LEFT JOIN t b ON b.ord = a.ord AND b.qty > a.qty WHERE a.id < 900 AND "
	same(later+"b.price IS NULL", later+"COALESCE(b.price, -99) = -99")

	// Products have a 128-bit type. Their percentiles and counts are those of a plain ordering and grouping.
	for _, key := range []string{"ward", "mrn"} {
		for _, rows := range []string{" FROM t WHERE price IS NOT NULL", " FROM t WHERE price < 1000"} {
			same("SELECT "+key+", QUANTILE_DISC(price * qty, 0.5), QUANTILE_DISC(price * qty, 1)"+rows+" GROUP BY 1",
				"SELECT k, MAX(CASE WHEN i = (n + 1) DIV 2 THEN v END), MAX(v) FROM (SELECT "+key+" AS k, price * qty AS v, "+
					"ROW_NUMBER() OVER (PARTITION BY "+key+" ORDER BY price * qty) AS i, "+
					"COUNT(*) OVER (PARTITION BY "+key+") AS n"+rows+") q GROUP BY k")
			same("SELECT "+key+", COUNT(DISTINCT price * qty), SUM(DISTINCT price * qty)"+rows+" GROUP BY 1",
				"SELECT k, COUNT(*), SUM(v) FROM (SELECT DISTINCT "+key+" AS k, price * qty AS v"+rows+") q GROUP BY k")
		}
	}

	for _, sql := range []string{
		"SELECT ward, AVG((price * qty - 1) / (qty - 50)), MAX(price * qty / ward), MEDIAN(price / qty) FROM t GROUP BY 1",
		"SELECT ward, SUM(GREATEST(price * qty, 0, -qty)), SUM(LEAST(price * qty, price - ward)) FROM t GROUP BY 1",
		"SELECT id, SUM(price * qty) OVER (PARTITION BY ward ORDER BY id ROWS 3 PRECEDING) FROM t WHERE ward < 5",
		"SELECT CONCAT(ord, '/', note, ward), LEAST(mrn, note, 'MRN-2'), GREATEST(mrn, CONCAT('MRN-', qty)) FROM t " +
			"WHERE id > 110000",
	} {
		same(sql, "SET STATEMENT assay_disable = 'kernels, window_frames' FOR "+sql)
	}
}
