package server_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

const platformMonths = 60

// addHospitals commits some months of deliveries for each of n hospitals. They exist in the catalog alone, and go into
// a few commands: one for each would take minutes, and one for all could time out.
func (c *consortium) addHospitals(table string, n, months int, bounds ...schema.Bound) {
	c.t.Helper()
	t, _ := c.parts.Catalog.Snapshot().Table(table)
	now := time.Now().UnixMicro()
	var all []catalog.Command
	for i := range n * months {
		month := i / n
		d := catalog.Delivery{
			ID: schema.NewID(), Table: t.ID, Named: true, RecordsIn: 10_000, Accepted: 10_000, LoadedAt: now,
			Source: fmt.Sprintf("X%04d", i%n), Period: fmt.Sprintf("%d-%02d", 2021+month/12, 1+month%12),
		}
		copy(d.SHA256[:], d.ID[:])
		all = append(all, &catalog.CommitDelivery{
			Delivery: d, Expect: t.Version, StartedAt: now,
			Segments: []schema.Segment{{ID: schema.NewID(), Rows: d.Accepted, Bytes: 100_000, Bounds: bounds}},
		})
	}
	for some := range slices.Chunk(all, 2000) {
		part := &catalog.Supersede{Commands: some}
		part.Moves.Rows.Change.Table = t.ID
		if _, err := c.parts.Catalog.Propose(c.t.Context(), part); err != nil {
			c.t.Fatal(err)
		}
	}
}

// monthOfResults returns a request that loads a month, and amends a result of the month before.
func monthOfResults(source string, month int) string {
	var csv strings.Builder
	for i := range 40 {
		fmt.Fprintf(&csv, "R%d-%d,P%d,2025-%02d-10 08:00:00,K,4.%d,mmol/L\n", month, i, i, month, i)
	}
	if month > 1 {
		fmt.Fprintf(&csv, "R%d-0,P0,2025-%02d-10 08:00:00,K,4.5,mmol/L\n", month-1, month-1)
	}
	return fmt.Sprintf("PUT /v1/tables/results/load?source=%s&period=2025-%02d id,patient,taken,test,value,unit\n%s",
		source, month, &csv)
}

const resultsPath = "/v1/tables/results"

// newPlatformOfResults has an audit log, an opt-out, and two months of one hospital in a protected table.
func newPlatformOfResults(t *testing.T) *consortium {
	c := newConsortium(t, setup{cacheBytes: 8 << 20, audit: func(cat access.Catalog) *audit.Log {
		return audit.Open(audit.Config{Node: "n1", Catalog: cat})
	}})
	c.administer("POST /v1/sql CREATE TABLE results (id TEXT, patient TEXT, taken TIMESTAMP, test TEXT, "+
		"value DECIMAL(18,4), unit TEXT, PRIMARY KEY (id)) ORDER BY (test, taken) SUBJECT (patient) PER SOURCE PROTECTED",
		"PUT "+resultsPath+`/measure {"test":"test","value":"value","unit":"unit","time":"taken"}`,
		"PUT "+resultsPath+"/expectations "+expectations,
		`POST /v1/grants {"grantee":"analyst","right":"select","table":"results"}`,
		"PUT /v1/tables/opt_outs/load?source=H1 patient\nP7\n",
		monthOfResults("H1", 1), monthOfResults("H1", 2))
	return c
}

// decodedByRequests counts the catalog's records that each kind of request decodes, beside some other hospitals.
func decodedByRequests(t *testing.T, hospitals int) map[string]int64 {
	const table = resultsPath
	c := newPlatformOfResults(t)
	c.addHospitals("results", hospitals, platformMonths)

	counts := map[string]int64{}
	count := func(name string, run func()) {
		before := c.parts.Catalog.Snapshot().Decoded()
		run()
		counts[name] = c.parts.Catalog.Snapshot().Decoded() - before
	}
	request := func(name, caller, request string) (a response) {
		count(name, func() { a = c.try(caller, request) })
		if a.status >= 300 {
			t.Fatalf("%s: %d %s", name, a.status, a.body)
		}
		return a
	}

	request("the first query", "file", "POST /v1/sql SELECT COUNT(value) FROM results WHERE _source = 'H1'")
	request("a load", "h1", monthOfResults("H1", 3))
	request("a replacement", "h1", strings.Replace(monthOfResults("H1", 3), "4.1,", "4.2,", 1))
	loaded := request("a first file", "h2", monthOfResults("H2", 1))
	request("a revert", "steward", "POST /v1/deliveries/"+c.locationID(loaded)+"/revert")

	const ofOne = "POST /v1/sql SELECT test, AVG(value) FROM results WHERE _source = 'H1' GROUP BY test"
	request("a query", "analyst", ofOne)
	request("a cached answer", "analyst", ofOne)
	request("another hospital's load", "h2", monthOfResults("H2", 2))
	request("a cached answer after that", "analyst", ofOne)
	request("an administrator's query", "file", ofOne) // an analyst is not told of the cache
	request("a third load", "h2", monthOfResults("H2", 3))
	cached := request("an administrator's cached answer", "file", ofOne)
	if got := cached.header.Get(api.CacheHeader); !strings.HasPrefix(got, "hit") {
		t.Errorf("after another hospital's load, the cache says %q", got)
	}
	past := fmt.Sprintf("?at=%d ", c.parts.Catalog.Snapshot().Index())
	asOf := time.Now().UTC().Format("'2006-01-02 15:04:05.000000'")
	request("a fourth load", "h1", monthOfResults("H1", 4))
	request("a query of the past", "file", strings.Replace(ofOne, "sql ", "sql"+past, 1))
	request("a query as of a time", "file",
		strings.Replace(ofOne, "results", "results FOR TIMESTAMP AS OF "+asOf, 1))
	request("the coverage of all", "steward", "POST /v1/sql SELECT state, COUNT(*) FROM assay.coverage GROUP BY 1")
	request("a count", "steward", "POST /v1/sql SELECT COUNT(*) FROM results WHERE _source IN ('H1', 'H2')")
	request("a hospital's query", "h1", "POST /v1/sql SELECT COUNT(DISTINCT _subject) FROM results")
	for _, name := range []string{"deliveries", "rejects", "coverage"} {
		request("a hospital's "+name, "h1", "POST /v1/sql SELECT * FROM assay."+name)
		request(name+" of one", "steward", "POST /v1/sql SELECT * FROM assay."+name+" WHERE source = 'H1'")
	}

	for _, path := range []string{
		"/v1/tables", table, table + "/deliveries", table + "/senders", table + "/periods", table + "/grid",
		table + "/doubtful-deliveries", "/v1/coverage", "/v1/me/awaiting",
	} {
		request("a hospital's "+path, "h1", "GET "+path)
	}
	for _, path := range []string{
		"/v1/tables", table, table + "/deliveries?source=H1", table + "/deliveries?state=held", table + "/senders",
		table + "/periods", table + "/grid?source=H1", "/v1/coverage?source=H1",
		table + "/grid", table + "/grid.csv", "/v1/coverage?limit=10", "/v1/coverage?state=missing", "/v1/me/awaiting",
	} {
		request(path, "steward", "GET "+path)
	}
	page := bodyAs[api.Dashboard](t, request("a new dashboard", "h1", "POST "+table+"/dashboard"))
	count("a hospital's cards", func() { c.runCards("h1", page, map[string]any{"test": "K", "unit": "mmol/L"}) })
	return counts
}

func TestRequestsDoNotWalkAllDeliveries(t *testing.T) {
	// The catalog caches the records of a table with up to 32,768 segments. Both sizes lie on one side of that limit.
	fewer := testtier.Size(t, 20, 1<<15/platformMonths+1)
	few, many := decodedByRequests(t, fewer), decodedByRequests(t, testtier.Size(t, 200, 2000))
	for name, n := range many {
		if n > few[name]+few[name]/5+10 {
			t.Errorf("%s decodes %d records beside %d hospitals, and %d beside many", name, few[name], fewer, n)
		}
	}
}

// An analyst's question about one test concerns every hospital. Its plan, its probes for units and limits, its version
// in the result cache and its audit entry must share one decoding of the catalog with all later questions.
func TestQuestionAboutOneTestDecodesTheCatalogOnce(t *testing.T) {
	const months = 12
	for _, hospitals := range []int{20, testtier.Size(t, 200, 2000)} {
		c := newPlatformOfResults(t)
		table, _ := c.parts.Catalog.Snapshot().Table("results")
		sodium := schema.TextValue("NA") // these segments have no files, so they must be pruned
		c.addHospitals("results", hospitals, months, schema.Bound{Column: table.SortBy[0], Min: sodium, Max: sodium})

		expect := func(when, aggregate string, limit int) {
			t.Helper()
			before := c.parts.Catalog.Snapshot().Decoded()
			a := c.try("analyst", "POST /v1/sql SELECT "+aggregate+" FROM results WHERE test = 'K'")
			if n := c.parts.Catalog.Snapshot().Decoded() - before; a.status >= 300 || n > int64(limit) {
				t.Errorf("%d hospitals, %s: %d records are decoded, want at most %d; %d %s",
					hospitals, when, n, limit, a.status, a.body)
			}
		}

		// Each delivery has a group and a record. The first hospital's deliveries and the opt-outs come on top.
		once := 2*hospitals*months + 50
		expect("at first", "AVG(value)", once)
		expect("for another question", "MAX(value), COUNT(DISTINCT _subject)", 0)

		c.administer(monthOfResults("H1", 3))
		expect("after a load", "MIN(value)", once)
		expect("for another question after that", "MEDIAN(value)", 0)
	}
}

// A synopsis has only the bounds of so many hospitals, and not their segments.
func TestAuditOfManyHospitalsDecodesNothing(t *testing.T) {
	const hospitals = 70
	c := newPlatformOfResults(t)
	for i := range hospitals {
		c.administer(strings.Replace(monthOfResults(fmt.Sprintf("X%02d", i), 1), "?", "?force=1&", 1)) // all are alike
	}

	expect := func(condition string, want int) {
		t.Helper()
		a := c.try("analyst", "POST /v1/sql?cache=bypass SELECT AVG(value) FROM results WHERE "+condition)
		if a.status != 200 {
			t.Fatalf("%s: %d %s", condition, a.status, a.body)
		}
		c.awaitEntry(fmt.Sprintf("request_id = '%s' AND LENGTH(sources) - LENGTH(REPLACE(sources, ',', '')) = %d",
			a.header.Get(api.QueryIDHeader), want-1))
	}
	expect("test = 'K'", 1+hospitals)
	expect("test = 'K' AND taken >= '2025-02-01'", 1)

	before := c.parts.Catalog.Snapshot().Decoded()
	expect("test >= 'K' AND taken < '2025-03-01'", 1+hospitals)
	if n := c.parts.Catalog.Snapshot().Decoded() - before; n > 0 {
		t.Errorf("a new question about an unchanged table decodes %d records", n)
	}

	loaded := c.try("h2", monthOfResults("H2", 2))
	expect("test = 'K'", 2+hospitals)
	expect("test = 'K' AND _period >= '2025-02'", 2)
	c.administer("POST /v1/deliveries/" + c.locationID(loaded) + "/revert")
	expect("test = 'K'", 1+hospitals)
}
