package server_test

import (
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

// beginDownload waits for the start of a response. finish reads the rest, and returns why that failed.
func (c *consortium) beginDownload(caller, path string) (finish func() error) {
	c.t.Helper()
	req, _ := http.NewRequestWithContext(c.t.Context(), http.MethodGet, c.url+path, nil)
	req.Header.Set("Authorization", "Bearer "+c.tokens[caller])
	c.http.CloseIdleConnections() // a used connection has grown its buffers
	resp, err := c.http.Do(req)
	if err != nil || resp.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: %v, %v", path, resp, err)
	}
	return func() error {
		defer resp.Body.Close()
		_, err := io.Copy(io.Discard, resp.Body)
		return err
	}
}

func TestRevocationEndsDownloads(t *testing.T) {
	c := newConsortium(t, setup{})
	const sql = "SELECT REPEAT(patient, 30000) FROM labs" // 12 MB, more than a connection buffers
	rows := strings.Repeat("H1,a,1\n", 400) + strings.Repeat("H1,a,1,"+strings.Repeat("x", 40_000)+"\nH1,,1\n", 300)
	delivery := c.locationID(c.try("h1", "PUT /v1/tables/labs/load?max_rejects=999&source=H1&period=p "+labHeader+rows))
	c.administer("POST /v1/sql CREATE TABLE other (n INT)")
	paths := []string{
		"/v1/sql?format=arrow&q=" + url.QueryEscape(sql),
		"/v1/queries/" + c.runQuery("h1", sql) + "/results?format=arrow",
		"/v1/deliveries/" + delivery + "/rejects.csv",
	}

	for _, step := range []struct {
		change, undo string // without a change, the token is revoked
		ends         int    // so many of the paths
	}{
		{"CREATE MASK ON other (n) USING NULL", "SELECT 1", 0},
		{"CREATE MASK ON labs (patient) TO h1 USING NULL", "DROP MASK ON labs (patient)", 2},
		{"ALTER USER h1 ACCOUNT LOCK", "ALTER USER h1 ACCOUNT UNLOCK", 3},
		{"REVOKE hospital FROM h1", "GRANT hospital TO h1", 3},
		{"", "SELECT 1", 3},
	} {
		change := "DELETE /v1/tokens/" + c.addToken("h1", `"user":"h1"`)
		if step.change != "" {
			change = "POST /v1/sql " + step.change
		}
		var running []func() error
		for _, path := range paths {
			running = append(running, c.beginDownload("h1", path))
		}

		c.administer(change)
		for i, finish := range running {
			if err := finish(); (err != nil) != (i < step.ends) {
				t.Errorf("%s: %s: %v", change, paths[i], err)
			}
		}
		c.administer("POST /v1/sql " + step.undo)
	}
}

func TestStoredResultsRestOnWhatTheyRead(t *testing.T) {
	c := newConsortium(t, setup{})
	c.as("steward").expect("POST /v1/sql CREATE SQL SECURITY DEFINER VIEW v AS SELECT patient FROM labs", 200, "")
	c.administer("POST /v1/sql GRANT SELECT ON v TO nobody", "POST /v1/sql CREATE TABLE other (n INT)")
	past := "labs FOR TIMESTAMP AS OF '" + time.Now().UTC().Format("2006-01-02 15:04:05.000000") + "'"

	for _, step := range []struct {
		caller, from, change string
		status               int
	}{
		{"analyst", "labs", "CREATE MASK ON labs (patient) TO partial USING NULL", 200},
		{"analyst", "labs", "CREATE MASK ON other (n) USING NULL", 200},
		{"analyst", "assay.deliveries", "CREATE MASK ON labs (crp) TO h2 USING NULL", 200},
		{"partial", "labs", "ALTER TABLE labs ADD COLUMN note TEXT", 200},
		{"h1", "labs", "REVOKE HISTORY ON labs FROM h1", 200},
		{"analyst", past, "REVOKE HISTORY ON labs FROM analyst", 403},
		{"analyst", "other", "CREATE ROW POLICY p ON other TO h2 USING (TRUE)", 403},
		{"analyst", "labs", "REVOKE SELECT ON labs FROM analyst", 403},
		{"h1", "assay.rejects", "REVOKE LOAD ON labs FROM hospital", 403},
		{"h1", "labs", "GRANT hospital TO h1 VALID UNTIL '2020-01-01'", 403},
		{"h2", "labs", "ALTER USER h2 VALID UNTIL '2020-01-01'", 401},
		{"nobody", "v", "CREATE MASK m ON labs (patient) TO steward USING HASH", 403},
	} {
		results := "GET /v1/queries/" + c.runQuery(step.caller, "SELECT * FROM "+step.from) + "/results"
		c.as(step.caller).expect(results, 200, "")
		c.administer("POST /v1/sql " + step.change)
		if a := c.try(step.caller, results); a.status != step.status {
			t.Errorf("%s: %d %s", step.change, a.status, a.body)
		}
	}
}
