package server_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/http/server"
	"github.com/assaydb/assay/planner/encode"
)

func TestEndpointParameters(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", "code,n\n007,1\n\"a,b\",2\nit's,3\n")
	v := r.visit(t)
	v.expect(`PUT /v1/endpoints/e {"sql":"SELECT n FROM t WHERE (:codes IS NULL OR code IN (:codes)) `+
		`AND n NOT IN (:not) AND n >= :low ORDER BY 1 LIMIT :top","parameters":[`+
		`{"name":"codes","type":"text","list":true,"default":null},`+
		`{"name":"not","type":"int","list":true,"default":[]},`+
		`{"name":"low","type":"decimal","allowed":[0,"1.5"]},{"name":"top","type":"bigint","default":"9"}]}`, 201, "")

	for query, rows := range map[string]string{
		"1.50": "[[2],[3]]", "0&param_top=1": "[[1]]", "0&param_not=1&param_not=3": "[[2]]", "0&param_codes=7": "[]",
		"0&param_codes=007&param_codes=a,b": "[[1],[2]]", "0&param_codes=it's": "[[3]]",
		"0&param_codes=" + url.QueryEscape("') OR ('1'='1"): "[]",
	} {
		a := v.expect("GET /v1/q/E.json?param_low="+query, 200, "")
		if !strings.Contains(strings.ReplaceAll(a.body, "\n", ""), `"rows":`+rows) {
			t.Errorf("%s: %s", query, a.body)
		}
	}
	for query, name := range map[string]string{
		"": "low", "param_low=2": "low", "param_low=0&param_low=0": "low", "param_low=0&param_not=1x": "not",
		"param_low=0&param_top=-1": "top", "param_lwo=0": "lwo", "param_low=0&q=SELECT+1": "q",
	} {
		v.expect("GET /v1/q/e.csv?"+query, 400, `parameter \"`+name+`\"`)
	}
	v.expect("GET /v1/q/e.pdf?param_low=0", 400, "bad-format")

	low := r.openAPI(t).Paths.Value("/v1/q/e.json").Get.Parameters.GetByInAndName("query", "param_low")
	if !low.Required || fmt.Sprint(low.Schema.Value.Enum) != "[0 1.5]" {
		t.Errorf("OpenAPI has %+v", low)
	}

	const x = `"SELECT :x","parameters":[{"name":"x",`
	for definition, part := range map[string]string{
		`""`: "is empty", `"DELETE FROM t"`: "one query", `"SELECT ?"`: "cannot use",
		`"SELECT 1 INTO @a"`: "cannot use",
		`"SELECT :x"`:        "not declared", `"SELECT 1","tz":"Mars"`: "time zone", `"SELECT 1","run_as":"root"`: "run_as",
		x + `"type":"blob"}]`: "bad-type", x + `"type":"int","list":true}]`: "misplaced-list",
		x + `"type":"int","allowed":[]}]`: "one or more", x + `"type":"int","allowed":[1],"default":2}]`: "not allow",
		x + `"type":"int"}],"run_as":"owner"`: "allowed", x + `"type":"int","enum":[1]}]`: "bad-json",
	} {
		v.expect(`PUT /v1/endpoints/e {"sql":`+definition+"}", 400, part)
	}
	v.expect(`PUT /v1/endpoints/e {"sql":"SELECT nothing FROM t"}`, 422, "unknown-column")
	v.expect(`PUT /v1/endpoints/e {"sql":"SELECT n, SUM(n + :x) FROM t","parameters":[{"name":"x","type":"int"}]}`,
		422, "not-grouped")

	guarded := r.visit(t, "If-Match", v.expect("GET /v1/endpoints/e", 200, "").header.Get("ETag"))
	guarded.expect(`PUT /v1/endpoints/e {"sql":"SELECT 2"}`, 200, `"version":2`)
	guarded.expect("DELETE /v1/endpoints/e", 412, "definition-changed")
}

func TestEndpointETags(t *testing.T) {
	c := newConsortium(t, setup{})
	c.deliver("h1", "H1", "2025-01", "H1,=a,1\n")
	c.administer(`PUT /v1/endpoints/e {"sql":"SELECT patient FROM labs ORDER BY 1"}`,
		"POST /v1/sql GRANT EXECUTE ON ENDPOINT e TO hospital")
	h1, err := client.New(c.url, c.tokens["h1"])
	if err != nil {
		t.Fatal(err)
	}
	defer h1.Close()

	tags := map[encode.Format]string{}
	expect := func(when string, same bool) {
		for _, f := range encode.Formats() {
			call := client.EndpointCall{Name: "e", Format: string(f), ETag: tags[f]}
			res, err := h1.RunEndpoint(t.Context(), call, io.Discard)
			if err != nil || res.NotModified != same || res.ETag == "" {
				t.Fatalf("%s, %s: %+v, %v", when, f, res, err)
			}
			tags[f] = res.ETag
		}
	}
	expect("at first", false)
	expect("again", true)
	c.deliver("h2", "H2", "2025-01", "H2,b,1\n")
	expect("after a load of hidden rows", true)
	c.deliver("h1", "H1", "2025-02", "H1,c,1\n")
	expect("after a load", false)
	c.administer(`PUT /v1/endpoints/e {"sql":"SELECT patient AS p FROM labs ORDER BY 1"}`)
	expect("after a change", false)

	c.as("h1").expect("GET /v1/q/e.csv?download=x", 200, "'=a")
	c.as("h1", "Accept-Encoding", "gzip").expect("GET /v1/q/e.csv", 200, "\x1f\x8b")
	c.administer("POST /v1/sql REVOKE EXECUTE ON ENDPOINT e FROM hospital")
	c.as("h1", "If-None-Match", tags[encode.JSON]).expect("GET /v1/q/e.json", 404, "unknown-endpoint")
}

func TestEndpointWithOwnersRights(t *testing.T) {
	c := newConsortium(t, setup{})
	const count = `{"run_as":"owner","sql":"SELECT COUNT(*) + 40 FROM labs"}`
	const grant = `POST /v1/grants {"grantee":"nobody","right":"execute","endpoint":"e"}`
	analyst, nobody := c.as("analyst"), c.as("nobody")
	lacks := func(a response, secret string) {
		t.Helper()
		if strings.Contains(fmt.Sprint(a), secret) {
			t.Errorf("%q is in %.900v", secret, a)
		}
	}

	analyst.expect("PUT /v1/endpoints/e "+count, 201, "")
	analyst.expect(grant, 403, "")
	analyst.expect("POST /v1/sql GRANT EXECUTE ON ENDPOINT e TO nobody", 403, "")
	lacks(nobody.expect("GET /v1/openapi.json", 200, ""), "/v1/q/e.")
	c.administer(grant)
	analyst.expect(`PUT /v1/endpoints/e {"run_as":"owner","sql":"SELECT * FROM labs"}`, 403, "granted to others")

	nobody.expect("GET /v1/openapi.json", 200, "/v1/q/e.json")
	nobody.expect("POST /v1/sql SHOW GRANTS", 200, "GRANT EXECUTE ON ENDPOINT `e`")
	c.as("file").expect("GET /v1/grants?grantee=nobody", 200, `"endpoint":"e"`)
	lacks(nobody.expect("GET /v1/endpoints", 200, "the-analyst"), "labs")
	lacks(nobody.expect("GET /v1/q/e.csv", 200, "41"), "Scanned")
	lacks(nobody.expect("GET /v1/q/e.json", 200, `"withheld":true`), "Estimate")
	lacks(nobody.expect("GET /v1/q/e.json", 200, `"elapsed_ms":0,`), "Assay-Cache")
	for _, option := range []string{"at=1", "tz=UTC", "dry_run=1", "max_bytes=1"} {
		nobody.expect("GET /v1/q/e.json?"+option, 400, "does not take")
	}
	session := nobody.expect("POST /v1/sql SET time_zone = '+01:00'", 200, "").header.Get("Assay-Session")
	c.as("nobody", "Assay-Session", session).expect("GET /v1/q/e.json", 400, "a session")
	c.addToken("narrow", `"user":"nobody","tables":["other"]`)
	c.as("narrow").expect("GET /v1/q/e.json", 403, "cannot narrow")

	c.administer("DELETE /v1/users/the-analyst")
	nobody.expect("GET /v1/q/e.json", 403, "ALTER ENDPOINT e OWNER TO")
	c.as("file").expect(`PUT /v1/endpoints/e {"run_as":"owner","sql":"SELECT 1"}`, 403, "ALTER ENDPOINT e OWNER TO")
	c.administer("POST /v1/sql ALTER ENDPOINT e OWNER TO 'the-steward'")

	for expression, status := range map[string]int{
		"/* assay_accept=not-a-number */ SUM(patient + 0)": 200, "SUM(patient + 0)": 422,
		"COUNT(JSON_EXTRACT('1', patient))": 422,
	} {
		c.administer(`PUT /v1/endpoints/e {"run_as":"owner","sql":"SELECT ` + expression + ` AS n FROM labs"}`)
		a := nobody.expect("GET /v1/q/e.json", status, "details are withheld")
		lacks(a, "somebody")
		lacks(a, "patient")
	}
}

func TestEndpointToken(t *testing.T) {
	c := newConsortium(t, setup{})
	const body = ` {"sql":"SELECT patient FROM labs"}`
	c.administer("PUT /v1/endpoints/e"+body, "PUT /v1/endpoints/other"+body)
	c.addToken("page", `"user":"the-administrator","endpoints":["E"]`)
	page := c.as("page")
	page.expect("GET /v1/q/e.csv", 200, "somebody")
	page.expect("GET /v1/q/e.csv?at=1", 400, "does not take")
	page.expect("GET /v1/q/other.csv", 404, "")
	c.as("").expect(fmt.Sprintf(`POST /v1/auth/login {"token":%q}`, c.tokens["page"]), 403, "only call endpoints")

	for _, row := range readMatrix(t) {
		reads := regexp.MustCompile(`^GET /v1/(q/|endpoints|openapi)`).MatchString(row.request)
		if row.outcomes[0] == 'U' && !reads && strings.Trim(row.outcomes, "U") != "" {
			page.expect(row.request, 403, "")
		}
	}

	c.administer("DELETE /v1/endpoints/e", "PUT /v1/endpoints/e"+body)
	page.expect("GET /v1/q/e.csv", 404, "")
}

func TestEndpointInDatabaseAndZone(t *testing.T) {
	v := start(t, setup{}).visit(t)
	v.expect("POST /v1/sql CREATE DATABASE study", 200, "")
	v.expect("POST /v1/sql CREATE VIEW study.v AS SELECT 100 AS n", 200, "")
	v.expect(`PUT /v1/endpoints/e {"database":"study","tz":"+02:00","sql":"SELECT n + HOUR(:t) FROM v",`+
		`"parameters":[{"name":"t","type":"timestamp","default":"2025-03-01T09:00:00Z"}]}`, 201, "")
	v.expect("GET /v1/q/e.csv", 200, "111")
	v.expect("GET /v1/q/e.csv?tz=UTC", 200, "109")
}

func TestEndpointRecordsThePlatformsZone(t *testing.T) {
	const body = `{"sql":"SELECT 100 + HOUR(:t)",` +
		`"parameters":[{"name":"t","type":"timestamp","default":"2025-03-01T09:00:00Z"}]}`
	v := start(t, setup{}).visit(t)
	v.expect("PUT /v1/endpoints/earlier "+body, 201, "")
	v.expect(`PUT /v1/platform {"time_zone":"Asia/Tokyo"}`, 200, "")
	v.expect("PUT /v1/endpoints/earlier "+body, 200, "")
	v.expect("PUT /v1/endpoints/later "+body, 201, `"tz":"Asia/Tokyo"`)

	v.expect("GET /v1/q/earlier.csv", 200, "109")
	v.expect("GET /v1/q/later.csv", 200, "118")
	v.expect("POST /v1/sql?format=table SELECT FROM_UNIXTIME(0)", 200, "1970-01-01T09:00:00+09:00")
}

// interruptedWriter runs a function when the first bytes of a response arrive.
type interruptedWriter struct {
	*httptest.ResponseRecorder
	interrupt func()
}

func (w interruptedWriter) Write(p []byte) (int, error) {
	w.interrupt()
	return w.ResponseRecorder.Write(p)
}

func TestRevokingEndsAnEndpointsAnswer(t *testing.T) {
	c := newConsortium(t, setup{})
	for _, change := range []string{
		"POST /v1/sql REVOKE EXECUTE ON ENDPOINT e FROM nobody", "DELETE /v1/endpoints/e",
		"POST /v1/sql REVOKE analyst FROM 'the-analyst'",
	} {
		c.as("analyst").expect(`PUT /v1/endpoints/e {"run_as":"owner",`+
			`"sql":"SELECT REPEAT(patient, 50000) AS a, 'the end' AS b FROM labs"}`, 201, "")
		c.administer("POST /v1/sql GRANT EXECUTE ON ENDPOINT e TO nobody")

		w := interruptedWriter{httptest.NewRecorder(), sync.OnceFunc(func() { c.administer(change) })}
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.url+"/v1/q/e.csv", nil)
		r.Header.Set("Authorization", "Bearer "+c.tokens["nobody"])
		aborted := func() (reason any) {
			defer func() { reason = recover() }()
			c.srv.Handler().ServeHTTP(w, r)
			return nil
		}()
		if body := w.Body.String(); aborted == nil || body == "" || strings.Contains(body, "the end") {
			t.Errorf("%s: %v after %d bytes: %.200s", change, aborted, len(body), body)
		}
		c.try("file", "DELETE /v1/endpoints/e")
	}
}

func TestAllowedOrigins(t *testing.T) {
	const site, allow = "https://intranet.example", "Access-Control-Allow-Origin"
	c := newConsortium(t, setup{cfg: server.Config{AllowedOrigins: []string{site}}})
	c.administer(`PUT /v1/endpoints/e {"sql":"SELECT 1"}`)
	cookie := "assay_login=" + c.tokens["administrator"]

	for _, tc := range []struct {
		caller, origin, request string
		status                  int
		allowed                 string
	}{
		{"", site, "OPTIONS /v1/q/e.json", 204, site},
		{"file", site, "GET /v1/q/e.json", 200, site},
		{"file", site, "GET /v1/q/e.json?param_x=1", 400, site},
		{"", site, "GET /v1/q/e.json", 401, site},
		{"", c.url, "GET /v1/q/e.json", 200, ""},
		{"", site + ".test", "OPTIONS /v1/q/e.json", 403, ""},
		{"file", "null", "GET /v1/q/e.json", 200, ""},
		{"file", site, "GET /v1/tables", 200, ""},
	} {
		h := c.as(tc.caller, "Origin", tc.origin, "Cookie", cookie).expect(tc.request, tc.status, "").header
		if h.Get(allow) != tc.allowed || h.Get("Access-Control-Allow-Credentials") != "" {
			t.Errorf("%+v: %v", tc, h)
		}
	}

	open := start(t, setup{cfg: server.Config{AllowedOrigins: []string{"*"}}})
	open.visit(t, "Origin", site).expect("OPTIONS /v1/q/e.json", 403, "other-site")
}

func TestEndpointCallsAreTheCallers(t *testing.T) {
	c, _ := newAudited(t, false)
	c.as("analyst").expect(`PUT /v1/endpoints/e {"run_as":"owner","sql":"SELECT patient FROM labs"}`, 201, "")
	c.as("nobody").expect("GET /v1/q/e.csv", 404, "")
	c.administer("POST /v1/sql GRANT EXECUTE ON ENDPOINT e TO nobody")
	tag := c.as("nobody").expect("GET /v1/q/e.csv", 200, "").header.Get("ETag")
	c.as("nobody", "If-None-Match", tag).expect("GET /v1/q/e.csv", 304, "")

	c.awaitEntry("user_name = 'nobody' AND object = '/v1/q/e.csv' AND outcome = 'refused'")
	c.awaitEntry("user_name = 'nobody' AND object = 'endpoint e' AND outcome = 'ok' HAVING COUNT(*) = 2")
	c.administer("POST /v1/sql ALTER USER nobody WITH MAX_SCAN_BYTES_PER_QUERY 1")
	c.as("nobody").expect("GET /v1/q/e.csv", 422, "MAX_SCAN_BYTES_PER_QUERY")
}

func TestEndpointStreamsWithoutADisk(t *testing.T) {
	r := start(t, setup{})
	dropFile(t, r.dir, "downloads", "in place of the directory")
	r.visit(t).expect(`PUT /v1/endpoints/e {"sql":"SELECT 41 + 1"}`, 201, "")
	if a := r.visit(t).expect("GET /v1/q/e.csv", 200, "42"); a.header.Get("ETag") != "" {
		t.Errorf("it was kept: %v", a.header)
	}
}
