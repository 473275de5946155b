package main

import (
	"fmt"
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
	expectListed(t, string(plan), "! exposure: ada reaches labs by grant (identifier: pseudonym; opt-outs hold: yes")

	to.do("assay apply "+dir, "assay apply --dry-run --prune "+dir)
	const exposed = "SELECT * FROM assay.exposure"
	to.expect("root", exposed, from.ask("root", exposed))
	expectListed(t, to.ask("root", exposed), "pseudonyms merge")
}

func TestOptOutHoldsOnEveryNode(t *testing.T) {
	testtier.Integration(t, "three nodes")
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
