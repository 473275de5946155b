package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestUpgradeClosesWhatLeaks compares what doctor foretells, what each user may do afterwards, and what the status says.
func TestUpgradeClosesWhatLeaks(t *testing.T) {
	old := lastRelease().binary(t)
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	p := serve(t, old, data, "--mirror", "none")
	u := newPlainUsers(t, p.url)

	file := secretResults([4]string{"patient_id", "surname", "birth_date", "note"})
	for _, table := range []string{"raw", "named", "labs"} {
		u.must("sam", "PUT /v1/tables/"+table+"/load?source=H1&period=2025-01", file)
	}
	u.must("sam", "PUT /v1/tables/consent/load?source=H1&period=2025-01", "who,since\nZ770000,2024\n")
	u.sql("sam", "ALTER TABLE named SET SUBJECT (patient_id) PER SOURCE",
		"ALTER TABLE labs SET SUBJECT (patient_id) PER SOURCE PROTECTED",
		"CREATE TABLE codes AS SELECT 'K' AS test", "CREATE TABLE taken AS SELECT 1 AS n",
		"CREATE MATERIALIZED VIEW notes AS SELECT note AS x FROM raw")
	u.sql("root", "REVOKE SELECT ON taken FROM analyst", "GRANT SELECT ON labs TO ada",
		"CREATE ROW POLICY consented ON labs TO ada USING (patient_id IN (SELECT who FROM consent))")

	wantText := func(text string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("%q is not in:\n%s", part, text)
			}
		}
	}
	doctor := exec.Command(binary(t), "doctor")
	doctor.Env = append(os.Environ(), "ASSAY_URL="+u.url, "ASSAY_TOKEN="+u.tokens["root"])
	foretold, _ := doctor.CombinedOutput() // it also finds that there is no mirror
	wantText(string(foretold), "table raw will close to analysts", "table named has a subject, so it will be protected",
		"table consent will close to analysts and hospitals' files", "analysts will get a grant for table codes",
		"table notes will close to analysts", "hospitals will get a grant for their own rows of table labs",
		"ada reads birth_date, note, surname of table labs")

	p.stop()
	u.url = serve(t, binary(t), data, "--mirror", "none").url
	for table, want := range map[string]bool{
		"codes": true, "labs": true, "raw": false, "named": false, "notes": false, "consent": false, "taken": false,
	} {
		if answer, ok := u.ask("ada", "SELECT * FROM "+table); ok != want {
			t.Errorf("the analyst reads %s: %s", table, answer)
		}
		answer := u.must("root", "GET /v1/tables/"+table+"/publication?cost=0", "")
		if strings.Contains(answer, `"published":true`) != (table == "codes" || table == "taken") {
			t.Errorf("%s: %s", table, answer)
		}
	}
	answer, _ := u.ask("ada", "SELECT note FROM labs")
	wantText(answer, "called Mrs") // an existing grant keeps its columns
	for table, want := range map[string]bool{"raw": true, "named": true, "labs": true, "consent": false, "codes": false} {
		answer, _ := u.try("h2", "PUT /v1/tables/"+table+"/load?source=H2&period=2025-01", file)
		if strings.Contains(answer, `"delivery_id"`) != want {
			t.Errorf("a hospital loads %s: %s", table, answer)
		}
	}

	// The status has the statements that reopen a table, and then falls silent about it.
	status := u.must("root", "GET /v1/cluster", "")
	wantText(status, `"state":"healthy"`, "closed table raw to analysts", "closed table named to", "closed table consent to")
	u.sql("root", regexp.MustCompile(`(ALTER TABLE|GRANT SELECT ON) raw [\w ()]+`).FindAllString(status, 2)...)
	if answer, _ := u.ask("ada", "SELECT * FROM raw"); plantedSecret.MatchString(answer) || !strings.Contains(answer, "46.25") {
		t.Errorf("the reopened table: %s", answer)
	}
	if status := u.must("root", "GET /v1/cluster", ""); strings.Contains(status, "closed table raw") {
		t.Errorf("the status still names the table: %s", status)
	}
}
