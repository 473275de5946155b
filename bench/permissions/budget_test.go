package permissions_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
)

// wantRefusal checks that a statement fails with a description that matches a pattern.
func (db *database) wantRefusal(user string, req planner.Request, pattern string) {
	db.t.Helper()
	if _, _, err := db.query(db.as(user), &req); err == nil || !regexp.MustCompile(pattern).MatchString(describe(err)) {
		db.t.Errorf("%s: got %v, want %s", req.SQL, err, pattern)
	}
}

func (db *database) wantAnswer(user, sql, want string) {
	db.t.Helper()
	if got, _ := db.answer(user, planner.Request{SQL: sql}); strings.TrimSpace(got) != want {
		db.t.Errorf("%s: got %q, want %q", sql, got, want)
	}
}

func (db *database) estimate(sql string) int64 {
	db.t.Helper()
	_, res, err := db.query(db.as("token"), &planner.Request{SQL: sql, DryRun: true})
	if err != nil {
		db.t.Fatal(err)
	}
	return res.Estimate.Bytes
}

func TestBudgetIsChargedByWhatWasRead(t *testing.T) {
	data := t.TempDir()
	db := openAt(t, data, "none")
	db.must("CREATE TABLE numbers (n INT, word TEXT, day DATE) PARTITION BY (month(day)) ORDER BY (n)")
	db.load("numbers", "H1", numbersCSV(0, 50_000))
	one := planner.Request{SQL: "SELECT word FROM numbers WHERE n = 7"}
	limit := db.estimate(one.SQL)
	db.must(fmt.Sprint("CREATE ROLE study WITH MAX_SCAN_BYTES_PER_MONTH '1TB' MAX_SCAN_BYTES_PER_DAY ", limit),
		"GRANT SELECT ON numbers TO study", "CREATE USER ada, bob DEFAULT ROLE study")

	_, stats := db.answer("ada", one)
	if stats.BytesScanned == 0 || stats.BytesScanned >= limit {
		t.Fatalf("read %d bytes of %d", stats.BytesScanned, limit)
	}
	db.answer("ada", one) // a hit is free
	db.answer("bob", one)

	if err := db.node.Close(); err != nil {
		t.Fatal(err)
	}
	db = openAt(t, data, "none")
	db.wantRefusal("ada", one, fmt.Sprintf("quota-exceeded.* %d of %d bytes are left.*renews at .*T00:00:00Z"+
		".*partition column day", limit-stats.BytesScanned, limit))
	db.wantAnswer("ada", "SELECT user_name, role_names, queries, cache_hits, refused, bytes_scanned, bytes_reserved "+
		"FROM assay.usage", fmt.Sprintf("ada|study|3|1|1|%d|0", stats.BytesScanned))

	db.must("ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY 1GB")
	db.answer("ada", one)
	db.wantRefusal("token", planner.Request{SQL: "ALTER NETWORK '::/0' WITH MAX_SCAN_BYTES_PER_DAY 5"}, "bad-limit")
	db.wantRefusal("token", planner.Request{SQL: "ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY"}, "syntax-error")
}

func TestEveryReadNeedsBudget(t *testing.T) {
	db := openLabs(t)
	const read = "SELECT MAX(CONCAT(patient, ward)) AS x FROM labs"
	for _, period := range []string{"QUERY", "DAY", "MONTH"} {
		user, limit := "per_"+period, "MAX_SCAN_BYTES_PER_"+period
		db.must("CREATE USER " + user + " DEFAULT ROLE steward WITH " + limit + " 1")
		for _, sql := range []string{
			read, recursiveSum, "EXPLAIN ANALYZE " + read, "SET @x = (" + read + ")", read + " INTO @x",
			"EXECUTE IMMEDIATE '" + read + "'", "INSERT INTO secrets " + read, "CREATE TABLE copy AS " + read,
			"UPDATE labs SET ward = 7", "DELETE FROM labs WHERE ward = 2", "SUMMARIZE labs",
		} {
			db.wantRefusal(user, planner.Request{SQL: sql}, limit)
		}
		db.wantAnswer(user, "SELECT COUNT(*) FROM labs", "4")
		db.answer(user, planner.Request{SQL: "EXPLAIN " + read})
	}
}

func TestEveryRoundOfRecursionCounts(t *testing.T) {
	db := openLabs(t)
	req := planner.Request{SQL: recursiveSum, Cache: "bypass"}
	round := db.estimate(req.SQL)
	_, stats := db.answer("token", req)
	plan, _ := db.answer("token", planner.Request{SQL: "EXPLAIN " + req.SQL})
	if round == 0 || stats.BytesScanned <= round || stats.RowsScanned < 8 ||
		!strings.Contains(plan, fmt.Sprint("estimate: bytes=", round)) || !strings.Contains(plan, "one round") {
		t.Fatalf("one round has %d bytes, all %+v, and the plan is\n%s", round, stats, plan)
	}

	limit := stats.BytesScanned - 1
	db.must(fmt.Sprint("CREATE USER ada DEFAULT ROLE analyst WITH MAX_SCAN_BYTES_PER_DAY ", limit),
		fmt.Sprint("CREATE USER bob DEFAULT ROLE analyst WITH MAX_SCAN_BYTES_PER_QUERY ", limit))
	db.wantRefusal("ada", req, "quota-exceeded")
	db.wantRefusal("bob", req, "scan-limit-exceeded")
	db.wantAnswer("ada", fmt.Sprintf("SELECT bytes_reserved FROM assay.usage WHERE bytes_scanned BETWEEN 1 AND %d",
		limit), "0")
	req.MaxBytes = limit
	db.wantRefusal("token", req, "max_bytes")
}

func TestRestrictedReadersSeeNoBytes(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ada DEFAULT ROLE analyst", "CREATE MASK ON labs (patient) TO ada USING HASH")
	req := planner.Request{SQL: "SELECT site, ward FROM labs ORDER BY 2"}
	db.wantCache("", "ada", req)
	db.wantCache("", "ada", req)

	const use = "SELECT queries, cache_hits, SIGN(bytes_scanned) FROM assay.usage WHERE user_name = 'ada'"
	db.wantAnswer("ada", use, "4|NULL|NULL")
	db.wantAnswer("token", use, "4|1|1")

	db.must("ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY 1")
	db.wantRefusal("ada", req, `^error quota-exceeded\D*renews at \S+\D*$`)
	db.wantRefusal("ada", planner.Request{SQL: "SELECT * FROM secrets"}, "too little is left")
}

func TestCallerPaysForAnOwnersStatement(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ada DEFAULT ROLE analyst WITH MAX_SCAN_BYTES_PER_QUERY 1", "CREATE USER web")
	web, _ := access.PrincipalFrom(db.as("web"))
	req := planner.Request{SQL: "SELECT site, ward FROM labs ORDER BY 2", Endpoint: "wards", Caller: &web}
	db.wantCache("", "ada", req)
	db.wantAnswer("web", "SELECT user_name, endpoint, queries, bytes_scanned FROM assay.usage", "web|wards|2|NULL")
	db.wantAnswer("token", "SELECT DISTINCT user_name FROM assay.audit WHERE object = 'endpoint wards'", "web")

	db.must("ALTER USER web WITH MAX_SCAN_BYTES_PER_MONTH 1")
	db.wantRefusal("ada", req, `too little is left in the budget of user "web".*\(ask an administrator`)
}
