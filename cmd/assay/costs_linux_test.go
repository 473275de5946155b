package main

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/storage/object/objecttest"
)

// tenants are the users of some nodes that have a result cache.
type tenants struct {
	t      testing.TB
	urls   []string
	tokens map[string]string
}

// costReply is a response, decoded as far as it is a result, a token, a job or a problem.
type costReply struct {
	status int
	header http.Header
	body   string

	Columns, Warnings  json.RawMessage
	Rows               [][]any
	Stats              encode.Stats
	Code, Token, State string
	Quota              *api.Quota
}

func tenantsOfNode(t testing.TB, flags ...string) *tenants {
	n := start(t, t.TempDir(), append(flags, "--mirror", "none", "--log-level", "warn")...)
	return &tenants{t: t, urls: []string{n.url}, tokens: map[string]string{}}
}

func tenantsOfCluster(t testing.TB) (*tenants, *fleet) {
	f := newFleet(t, 3, site{flags: []string{"--result-cache", "on", "--mirror", "none"}})
	return &tenants{t: t, urls: strings.Split(f.urls(), ","), tokens: map[string]string{}}, f
}

// send returns the status 0 if the connection fails.
func (c *tenants) send(node int, user, route, body string, header ...string) (r costReply) {
	method, path, _ := strings.Cut(route, " ")
	req, _ := http.NewRequestWithContext(c.t.Context(), method, c.urls[node]+path, strings.NewReader(body))
	if token := c.tokens[user]; token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	if strings.HasPrefix(body, "{") {
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return costReply{body: err.Error()}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return costReply{body: err.Error()}
	}
	_ = json.Unmarshal(text, &r) // files are not JSON
	r.status, r.header, r.body = resp.StatusCode, resp.Header, string(text)
	return r
}

// change sends a request as root, and waits until every node has applied it.
func (c *tenants) change(route, body string) costReply {
	c.t.Helper()
	r := c.send(0, "root", route, body)
	if r.status/100 != 2 {
		c.t.Fatalf("%s %.200s: %s", route, body, r.body)
	}
	index := c.send(0, "root", "POST /v1/sql", "SELECT 1").header.Get(api.CatalogIndexHeader)
	for node := 1; node < len(c.urls); node++ {
		c.send(node, "root", "POST /v1/sql?min_index="+index, "SELECT 1")
	}
	return r
}

func (c *tenants) sql(statements ...string) (last costReply) {
	c.t.Helper()
	for _, sql := range statements {
		last = c.change("POST /v1/sql", sql)
	}
	return last
}

// addUsers creates root and the others, each from the text that follows CREATE USER. Analysts and hospitals are
// granted all tables.
func (c *tenants) addUsers(users ...string) {
	c.addUsersWithoutGrants(users...)
	c.sql("GRANT SELECT ON *.* TO analyst", "GRANT SELECT, LOAD ON *.* FOR OWN SOURCE TO hospital")
}

func (c *tenants) addUsersWithoutGrants(users ...string) {
	c.change("POST /v1/users", `{"name":"root","roles":["administrator"],"password":"correct horse"}`)
	c.tokens["root"] = c.change("POST /v1/auth/login", `{"user":"root","password":"correct horse","bearer":true}`).Token
	for _, text := range users {
		name := strings.Fields(text)[0]
		c.sql("CREATE USER " + text)
		c.tokens[name] = c.change("POST /v1/tokens", fmt.Sprintf(`{"user":%q}`, name)).Token
	}
}

// deliver loads rows into labs.
func (c *tenants) deliver(hospital, month, rows, salt int) {
	c.t.Helper()
	csv := []byte("patient,day,value\n")
	for i := range rows {
		csv = fmt.Appendf(csv, "P%d,2025-%02d-%02d,%d\n", (i*7+salt)%(rows+9), month, 1+i%28, (i*i+salt)%1000)
	}
	route := fmt.Sprintf("PUT /v1/tables/labs/load?source=H%d&period=2025-%02d", hospital, month)
	c.change(route, string(csv))
}

const createMonthlyLabs = "CREATE TABLE labs (patient TEXT, day DATE, value INT) PARTITION BY (month(day)) " +
	"ORDER BY (patient) SUBJECT NONE"

// overran reports whether a query has read more than its estimate, which is what a budget reserves.
func (r costReply) overran() bool {
	var estimate int64
	_, _ = fmt.Sscanf(r.header.Get(api.EstimateHeader), "bytes=%d", &estimate) // 0 if withheld, like the statistics
	return r.Stats.BytesScanned > estimate
}

func TestDownloadsFollowWhatTheyRead(t *testing.T) {
	c := tenantsOfNode(t)
	c.addUsers("ada DEFAULT ROLE analyst", "h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'")
	c.sql(createMonthlyLabs)
	c.deliver(1, 1, 50, 0)
	file := func(sql string) string { return "/v1/sql?format=parquet&q=" + url.QueryEscape(sql) }
	january := file("SELECT * FROM labs WHERE day < '2025-02-01'")
	expect := func(status int, user, route string, header ...string) string {
		t.Helper()
		r := c.send(0, user, route, "", header...)
		if r.status != status || user == "h1" && r.header.Get(api.CacheHeader) != "" {
			t.Fatalf("%s as %s: want %d, got %d %v %.300q", route, user, status, r.status, r.header, r.body)
		}
		return r.header.Get("ETag")
	}

	whole, part := expect(200, "ada", "GET "+january), expect(200, "h1", "GET "+january)
	c.deliver(1, 2, 50, 0)
	expect(304, "ada", "GET "+january, "If-None-Match", whole)
	c.deliver(2, 1, 50, 0)
	expect(200, "ada", "GET "+january, "If-None-Match", whole)
	expect(304, "h1", "GET "+january, "If-None-Match", part)

	// The clock makes each run differ, so a 206 proves that the file was kept. It needs no further budget.
	const stamped = "SELECT *, NOW(6) FROM labs WHERE day < '2025-02-01'"
	used := c.sql("SELECT SUM(bytes_scanned) FROM assay.usage WHERE user_name = 'ada'").Rows[0][0].(float64)
	c.sql(fmt.Sprint("ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY ", int64(used)+c.sql(stamped).Stats.BytesScanned*3/2))
	whole = expect(200, "ada", "HEAD "+file(stamped))
	c.deliver(1, 3, 50, 0)
	expect(206, "ada", "GET "+file(stamped), "Range", "bytes=4-", "If-Match", whole)
	expect(429, "ada", "GET "+file(stamped+" "))

	// Whether a file is kept must not tell that a hidden row has changed.
	c.sql("CREATE ROW POLICY low ON labs TO ada USING (value % 2 = 0)", "ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY 0")
	part = expect(200, "ada", "HEAD "+file(stamped))
	c.sql("INSERT INTO labs VALUES ('P1', '2025-01-01', 1), ('P2', '2025-01-01', 3)")
	expect(206, "ada", "GET "+file(stamped), "Range", "bytes=4-", "If-Match", part)
}

func TestCacheAndBudgetOverMySQL(t *testing.T) {
	address := objecttest.FreeAddress(t)
	c := tenantsOfNode(t, "--mysql", address)
	c.addUsers("ada DEFAULT ROLE analyst")
	c.sql(createMonthlyLabs)
	c.deliver(1, 1, 50, 0)
	const query = "SELECT COUNT(*) FROM labs WHERE CRC32(patient) >= "
	c.sql(fmt.Sprint("ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY ", c.sql(query+"0").Stats.BytesScanned*19/10))

	db, err := sql.Open("mysql", "ada:"+c.tokens["ada"]+"@tcp("+address+")/assay")
	noError(t, err)
	defer db.Close()
	db.SetMaxIdleConns(0) // connections share results

	var n int
	for range 3 {
		if err := db.QueryRow(query+"?", 0).Scan(&n); err != nil || n != 50 {
			t.Fatal(n, err)
		}
	}
	refusal := fmt.Sprint(db.QueryRow(query+"?", 1).Scan(&n))
	if !regexp.MustCompile("1226.*'scan_bytes_per_day'.*left.*renews.*column day").MatchString(refusal) {
		t.Error(refusal)
	}
}
