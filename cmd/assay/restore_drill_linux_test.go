package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/storage/object/objecttest"
)

func (f *fleet) backups() (names []string) {
	f.t.Helper()
	var all []admin.Backup
	if out := f.run("backup", "list", "-o", "json"); json.Unmarshal([]byte(out), &all) != nil {
		f.t.Fatal(out)
	}
	for _, b := range all {
		names = append(names, b.Name)
	}
	return names
}

// Drills write nothing and disturb nothing. Only a node that serves with the mirror takes it over, and what it
// overrules can still be restored.
func TestRestoreBesideARunningCluster(t *testing.T) {
	notShort(t)
	g := objecttest.NewGateway(t)
	readOnly := newFlaky(t, g.Endpoint, objecttest.Faults{})
	readOnly.via = roundTrip(func(r *http.Request) (*http.Response, error) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			t.Errorf("a drill has sent %s %s", r.Method, r.URL.Path)
		}
		return http.DefaultTransport.RoundTrip(r)
	})
	location := "s3://" + g.Bucket + "/drill?endpoint="
	f := newFleet(t, 3, site{flags: []string{"--mirror", location + g.Endpoint}, env: s3Environment()})

	const question = "SELECT _period, COUNT(*), SUM(CRC32(b)) FROM t GROUP BY 1 ORDER BY 1"
	base, answers, backups := f.members[0].url, map[string]string{}, []string(nil)
	send := func(n int) {
		if status, text := put(t, base, "t", "north", month(n%3), noise(uint64(n), 100)); status != http.StatusCreated {
			t.Fatal(text)
		}
		drained(t, base)
		answers[""] = queryCSV(t, base, question)
	}
	for n := range 4 {
		if send(n); n == 1 {
			f.run("table", "lifecycle", "t", "--local-periods", "1")
		} else {
			f.run("backup", "create", "--wait")
			backups = append(backups, f.backups()[0])
			answers[f.backups()[0]] = answers[""]
		}
	}

	restore := func(backup, endpoint string) string {
		t.Helper()
		data := filepath.Join(t.TempDir(), "data")
		f.run("restore", "--from", location+endpoint, "--data", data, "--backup", backup)
		return data
	}
	check := func(backup, data, mirror string) *process {
		t.Helper()
		p, err := launchIn(t, f.env, f.bin, data, "--mirror", mirror)
		noError(t, err)
		checkQuery(t, p.url, question, answers[backup])
		return p
	}
	for i, backup := range []string{backups[1], "", backups[0], backups[2], "", backups[1]} {
		send(4 + i)
		check(backup, restore(backup, readOnly.address), "none").stop()
	}

	early := restore(backups[0], g.Endpoint)
	if _, err := launchIn(t, f.env, f.bin, early, f.flags...); !strings.Contains(fmt.Sprint(err), "still writing") {
		t.Fatalf("a second writer: %v", err)
	}
	send(20)
	for _, m := range f.members {
		m.p.stop()
	}

	f.members = f.members[:1]
	f.members[0].url = check(backups[0], early, location+g.Endpoint).url
	drained(t, f.members[0].url)
	all := f.backups()
	i := slices.IndexFunc(all, func(name string) bool { return strings.HasSuffix(name, "-set-aside") })
	if i < 0 {
		t.Fatalf("no state is set aside: %v", all)
	}
	check("", restore(all[i], readOnly.address), "none").stop()
	check(backups[0], restore("", readOnly.address), "none").stop()

	if f.run("backup", "discard", all[i]); slices.Contains(f.backups(), all[i]) {
		t.Errorf("%s is not discarded", all[i])
	}
}

// A backup brings back rows, but neither a revoked right nor a patient who has opted out since.
func TestRestoredBackupKeepsTheNewestRules(t *testing.T) {
	t.Parallel()
	bin, mirror := binary(t), "file://"+t.TempDir()
	p := serve(t, bin, t.TempDir(), "--mirror", mirror)
	c := &tenants{t: t, urls: []string{p.url}, tokens: map[string]string{}}
	c.addUsers("ada DEFAULT ROLE analyst", "bob DEFAULT ROLE analyst")
	c.change("PUT /v1/tables/labs/load", "patient\nP1\nP2\nP3\n")
	c.sql("ALTER TABLE labs SET SUBJECT NONE",
		"CREATE REFERENCE TABLE opt_outs (patient TEXT)", "INSERT INTO opt_outs VALUES ('P1')",
		"CREATE ROW POLICY consent ON labs TO analyst USING (patient NOT IN (SELECT patient FROM opt_outs))")
	run := func(args ...string) {
		t.Helper()
		cmd := exec.Command(bin, args...)
		cmd.Env = append(cmd.Environ(), "ASSAY_URL="+p.url, "ASSAY_TOKEN="+c.tokens["root"])
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
	}
	run("backup", "create", "--wait")
	c.sql("INSERT INTO opt_outs VALUES ('P2')", "REVOKE analyst FROM bob", "DELETE FROM labs")
	p.stop()

	const question, logged = "SELECT COUNT(*) AS n FROM labs", "SELECT SIGN(COUNT(*)) AS n FROM assay.audit WHERE "
	for oldAccess, want := range map[bool]string{false: "n\n1\n", true: "n\n2\n"} {
		data := filepath.Join(t.TempDir(), "data")
		run("restore", "--from", mirror, "--data", data, "--backup", "latest", fmt.Sprint("--old-access=", oldAccess))
		c.urls[0] = serve(t, bin, data, "--mirror", "none").url
		if r := c.send(0, "ada", "POST /v1/sql?format=csv", question); r.body != want {
			t.Errorf("old access %v: ada sees %s", oldAccess, r.body)
		}
		if r := c.send(0, "bob", "POST /v1/sql", question); (r.status == http.StatusOK) != oldAccess {
			t.Errorf("old access %v: bob gets %s", oldAccess, r.body)
		}
		for _, entry := range []string{"action = 'restore' AND outcome = 'ok'", "detail LIKE 'REVOKE%'"} {
			if r := c.change("POST /v1/sql?format=csv", logged+entry); r.body != "n\n1\n" {
				t.Errorf("old access %v: %s: %s", oldAccess, entry, r.body)
			}
		}
		if r := c.change("POST /v1/audit/verify", ""); !strings.Contains(r.body, `"problems":[]`) {
			t.Errorf("old access %v: %s", oldAccess, r.body)
		}
	}
}
