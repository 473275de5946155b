package permissions_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/testtier"
)

// openTwin returns a database in which the users see the same, however many hidden rows it has. Those share files with
// the rows that ana sees, and hold values on which expressions fail or warn.
func openTwin(t *testing.T, hidden int) *database {
	db := open(t)
	const columns = "id, site, code, n, note, day, labs._source AS origin"
	db.must("CREATE TABLE labs (id INT, site TEXT, code TEXT, n BIGINT, note TEXT, day TEXT) ORDER BY (id)",
		"CREATE VIEW recent AS SELECT * FROM labs WHERE id > 1000",
		"CREATE USER ana DEFAULT ROLE analyst", "CREATE USER h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'",
		"GRANT SELECT ON *.* TO analyst", "GRANT SELECT, LOAD ON labs FOR OWN SOURCE TO hospital",
		"CREATE ROW POLICY north ON labs TO ana USING (site IN ('north', 'east'))",
		"CREATE TABLE sites AS SELECT 'north' AS site", "REVOKE SELECT ON sites FROM analyst",
		"CREATE USER lis", "GRANT SELECT ON labs TO lis",
		"CREATE ROW POLICY listed ON labs TO lis USING (site IN TABLE sites AND n * 2 + note >= 0)",
		"CREATE SQL SECURITY DEFINER VIEW granted AS SELECT "+columns+" FROM labs JOIN sites USING (site)",
		"CREATE SQL SECURITY DEFINER VIEW filtered AS SELECT "+columns+" FROM labs WHERE site = 'north'",
		"CREATE USER guest", "GRANT SELECT ON granted TO guest", "GRANT SELECT ON filtered TO guest")

	r := rand.New(rand.NewPCG(1, uint64(hidden)))
	csv := func(first, visible, hidden int) string {
		var b strings.Builder
		b.WriteString("id,site,code,n,note,day\n")
		for i := range visible {
			fmt.Fprintf(&b, "%d,north,c%d,%d,%d,2025-01-%02d\n", first+i*100, i*5%7, i%9, i%4, 1+i%28)
		}
		for range hidden {
			fmt.Fprintf(&b, "%d,%s,c%d,%s,%s,%s\n", r.IntN(9000), pick(r, "south", ""), r.IntN(12),
				pick(r, "9223372036854775807", "-9223372036854775807", "3", ""), pick(r, "(", "1x", "2", "{"),
				pick(r, "never", "9999-12-31"))
		}
		return b.String()
	}
	db.load("labs", "H1", csv(1, 30, 0))
	db.load("labs", "H2", csv(2, 60, hidden))
	if hidden > 0 {
		db.load("labs", "H3", csv(0, 0, hidden)+"rejected,south,c1,1,1,1\n")
	}
	return db
}

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func randomPredicate(r *rand.Rand, depth int) string {
	if depth > 0 && r.IntN(2) == 0 {
		return "(" + randomPredicate(r, depth-1) + pick(r, " AND ", " OR ", " AND NOT ") + randomPredicate(r, depth-1) + ")"
	}
	return pick(r, "n + 5 > 7", "n * n < 30", "note > 1", "CAST(note AS SIGNED) = 2", "code REGEXP note",
		"JSON_TYPE(note) = 'INTEGER'", "CAST(day AS DATE) > '2025-01-09'", "day + INTERVAL 1 YEAR > '2026-01-05'",
		"YEAR(day) = 2025", "code LIKE note", "code = 'c11'", "code IN ('c1', 'c9')", "id > 7000", "id < 900",
		"site IS NULL", "site = 'south'", "_source = 'H3'", "n = (SELECT MAX(n) FROM labs)", "COALESCE(n, 0) = 3")
}

func randomQuery(r *rand.Rand) string {
	sql := pick(r,
		"SELECT * FROM $T WHERE $P ORDER BY id",
		"SELECT $E FROM $T WHERE $P LIMIT 3",
		"SELECT $E FROM $T ORDER BY 1 DESC LIMIT 2",
		"SELECT COUNT(*), MIN(id), MAX(id), SUM(n) FROM $T",
		"SELECT COUNT(DISTINCT $E) FROM $T WHERE $P",
		"SELECT $E, COUNT(*) FROM $T GROUP BY 1",
		"SELECT code, MAX($E) FROM $T WHERE $P GROUP BY code",
		"SELECT DISTINCT $E FROM $T WHERE $P",
		"SELECT id, k FROM $T JOIN (SELECT DISTINCT n + 1 AS k FROM $T) b ON n * 2 = k WHERE $P",
		"SELECT id FROM $T WHERE n NOT IN (SELECT n FROM $T WHERE $P)",
		"SELECT id, RANK() OVER (PARTITION BY code ORDER BY $E) FROM $T WHERE $P",
		"SELECT code FROM $T WHERE $P UNION SELECT note FROM $T",
		"WITH c AS (SELECT code, COUNT(*) AS k FROM $T WHERE $P GROUP BY code) SELECT * FROM c a JOIN c b USING (k)",
		"SELECT (SELECT id FROM $T WHERE $P)",
		"SELECT id, (SELECT MAX($E) FROM $T b WHERE b.code = a.code AND b.id < a.id) FROM $T a WHERE $P",
		"SELECT id, (SELECT $E FROM $T b WHERE b.id % 2 = a.id % 2 ORDER BY ABS(b.id % 9 - a.id % 7), b.id LIMIT 1) FROM $T a",
		"SELECT * FROM (SELECT 1 k, 9 n) a ASOF JOIN (SELECT id, $E e FROM $T WHERE $P) b ON b.id % 2 = k AND b.id < n",
		"SELECT id, e FROM $T a, LATERAL (SELECT $E e FROM $T b WHERE b.id < a.id ORDER BY b.id DESC LIMIT 2) x WHERE $P",
		"SELECT id, (SELECT b.id FROM $T b WHERE b.id < a.id ORDER BY $E, 1 LIMIT 1) FROM $T a WHERE $P",
		"SELECT i, MAX($E) FROM (SELECT id i FROM $T) a JOIN $T ON id < i JOIN (SELECT n k FROM $T) c ON k = n GROUP BY i",
		"SELECT COUNT(*) FROM $T JOIN (SELECT n AS k FROM $T) b ON ABS(n - k) <= 1 WHERE $P",
		"SELECT n + 9223372036854775800, code + 1 FROM $T WHERE $P ORDER BY 1",
	)
	return pick(r, "", "", "", "", "EXPLAIN ", "EXPLAIN ANALYZE ") + os.Expand(sql, func(part string) string {
		switch part {
		case "T":
			return pick(r, "labs", "labs", "recent")
		case "E":
			return pick(r, "code", "n", "n * 3", "note + 1", "DATE(day)", "UPPER(note)", "JSON_DEPTH(note)", "site")
		}
		return randomPredicate(r, 2)
	})
}

var timings = regexp.MustCompile(`time=\S+`)

// observe returns all that a caller learns from a request, except for times and its ID.
func (db *database) observe(user string, req planner.Request) string {
	text, res, err := db.query(db.as(user), &req)
	if err != nil {
		return describe(err)
	}
	stats := res.Stats()
	stats.Elapsed = 0
	return fmt.Sprint(res.Fields, timings.ReplaceAllString(text, ""), res.Estimate, stats, res.CatalogIndex)
}

func TestHiddenRowsChangeNothing(t *testing.T) {
	compareTwins(t, testtier.Size(t, 10, max(200, testtier.Scaled(300))))
}

// The twins have different numbers of deliveries, so an index that one has reached is ahead of the other.
func TestGuessingAnIndexRevealsNothing(t *testing.T) {
	without, with := openTwin(t, 0), openTwin(t, 10)
	for index := uint64(1); index <= with.node.Catalog().Snapshot().Index()+50; index++ {
		asOf := fmt.Sprintf("SELECT COUNT(*) FROM labs FOR VERSION AS OF %d", index)
		forged := new(sessions.State).Clone()
		forged.Begin(sessions.Snapshot{Index: index, Seal: index % 2})

		for _, req := range []planner.Request{
			{SQL: "SELECT COUNT(*) FROM labs", At: index},
			{SQL: asOf},
			{SQL: "SELECT COUNT(*) FROM labs", Session: forged},
		} {
			without.session, with.session = req.Session, req.Session
			if a, b := without.observe("ana", req), with.observe("ana", req); a != b || !strings.HasPrefix(a, "error") {
				t.Fatalf("%+v\nwithout hidden rows: %s\nwith them: %s", req, a, b)
			}
		}
	}
}

// A hidden delivery between a time and the next visible change must not decide what that time shows.
func TestHiddenDeliveriesLeaveThePastAlone(t *testing.T) {
	transcript := func(hidden bool) (lines []string) {
		db := openTwin(t, 0)
		var times []time.Time
		for i, change := range []string{
			"CREATE TABLE codes (code TEXT)", "ALTER TABLE labs ADD COLUMN unit TEXT", "DROP VIEW recent",
		} {
			times = append(times, time.Now())
			if hidden {
				db.load("labs", fmt.Sprint("S", i), "id,site\n1,south\n")
			}
			db.must(change)
		}
		for _, at := range append(times, time.Now(), time.Now().AddDate(0, 0, -8)) {
			for _, table := range []string{"codes", "labs", "recent"} {
				req := planner.Request{SQL: "SELECT * FROM " + table + " LIMIT 0", AtTime: at}
				lines = append(lines, db.observe("ana", req))
			}
		}
		return lines
	}

	without, with := transcript(false), transcript(true)
	for i := range without {
		if without[i] != with[i] {
			t.Errorf("request %d\nwithout hidden rows: %s\nwith them: %s", i, without[i], with[i])
		}
	}
	for i, want := range []string{ // codes, labs and recent at each time
		"unknown-table", "day", "day", "code", "day", "day", "code", "unit", "day", "code", "unit", "unknown-table",
		"the last 168 hours", "history-expired", "history-expired",
	} {
		if !strings.Contains(with[i], want) || want == "day" && i < 6 && strings.Contains(with[i], "unit") {
			t.Errorf("request %d: want %s, got %s", i, want, with[i])
		}
	}
}

func TestSoakHiddenRows(t *testing.T) {
	testtier.SoakOnly(t)
	compareTwins(t, testtier.Soaked(300, 8000))
}

func compareTwins(t *testing.T, random int) {
	statements := []string{
		"SELECT * FROM information_schema.partitions",
		"SUMMARIZE labs", "SHOW TABLE STATUS", "SHOW CREATE TABLE labs", "SELECT * FROM information_schema.tables",
		"SELECT * FROM segments", "SELECT * FROM partitions", "SELECT * FROM rejects", "SELECT * FROM metrics",
		"SELECT source, accepted, added_index FROM deliveries", "SELECT COUNT(DISTINCT _segment) FROM labs",
		"SELECT id FROM labs TABLESAMPLE BERNOULLI (50)", "DELETE FROM labs WHERE site = 'south'",
		"WITH RECURSIVE r (i) AS (SELECT MIN(id) FROM labs UNION SELECT 1 FROM r) SELECT * FROM r",
	}
	fixed := len(statements)
	r := rand.New(rand.NewPCG(2, 1))
	for range random {
		statements = append(statements, randomQuery(r))
	}

	without, with := openTwin(t, 0), openTwin(t, 3000)
	answered, revealing, probed := 0, 0, min(100, len(statements))
	for i, sql := range statements {
		req := planner.Request{SQL: sql}
		if i >= fixed {
			req.DryRun, req.MaxBytes = r.IntN(10) == 0, int64(r.IntN(8)/7*2000)
		}
		for _, user := range []string{"ana", "h1", "lis", "guest"} {
			req := req
			if user == "guest" {
				req.SQL = strings.NewReplacer("labs", "granted", "recent", "filtered", "_source", "origin").Replace(sql)
			}
			a, b := without.observe(user, req), with.observe(user, req)
			if a != b {
				t.Fatalf("%s: %s\nwithout hidden rows: %s\nwith them: %s", user, req.SQL, a, b)
			}
			if !strings.HasPrefix(a, "error") {
				answered++
			}
		}
		if i < probed && without.observe("token", req) != with.observe("token", req) {
			revealing++
		}
	}
	if answered < len(statements)*3 || revealing*100 < probed*80 {
		t.Errorf("the statements are too weak: %d answers; %d of %d tell the twins apart", answered, revealing, probed)
	}
}
