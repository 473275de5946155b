package main

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
)

// A label that hashes the bare number stays so through export and apply, and a dry run names what a grant would open.
func TestApplyKeepsLabelsAndNamesExposure(t *testing.T) {
	t.Parallel()
	from, to, dir := newRestorable(t, "ada"), newRestorable(t), filepath.Join(t.TempDir(), "defs")
	from.do("CREATE TABLE labs "+walkColumns+" SUBJECT (patient) PER SOURCE PROTECTED", "GRANT SELECT ON labs TO ada",
		"CREATE MASK ON labs (patient) TO ada USING HASH('old') WITHOUT SOURCE", "assay export "+dir)

	dryRun := exec.Command(to.bin, "apply", dir, "--dry-run")
	dryRun.Env = append(dryRun.Environ(), "ASSAY_URL="+to.p.url, "ASSAY_TOKEN="+to.tokens["root"])
	plan, _ := dryRun.CombinedOutput() // it fails, since the cluster differs
	expectListed(t, string(plan), "! exposure: ada reaches labs by grant (identifier: pseudonym; opt-outs apply: yes")

	to.do("assay apply "+dir, "assay apply --dry-run --prune "+dir)
	const exposed = "SELECT * FROM assay.exposure"
	to.expect("root", exposed, from.ask("root", exposed))
	expectListed(t, to.ask("root", exposed), "pseudonyms merge")
}

func TestOptOutHoldsOnEveryNode(t *testing.T) {
	testtier.Integration(t, "starts three nodes")
	t.Parallel()
	c, _ := tenantsOfCluster(t)
	c.addUsers("ada", "sam DEFAULT ROLE steward")
	c.sql("CREATE TABLE labs (patient TEXT) SUBJECT (patient) PER SOURCE PROTECTED", "GRANT SELECT ON labs TO ada")
	for source := range 6 {
		c.change(fmt.Sprintf("PUT /v1/tables/labs/load?source=H%d&period=2025-01", source), "patient\nP1\nP2\n")
	}
	const count = "SELECT COUNT(DISTINCT _subject) AS n FROM labs"
	c.change("PUT /v1/endpoints/people?owner=sam", `{"sql":"`+count+`","run_as":"owner"}`)
	expectListed(t, c.sql("GRANT EXECUTE ON ENDPOINT people TO ada").body, "by endpoint people with the rights of sam")

	for left := 12; left > 9; left-- { // the answers of each round are cached for the next
		for node := range c.urls {
			for route, body := range map[string]string{"POST /v1/sql?format=csv": count, "GET /v1/q/people.csv": ""} {
				if got := strings.Fields(c.send(node, "ada", route, body).body); !slices.Equal(got, []string{"n", fmt.Sprint(left)}) {
					t.Errorf("%s on node %d: got %q, want %d", route, node, got, left)
				}
			}
		}
		c.sql(fmt.Sprintf("INSERT INTO opt_outs VALUES ('H%d', 'P1')", 12-left))
	}
}

func TestCopiesObeyALongListOnEveryNode(t *testing.T) {
	testtier.Integration(t, "starts three nodes")
	t.Parallel()
	c, _ := tenantsOfCluster(t)
	c.addUsers("ada", "sam DEFAULT ROLE steward")
	c.sql("CREATE TABLE labs (patient TEXT, n INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON labs TO ada", "GRANT SELECT (n) ON labs TO ada", "CREATE DATABASE s", "GRANT ALL ON s.* TO ada")
	for source := range 6 {
		c.change(fmt.Sprintf("PUT /v1/tables/labs/load?source=H%d&period=2025-01", source), "patient,n\nP1,1\nQ2,2\n")
	}
	ask := func(node int, sql string) string {
		return c.send(node, "ada", "POST /v1/sql?format=csv&min_index=0", sql).body
	}
	expectListed(t, ask(0, "CREATE TABLE s.mine AS SELECT n FROM labs"), ",12")
	expectListed(t, ask(1, "INSERT INTO s.mine SELECT n FROM labs"), ",12")

	// For the copy, the list takes 20 MB of each plan.
	c.sql("INSERT INTO opt_outs SELECT 'H1', CONCAT('P', i) FROM generate_series(1, 250000) i")
	for node := range c.urls {
		expectListed(t, ask(node, "SELECT CONCAT('rows:', COUNT(*)) FROM s.mine"), "rows:22")
	}

	const all = "SELECT patient FROM labs ORDER BY _source, n"
	c.change("PUT /v1/endpoints/people?owner=sam", `{"sql":"`+all+`","run_as":"owner"}`)
	expectListed(t, c.sql("GRANT EXECUTE ON ENDPOINT people TO ada").body, "identifier: pseudonym")
	expectListed(t, c.send(2, "ada", "GET /v1/q/people.csv", "").body, ask(2, all))
	expectListed(t, c.send(2, "sam", "GET /v1/q/people.csv", "").body, "Q2")
}

func TestRefreshAddsNoColumnBesideMasks(t *testing.T) {
	t.Parallel()
	n, dir := newRestorable(t), t.TempDir()
	base := strings.Replace(n.p.url, "://", "://token:"+n.tokens["root"]+"@", 1)
	fileColumns{"n": numbers(1)}.write(t, dir+"/a")
	attachWith(t, base, "lake", dir, nil)
	n.do("CREATE MASK ON lake (n) USING NULL")

	fileColumns{"n": numbers(2), "born": numbers(1970)}.write(t, dir+"/b")
	status, text := tryAttach(t, base, "lake", "", nil)
	refuses(t, "the refresh", status, text, http.StatusConflict, "unknown-column", "--exclude")
	checkRows(t, base, "", "SELECT * FROM lake", "1")

	attachWith(t, base, "lake", dir, attachOptions{"exclude": []string{"born"}})
	checkRows(t, base, "", "SELECT * FROM lake ORDER BY n", "1 2")
}
