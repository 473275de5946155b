package main

import (
	"net/url"
	"strings"
	"testing"
)

// Release 0.3 has stored the results of divisions rounded.
func TestUpgradeRefreshesRoundedSummaries(t *testing.T) {
	old, data := level3Release().binary(t), t.TempDir()
	t.Parallel()
	p := serve(t, old, data)
	want := func(sql, part string) {
		t.Helper()
		if _, got := get(t, p.url+"/v1/sql?format=json&q="+url.QueryEscape(sql)); !strings.Contains(got, part) {
			t.Errorf("%s: got %s, want %s", sql, got, part)
		}
	}
	queryCSV(t, p.url, "CREATE TABLE cases AS SELECT 15 AS n")
	queryCSV(t, p.url, "CREATE MATERIALIZED VIEW rates AS SELECT SUM(n) / 100000 AS rate FROM cases")
	p.stop()

	p = serve(t, binary(t), data)
	want("SHOW CREATE VIEW rates", "CREATE SNAPSHOT VIEW") // it refreshed on request
	queryCSV(t, p.url, "REFRESH MATERIALIZED VIEW rates")
	want("SELECT ROUND(rate * 100000) FROM rates", "[15]")
}
