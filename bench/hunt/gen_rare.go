package hunt

import (
	"fmt"
	"strings"
)

// rareQueries is the number of them for each dataset. Consecutive seeds take the rareShapes in turn.
const rareQueries = 10

// newSamples returns a table whose shape is the same for every seed, so that rare queries can rely on it. Its barcodes
// are consecutive, and its racks and shelves come in runs. Its levels are unique in the even deliveries and few in the
// odd ones. Its requests have another prefix in each of three deliveries.
func newSamples(r random) Table {
	t := Table{Name: "samples", Layout: Layout{OrderBy: "id"}, Columns: []Column{
		{Name: "id", Type: "BIGINT"},
		{Name: "barcode", Type: "VARCHAR"},
		{Name: "request", Type: "VARCHAR"},
		{Name: "tube", Type: "VARCHAR"},
		{Name: "rack", Type: "BIGINT"},
		{Name: "shelf", Type: "BIGINT"},
		{Name: "level", Type: "BIGINT"},
	}}
	id, firstBarcode, rackSize := 0, r.magnitude(1, 9_000_000), r.between(100, 300)
	for delivery, rows := range []int{2000, 2000, 2000, 2000, 10_000} {
		lines := make([]string, rows+r.IntN(500))
		for i := range lines {
			level := id * 7
			if delivery%2 == 1 {
				level = r.IntN(9)
			}
			tube := fmt.Sprintf("%08x-0000-4000-8000-%012x", r.Uint32(), id)
			rack, shelf := mix(uint64(id/rackSize))%99_991, mix(uint64(id/333))%9973
			request := fmt.Sprintf("%c%06d", 'A'+delivery%3, i)
			lines[i] = fmt.Sprintf("%d,S%08d,%s,%s,%d,%d,%d", id, firstBarcode+id, request, tube, rack, shelf, level)
			id++
		}
		t.Deliveries = append(t.Deliveries, lines)
	}
	return t
}

// rareShape is a query for fast paths that random queries reach about once an hour, because they need both a certain
// shape and a certain size or variant.
type rareShape struct {
	aims []string // events, as eventName writes them
	draw func(q *rareDraft) string
}

// rareDraft holds what a rareShape draws from, and the variant that it adjusts.
type rareDraft struct {
	random
	Variant
	rows int // of the fact table
}

func (s rareShape) query(r random, rows int) (query, Variant) {
	q := &rareDraft{r, Variant{Threads: r.between(2, 4), Nodes: 1, Debug: map[string]int64{}}, rows}
	sql := s.draw(q)
	return query(sql), q.Variant
}

// scattered returns an expression whose values repeat, in no order.
func (q *rareDraft) scattered() string {
	return fmt.Sprintf("t.id * %d %% %d", q.between(1000, 9000), q.magnitude(500, 50_000))
}

// atLeast returns a cross join that stands in for a large fact table.
func (q *rareDraft) atLeast(rows int) string {
	return fmt.Sprintf("t, GENERATE_SERIES(0, %d) s (copy)", rows/q.rows)
}

// series returns a table of somewhat more than the given number of rows, whose column id ascends.
func (q *rareDraft) series(rows int) string {
	return fmt.Sprintf("GENERATE_SERIES(1, %d) t (id)", rows+q.IntN(rows/4))
}

func (q *rareDraft) fraction() string { return fmt.Sprintf("%.2f", float64(q.IntN(5))/4) }

func (q *rareDraft) onThreeNodes() { q.Nodes, q.Debug["Operator.NoFusion"] = 3, 1 }

func (q *rareDraft) withMebibytes(lo, hi int) { q.MemoryBytes = int64(q.between(lo<<20, hi<<20)) }

// logEarly starts a row log after the first batch. One thread sees all later ones.
func (q *rareDraft) logEarly() { q.Threads, q.Debug["Operator.LogGroups"] = 1, 1 }

func rareShapes() (all []rareShape) {
	add := func(aims string, draw func(q *rareDraft) string) {
		all = append(all, rareShape{strings.Split(aims, "; "), draw})
	}
	addRareWindows(add)
	addRareGroupings(add)
	addRareAggregates(add)
	addRareScansAndJoins(add)
	return all
}

// addShape declares a shape. Its aims are separated by semicolons.
type addShape func(aims string, draw func(q *rareDraft) string)

func addRareWindows(add addShape) {
	add("window function: segment tree, taken", func(q *rareDraft) string {
		// BIT_XOR of an empty frame is 0, as in MySQL, but NULL in DuckDB.
		return fmt.Sprintf("SELECT id, COALESCE(BIT_XOR(%s) OVER (ORDER BY id ROWS BETWEEN %d PRECEDING AND "+
			"%d FOLLOWING EXCLUDE CURRENT ROW), 0) AS x1 FROM t WHERE id < 9000", q.scattered(), q.between(1500, 4000),
			q.IntN(50))
	})
	add("window function: growing frames, taken; window function: shrinking frames, taken", func(q *rareDraft) string {
		// Many peers share each frame.
		return fmt.Sprintf("SELECT id, BIT_XOR(%s) OVER (ORDER BY id %% %d) AS x1, BIT_XOR(%[1]s) OVER (ORDER BY "+
			"id %% %[2]d RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) AS x2 FROM t WHERE id < 3000",
			q.scattered(), q.between(2, 60))
	})
	add("window: prefix sums of doubles, taken", func(q *rareDraft) string {
		// The doubles are whole, so that DuckDB's sums are exact too.
		return fmt.Sprintf("SELECT id, SUM(CAST(%s AS DOUBLE)) OVER (ORDER BY id ROWS BETWEEN %d PRECEDING AND "+
			"CURRENT ROW) AS x1 FROM t WHERE id < 9000", q.scattered(), q.magnitude(2, 3000))
	})
	add("window function: frames built from each other, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT id, VAR_POP(%s) OVER (ORDER BY id ROWS BETWEEN %d PRECEDING AND CURRENT ROW) "+
			"AS approx_x1 FROM t WHERE id < 3000", q.scattered(), q.magnitude(10, 300))
	})

	places := func(q *rareDraft, rows int) string {
		return fmt.Sprintf("SELECT SUM(place * (id %% 97)) AS x1 FROM (SELECT t.id, ROW_NUMBER() OVER "+
			"(ORDER BY %s, t.id, s.copy) AS place FROM %s) r", q.scattered(), q.atLeast(rows))
	}
	add("window: one partition on several threads, taken", func(q *rareDraft) string { return places(q, 40_000) })
	add("window: partition longer than a stretch, taken", func(q *rareDraft) string {
		q.onThreeNodes()
		return places(q, 70_000)
	})
	add("window: first rows pruned, taken; "+
		"window: leaderboard of all partitions, left early", func(q *rareDraft) string {
		q.withMebibytes(1, 2)
		return fmt.Sprintf("SELECT COUNT(*) AS x1, SUM(id * place) AS x2 FROM (SELECT id, ROW_NUMBER() OVER "+
			"(PARTITION BY id %% %d ORDER BY %s, id) AS place FROM %s) r WHERE place <= %d", q.between(10_000, 20_000),
			q.scattered(), q.series(100_000), q.between(1, 3))
	})
}

func addRareGroupings(add addShape) {
	add("aggregation: rows of rare groups dropped, taken", func(q *rareDraft) string {
		q.Debug["Operator.LogGroups"] = 1
		return fmt.Sprintf("SELECT CASE WHEN t.id %% 5 = 0 THEN t.id %% %d ELSE t.id * 1000003 END AS k, "+
			"COUNT(*) AS x1 FROM t GROUP BY 1 HAVING COUNT(*) > %d", q.magnitude(10, 900), q.between(1, 9))
	})
	add("aggregation: rows beyond the limit dropped, left early", func(q *rareDraft) string {
		q.Threads = 1
		return fmt.Sprintf("SELECT id - id %% 2 AS k, MAX(%s) AS x1 FROM %s GROUP BY 1 ORDER BY k DESC LIMIT %d",
			q.scattered(), q.series(50_000), q.magnitude(1, 500))
	})
	add("aggregation spill: partition divided again, taken", func(q *rareDraft) string {
		q.withMebibytes(1, 1)
		return fmt.Sprintf("SELECT COUNT(*) AS x1, SUM(n * n) AS x2, MAX(k) AS x3 FROM (SELECT REPEAT(MD5(CAST("+
			"id %% %d AS CHAR)), 12) AS k, SUM(id %% 1000) AS n FROM %s GROUP BY 1) g", q.between(60_000, 70_000),
			q.series(70_000))
	})

	const byBarcode = "SELECT barcode, COUNT(*) AS x1, SUM(level) AS x2 FROM samples GROUP BY 1"
	add("row log: identifiers as numbers, taken; row log: identifiers as numbers, left early; "+
		"row log: by number, merged with by hash", func(q *rareDraft) string {
		q.logEarly()
		return byBarcode
	})
	add("row log: by number, merged with spill", func(q *rareDraft) string {
		q.logEarly()
		q.Debug["Operator.SpillAlways"] = 1
		return fmt.Sprintf("SELECT id %% %d AS k, SUM(id) AS x1 FROM %s GROUP BY 1", q.between(2000, 5000),
			q.series(60_000))
	})
	add("exchange: identifiers hashed as numbers, taken", func(q *rareDraft) string {
		q.onThreeNodes()
		q.Debug["Planner.Exchange"] = 1
		return byBarcode
	})
	add("packed rows: identifiers as numbers, taken; packed rows: UUIDs as numbers, taken; "+
		"row log: folding deferred, taken", func(q *rareDraft) string {
		q.logEarly()
		return "SELECT barcode, tube, SUM(level) AS x1 FROM samples GROUP BY 1, 2"
	})
	add("row log: either, merged with weighted rows", func(q *rareDraft) string {
		q.logEarly()
		return "SELECT level, COUNT(*) AS x1 FROM samples GROUP BY 1"
	})
}

func addRareAggregates(add addShape) {
	add("distinct: tuples, taken", func(q *rareDraft) string {
		tuple := fmt.Sprintf("%s, t.id %% %d", q.scattered(), q.between(2, 9))
		return fmt.Sprintf("SELECT t.id %% %d AS k, %s AS x1, COUNT(*) AS x2 FROM t GROUP BY 1", q.between(1, 40),
			either("COUNT(DISTINCT "+tuple+")", "COUNT(DISTINCT ("+tuple+"))"))
	})
	add("distinct: identifiers as numbers, left early", func(q *rareDraft) string {
		q.Threads = 1
		return fmt.Sprintf("SELECT id %% %d AS k, COUNT(DISTINCT request) AS x1 FROM samples GROUP BY 1",
			q.between(1, 9))
	})
	add("distinct: keys of several sources, left early", func(q *rareDraft) string {
		// The first keys have few prefixes, and the later ones too many.
		return fmt.Sprintf("SELECT COUNT(DISTINCT CONCAT(CAST(id %% IF(id < 1000, 3, %d) AS CHAR), "+
			"CONCAT('/', CAST(id %% 777 AS CHAR)))) AS x1 FROM %s", q.between(9000, 20_000), q.series(30_000))
	})
	add("distinct: hash buckets, merged with hash buckets", func(q *rareDraft) string {
		q.onThreeNodes()
		return fmt.Sprintf("SELECT COUNT(DISTINCT CONCAT(tube, CAST(copy AS CHAR))) AS x1 FROM samples, "+
			"GENERATE_SERIES(0, %d) s (copy)", q.between(5, 8))
	})
	add("percentile: decimals beyond 64 bits, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT t.id %% %d AS k, QUANTILE_DISC(CAST(CONCAT(CAST(%s AS CHAR), REPEAT('7', 18)) "+
			"AS DECIMAL(30, 0)), %s) AS x1 FROM t GROUP BY 1", q.magnitude(1, 300), q.scattered(), q.fraction())
	})
	add("aggregation spill: percentile in passes, merged with large group by value", func(q *rareDraft) string {
		q.withMebibytes(2, 3)
		return fmt.Sprintf("SELECT QUANTILE_DISC(DISTINCT (t.id * 1000 + s.copy) * 1000003, %s) AS x1 FROM %s",
			q.fraction(), q.atLeast(400_000))
	})
	add("aggregation spill: large group forwarded, taken", func(q *rareDraft) string {
		q.onThreeNodes()
		q.withMebibytes(1, 1)
		return "SELECT COUNT(DISTINCT (t.id * 1000 + s.copy) * 1000003) AS x1 FROM " + q.atLeast(200_000)
	})
	add("percentile: texts, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT t.id %% %d AS k, QUANTILE_DISC(MD5(CAST(%s AS CHAR)), %s) AS x1 FROM t GROUP BY 1",
			q.magnitude(1, 300), q.scattered(), q.fraction())
	})
	add("percentile: counted values, entered late; percentile: counted values, left early", func(q *rareDraft) string {
		q.Threads = 1
		q.withMebibytes(4, 4)
		return fmt.Sprintf("SELECT id %% 2 AS k, QUANTILE_DISC(CASE WHEN id < 100000 THEN id %% %d ELSE id END * "+
			"10000000019, %s) AS x1 FROM %s GROUP BY 1", q.between(5, 99), q.fraction(), q.series(550_000))
	})
	add("sum: doubles in bands of size, entered late; sum: doubles as integers, left early", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT id %% %d AS k, SUM(POW(2, id * 7 %% 41 * %d - 400) * (id %% 89)) AS approx_x1 "+
			"FROM %s GROUP BY 1", q.between(1, 50), q.between(12, 20), q.series(50_000))
	})
}

func addRareScansAndJoins(add addShape) {
	add("sort: a scan in order, left early", func(q *rareDraft) string {
		// The filter passes fewer rows than the limit, so the result is defined.
		q.Debug["Operator.BatchRows"] = 200
		return fmt.Sprintf("SELECT id FROM t WHERE MD5(CAST(id AS CHAR)) LIKE '%04x%%' OR id %% %d = 0 LIMIT %d",
			q.IntN(1<<16), q.rows, q.between(1001, 5000))
	})
	add("scan: top-N from the last page, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT id, level FROM samples ORDER BY level DESC LIMIT %d", q.magnitude(1, 200))
	})
	add("expression: arithmetic over runs, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT id, rack %s shelf AS x1 FROM samples", oneOf(q.random, "+", "-", "*"))
	})
	add("plan: pre-aggregation below a left join, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT d.id %% %d AS k, COUNT(t.id) AS x1, MAX(t.id) AS x2 FROM (SELECT id, c1 FROM t "+
			"WHERE id < %d) d LEFT JOIN t ON t.c1 = d.c1 GROUP BY 1", q.between(2, 9), q.between(5, 40))
	})
	add("plan: top-N below a left join, taken", func(q *rareDraft) string {
		return fmt.Sprintf("SELECT a.id AS k, b.id AS x1 FROM samples a LEFT JOIN samples b ON b.level = a.id "+
			"ORDER BY k%s, x1 LIMIT %d", oneOf(q.random, "", " DESC"), q.magnitude(1, 3000))
	})
	add("join: sides swapped, merged with spill", func(q *rareDraft) string {
		q.Threads, q.Debug["Operator.SpillAlways"] = 1, 1
		return fmt.Sprintf("SELECT id FROM samples a WHERE rack %% 9 = %d AND id %% 5 = 0 AND %sEXISTS "+
			"(SELECT 1 FROM %s WHERE t.id * 3 + s.copy = a.level)", q.IntN(9), oneOf(q.random, "", "NOT "),
			q.atLeast(100_000))
	})
	add("memory: overdraft of a starved operator, taken", func(q *rareDraft) string {
		// A join without an equality cannot spill. Each of these joins fits the memory, but not all of them do.
		q.withMebibytes(1, 1)
		sql := "SELECT id FROM samples WHERE id < 9"
		for range 4 {
			sql = fmt.Sprintf("SELECT id FROM (%s) a WHERE EXISTS (SELECT 1 FROM samples b WHERE b.id < %d AND "+
				"b.tube LIKE CONCAT('%%', CAST(a.id AS CHAR)))", sql, q.between(4000, 6000))
		}
		return sql
	})
}
