package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/testtier"
)

// upkeepRig is a cluster whose bucket is a real S3 server, behind a proxy that counts requests and can hold them.
type upkeepRig struct {
	*fleet
	objects string // the mirror's directory in the server

	mu      sync.Mutex
	count   storeCount
	holds   func(*http.Request) bool // nil lets all pass
	waiting atomic.Int64
}

type storeCount struct{ segmentReads, read, written int64 }

func newUpkeepRig(t *testing.T, nodes int, flags ...string) *upkeepRig {
	t.Helper()
	g := objecttest.NewGateway(t)
	r, store := &upkeepRig{objects: filepath.Join(g.Dir, "m")}, newFlaky(t, g.Endpoint, objecttest.Faults{})
	store.via = roundTrip(r.pass)
	flags = append(flags, "--mirror", "s3://"+g.Bucket+"/m?endpoint="+store.address, "--compact", "off")
	r.fleet = newFleet(t, nodes, site{flags: flags, env: s3Environment()})
	t.Cleanup(func() { r.hold(nil) })
	return r
}

func (r *upkeepRig) hold(which func(*http.Request) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.holds = which
}

func (r *upkeepRig) isHeld(req *http.Request) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.holds != nil && r.holds(req)
}

func readsSegment(req *http.Request) bool {
	return req.Method == http.MethodGet && strings.HasSuffix(req.URL.Path, ".parquet")
}

func (r *upkeepRig) pass(req *http.Request) (*http.Response, error) {
	if r.isHeld(req) {
		for r.waiting.Add(1); r.isHeld(req) && loop.Sleep(req.Context(), 10*time.Millisecond); {
			continue
		}
		r.waiting.Add(-1)
	}
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return nil, err
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if readsSegment(req) {
		r.count.segmentReads++
	}
	if req.Method == http.MethodGet {
		r.count.read += max(resp.ContentLength, 0)
	} else if !strings.Contains(req.URL.Path, "/catalog/") && !strings.Contains(req.URL.Path, "/metadata/") {
		r.count.written += max(req.ContentLength, 0)
	}
	return resp, nil
}

func (r *upkeepRig) await(what string, holds func() bool) {
	r.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			r.fail("gave up waiting for %s\n%s", what, r.run("job", "list"))
		}
	}
}

// spent counts what a step and the mirror's work after it ask of the store.
func (r *upkeepRig) spent(step func()) storeCount {
	take := func() (c storeCount) {
		r.mu.Lock()
		defer r.mu.Unlock()
		c, r.count = r.count, storeCount{}
		return c
	}
	drained(r.t, r.leader().url)
	r.await("the store to be left alone", func() bool { time.Sleep(time.Second); return take().segmentReads == 0 })
	step()
	drained(r.t, r.leader().url)
	return take()
}

func (r *upkeepRig) sql(text string) string {
	_, rows, _ := strings.Cut(queryCSV(r.t, r.leader().url, text), "\n")
	return strings.TrimSpace(rows)
}

// fill loads months, each with some segments of 500 rows. Patient0 is in all of them.
func (r *upkeepRig) fill(table string, months, segments int) {
	r.sql("CREATE TABLE " + table + " (ward INT, id INT, patient TEXT, v INT, note TEXT) PARTITION BY (ward)")
	r.sql("ALTER TABLE " + table + " SET SUBJECT (patient)")
	publishInClear(r.t, r.leader().url, table)
	for m := range months {
		body := []byte("ward,id,patient,v,note\n")
		for id := range 500 * segments {
			body = fmt.Appendf(body, "%d,%d,Patient%d,1,n%x\n", id/500, id, id%500*2, sha256.Sum256(fmt.Append(nil, m, id)))
		}
		if status, text := put(r.t, r.leader().url, table, "H1", month(m), body); status != http.StatusCreated {
			r.t.Fatal(text)
		}
	}
}

func (r *upkeepRig) cool(table string) {
	r.run("table", "lifecycle", table, "--local-periods", "0")
	r.await("the disks to be empty", func() bool {
		return !slices.ContainsFunc(r.members, func(m *member) bool { return parquetBytes(filepath.Join(m.data, "segments")) > 0 })
	})
}

func (r *upkeepRig) newestJob(kind string) (j client.Job) {
	var page struct{ Items []client.Job }
	if m := r.leader(); m.get("/v1/jobs?kind="+kind, &page) == nil && len(page.Items) > 0 {
		_ = m.get("/v1/jobs/"+page.Items[0].ID, &j) // the caller asks again
	}
	return j
}

func (r *upkeepRig) start(path, body string) {
	r.t.Helper()
	if status, text := send(r.t, http.MethodPost, r.leader().url+path, body); status/100 != 2 {
		r.t.Fatalf("%s: %s", path, text)
	}
}

func (r *upkeepRig) expectShared(kind string) {
	r.t.Helper()
	j := r.newestJob(kind)
	if j.State != "SUCCEEDED" || 2*slices.Max(slices.AppendSeq([]int64{0}, maps.Values(j.PiecesByNode))) > j.Total {
		r.t.Errorf("the %s job is %s, and its %d pieces went to %v", kind, j.State, j.Total, j.PiecesByNode)
	}
}

func TestUpkeepCostsWhatItChanges(t *testing.T) {
	notShort(t)
	r := newUpkeepRig(t, 3)
	r.fill("large", 2, 30)
	r.cool("large")

	for _, where := range []string{"= 'Patient77'", "IN ('Patient77', 'Patient79')", "IN (SELECT 'Patient81' UNION SELECT 'Patient83')"} {
		if c := r.spent(func() { r.sql("SELECT note FROM large WHERE patient " + where) }); c.segmentReads > 3*60 {
			t.Errorf("patient %s costs %d requests in 60 segments", where, c.segmentReads)
		}
	}

	whole, size := r.spent(func() { r.run("verify", "--wait") }), parquetBytes(r.objects)
	if r.expectShared("verify"); whole.read < size || whole.read > size*12/10 {
		t.Errorf("verify reads %d bytes of %d", whole.read, size)
	}
	if part := r.spent(func() { r.run("verify", "--wait", "--table", "large", "--period", month(1)) }); part.segmentReads != 60 {
		t.Errorf("verifying 30 segments and their copies takes %d requests", part.segmentReads)
	}

	r.fill("small", 1, 3)
	update := func(table string) int64 {
		return r.spent(func() { r.sql("UPDATE " + table + " SET v = 2 WHERE id = 7 AND _period = '" + month(0) + "'") }).written
	}
	if small, large := update("small"), update("large"); small == 0 || large > small*11/10 {
		t.Errorf("one row costs %d bytes among 3 segments, and %d among 30", small, large)
	}

	r.run("sql", "--job", "-p", "v=1", "CREATE TABLE copied AS SELECT * FROM large WHERE v = :v")
	r.expectShared("statement")
	r.sql("INSERT INTO copied SELECT a.* FROM large a, (SELECT 1 UNION SELECT 2 UNION SELECT 3) b ORDER BY note LIMIT 80000")
	if got := r.sql("SELECT COUNT(*) FROM copied"); got != "109999" {
		t.Errorf("the copy has %s rows", got)
	}

	// A canceled job changes nothing, as the sum below shows.
	r.hold(func(req *http.Request) bool {
		return req.Method == http.MethodPut && strings.Contains(req.URL.Path, "/kept/")
	})
	r.start("/v1/jobs", "UPDATE large SET v = 9")
	r.await("the job to write", func() bool { return r.waiting.Load() > 0 })
	r.run("job", "cancel", r.newestJob("statement").ID)
	r.await("the job to stop", func() bool { return r.newestJob("statement").State == "CANCELED" })
	r.hold(nil)

	// While the store copies nothing of a renamed table, another one's load reaches the Iceberg view.
	r.spent(func() {})
	r.hold(func(req *http.Request) bool {
		return req.Header.Get("X-Amz-Copy-Source") != "" && strings.Contains(req.URL.Path, "/renamed/")
	})
	r.sql("RENAME TABLE large TO renamed")
	r.await("the copies to begin", func() bool { return r.waiting.Load() > 0 })
	r.start("/v1/tables/other/load?ack=mirror&source=H1&period=2025-01", "a\n1\n")
	r.await("the load's files", func() bool {
		return parquetBytes(filepath.Join(r.objects, "iceberg", "other")) > 0
	})
	if got := r.sql("SELECT SUM(v), MAX(LENGTH(note)) FROM renamed"); got != "30001,65" {
		t.Errorf("meanwhile the table has %s", got)
	}
	r.hold(nil)
	if drained(t, r.leader().url); parquetBytes(filepath.Join(r.objects, "protected-iceberg", "large")) > 0 {
		t.Error("files are left under the old name")
	}
	r.run("verify", "--wait")
}

// A restore undoes a change whose files it lacks, so the log alone must not count as the mirror's confirmation.
func TestDeleteWaitsForItsFilesInTheMirror(t *testing.T) {
	notShort(t)
	r := newUpkeepRig(t, 1, "--replicas", "1")
	r.fill("labs", 1, 2)
	drained(t, r.leader().url)
	r.hold(func(req *http.Request) bool {
		return req.Method == http.MethodPut && strings.HasSuffix(req.URL.Path, ".parquet")
	})
	_, text := send(t, http.MethodPost, r.leader().url+"/v1/sql?format=json", "DELETE FROM labs WHERE id = 7")
	if !strings.Contains(text, "mirror-late") {
		t.Errorf("no warning in %s", text)
	}
}

func TestCanceledDutiesRestUntilTheyAreAskedFor(t *testing.T) {
	notShort(t)
	r := newUpkeepRig(t, 1, "--replicas", "1")
	r.fill("labs", 2, 2)
	r.cool("labs")
	cancel := func(kind, report string, begin func()) {
		r.spent(func() {})
		earlier := r.newestJob(kind).ID
		r.hold(readsSegment)
		begin()
		r.await("the job to begin", func() bool { return r.newestJob(kind).ID != earlier })
		r.run("job", "cancel", r.newestJob(kind).ID)
		r.await("the job to stop", func() bool { return r.newestJob(kind).State == "CANCELED" })
		r.hold(nil)
		r.await(report+" to say so", func() bool {
			_, text := send(t, http.MethodGet, r.leader().url+report, "")
			return strings.Contains(text, "rests until")
		})
	}

	cancel("erasure", "/v1/erasures", r.startErasure)
	r.run("erase", "Patient0", "--yes")
	if got := r.sql("SELECT COUNT(*) FROM labs"); got != "1996" {
		t.Errorf("the erasure leaves %s rows", got)
	}

	cancel("iceberg", "/v1/cluster", func() { r.sql("ALTER TABLE labs DROP COLUMN note") })
	r.run("repair", "--table", "labs", "--wait")
	r.await("the view to catch up", func() bool { return drained(t, r.leader().url).Mirror.IcebergError == "" })
}

func (r *upkeepRig) startErasure() {
	c, err := client.New(r.leader().url, "")
	if err != nil {
		r.t.Fatal(err)
	}
	people := map[string]any{"subjects": []erasure.Subject{{Identifier: "Patient0"}}}
	if err := c.Call(r.t.Context(), http.MethodPost, "/v1/erasures", people, nil); err != nil {
		r.t.Fatal(err)
	}
}

// interrupt holds a job in the middle, by denying it the segments of one ward, and kills a worker and then the leader.
func (r *upkeepRig) interrupt(kind string, begin func()) client.Job {
	r.t.Helper()
	earlier := r.newestJob(kind).ID
	ward := strings.Fields(r.sql("SELECT DISTINCT _segment FROM labs WHERE ward = 3"))
	r.spent(func() {})
	r.hold(func(req *http.Request) bool {
		return readsSegment(req) && slices.Contains(ward, strings.TrimSuffix(path.Base(req.URL.Path), ".parquet"))
	})
	begin()
	r.await("the "+kind+" job to begin", func() bool { return r.newestJob(kind).ID != earlier && r.waiting.Load() > 0 })

	leader := r.leader()
	for _, victim := range []*member{r.members[(slices.Index(r.members, leader)+1)%3], leader} {
		r.start("/v1/tables/beside/load?mode=append&source=H1&period=2025-01", fmt.Sprint("a\n", time.Now().UnixNano(), "\n"))
		victim.p.kill()
		victim.start()
		r.await("a leader", func() bool { _, err := victim.query("SELECT COUNT(*) FROM beside"); return err == nil })
	}
	r.hold(nil)
	r.healthy()

	var j client.Job
	r.await("the "+kind+" job to end", func() bool { j = r.newestJob(kind); return j.Ended != nil })
	if j.State != "SUCCEEDED" {
		r.fail("the %s job is %s: %v", kind, j.State, j.Error)
	}
	return j
}

func TestJobsSurviveKills(t *testing.T) {
	notShort(t)
	post := func(path, body string) func(*upkeepRig) { return func(r *upkeepRig) { r.start(path, body) } }
	const sums, all = "SELECT COUNT(*), SUM(v) FROM ", "8000,8000"
	for _, c := range []struct {
		name, kind  string
		soak        bool
		begin       func(*upkeepRig)
		query, want string
	}{
		{"verify", "verify", false, post("/v1/verify", ""), sums + "labs", all},
		{"repair", "repair", true, post("/v1/repair", ""), sums + "labs", all},
		{"retype", "retype", false, post("/v1/tables/labs/retype?job=1&column=v&type=DECIMAL(9,1)", ""), sums + "labs", all + ".0"},
		{"update", "statement", false, post("/v1/jobs", "UPDATE labs SET v = v + 1 WHERE ward > 0"), sums + "labs", "8000,14000"},
		{"copy", "statement", true, post("/v1/jobs", "CREATE TABLE c AS SELECT * FROM labs"), sums + "c", all},
		{
			"summary", "statement", true,
			post("/v1/jobs", "CREATE MATERIALIZED VIEW m AS SELECT _period, COUNT(DISTINCT note) v FROM labs GROUP BY 1"),
			sums + "m", "4,8000",
		},
		{"iceberg", "iceberg", true, post("/v1/sql", "ALTER TABLE labs DROP COLUMN note"), sums + "labs", all},
		{"erasure", "erasure", false, (*upkeepRig).startErasure, sums + "labs", "7984,7984"},
	} {
		if c.soak && testtier.SoakTime() == 0 {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := newUpkeepRig(t, 3)
			r.fill("labs", 4, 4)
			r.cool("labs")
			j := r.interrupt(c.kind, func() { c.begin(r) })
			if got := r.sql(c.query); got != c.want || bytes.Contains(j.Result, []byte("problem")) {
				t.Errorf("got %s, want %s; result %s", got, c.want, j.Result)
			}
			drained(t, r.leader().url)
			r.run("verify", "--wait")
		})
	}
}
