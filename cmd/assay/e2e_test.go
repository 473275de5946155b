package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

// put loads a file as curl -T does.
func put(t testing.TB, base, table, source, period string, body []byte) (int, string) {
	t.Helper()
	values := url.Values{"source": {source}, "period": {period}}
	if source != "" || period != "" {
		values.Set("mode", "replace")
	}
	req, err := http.NewRequest(http.MethodPut, base+"/v1/tables/"+table+"/load?"+values.Encode(),
		bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	return do(t, req)
}

func do(t testing.TB, req *http.Request) (int, string) {
	t.Helper()
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// queryCSV runs a query and returns the result as CSV.
func queryCSV(t testing.TB, base, sql string) string {
	t.Helper()
	req, err := http.NewRequest(http.MethodPost, base+"/v1/sql?format=csv", strings.NewReader(sql))
	if err != nil {
		t.Fatal(err)
	}
	status, text := do(t, req)
	if status != http.StatusOK {
		t.Fatalf("%s: status %d: %s", sql, status, text)
	}
	return text
}

// labQueries cover every column type of labs.
func labQueries() []string {
	return []string{
		"SELECT COUNT(*), SUM(value), MIN(collected_at), MAX(resulted_at), COUNT(comment) FROM labs",
		"SELECT hospital_id, COUNT(*), AVG(value), MEDIAN(value) FROM labs GROUP BY hospital_id ORDER BY 1",
		"SELECT test_name, COUNT(*) AS n FROM labs GROUP BY test_name ORDER BY n DESC, 1 LIMIT 7",
		"SELECT _source, _period, COUNT(*) FROM labs GROUP BY _source, _period ORDER BY 1, 2",
		"SELECT * FROM labs ORDER BY value DESC, patient_id, collected_at, test_code LIMIT 5",
	}
}

func TestRestartGivesTheSameResults(t *testing.T) {
	csv, data := t.TempDir(), filepath.Join(t.TempDir(), "data")
	set, err := datagen.New(datagen.Spec{Rows: 6_000, Seed: 3, Hospitals: 3, Months: 2})
	if err != nil {
		t.Fatal(err)
	}
	if err := set.WriteFiles(t.Context(), csv, 0, nil); err != nil {
		t.Fatal(err)
	}

	n := start(t, data)
	for _, c := range set.Cells() {
		body, err := os.ReadFile(filepath.Join(csv, c.Path()))
		if err != nil {
			t.Fatal(err)
		}
		if status, text := put(t, n.url, "labs", c.Hospital, c.Month, body); status != http.StatusCreated {
			t.Fatalf("%s: status %d: %s", c.Path(), status, text)
		}
	}

	var before []string
	for _, q := range labQueries() {
		before = append(before, queryCSV(t, n.url, q))
	}

	if want := fmt.Sprintf("\n%d,", set.Rows()); !strings.Contains(before[0], want) {
		t.Errorf("count: %q, want %q in it", before[0], want)
	}

	n.close()
	again := start(t, data)
	for i, q := range labQueries() {
		if got := queryCSV(t, again.url, q); got != before[i] {
			t.Errorf("%s\nafter restart:\n%s\nbefore:\n%s", q, got, before[i])
		}
	}
}

func TestTwoNodesCannotShareADirectory(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	start(t, data)
	var out, errs bytes.Buffer
	code := run(t.Context(), []string{"serve", "--data", data, "--http", "127.0.0.1:0"}, cli.Terminal{
		Out: &out, Err: &errs, LookupEnv: func(string) (string, bool) { return "", false },
	})
	if code != exitConflict || !strings.Contains(errs.String(), "in use by another process") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}

func TestTokenIsRequired(t *testing.T) {
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, []byte("lab 0123456789abcdef0123456789abcdef\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	n := start(t, filepath.Join(t.TempDir(), "data"), "--token-file", file)
	for token, want := range map[string]int{
		"": 401, "wrong0123456789abcdef": 401, "0123456789abcdef0123456789abcdef": 200,
	} {
		req, err := http.NewRequest(http.MethodGet, n.url+"/v1/tables", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+token)
		if status, text := do(t, req); status != want {
			t.Errorf("token %q: status %d, want %d: %s", token, status, want, text)
		}
	}

	if resp, err := http.Get(n.url + "/healthz"); err != nil || resp.StatusCode != http.StatusOK {
		t.Errorf("healthz: %v, %v", resp, err)
	}
}

// The server refuses a stream whose notation turns out late. The command line then has the whole file examined.
func TestLoadCommandDecidesALateNotation(t *testing.T) {
	n, name := start(t, t.TempDir(), "--mirror", "none"), filepath.Join(t.TempDir(), "late.csv")
	file := "k;v\na;1.5\nb;1.234\n" + strings.Repeat(strings.Repeat("c", 1000)+";\n", 1500) + strings.Repeat("d;2,5\n", 20)
	noError(t, os.WriteFile(name, []byte(file), 0o600))
	queryCSV(t, n.url, "CREATE TABLE t (k TEXT, v DOUBLE)")

	if out, err := exec.Command(binary(t), "load", name, "--table", "t", "--url", n.url).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	checkQuery(t, n.url, "SELECT MIN(v) AS low, MAX(v) AS high, COUNT(v) AS n FROM t", "low,high,n\n2.5,2.5,20\n")
	checkQuery(t, n.url, "SELECT COUNT(*) AS n FROM assay.rejects", "n\n2\n")
}
