package server_test

import (
	"strings"
	"testing"
)

// acceptsText makes a warning of a text that is read as a number.
const acceptsText = "SET STATEMENT assay_accept = 'not-a-number' FOR "

func TestWarningsReachEveryFormat(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", "id,result\n1,7\n2,hemolytic\n")
	const sql = acceptsText + "SELECT id FROM t WHERE result > 5"
	kept := r.send(t, "POST", "/v1/queries", sql).header.Get("Location")
	eventually(t, "the result", func() bool { return strings.Contains(r.send(t, "GET", kept, "").body, "SUCCEEDED") })

	for _, format := range []string{"json", "ndjson", "csv", "tsv", "arrow", "parquet", "table"} {
		for i, a := range []response{
			r.send(t, "POST", "/v1/sql?format="+format, sql, "Idempotency-Key", format),
			r.send(t, "POST", "/v1/sql?format="+format, sql, "Idempotency-Key", format),
			r.send(t, "GET", kept+"/results?format="+format, ""),
		} {
			got := a.header.Values("Assay-Warning")
			if len(got) != 1 || !strings.HasSuffix(got[0], "(MySQL 1292)") || strings.Contains(got[0], "hemolytic") {
				t.Errorf("%s, response %d: warnings %q", format, i, got)
			}
			if format == "json" && !strings.Contains(a.body, `"mysql_errno":1292`) {
				t.Errorf("response %d: %s", i, a.body)
			}
		}
	}
	if log := r.log.String(); strings.Contains(log, "hemolytic") || strings.Contains(log, "truncated") {
		t.Errorf("the warning is in the log: %s", log)
	}
}

func TestLateWarningIsATrailer(t *testing.T) {
	r := start(t, setup{})
	r.load(t, "t", numbers(100_000))
	const sql = acceptsText + "SELECT s, IF(n = 100000, s + 0, 0) FROM (SELECT * FROM t ORDER BY n LIMIT 100000) sorted"
	a := r.send(t, "POST", "/v1/sql?format=csv", sql)
	if a.header.Get("Assay-Warning") != "" || len(a.trailer.Values("Assay-Warning")) != 1 {
		t.Errorf("header %v, trailer %v", a.header, a.trailer)
	}
}
