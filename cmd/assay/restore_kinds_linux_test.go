package main

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// restorable is a node with users and a mirror, which a test backs up and restores.
type restorable struct {
	*tenants
	bin, mirror, files string
	p                  *process
}

func newRestorable(t *testing.T, users ...string) *restorable {
	c := &restorable{
		tenants: &tenants{t: t, tokens: map[string]string{}},
		bin:     binary(t), mirror: "file://" + t.TempDir(), files: t.TempDir(),
	}
	c.serve(t, t.TempDir(), c.mirror)
	c.addUsers(users...)
	return c
}

func (c *restorable) serve(t *testing.T, data, mirror string) {
	c.p = serve(t, c.bin, data, "--mirror", mirror, "--export-roots", c.files, "--inbox-roots", c.files)
	c.urls = []string{c.p.url}
}

func (c *restorable) run(args ...string) string {
	c.t.Helper()
	cmd := exec.Command(c.bin, args...)
	cmd.Env = append(cmd.Environ(), "ASSAY_URL="+c.p.url, "ASSAY_TOKEN="+c.tokens["root"])
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.t.Fatalf("%v: %v: %s", args, err, out)
	}
	return string(out)
}

// request splits a step, which is SQL or "METHOD /path body".
func (c *restorable) request(step string) (route, body string) {
	words := append(strings.SplitN(strings.ReplaceAll(step, "$FILES", "file://"+c.files), " ", 3), "")
	if strings.HasPrefix(words[1], "/v1/") {
		return words[0] + " " + words[1], words[2]
	}
	return "POST /v1/sql?format=csv", step
}

// do takes steps as root. A step may also be a command line.
func (c *restorable) do(steps ...string) {
	c.t.Helper()
	for _, step := range steps {
		if args, ok := strings.CutPrefix(step, "assay "); ok {
			c.run(strings.Fields(args)...)
		} else if step != "" {
			c.change(c.request(step))
		}
	}
}

// ask returns the answer on one line, or the code of its error.
func (c *restorable) ask(user, step string) string {
	route, body := c.request(step)
	r := c.send(0, user, route, body)
	if r.status/100 != 2 {
		return cmp.Or(r.Code, r.body)
	}
	return strings.Join(strings.Fields(r.body), " ")
}

func (c *restorable) expect(user, step, want string) {
	c.t.Helper()
	if got := c.ask(user, step); got != want {
		c.t.Errorf("%s asks %s\n got %s\nwant %s", user, step, got, want)
	}
}

// restore replaces the node by its last backup, served with a mirror, and returns what the command has printed.
func (c *restorable) restore(t *testing.T, mirror string, flags ...string) string {
	c.p.stop()
	data := filepath.Join(t.TempDir(), "data")
	out := c.run(append([]string{"restore", "--from", c.mirror, "--data", data, "--backup", "latest"}, flags...)...)
	c.serve(t, data, mirror)
	return out
}

func expectListed(t *testing.T, report string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(report, text) {
			t.Errorf("%q is missing from:\n%s", text, report)
		}
	}
}

// kindCase creates, changes, removes and shows one thing. @ stands for its name, and t_@ is a table.
type kindCase struct {
	create, change, remove, show string
	grant                        string // if set, ada is the one who looks
	listed                       string // by the restore; default: the kind's noun and the table
	returned                     string // for what returns after its removal: a part of what root is then shown
}

func settingCase(path, first, second, none string) kindCase {
	path = " /v1/tables/t_@/" + path + " "
	c := kindCase{
		create: "PUT" + path + first, change: "PUT" + path + second, remove: "DELETE" + path, show: "GET" + path,
	}
	if none != "" {
		c.remove = "PUT" + path + none
	}
	return c
}

func definitionCase(noun, path, body, returned string) kindCase {
	path = " /v1/" + path + "/@ "
	return kindCase{
		create: "PUT" + path + body, change: "PUT" + path + strings.ReplaceAll(body, "first", "second"),
		remove: "DELETE" + path, show: "GET" + path, listed: noun + " @", returned: returned,
	}
}

func viewCase(words, name string) kindCase {
	return kindCase{
		create: "CREATE " + words + " " + name + " AS SELECT MAX(patient) AS p FROM t_@",
		change: "CREATE OR REPLACE " + words + " " + name + " AS SELECT COUNT(*) AS p FROM t_@",
		remove: "DROP " + strings.TrimPrefix(words, "SQL SECURITY DEFINER ") + " " + name,
		show:   "SELECT * FROM " + name, listed: "view " + name, returned: "P1",
	}
}

func kindCases() map[string]kindCase {
	granted := func(c kindCase, privilege, show string) kindCase {
		c.grant, c.show = "GRANT "+privilege+" TO ada", cmp.Or(show, c.show)
		return c
	}
	const expected = `,"periods":{"from":"2025-01"},"due_day":9}`
	return map[string]kindCase{
		"access": {
			create: "CREATE USER @ DEFAULT ROLE analyst", change: "REVOKE analyst FROM @", remove: "DROP USER @",
			show: "SHOW GRANTS FOR @", listed: "user @",
		},
		"token": {
			create: `POST /v1/tokens {"user":"holder_@"}`, change: `POST /v1/tokens {"user":"holder_@"}`,
			remove: "DROP USER holder_@", show: "GET /v1/tokens?user=holder_@", listed: "token ",
		},
		"database": {
			create: "CREATE DATABASE @", change: "CREATE DATABASE @2", remove: "DROP DATABASE @",
			show: "SHOW DATABASES LIKE '@%'", listed: "database @", returned: " @",
		},
		"quota": {
			create: "ALTER DATABASE d_@ WITH MAX_STORAGE_BYTES 1000",
			change: "ALTER DATABASE d_@ WITH MAX_STORAGE_BYTES 5",
			remove: "ALTER DATABASE d_@ WITH MAX_STORAGE_BYTES 0", listed: "/d_@",
			show: "SELECT * FROM assay.quotas WHERE database_name = 'd_@'",
		},
		"source":       definitionCase("source", "sources", `{"name":"first"}`, ""),
		"checks":       settingCase("checks", `{"rows_change":0.1}`, `{"ranges":true}`, "{}"),
		"expectations": settingCase("expectations", `{"sources":["H1"]`+expected, `{"sources":["H2"]`+expected, ""),
		"mapping":      settingCase("mappings/H1", `{"columns":{"Nr":"patient"}}`, `{"columns":{"Name":null}}`, ""),
		"units":        settingCase("units", `{"value":"mg/dL"}`, `{"value":"mmol/L"}`, "{}"),
		"measure": settingCase("measure", `{"test":"test","value":"value"}`,
			`{"test":"test","value":"value","unit":"unit"}`, ""),
		"standard": {
			create: "PUT /v1/tables/s_removed/standard {}", change: "PUT /v1/tables/s_@/standard {}",
			remove: "DELETE /v1/tables/s_@/standard", show: "GET /v1/tables/s_@/standard", listed: "standard s_@",
		},
		"lifecycle": settingCase("lifecycle", `{"keep_periods":5}`, `{"keep_periods":9}`, "{}"),
		"publication": {
			create: "assay table unpublish t_removed", change: "assay table unpublish t_@",
			remove: "assay table publish t_@", show: "GET /v1/tables/t_@/publication",
		},
		"definition/function": {
			create: "CREATE FUNCTION @() RETURN 'first'", change: "CREATE OR REPLACE FUNCTION @() RETURN 'second'",
			remove: "DROP FUNCTION @", show: "SELECT @()", grant: "GRANT EXECUTE ON FUNCTION @ TO ada",
			listed: "function @", returned: "first",
		},
		"definition/endpoint": granted(definitionCase("endpoint", "endpoints", `{"sql":"SELECT 'first'"}`, "first"),
			"EXECUTE ON ENDPOINT @", "GET /v1/q/@.csv"),
		"definition/schedule": definitionCase("schedule", "schedules",
			`{"on_delivery":"t_@","sql":"SELECT * FROM t_@","file":"$FILES/first-@-{period}.csv"}`, `"state":"paused"`),
		"definition/inbox": definitionCase("inbox", "inboxes",
			`{"location":"$FILES","pattern":"first/{source}.csv","table":"t_@"}`, `"paused":true`),
		"definition/dashboard": definitionCase("dashboard", "dashboards", `{"title":"first","cards":[]}`, "first"),
		"definition/cohort":    definitionCase("cohort", "cohorts", `{"title":"first","criteria":[{"table":"people"}]}`, "first"),
		"dictionary":           settingCase("dictionary", `{"open":true}`, `{"columns":{"test":"code"}}`, "{}"),
		"study": definitionCase("study", "studies",
			`{"purpose":"first","end":"2999-01-01","tables":[{"table":"people","columns":["n"]}]}`, ""),
		"platform": {
			change: `PUT /v1/platform {"time_zone":"Asia/Tokyo"}`, show: "GET /v1/platform", listed: "platform settings",
		},
		"sign-in-rules": {
			change: `PUT /v1/sign-in {"strict":true,"force":true}`, show: "GET /v1/sign-in", listed: "sign-in-rules platform",
		},
		"study-rules": {
			change: `PUT /v1/study-rules {"require_consent":true}`, show: "GET /v1/study-rules", listed: "study-rules platform",
		},

		"view":              viewCase("VIEW", "v_@"),
		"definer view":      granted(viewCase("SQL SECURITY DEFINER VIEW", "g_@"), "SELECT ON g_@", ""),
		"materialized view": granted(viewCase("MATERIALIZED VIEW", "m_@"), "SELECT ON m_@", ""),
	}
}

// Two of each kind are created and backed up. Then one is changed and the other removed. The restored backup must show
// what the newest state did, and with --old-access what the backup did.
func TestRestoreWalksTheKinds(t *testing.T) {
	t.Parallel()
	cases := kindCases()
	for k := range catalog.AllKinds() {
		decided := k.Class == catalog.Rule || k.Class == catalog.Definition || k.Class == catalog.Credential
		if _, ok := cases[k.Name]; decided && !ok {
			t.Errorf("kindCases lacks the kind %q", k.Name)
		}
	}

	c := newRestorable(t, "ada", "holder_changed", "holder_removed")
	c.do("CREATE TABLE people (patient TEXT, n INT) SUBJECT (patient) PROTECTED")
	names := []string{"changed", "removed"}
	for _, name := range names {
		const file = "/load?source=H1&period=2025-01 patient,test,value,unit\nP1,GLU,5,mg\n"
		c.do("PUT /v1/tables/t_"+name+file, "PUT /v1/tables/s_"+name+file, "CREATE DATABASE d_"+name,
			"ALTER TABLE t_"+name+" SET SUBJECT NONE", "assay table publish t_"+name,
			"ALTER TABLE s_"+name+" SET SUBJECT NONE",
			"PUT /v1/tables/s_"+name+`/measure {"test":"test","value":"value"}`)
	}
	type thing struct{ kind, name string }
	things := map[thing]kindCase{}
	for kind, k := range cases {
		for _, name := range names {
			named := k
			named.listed = cmp.Or(k.listed, kind+" t_@")
			for _, text := range []*string{
				&named.create, &named.change, &named.remove, &named.show, &named.grant, &named.listed, &named.returned,
			} {
				*text = strings.ReplaceAll(*text, "@", name)
			}
			things[thing{kind, name}] = named
			c.do(named.create, named.grant)
		}
	}
	ofTheMirror := regexp.MustCompile(`"(cost|unavailable)":.*`)
	ofTheScans := regexp.MustCompile(`"state":"\w+","(last_scan|error|loaded)":.*`)
	look := func() map[thing]string {
		seen := map[thing]string{}
		for it, k := range things {
			if seen[it] = c.ask("root", k.show); k.grant != "" {
				seen[it] = c.ask("ada", k.show)
			}
			seen[it] = ofTheScans.ReplaceAllString(ofTheMirror.ReplaceAllString(seen[it], ""), "")
		}
		return seen
	}

	backedUp := look()
	c.do("assay backup create --wait")
	for it, k := range things {
		c.do(map[string]string{"changed": k.change, "removed": k.remove}[it.name])
	}
	newest := look()

	c.restore(t, "none", "--old-access")
	old := look()
	report := c.restore(t, c.mirror)
	for it, restored := range look() {
		k := things[it]
		expectListed(t, report, k.listed)
		returns := it.name == "removed" && k.returned != ""
		if returns {
			expectListed(t, c.ask("root", k.show), k.returned)
		}
		asNewest := restored == newest[it] || returns && k.grant == ""
		if !asNewest || old[it] != backedUp[it] || newest[it] == backedUp[it] {
			t.Errorf("%v\n    backup: %s\n    newest: %s\n  restored: %s\nold access: %s",
				it, backedUp[it], newest[it], restored, old[it])
		}
	}

	logged := c.ask("root", "SELECT DISTINCT rule_name FROM assay.audit WHERE user_name = 'root'")
	for k := range catalog.AllKinds() {
		if (k.Class == catalog.Rule || k.Class == catalog.Definition) && k.Name != catalog.AccessKind {
			expectListed(t, logged, k.Noun()+" ")
		}
	}

	for _, name := range []string{"removed", "changed"} {
		c.do("PUT /v1/tables/t_" + name + "/load?source=H2&period=2025-02 patient,test,value,unit\nP2,GLU,5,mg\n")
	}
	eventually(t, func() error {
		_, err := os.Stat(filepath.Join(c.files, "second-changed-2025-02.csv"))
		return err
	})
	if exported, _ := filepath.Glob(filepath.Join(c.files, "first-*")); len(exported) > 0 {
		t.Errorf("a withdrawn schedule has written %v", exported)
	}
}
