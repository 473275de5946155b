package main

import (
	"archive/zip"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// release is an earlier release. testdata/releases has a data directory that its binary wrote, and its answers.
type release struct {
	commit string
	level  catalog.Level
}

// releases lists the releases, oldest first.
func releases() []release {
	return []release{
		{"dd5cbab", catalog.LevelBase},
		{"4f39800", catalog.LevelUsers},
		{"c01a61c", catalog.LevelFailClosed},
		{"e1ae121c", catalog.LevelKinds},
		{"4329467d", catalog.LevelFive},
		{"2e20d272", catalog.LevelSix},
	}
}

func level3Release() release { return releases()[2] }
func level5Release() release { return releases()[4] }
func lastRelease() release   { return releases()[len(releases())-1] }

// unraisedRelease is release 0.6 on the data of 0.3, whose level nobody has raised. It has all that needs migrating.
func unraisedRelease() release { return release{"2e20d272", catalog.LevelFailClosed} }

// recordings lists the data directories of testdata/releases.
func recordings() []release { return append(releases(), unraisedRelease()) }

func (r release) String() string {
	if r == unraisedRelease() {
		return r.commit + "-level3"
	}
	return r.commit
}

func (r release) path(extension string) string { return "testdata/releases/" + r.String() + extension }

// binary returns the release's own binary, or skips the test.
func (r release) binary(t *testing.T) string {
	t.Helper()
	testtier.Integration(t, "needs the binary of an earlier release")
	bin, err := filepath.Abs("../../.tools/releases/" + r.commit + "/assay")
	noError(t, err)
	if _, err := os.Stat(bin); err != nil {
		t.Skipf("the release is not built: make upgrade-test RELEASES=%s", r.commit)
	}
	return bin
}

// unpack returns a copy of the release's data directory, and the recorded answers.
func (r release) unpack(t *testing.T) (data string, answers []exchange) {
	archive, err := zip.OpenReader(r.path(".zip"))
	noError(t, err)
	defer archive.Close()
	data = filepath.Join(t.TempDir(), "data")
	noError(t, os.CopyFS(data, archive))
	if r.hasInbox() {
		dropSamples(t, data)
	}
	if r.hasLocalInbox() {
		relocateSampleInbox(t, data)
	}

	text, err := os.ReadFile(r.path(".json"))
	noError(t, err)
	noError(t, json.Unmarshal(text, &answers))
	if len(answers) == 0 {
		t.Fatal("no answers are recorded")
	}
	return data, answers
}

// samplePassword is that of every user in the recorded directories.
const samplePassword = "sample password"

// timelessFlags let nothing expire or fall due, however old the data is.
func timelessFlags() []string {
	return []string{
		"--retain-history", "876000h", "--backup-every", "876000h", "--compact", "off", "--inbox-roots", os.TempDir(),
	}
}

// sampleNode serves a release's sample data.
type sampleNode struct {
	*process
	t     *testing.T
	admin string // empty while there are no users
}

func (r release) serve(t *testing.T, bin, data string, flags ...string) *sampleNode {
	t.Helper()
	n := &sampleNode{t: t}
	n.process = serve(t, bin, data, append(flags, timelessFlags()...)...)
	if r.level >= catalog.LevelUsers {
		n.admin = "root"
	}
	return n
}

// exchange is a request such as "POST /v1/sql SELECT 1", and its response.
type exchange struct {
	User    string `json:"user,omitempty"`
	Request string `json:"request"`
	Status  int    `json:"status"`
	Body    string `json:"body"`
}

const askCSV = "POST /v1/sql?format=csv "

func splitRequest(request string) (method, path, body string) {
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ = strings.Cut(rest, " ")
	return method, path, body
}

func (n *sampleNode) ask(user, request string) exchange {
	n.t.Helper()
	method, path, body := splitRequest(request)
	req, err := http.NewRequest(method, n.url+path, strings.NewReader(body))
	noError(n.t, err)
	if user != "" {
		req.SetBasicAuth(user, samplePassword)
	}
	status, text := do(n.t, req)
	return exchange{user, request, status, text}
}

// must sends the administrator's request, which has to succeed.
func (n *sampleNode) must(request string) string {
	n.t.Helper()
	got := n.ask(n.admin, request)
	if got.Status >= http.StatusMultipleChoices {
		n.t.Fatalf("%.200s: %d %s", request, got.Status, got.Body)
	}
	return got.Body
}

// await repeats the administrator's request until the response contains want.
func (n *sampleNode) await(request, want string) {
	n.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		got := n.ask(n.admin, request)
		if strings.Contains(got.Body, want) {
			return
		}
		if time.Now().After(deadline) {
			n.t.Fatalf("%s: %d %s\nwant %s", request, got.Status, got.Body, want)
		}
	}
}

func (n *sampleNode) wantLevel(want catalog.Level) {
	n.t.Helper()
	var c admin.Cluster
	if err := json.Unmarshal([]byte(n.must("GET /v1/cluster")), &c); err != nil || c.Level != want {
		n.t.Fatalf("format level %d, want %d: %v", c.Level, want, err)
	}
}

// wantAnswers asks the recorded questions again. JSON may gain members, and a refusal may be reworded.
func (n *sampleNode) wantAnswers(answers []exchange) {
	n.t.Helper()
	for _, want := range answers {
		got := n.ask(want.User, want.Request)
		if strings.HasSuffix(want.Request, "SHOW TABLES") && !strings.Contains(want.Body, schema.OptOutTable) {
			got.Body = strings.Replace(got.Body, schema.OptOutTable+"\n", "", 1) // the upgrade protects subjects
		}
		same := got.Body == want.Body || want.Status >= http.StatusBadRequest
		if strings.HasSuffix(want.Request, "/checks") { // the switches are gone, and with them the set-up's checks
			want.Body = strings.Replace(want.Body, `"on_breach":"hold",`, "", 1)
			if strings.Contains(want.Body, "hold_warnings") || strings.Contains(want.Body, "on_breach") {
				want.Body = `{"default":true}`
			}
		}
		if !same && isUnordered(want.Request) {
			same = slices.Equal(slices.Sorted(strings.Lines(got.Body)), slices.Sorted(strings.Lines(want.Body)))
		}
		var then, now any
		if !same && json.Unmarshal([]byte(want.Body), &then) == nil && json.Unmarshal([]byte(got.Body), &now) == nil {
			same = keepsMembers(then, now)
		}
		if !same || got.Status != want.Status {
			n.t.Errorf("%s %s\n got %d %.500s\nwant %d %.500s",
				want.User, want.Request, got.Status, got.Body, want.Status, want.Body)
		}
	}
}

// isUnordered reports whether a request is a query whose rows may come in any order.
func isUnordered(request string) bool {
	return strings.HasPrefix(request, askCSV+"SELECT ") && !strings.Contains(request, "ORDER BY")
}

func keepsMembers(then, now any) bool {
	switch then := then.(type) {
	case map[string]any:
		members, ok := now.(map[string]any)
		for name, value := range then {
			if name == "last_sign_in" && members[name] != nil { // the questions themselves sign the users in
				continue
			}
			if slices.Contains([]string{"scales", "padded_to", "seen"}, name) { // of checks that release 0.7 has deleted
				continue
			}
			ok = ok && keepsMembers(value, members[name])
		}
		return ok
	case []any:
		items, ok := now.([]any)
		return ok && slices.EqualFunc(then, items, keepsMembers)
	}
	return then == now
}

// runJob starts a job and returns it once it has succeeded.
func (n *sampleNode) runJob(path string) string {
	n.t.Helper()
	var job struct{ ID, State string }
	noError(n.t, json.Unmarshal([]byte(n.must("POST "+path)), &job))
	n.must("GET /v1/jobs/" + job.ID + "/events") // ends with the job
	text := n.must("GET /v1/jobs/" + job.ID)
	if json.Unmarshal([]byte(text), &job) != nil || !strings.EqualFold(job.State, "succeeded") {
		n.t.Fatalf("%s: %s", path, text)
	}
	return text
}

// workAsUsual changes the sample data without any new feature, and returns an answer that shows the changes.
func (n *sampleNode) workAsUsual() []exchange {
	n.t.Helper()
	n.must("PUT /v1/tables/labs/load?source=H1&period=2025-01&mode=replace&ack=mirror " + sampleMonth(7, 1, 50))
	n.must(askCSV + "DELETE FROM labs WHERE _source <> 'H1' OR _period <> '2025-01'")
	n.must(askCSV + "UPDATE labs SET patient = 'X'")
	n.must(askCSV + "CREATE TABLE cohort AS SELECT 'X' AS patient")
	answers := []exchange{{
		n.admin, askCSV + "SELECT patient, COUNT(*) AS n FROM cohort JOIN labs USING (patient) GROUP BY 1",
		http.StatusOK, "patient,n\nX,50\n",
	}}
	n.wantAnswers(answers)
	return answers
}

// workAtLevel3 saves what release c01a61c can save, and returns answers that show the changes.
func (n *sampleNode) workAtLevel3(data string) (answers []exchange) {
	n.t.Helper()
	n.must(askCSV + "CREATE OR REPLACE FUNCTION twice(x) RETURN x + x")
	n.must(askCSV + "CREATE OR REPLACE TABLE second_name AS SELECT 2 AS a")
	n.must(askCSV + "RENAME TABLE second_name TO third_name")
	n.must(`PUT /v1/endpoints/counts {"sql":"SELECT twice(a) AS n FROM third_name","run_as":"owner"}`)
	n.must(`PUT /v1/schedules/weekly {"cron":"0 7 * * MON","sql":"SELECT 2","paused":true}`)
	n.must(`PUT /v1/dashboards/page {"title":"Notes","cards":[{"text":"None"}]}`)

	n.must(putSampleInbox(data))
	dropSample(n.t, data, "H4/2025-01.csv", "n\n8\n")
	n.await("GET /v1/inboxes/drop", `"loaded":3`)
	for _, request := range []string{
		askCSV + "SELECT twice(a) FROM third_name", askCSV + "SELECT SUM(n) FROM dropped_off", askSampleObjects,
	} {
		answers = append(answers, exchange{n.admin, request, http.StatusOK, n.must(request)})
	}
	for _, path := range []string{"endpoints/counts", "schedules/weekly", "dashboards/page"} {
		named := `{"name":"` + filepath.Base(path) + `"}`
		answers = append(answers, exchange{n.admin, "GET /v1/" + path, http.StatusOK, named})
	}
	return answers
}

// workAtLevel4 changes what release e1ae121c has added, and returns answers that show the changes.
func (n *sampleNode) workAtLevel4() []exchange {
	n.t.Helper()
	// R1 is amended. R4 was deleted and K6 erased by the release, and neither may come back.
	n.loadKeyed("H1", 3, "R1,K1,2025-01-11,GLU,20.0,C", "R4,K4,2025-01-14,GLU,9.0,F", "R9,K6,2025-03-01,GLU,1.0,F")
	n.must(askCSV + "UPDATE keyed SET value = 30 WHERE result_id = 'R7' AND _source = 'H1'")
	n.must(askCSV + "INSERT INTO opt_outs VALUES ('H1', 'K2')")
	n.must(askCSV + "DELETE FROM keyed WHERE result_id = 'R8' AND _source = 'H1'")
	n.must(askCSV + "UNDO DROP TABLE mistake")
	n.must("PUT /v1/tables/vacated/load?source=H1&period=2025-01 patient,n\nV1,1\n")
	mentions(n.t, n.must(askCSV+"SHOW CREATE TABLE vacated"), "PROTECTED")

	const values = askCSV + "SELECT value FROM keyed WHERE _source = 'H1' ORDER BY 1"
	answers := []exchange{
		{n.admin, values, http.StatusOK, "value\n4.8\n10.0\n20.0\n30.0\n"},
		{"reader", values, http.StatusOK, "value\n20.0\n30.0\n"},
		{n.admin, askCSV + "SELECT a FROM mistake", http.StatusOK, "a\n1\n"},
	}
	n.wantAnswers(answers)
	return answers
}

// work changes the sample data with the features that the release has, and returns answers that show the changes.
func (r release) work(n *sampleNode, data string) []exchange {
	n.t.Helper()
	changed := n.workAsUsual()
	if r.level >= catalog.LevelFailClosed {
		changed = append(changed, n.workAtLevel3(data)...)
	}
	if r.level >= catalog.LevelKinds {
		changed = append(changed, n.workAtLevel4()...)
	}
	if r.level >= catalog.LevelFive {
		changed = append(changed, n.workAtLevel5()...)
	}
	if r.level >= catalog.LevelSix {
		changed = append(changed, n.workAtLevel6()...)
	}
	return changed
}
