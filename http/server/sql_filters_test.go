package server_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

// filtered runs a query with more members in its JSON body, and returns the CSV without its header.
func (c *consortium) filtered(caller, sql, members string) (rows string, a response) {
	c.t.Helper()
	body := fmt.Sprintf(`{"sql":%s,%s}`, api.MustMarshal(sql), members)
	a = c.send(c.t, "POST", "/v1/sql?format=csv", body, c.as(caller, "Content-Type", "application/json").header...)
	if a.status != 200 {
		return a.code(), a
	}
	_, rows, _ = strings.Cut(a.body, "\n")
	return strings.Join(strings.Fields(rows), " "), a
}

func (c *consortium) loadResults() {
	c.administer(
		"POST /v1/sql CREATE TABLE results "+
			"(patient TEXT, test TEXT, value DECIMAL(9,2), taken TIMESTAMP, fasting BOOLEAN) SUBJECT NONE",
		`PUT /v1/tables/codes {"reference":true,`+
			`"columns":[{"name":"code","type":"TEXT"},{"name":"name","type":"TEXT"}]}`,
		"PUT /v1/tables/codes/load code,name\nK,potassium\nNA,sodium\n")
	for slot, rows := range map[string]string{
		"H1&period=2025-01":    "a,K,4,2025-01-31 23:30:00,true\nb,NA,140,2025-01-02 08:00:00,false\n",
		"H1&period=2025-04-15": "a,K,5,2025-04-15 08:00:00,true\nc,,1,2025-04-15 09:00:00,\n",
		"H2&period=2025-01":    "d,K,6,2025-01-05 08:00:00,false\nd,it's,7,2025-01-06 08:00:00,false\n",
	} {
		c.administer("PUT /v1/tables/results/load?source=" + slot + " patient,test,value,taken,fasting\n" + rows)
	}
}

func TestFiltersKeepThePeriodsThatOverlap(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql CREATE TABLE spans (n INT)")
	for i, period := range []string{
		"2024-12", "2025", "2025-06-30", "2025-07", "2025-09", "2025-10", "2025-Q2", "2025-Q3", "2025-W01", "2025-W27",
		"2025-W41", "2026-01",
	} {
		c.administer(fmt.Sprintf("PUT /v1/tables/spans/load?source=S%d&period=%s n\n%[1]d\n", i, period))
	}

	for bounds, want := range map[string]string{
		`"from":"2025-Q3","to":"2025-Q3"`:       "2025 2025-07 2025-09 2025-Q3 2025-W27",
		`"from":"2025-09-15","to":"2025-10-01"`: "2025 2025-09 2025-10 2025-Q3",
		`"to":"2024"`:                           "2024-12 2025-W01",
		`"from":"2025-12-31"`:                   "2025 2026-01",
	} {
		got, _ := c.filtered("analyst", "SELECT GROUP_CONCAT(_period ORDER BY _period SEPARATOR ' ') FROM spans",
			`"filters":[{"column":"_period",`+bounds+`}]`)
		if got != want {
			t.Errorf("%s: got %q, want %q", bounds, got, want)
		}
	}
}

func TestFiltersMeanWhere(t *testing.T) {
	c := newConsortium(t, setup{})
	c.loadResults()
	c.administer("POST /v1/sql CREATE VIEW totals AS SELECT test, SUM(value) AS value FROM results GROUP BY 1")

	for filter, where := range map[string]string{
		`"column":"_source","values":["H1"]`:                 "_source = 'H1'",
		`"column":"TEST","values":["K","it's"]`:              "test IN ('K', 'it''s')",
		`"column":"test","values":["NA",null]`:               "test = 'NA' OR test IS NULL",
		`"column":"test","values":["') OR ('1'='1"]`:         "FALSE",
		`"column":"test","values":[]`:                        "TRUE",
		`"column":"value","from":5,"to":"7"`:                 "value BETWEEN 5 AND 7",
		`"column":"value","values":[4.0,"140"]`:              "value IN (4, 140)",
		`"column":"fasting","values":[true]`:                 "fasting",
		`"column":"taken","to":"2025-01-31"`:                 "taken < '2025-02-01'",
		`"column":"taken","from":"2025-01-06 08:00:00"`:      "taken >= '2025-01-06 08:00:00'",
		`"column":"taken","to":"9999-12-31"`:                 "TRUE",
		`"column":"taken","values":["2025-Q2"]`:              "QUARTER(taken) = 2",
		`"column":"taken","values":["2025-01","2024"]`:       "MONTH(taken) = 1",
		`"column":"_period","from":"2025-02","to":"2025-04"`: "_period = '2025-04-15'",
	} {
		for _, query := range []string{
			"SELECT COUNT(*), SUM(value) FROM %[1]s",
			"WITH r AS (SELECT * FROM %[1]s) SELECT patient, (SELECT MAX(value) FROM %[1]s) FROM r ORDER BY 1, 2",
			"SELECT name, SUM(value) FROM %[1]s JOIN codes ON code = test GROUP BY 1 ORDER BY 1",
			"SELECT value FROM %[1]s UNION ALL SELECT -value FROM %[1]s ORDER BY 1",
		} {
			got, a := c.filtered("analyst", fmt.Sprintf(query, "results"), `"filters":[{`+filter+`}]`)
			byHand := fmt.Sprintf(query, "(SELECT * FROM results WHERE "+where+") t")
			want, _ := c.filtered("analyst", byHand, `"params":{}`)
			if got != want || a.status != 200 || a.header.Get(api.WarningHeader) != "" {
				t.Errorf("%s with %s: %q %v, want %q", query, filter, got, a.header[api.WarningHeader], want)
			}
		}
	}

	const h1 = `"filters":[{"name":"hospital","column":"_source","values":["H1"]}]`
	for _, test := range []struct{ sql, members, want string }{
		{"SELECT value FROM totals WHERE test = 'K'", h1, "9.00"},
		{"SELECT test FROM totals", `"filters":[{"column":"value","from":10,"to":20}]`, "K"},
		{"SELECT COUNT(*) FROM results TABLESAMPLE (100 PERCENT)", h1, "4"},
		{"SELECT COUNT(*) FROM assay.deliveries WHERE table_name = 'results'", h1, "2"},
		{"SELECT SUM(_source IN (:hospital)), COUNT(*) FROM results", h1, "4,6"},
		{"SELECT :h IS NULL, COUNT(*) FROM results", `"filters":[{"name":"h","column":"_source"}]`, "true,6"},
		{"SELECT :p_from", `"filters":[{"name":"p","column":"_period","from":"2025"}]`, "2025"},
		{
			"SELECT COUNT(*) FROM labs, results",
			`"filters":[{"column":"patient","table":"results","values":["a"]}]`, "2",
		},
		{"SELECT 1 FROM results", `"filters":[{"column":"value","values":["high"]}]`, "bad-literal"},
		{"SELECT 1 FROM results", `"filters":[{"values":["a"]}]`, "bad-filter"},
		{"SELECT 1 FROM results", `"filters":[{"column":"test","values":[["K"]]}]`, "bad-filter"},
		{"DELETE FROM results WHERE value > 0", h1, "bad-filter"},

		{
			"SELECT MONTH(taken) AS m, AVG(value) FROM results WHERE test = 'K' GROUP BY 1",
			h1 + `,"rows_behind":{"m":"1"}`, "a,K,4.00,2025-01-31",
		},
		{"SELECT test, COUNT(*) FROM results GROUP BY 1", `"rows_behind":{"test":null}`, "c,,1.00,"},
		{"SELECT value > 100 AS high, COUNT(*) FROM results GROUP BY 1", `"rows_behind":{"high":"true"}`, "b,NA,"},
		{"SELECT COUNT(*) FROM results", `"rows_behind":{"test":"K"}`, "no-rows-behind"},
		{"SELECT 1 UNION SELECT 2", `"rows_behind":{}`, "no-rows-behind"},
	} {
		got, a := c.filtered("steward", test.sql, test.members)
		behind := strings.Contains(test.members, "rows_behind") && strings.Count(a.body, "\n") == 2
		if got != test.want && (!behind || !strings.HasPrefix(got, test.want)) {
			t.Errorf("%s with %s: %s, want %s", test.sql, test.members, a.body, test.want)
		}
	}
}

func TestRowsBehindWithTheirSlot(t *testing.T) {
	c := newConsortium(t, setup{cacheBytes: 1 << 20})
	c.loadResults()
	const asked = `"rows_behind":{},"slot_behind":true`

	for from, want := range map[string]string{
		"results WHERE value = 6":                                          "H2,2025-01,d,K,6.00,",
		"codes JOIN results ON code = test WHERE value = 6":                "H2,2025-01,K,potassium,d,",
		"codes WHERE code = 'K'":                                           "K,potassium",
		"(SELECT value, _period FROM results ORDER BY 1 DESC LIMIT 1) top": "H1,2025-01,140.00",
		"(SELECT * FROM (SELECT test FROM results WHERE value = 5) a) b":   "H1,2025-04-15,K",
		"(SELECT DISTINCT test FROM results) tests WHERE test = 'K'":       "K",
		"(SELECT MAX(value) FROM results) highest":                         "140.00",
		"(SELECT test FROM results GROUP BY 1) tests WHERE test = 'K'":     "K",
	} {
		got, a := c.filtered("steward", "SELECT COUNT(*) FROM "+from, asked)
		if !strings.HasPrefix(got, want) || strings.Count(a.body, "\n") != 2 {
			t.Errorf("%s: %s, want one row that begins with %s", from, a.body, want)
		}
	}

	c.administer("PUT /v1/tables/many/load?source=H1&period=2025-01 n\n" + strings.Repeat("7\n", 10_001))
	for members, want := range map[string]int{asked: 10_000, asked + `,"all_behind":true`: 10_001} {
		got, _ := c.filtered("steward", "SELECT SUM(n) FROM many", members)
		if rows := strings.Count(got, "H1,2025-01,7"); rows != want {
			t.Errorf("%s: %d rows, want %d", members, rows, want)
		}
	}
}

func TestFiltersPruneAndKeyTheCache(t *testing.T) {
	c := newConsortium(t, setup{cacheBytes: 1 << 20})
	c.loadResults()
	analyst, err := client.New(c.url, c.tokens["analyst"])
	if err != nil {
		t.Fatal(err)
	}
	defer analyst.Close()

	for _, step := range [][3]string{{"H1", "150.00", "miss"}, {"H2", "13.00", "miss"}, {"H1", "150.00", "hit"}} {
		var out strings.Builder
		summary, err := analyst.Run(t.Context(), client.Statement{
			SQL: "SELECT SUM(value) FROM results", Format: "csv",
			Filters: []api.Filter{{Column: "_source", Values: []any{step[0]}}},
		}, &out)
		if err != nil || strings.Fields(out.String())[1] != step[1] || summary.Cache != step[2] {
			t.Errorf("%v: %q, %+v, %v", step, out.String(), summary, err)
		}
	}

	filters := url.QueryEscape(`[{"column":"_period","from":"2025-02","to":"2025-04"}]`)
	a := c.as("analyst").expect("GET /v1/sql?q=SELECT+patient+FROM+results&filters="+filters, 200, "")
	if estimate := a.header.Get(api.EstimateHeader); !strings.HasSuffix(estimate, "segments=1/3") {
		t.Errorf("the estimate is %q", estimate)
	}
	c.as("analyst").expect("GET /v1/sql?q=SELECT+1&filters=H1", 400, "bad-filter")
}

func TestFiltersAskNoMoreThanWhere(t *testing.T) {
	c, _ := newAudited(t, false)
	c.loadResults()
	c.administer(`POST /v1/masks {"table":"results","column":"patient","method":"null","to":["analyst"]}`,
		`POST /v1/grants {"grantee":"partial","right":"select","table":"results","columns":["test"]}`,
		"POST /v1/sql CREATE SQL SECURITY DEFINER VIEW counts AS SELECT test, COUNT(*) AS n FROM results GROUP BY 1",
		"POST /v1/sql GRANT SELECT ON counts TO nobody")

	const patient = `"filters":[{"column":"patient","values":["a"]}]`
	for _, test := range []struct{ caller, sql, members, want, warning string }{
		{"steward", "SELECT COUNT(*) FROM results", patient, "2", ""},
		{"analyst", "SELECT COUNT(*) FROM results", patient, "0", "masked-column"},
		{"partial", "SELECT COUNT(test) FROM results", patient, "5", "filter-not-applied"},
		{"nobody", "SELECT SUM(n) FROM counts", patient, "6", "filter-not-applied"},
		{"nobody", "SELECT SUM(n) FROM counts", `"filters":[{"column":"test","values":["K"]}]`, "3", ""},
		{"h1", "SELECT COUNT(*) FROM results", `"filters":[{"column":"_source","values":["H1","H2"]}]`, "4", ""},
		{
			"steward", "SELECT COUNT(*) FROM codes", `"filters":[{"column":"_source","values":["H1"]}]`,
			"2", "filter-not-applied",
		},
	} {
		got, a := c.filtered(test.caller, test.sql, test.members)
		if code, _, _ := strings.Cut(a.header.Get(api.WarningHeader), ":"); got != test.want || code != test.warning {
			t.Errorf("%+v: %q with %q", test, got, a.header.Get(api.WarningHeader))
		}
	}
	c.awaitEntry("user_name = 'the-steward' AND detail LIKE '/* filters: patient in (?) */ SELECT%'")

	c.as("nobody").expect("GET /v1/queries/"+c.runQuery("nobody", "SELECT test, n + 1 FROM counts"), 200,
		`"tables":["counts"],"origins":[{"table":"counts","column":"test"},{}]`)
}
