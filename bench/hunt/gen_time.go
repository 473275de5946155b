package hunt

import (
	"fmt"
	"slices"
	"time"
)

// joinAsOf joins each row of t with its nearest group. Groups never tie, where DuckDB would pick any of them. DuckDB
// 1.5 also lets NULL times match, so its spelling keeps them apart.
func (g *generator) joinAsOf(t scope) source {
	u := g.scopeOf(&g.data.fact, "u")
	key, by := oneOf(g.random, 1, 2, g.IntN(len(t))), g.IntN(len(t))
	if t[by].kind == boolean || t[by].kind == text {
		by = 0
	}
	leftKey, rightKey, keyed := t[key].sql, u[key].sql, g.percent(85)
	if !keyed {
		leftKey, rightKey = "t.id * 0", "u.id * 0"
	}

	where := fmt.Sprintf("u.id %% %d = 0", g.magnitude(1, 500)) + either("", " AND "+u[by].sql+" IS NOT NULL") +
		oneOf(g.random, "", optional(" AND "+g.predicate(u)))
	join := oneOf(g.random, " ASOF JOIN ", " ASOF LEFT JOIN ") +
		fmt.Sprintf("(SELECT %s AS k, %s AS ts, MIN(u.id) AS id FROM t u WHERE %s GROUP BY 1, 2) s",
			rightKey, u[by].sql, where)

	match, found := t[by], g.whole("s.id", 1, 5000)
	match.sql = "s.ts"
	if g.percent(15) {
		id := g.whole("a.id", 1, 5000)
		left := fmt.Sprintf("(SELECT t.id, %s AS k, %s AS ts FROM t WHERE %[2]s IS NOT NULL) a", leftKey, t[by].sql)
		return source{sql: left + join + " USING (k, ts)", scope: scope{id, found, match}, unique: scope{id}}
	}

	op := oneOf(g.random, " >= ", " >= ", " > ", " <= ", " < ")
	on := either("", "("+t[by].sql+" IS NULL) = (s.id < 0) AND ") +
		oneOf(g.random, t[by].sql+op+"s.ts", "s.ts"+op+t[by].sql)
	if keyed {
		on = "s.k = " + leftKey + " AND " + on
	}
	from := source{scope: slices.Concat(t, scope{found, found, match}), unique: t[:1]}
	from.sql = "t" + join + " ON " + on + g.where(from.scope)
	return from
}

// calendar writes a query over times around the end of a month or a change of the clocks.
func (g *generator) calendar() query {
	type event struct{ zone, day string }
	e := oneOf(g.random, event{"UTC", "2024-03-31"}, event{"UTC", "2025-05-31"}, event{"UTC", "2028-02-29"},
		event{"Europe/Vienna", "2025-03-30"}, event{"Europe/Vienna", "2025-10-26"},
		event{"America/New_York", "2025-03-09"}, event{"America/New_York", "2024-11-03"},
		event{"Australia/Lord_Howe", "2025-04-06"})
	day, _ := time.Parse(time.DateOnly, e.day)
	noon := day.Unix() + 12*3600 // never a skipped or repeated time in these zones; the engines differ on those

	// Each time is within two days of the event, or of a day, a month or a year before it.
	earlier := oneOf(g.random, 0, 1, 30, 31, 92, 365) * 86400
	seconds := fmt.Sprintf("%d + id * %d %% 384 * 900 - id %% 2 * %d", noon-2*86400, g.between(1, 400), earlier)
	readings := fmt.Sprintf("WITH r AS (SELECT id, id %% %d AS p, FROM_UNIXTIME(%s) AS ts FROM t WHERE id < %d) ",
		g.between(1, 5), seconds, g.magnitude(20, 600))

	var sql string
	switch g.IntN(4) {
	case 0:
		sql = readings + fmt.Sprintf("SELECT CAST(ts AS DATE) AS x1, %s AS x2, COUNT(*) AS x3 FROM r GROUP BY 1, 2",
			oneOf(g.random, "HOUR(ts)", "MINUTE(ts)", "UNIX_TIMESTAMP(DATE_TRUNC('day', ts))"))
	case 1:
		// The filter comes first, since a variant without rules would make a series of years for every other row.
		end := noon + int64(g.between(0, 99))*86400
		step := oneOf(g.random, "1 DAY", "1 WEEK", "1 MONTH", "24 HOUR", "5 HOUR", "'90 minutes'")
		sql = fmt.Sprintf("SELECT id AS x1, UNIX_TIMESTAMP(v) AS x2 FROM (SELECT id FROM t WHERE id < %d) f, "+
			"generate_series(FROM_UNIXTIME(%d - id * 86400), FROM_UNIXTIME(%d), INTERVAL %s) s (v)",
			g.between(2, 40), noon, end, step)
	default:
		sql = readings + "SELECT id AS x1, " + g.calendarFrame(e.zone == "UTC") + " AS x2 FROM r"
	}
	return inZone(e.zone, sql)
}

// calendarFrame compares a frame of days or months with the BETWEEN that defines it. Outside UTC, the engines may place
// a bound differently, so Assay's frame is subtracted from its own BETWEEN.
func (g *generator) calendarFrame(utc bool) string {
	distance := func() string {
		return fmt.Sprintf("INTERVAL %d %s", oneOf(g.random, 1, 1, 3), oneOf(g.random, "DAY", "MONTH", "MONTH", "YEAR"))
	}
	before, after := distance(), distance()
	start, end, low, high := before+" PRECEDING", "CURRENT ROW", "r.ts - "+before, "r.ts"
	if g.percent(40) {
		end, high = after+" FOLLOWING", "r.ts + "+after
	}

	function := oneOf(g.random, "COUNT(*)", "SUM(id)", "MIN(id)")
	frame := fmt.Sprintf("%s OVER (PARTITION BY p ORDER BY ts RANGE BETWEEN %s AND %s)", function, start, end)
	between := fmt.Sprintf("(SELECT %s FROM r b WHERE b.p = r.p AND b.ts BETWEEN %s AND %s)", function, low, high)
	if utc {
		return either(frame, between)
	}
	return either(frame+" - "+between, "0")
}
