package main

import (
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Retention and tiers reach a table of a second database, its summary, its held files and its cached answers.
func TestLifecycleAmongOtherFeatures(t *testing.T) {
	t.Parallel()
	bin := binary(t)
	c := tenantsOf(t, serve(t, bin, t.TempDir(), "--mirror", "file://"+t.TempDir(), "--result-cache", "on"))
	c.addUsers("ada")
	c.sql("CREATE DATABASE study", "CREATE TABLE study.labs (patient TEXT, value INT) SUBJECT NONE", "CREATE ROLE team",
		"GRANT SELECT ON study.labs TO team", "GRANT team TO ada",
		"CREATE MASK ON study.labs (patient) TO team USING NULL")
	const table = " /v1/tables/study.labs/"
	load := func(source string, m, rows int) costReply {
		return c.change(fmt.Sprintf("PUT%sload?source=%s&period=%s&max_rejects=1", table, source, month(m)),
			"patient,value\n"+strings.Repeat(fmt.Sprintf("P1,%d\n", 1+m), rows)+"P2,1,surplus\n")
	}
	await := func(user, sql, want string) {
		t.Helper()
		eventually(t, func() error {
			if r := c.send(0, user, "POST /v1/sql", sql); fmt.Sprint(r.Rows) != want {
				return fmt.Errorf("%s: got %s, want %s", sql, r.body, want)
			}
			return nil
		})
	}
	awaitCold := func() {
		t.Helper()
		eventually(t, func() error {
			if r := c.change("GET"+table+"lifecycle", ""); strings.Count(r.body, `"local_bytes":0,`) != 3 {
				return errors.New(r.body)
			}
			return nil
		})
	}
	for m := range 4 {
		load("H1", m, 2)
	}
	c.sql("CREATE MATERIALIZED VIEW study.monthly AS SELECT _period, SUM(value) AS n FROM study.labs GROUP BY 1")
	c.change("PUT"+table+"checks", `{"rows_change":0.5}`)
	if r := load("H1", 1, 50); r.status != http.StatusAccepted {
		t.Fatalf("not held: %s", r.body)
	}

	const masked = "SELECT COUNT(patient), COUNT(*), MAX(value) FROM study.labs"
	c.refuses("PUT"+table+"lifecycle", `{"local_periods":"all"}`, http.StatusBadRequest,
		"local_periods must be a whole number, not a string")
	c.change("PUT"+table+"lifecycle", `{"local_periods":1}`)
	awaitCold()
	await("ada", masked, "[[0 8 4]]")

	confirm := c.change("PUT"+table+"lifecycle?dry_run=1", `{"local_periods":1,"keep_periods":2}`).body
	_, confirm, _ = strings.Cut(confirm, `"confirm":"`)
	c.change("PUT"+table+"lifecycle?confirm="+confirm[:8], `{"local_periods":1,"keep_periods":2}`)
	await("ada", masked, "[[0 4 4]]")
	await("root", "SELECT COUNT(*) FROM study.monthly", "[[2]]")
	eventually(t, func() error {
		if r := c.change("GET"+table+"deliveries?state=rejected", ""); !strings.Contains(r.body, month(1)) {
			return errors.New(r.body)
		}
		return nil
	})

	verify := exec.Command(bin, "verify", "--wait")
	verify.Env = append(verify.Environ(), "ASSAY_URL="+c.urls[0], "ASSAY_TOKEN="+c.tokens["root"])
	if out, err := verify.CombinedOutput(); err != nil {
		t.Errorf("verify with retired rejects: %v: %s", err, out)
	}

	const retired = "SELECT period FROM assay.deliveries WHERE state = 'retired' ORDER BY 1"
	await("root", retired, "[[2001-01] [2001-02]]")
	if r := c.change("GET"+table+"deliveries?state=retired", ""); strings.Count(r.body, `"retired"`) != 2 {
		t.Errorf("the retired deliveries are %s", r.body)
	}
	c.change("PUT"+table+"lifecycle", `{"local_periods":1}`)
	await("ada", masked, "[[0 8 4]]")
}

// The files of a renamed table move within the mirror, while a backup still knows it by its earlier name.
func TestDrillFindsTheColdFilesOfARenamedTable(t *testing.T) {
	t.Parallel()
	bin, mirror, data := binary(t), t.TempDir(), filepath.Join(t.TempDir(), "data")
	run := func(url string, args ...string) {
		t.Helper()
		cmd := exec.Command(bin, args...)
		cmd.Env = append(cmd.Environ(), "ASSAY_URL="+url)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", args, err, out)
		}
	}

	p := serve(t, bin, t.TempDir(), "--mirror", "file://"+mirror)
	c := tenantsOf(t, p)
	c.change("PUT /v1/tables/before/load?source=H1&period=2025-01", "a\n1\n")
	c.change("PUT /v1/tables/before/lifecycle", `{"local_periods":0}`)
	eventually(t, func() error {
		if r := c.change("GET /v1/tables/before/lifecycle", ""); !strings.Contains(r.body, `"local_bytes":0,`) {
			return errors.New(r.body)
		}
		return nil
	})
	run(p.url, "backup", "create", "--wait")
	c.sql("RENAME TABLE `before` TO `after`")
	drained(t, p.url)
	p.stop()

	run("", "restore", "--from", "file://"+mirror, "--data", data, "--backup", "latest")
	run(serve(t, bin, data, "--mirror", "none").url, "verify", "--wait")
}
