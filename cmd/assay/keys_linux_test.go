package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/supersede"
)

// keyedNode is a node with a table labs.
type keyedNode struct {
	*sampleNode
	bin, data, mirror string
}

const (
	keyedColumns = "CREATE TABLE labs (id VARCHAR, patient VARCHAR, taken DATE, value INT, status VARCHAR"
	keyedTable   = keyedColumns + ", PRIMARY KEY (id)) SUBJECT (patient) WITHDRAWN WHEN status IN ('X')"
	keyedHeader  = "id,patient,taken,value,status\n"
)

func newKeyedNode(t *testing.T, create string) *keyedNode {
	t.Parallel()
	n := &keyedNode{sampleNode: &sampleNode{t: t}, bin: binary(t), data: t.TempDir() + "/data", mirror: t.TempDir()}
	n.start()
	n.sql(create)
	return n
}

func (n *keyedNode) start() {
	n.process = serve(n.t, n.bin, n.data, "--mirror", "file://"+n.mirror, "--compact", "off",
		"--inbox-roots", os.TempDir())
}

func (n *keyedNode) sql(text string) string {
	n.t.Helper()
	return n.must("POST /v1/sql " + text)
}

func keyedLoad(period, rows string) string {
	if !strings.Contains(period, "mode=") && !strings.Contains(period, "amends=") {
		period += "&mode=replace"
	}
	return "PUT /v1/tables/labs/load?source=H1&period=" + period + " " + keyedHeader +
		strings.ReplaceAll(rows, " ", "\n")
}

// isHeldForItsPatients reports whether a key of the file names another patient than before.
func isHeldForItsPatients(r *ingest.Receipt) bool {
	return strings.Contains(fmt.Sprint(r.Findings), "approve the delivery")
}

// load approves a file that is held for any other finding, such as a key that it has twice.
func (n *keyedNode) load(period, rows string) (r ingest.Receipt) {
	n.t.Helper()
	noError(n.t, json.Unmarshal([]byte(n.must(keyedLoad(period, rows))), &r))
	if r.State == "held" && !r.Rehearsal && !isHeldForItsPatients(&r) {
		n.act("approve", r)
	}
	return r
}

// warns is load for a file whose receipt must have a warning.
func (n *keyedNode) warns(period, rows, warning string) {
	n.t.Helper()
	if r := n.load(period, rows); !strings.Contains(strings.Join(r.Warnings, "\n"), warning) {
		n.t.Fatalf("%s: %q, want %s", period, r.Warnings, warning)
	}
}

func (n *keyedNode) act(verb string, r ingest.Receipt) {
	n.t.Helper()
	n.must("POST /v1/deliveries/" + r.DeliveryID.String() + "/" + verb)
}

func (n *keyedNode) rows() string {
	out := n.must("POST /v1/sql?format=csv SELECT CONCAT(id, '=', value) AS r FROM labs ORDER BY 1")
	return strings.Join(strings.Fields(out)[1:], " ")
}

func (n *keyedNode) has(want string) {
	n.t.Helper()
	if got := n.rows(); got != want {
		n.t.Fatalf("the table has %q, want %q", got, want)
	}
}

func (n *keyedNode) says(request, pattern string) {
	n.t.Helper()
	if got := n.ask(n.admin, request); !regexp.MustCompile(pattern).MatchString(got.Body) {
		n.t.Fatalf("%s: %d %s\nwant %s", request, got.Status, got.Body, pattern)
	}
}

func TestKeyCountsAndVersions(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	january := n.load("2025-01", "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F C,P1,2025-01-05,1,F")
	n.load("2025-03", "E,P1,2025-02-05,3,F")
	r := n.load("2025-02", "A,P1,2025-01-05,1,F B,P1,2025-01-05,2,C C,P1,2025-01-05,1,x D,P1,2025-02-05,7,P "+
		"D,P1,2025-02-05,9,P D,P1,2025-02-05,2,F E,P1,2025-02-05,2,F ,P1,2025-02-05,2,F")
	want := supersede.Counts{New: 1, Unchanged: 1, Amended: 1, Withdrawn: 1, Outdated: 1, Repeated: 2}
	if r.Results.Counts != want || r.Rejected != 1 || r.Results.From != "2024-11" || r.Results.To != "2025-05" {
		t.Errorf("%+v, %d rejected", r.Results, r.Rejected)
	}
	n.has("A=1 B=2 D=2 E=3")
	n.says(`POST /v1/tables/labs/versions {"source":"H1","key":["B"]}`, `"current".*"2","C".*"superseded".*"1","F"`)
	n.says("GET /v1/deliveries/"+january.DeliveryID.String(), `"accepted":3.*"replaced":null.*"state":"live"`)
	n.says(fmt.Sprintf("POST /v1/sql?format=csv&at=%d SELECT SUM(value) FROM labs", january.CatalogIndex), `\s3\s`)
	n.says("PUT /v1/tables/labs/load?source=H1&period=2025-04 patient,value\nP1,1\n", "missing-(key|column)")

	n.sql("DELETE FROM labs WHERE id = 'B'")
	n.says(`POST /v1/tables/labs/versions {"source":"H1","key":["B"]}`, `("deleted".*"B","P1".*){2}`)
	n.load("2024-12", "B,P1,2025-01-05,0,P")
	n.load("2025-02", "D,P1,2025-02-05,2,F")
	n.has("A=1 C=1 D=2 E=3")
	n.warns("2025-04", "B,P1,2025-01-05,4,F", "brings back 1 result")
	n.sql("UPDATE labs SET value = 5 WHERE id = 'B'")
	n.says(keyedLoad("2025-05", "B,P1,2025-01-05,4,C"), "an UPDATE has changed")
}

func TestKeyReach(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2024-01", "A,P1,,1,F B,P1,,1,F")
	april, july := n.load("2024-04", "A,P1,,4,F"), n.load("2024-07", "A,P1,,7,F")
	n.act("revert", april)
	n.has("A=7 B=1")
	n.act("revert", july)
	n.has("A=1 B=1")

	n.load("2025-01", "B,P1,,2,F")
	n.has("A=1 B=1 B=2")
	n.says("POST /v1/sql ALTER TABLE labs SET REACH 6", "beyond-reach")
	n.sql("ALTER TABLE labs SET REACH 12")
	n.has("A=1 B=2")
}

func TestReusedKeyAwaitsApproval(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P739104621,2025-01-05,1,F B,P3,2025-01-05,1,F")
	held := n.load("2025-02", "A,P739104622,2025-02-05,2,F B,P3,2025-01-05,2,F")
	if held.State != "held" || held.Results.Reused != 1 {
		t.Fatalf("%q, %+v", held.State, held.Results)
	}
	n.load("2025-03", "B,P3,2025-01-05,3,F")
	n.has("A=1 B=3")
	n.act("approve", held)
	n.has("A=2 B=3")

	eraseAndSettle(t, n.url, "P739104622")
	n.sql("ALTER TABLE labs SET REACH ALL")
	n.has("B=3")
	change := strings.Fields(n.must("POST /v1/sql?format=csv DELETE FROM labs"))[1]
	n.must("POST /v1/changes/" + strings.Split(change, ",")[0] + "/revert")
	n.has("B=3")
	eraseAndSettle(t, n.url, "P739104621") // who is only on a shelf
	if files := filesWith(t, "P73910462", n.data); len(files) > 0 {
		t.Errorf("erased patients are in %v", files)
	}
}

func TestHeldExportIsDecidedWhole(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.must(`PUT /v1/tables/labs {"policy":{"columns":"add","widen":"yes"}}`)
	n.load("2025-02&exports=rolling", "A,P1,2025-01-05,1,F B,P1,2025-02-05,1,F")
	withNewColumn := func() (r ingest.Receipt) {
		request := keyedLoad("2025-03", "A,P2,2025-01-05,2,F,a B,P2,2025-02-05,2,F,b")
		noError(t, json.Unmarshal([]byte(n.must(strings.Replace(request, "status", "status,ward", 1))), &r))
		return r
	}
	n.act("reject", withNewColumn())
	n.has("A=1 B=1")
	held := withNewColumn()
	n.act("approve", held)
	n.has("A=2 B=2")
	n.act("revert", held)
	n.has("A=1 B=1")
}

func TestExportCorrectsADate(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-11&exports=cumulative", "A,P1,2025-02-09,1,F B,P1,2025-02-05,1,F C,P1,2025-11-05,1,F")
	r := n.load("2025-12", "A,P1,2025-07-02,2,C B,P1,2025-02-05,1,F C,P1,2023-11-05,2,C")
	if r.Results.Counts != (supersede.Counts{Amended: 2, Unchanged: 1}) {
		t.Errorf("%+v", r.Results)
	}
	n.has("A=2 B=1 C=2")
	n.act("revert", r)
	n.has("A=1 B=1 C=1")

	n.act("approve", n.load("2025-12", "C,P2,2021-11-05,3,C"))
	n.has("A=1 B=1 C=3")
	n.warns("2026-01", "D,P1,2020-01-05,1,P D,P1,2026-01-05,2,F", "under dates of several months")
	n.has("A=1 B=1 C=3 D=2")
}

func TestOneMonthHoldsItsExport(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-02&exports=rolling", "A,P1,2025-01-05,1,F B,P1,2025-02-05,1,F")
	const file = "A,P1,2025-01-05,2,C B,P2,2025-02-05,2,F C,P1,2025-03-05,2,F"
	n.says(keyedLoad("2025-03&dry_run=1", file), `"reused":1`)
	n.act("reject", n.load("2025-03", file))
	n.has("A=1 B=1")
	held := n.load("2025-03", file)
	n.says(keyedLoad("2025-03", file), `"duplicate":true`)
	n.has("A=1 B=1")
	n.act("approve", held)
	n.has("A=2 B=2 C=2")
	n.act("revert", held)
	n.has("A=1 B=1")
}

func TestPaddedKeyIsTheSame(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	for i, key := range []string{"A", "A  ", "A", "  A", "A"} {
		header := keyedLoad(month(i)+"&max_rejects=1", "")
		n.says(header+fmt.Sprintf("%s,P1,,%d,F\n\" \",P1,,1,F\n", key, i), `"rejected":1`)
		n.says("POST /v1/sql?format=csv SELECT COUNT(*), SUM(value) FROM labs", fmt.Sprintf(`\s1,%d\s`, i))
	}
}

func TestInsertRefusesALoadedKey(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.load("2025-01", "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,X")
	n.says("POST /v1/sql INSERT INTO labs (id, value) VALUES ('C', 2), ('A', 2)", "duplicate-key")
	n.sql("INSERT INTO labs (id, value) VALUES ('B', 2), ('C', 2)")
	n.has("A=1 B=2 C=2")
}

func TestKeylessRowsGetAdviceThatWorks(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	const file = "A,P1,2025-01-05,1,F ,P1,2025-01-05,1,F"
	n.says(keyedLoad("2025-01", file), `by column:.*key needs one.*--set max_rejects=1 `)
	n.load("2025-01&max_rejects=1", file)
	n.has("A=1")
}

func TestKeyIsAddedLater(t *testing.T) {
	n := newKeyedNode(t, keyedColumns+") SUBJECT (patient)")
	n.load("2025-01", "A,P1,2025-01-31,1,F B,P2,2025-01-05,0,F B,P2,2025-01-05,1,F C,P3,2025-01-05,1,F")
	n.says(keyedLoad("2025-02&exports=rolling", "A,P1,2025-01-31,2,F"), "no-key")
	r := n.load("2025-02", "A,P1,2025-01-31,2,F C,P4,2025-02-05,2,F ,P4,2025-02-06,2,F")
	if !slices.Equal(r.ProposedKey, []string{"id"}) {
		t.Errorf("proposed %q: %q", r.ProposedKey, r.Warnings)
	}

	const add = "ALTER TABLE labs ADD PRIMARY KEY (id)"
	n.says("POST /v1/sql "+add, "missing-key")
	n.sql("DELETE FROM labs WHERE id IS NULL")
	n.says("POST /v1/sql "+add, "reused-keys")
	n.says("POST /v1/sql "+add+" APPROVE REUSED", "had 6 rows, and now has 3")
	n.has("A=2 B=1 C=2")

	r = n.load("2025-01", "D,P1,2025-01-31,1,F")
	n.must(`PUT /v1/tables/labs {"key":{"columns":[]}}`)
	n.act("revert", r)
	n.has("A=1 A=2 B=0 B=1 C=1 C=2")
}

func TestKeyFollowsUndoRetypeAndRetention(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.sql("CREATE MATERIALIZED VIEW sums AS SELECT _period, SUM(value) AS total FROM labs GROUP BY _period")
	n.load("2025-01", "1,P1,2025-01-05,1,F 02,P1,2025-01-05,1,F 3,P1,2025-01-05,1,F")
	n.sql("TRUNCATE TABLE labs")
	n.load("2025-02", "1,P1,2025-01-05,2,F 2,P1,2025-01-05,2,F")
	n.sql("UNDO TRUNCATE TABLE labs")
	n.has("02=1 1=2 2=2 3=1")
	n.must("POST /v1/tables/labs/retype?column=id&type=INT&force=1")
	n.has("1=2 2=2 3=1")

	n.sql("REFRESH MATERIALIZED VIEW sums")
	n.load("2025-03", "3,P1,2025-01-05,30,F")
	n.sql("REFRESH MATERIALIZED VIEW sums")
	n.says("POST /v1/sql?format=csv SELECT SUM(total) FROM sums", `\s34\s`)

	var plan struct{ Confirm string }
	noError(t, json.Unmarshal([]byte(n.must(`PUT /v1/tables/labs/lifecycle?dry_run=1 {"keep_periods":1}`)), &plan))
	n.must("PUT /v1/tables/labs/lifecycle?confirm=" + plan.Confirm + ` {"keep_periods":1}`)
	pollUntil(t, "two months are retired", func() bool { return n.rows() == "3=30" })
	n.says(keyedLoad("2025-03&exports=cumulative", "1,P1,2025-01-05,2,F 4,P1,2025-03-05,4,F"), "left out 1 record")
	n.has("3=30 4=4")
}

func TestRollingExportsFromAnInboxSurviveKills(t *testing.T) {
	n := newKeyedNode(t, keyedTable)
	n.must(`PUT /v1/tables/labs/sources/H1 {"options":{"exports":"cumulative"}}`)
	noError(t, os.Mkdir(sampleInboxDir(n.data), 0o755))
	n.must(regexp.MustCompile(`"table": ?"\w+"`).ReplaceAllString(putSampleInbox(n.data), `"table":"labs"`))

	const months = 24
	for export := 1; export <= 3; export++ {
		file := keyedHeader
		for m := range months {
			file += fmt.Sprintf("R%d,P1,%s-05,%d,F\n", m, month(m), export)
		}
		dropSample(t, n.data, "H1/"+month(months+export)+".csv", file)
		loaded := func() int { return strings.Count(n.rows(), fmt.Sprint("=", export)) }
		stored := parquetBytes(n.data)
		pollUntil(t, "the load has begun", func() bool { return parquetBytes(n.data) > stored+5000 || loaded() > 0 })
		n.kill()
		if n.start(); loaded()%months != 0 {
			t.Fatal("a part of the export is loaded:", n.rows())
		}
		pollUntil(t, "the export is loaded", func() bool { return loaded() == months })
		n.says("POST /v1/sql?format=csv SELECT COUNT(*), SUM(_period = LEFT(taken, 7)) FROM labs", `\s24,24\s`)
	}
}

// removeSegments loses those of a period that count, in the mirror and on the disk.
func (n *keyedNode) removeSegments(period string) {
	out := n.must("POST /v1/sql?format=csv SELECT DISTINCT _segment FROM labs WHERE _period = '" + period + "'")
	drained(n.t, n.url)
	n.stop()
	for _, dir := range []string{n.data, n.mirror} {
		filepath.Walk(dir, func(path string, _ os.FileInfo, _ error) error {
			if id, ok := strings.CutSuffix(filepath.Base(path), ".parquet"); ok && strings.Contains(out, id) {
				os.Remove(path)
			}
			return nil
		})
	}
}

func TestKeysAfterLostFiles(t *testing.T) {
	const january, february = "A,P1,2025-01-05,1,F B,P1,2025-01-05,1,F", "A,P1,2025-01-05,2,F"
	lose := func(t *testing.T, period string) *keyedNode {
		n := newKeyedNode(t, keyedTable)
		n.load("2025-01", january)
		n.load("2025-02", february)
		n.removeSegments(period)
		return n
	}
	t.Run("sent again", func(t *testing.T) {
		n := lose(t, "2025-01")
		n.start()
		n.load("2025-01", january)
		n.has("A=2 B=1")
	})
	t.Run("replaced", func(t *testing.T) {
		n := lose(t, "2025-02")
		n.start()
		n.load("2025-02", "C,P1,2025-02-05,2,F")
		n.has("A=1 B=1 C=2")
	})
	for period, want := range map[string]string{"2025-01": "A=2 B=1", "2025-02": "A=1 B=1"} {
		t.Run("restored without "+period, func(t *testing.T) {
			n := lose(t, period)
			n.data = t.TempDir() + "/data"
			out, _ := exec.Command(n.bin, "restore", "--from", "file://"+n.mirror, "--data", n.data).CombinedOutput()
			t.Log(string(out))
			n.start()
			pollUntil(t, "the keys are compared", func() bool { return n.rows() == want })
			n.load("2025-02", february)
			n.has("A=2 B=1")
		})
	}
}
