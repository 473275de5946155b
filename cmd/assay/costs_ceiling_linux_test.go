package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A budget reserves the estimate, so it must hold where the files of one delivery differ widely in size.
func TestEstimateOfUnevenAttachedFilesIsACeiling(t *testing.T) {
	dir := t.TempDir()
	c := tenantsOfNode(t, "--attach-root", dir)
	c.addUsers("ada DEFAULT ROLE analyst")
	c.sql("ALTER USER ada WITH MAX_SCAN_BYTES_PER_DAY 1000000000")
	c.change("PUT /v1/tables/t/load", string(noise(1, 5000)))
	for part := range 8 {
		text := "'same'"
		if part == 3 {
			text = "b"
		}
		file := c.change("POST /v1/sql?format=parquet", fmt.Sprintf("SELECT %d AS part, %s AS b FROM t", part, text))
		noError(t, os.WriteFile(filepath.Join(dir, fmt.Sprint(part, ".parquet")), []byte(file.body), 0o600))
	}
	c.change("POST /v1/tables/lake/attach", fmt.Sprintf(`{"location":%q}`, "file://"+dir))
	c.sql("GRANT SELECT ON lake TO analyst")

	r := c.send(0, "ada", "POST /v1/sql", "SELECT SUM(CRC32(b)) FROM lake WHERE part = 3")
	if r.status != http.StatusOK || r.Stats.BytesScanned == 0 || r.overran() {
		t.Errorf("%v: %s", r.header, r.body)
	}
}

func TestIdempotencyKeyKeepsItsParametersAcrossARestart(t *testing.T) {
	data := t.TempDir()
	for i, period := range []string{"2025-01", "2025-02"} {
		n := start(t, data, "--mirror", "none")
		c := &tenants{t: t, urls: []string{n.url}}
		r := c.send(0, "", "POST /v1/tables/t/load?source=north&period="+period, "a\n1\n", "Idempotency-Key", "one")
		if want := []int{http.StatusCreated, http.StatusUnprocessableEntity}[i]; r.status != want {
			t.Errorf("%s: status %d, want %d: %s", period, r.status, want, r.body)
		}
		n.close()
	}
}

// With a LIMIT, the reading of the audit log ends early.
func TestNewestAuditEntriesEqualThoseOfAFullSort(t *testing.T) {
	c := tenantsOfNode(t)
	c.addUsers("ada DEFAULT ROLE analyst")
	c.deliver(1, 1, 5, 0)
	for i := range 60 {
		c.send(0, []string{"root", "ada", "ada"}[i%3], "POST /v1/sql", fmt.Sprintf("SELECT value AS v%d FROM labs", i))
	}

	const sql = "SELECT logged_at FROM assay.audit WHERE user_name = 'ada' ORDER BY logged_at DESC"
	all := strings.SplitAfter(c.change("POST /v1/sql?format=csv", sql).body, "\n")
	if len(all) < 40 {
		t.Fatal(all)
	}
	if got := c.change("POST /v1/sql?format=csv", sql+" LIMIT 7 OFFSET 3").body; got != all[0]+strings.Join(all[4:11], "") {
		t.Errorf("%s\nof\n%s", got, all)
	}
}
