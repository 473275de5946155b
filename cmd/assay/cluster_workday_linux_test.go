package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/testtier"
)

// workday is a cluster with three hospitals, two analysts, a steward, an operator and an auditor.
type workday struct {
	*fleet
	tokens  map[string]string
	turn    int // requests rotate through the nodes
	months  int
	answers int
}

type workdayReply struct {
	status         int
	body, location string
	repeated       bool // an earlier attempt may have taken effect

	Delivery string `json:"delivery_id"`
	Token    string `json:"token"`
}

// TestWorkingDayWithKills kills each node once, in the middle of the work. With ASSAY_SOAK it kills one every minute.
func TestWorkingDayWithKills(t *testing.T) {
	testtier.Integration(t, "runs a cluster for long")
	kills, interval := 3, time.Duration(0)
	if soak := testtier.SoakTime(); soak > 0 {
		kills, interval = max(kills, int(soak.Minutes())), time.Minute
	}

	d := &workday{fleet: newFleet(t, 3, site{}), tokens: map[string]string{}}
	d.setUp()
	owned := d.startBackgroundWork()

	var logs string
	for round := range kills {
		victim, next := d.members[round%3], time.Now().Add(interval)
		var killer sync.WaitGroup
		killer.Go(func() {
			time.Sleep(time.Duration(1+round%7) * 20 * time.Millisecond)
			victim.p.kill()
		})
		d.workOneMonth()
		killer.Wait()
		d.tryForbidden()

		logs += victim.p.log()
		victim.start()
		d.awaitAll("olga", "GET /v1/cluster", `"state":"healthy"`)
		d.checkOwnership(owned)
		for ; time.Now().Before(next); time.Sleep(2 * time.Second) {
			d.workOneMonth()
		}
	}

	d.expect("audrey", "POST /v1/audit/verify", 200, `"problems":[]`)
	d.expect("audrey", fmt.Sprint("POST /v1/sql SELECT COUNT(*) >= ", d.months, " FROM assay.audit ",
		"WHERE user_name = 'ben' AND action = 'select' AND outcome = 'started'"), 200, "[true]")
	logs += d.expect("audrey", "POST /v1/sql SELECT * FROM assay.audit", 200, "revert delivery").body
	for _, m := range d.members {
		logs += m.p.log()
	}
	for _, secret := range append(slices.Collect(maps.Values(d.tokens)), "canary") {
		if at := strings.Index(logs, secret); at >= 0 {
			t.Errorf("a log leaks: %s", logs[max(0, at-200):at+len(secret)])
		}
	}
	t.Logf("%d kills, %d months, %d answers", kills, d.months, d.answers)
}

func (d *workday) setUp() {
	d.expect("", "POST /v1/sql CREATE TABLE labs (site VARCHAR, patient VARCHAR, crp BIGINT)", 200, "")
	d.expect("", `POST /v1/users {"name":"root","password":"canary password","roles":["administrator"]}`, 201, "")
	d.awaitAll("", "GET /v1/auth", `"has_users":true`)
	d.tokens["root"] = d.expect("", `POST /v1/auth/login {"user":"root","password":"canary password","bearer":true}`,
		201, "").Token
	d.awaitAll("root", "GET /v1/me", "administrator")

	for name, role := range map[string]string{
		"H1": "hospital", "H2": "hospital", "H3": "hospital", "ana": "analyst", "ben": "analyst",
		"stella": "steward", "olga": "operator", "audrey": "auditor",
	} {
		d.expect("root", fmt.Sprintf(`POST /v1/users {"name":%q,"roles":[%q],"attributes":{"source":[%[1]q]}}`,
			name, role), 201, "")
		d.awaitAll("root", "GET /v1/users/"+name, role)
		d.tokens[name] = d.expect("root", fmt.Sprintf(`POST /v1/tokens {"user":%q}`, name), 201, "").Token
		d.awaitAll(name, "GET /v1/me", role)
	}

	for _, statement := range []string{
		"ALTER TABLE labs SET SUBJECT NONE", "GRANT SELECT ON labs TO analyst",
		"GRANT SELECT, LOAD ON labs FOR OWN SOURCE TO hospital",
	} {
		d.expect("root", "POST /v1/sql "+statement, 200, "")
	}
	d.expect("root", `POST /v1/masks {"table":"labs","column":"patient","method":"null","to":["ben"]}`, 201, "")
	d.expect("stella", `PUT /v1/tables/labs/mappings/* {"options":{"source_column":"site"}}`, 200, "")
	d.expect("stella", `PUT /v1/tables/labs/checks {"rows_change":0.5}`, 200, "")
	d.awaitAll("H1", "GET /v1/tables/labs/checks", "rows_change")
}

// startBackgroundWork returns the paths of an upload, a job and a result that H1 has on each node.
func (d *workday) startBackgroundWork() (paths []string) {
	for d.turn = 0; len(paths) < 9; d.turn = len(paths) / 3 {
		upload := d.expect("H1", "POST /v1/uploads patient,crp\ncanary,1\n", 201, "").location
		job := d.expect("H1", "POST "+upload+"/commit?table=labs&source=H1&dry_run=1", 202, "").location
		query := d.expect("H1", "POST /v1/queries SELECT 'canary'", 202, "").location
		d.awaitAll("H1", "GET "+job, "SUCCEEDED")
		d.awaitAll("H1", "GET "+query, "SUCCEEDED")
		paths = append(paths, upload, job, query+"/results")
	}
	return paths
}

func (d *workday) checkOwnership(paths []string) {
	for _, path := range paths {
		d.expect("H1", "GET "+path, 200, "")
		d.expect("H2", "GET "+path, 404, "unknown-")
	}
	for _, list := range []string{"uploads", "jobs", "queries"} {
		d.expect("H2", "GET /v1/"+list, 200, `"items":[]`)
	}
}

// deliver loads the current month, with one rejected line, and returns the delivery's path.
func (d *workday) deliver(hospital string, rows, status int) string {
	period := time.Date(2000, time.Month(d.months), 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
	csv := "patient,crp\n" + strings.Repeat("canary "+period+",1\n", rows) + "canary,high\n"
	request := "PUT /v1/tables/labs/load?source=" + hospital + "&period=" + period + " " + csv
	return "/v1/deliveries/" + d.expect(hospital, request, status, "").Delivery
}

// workOneMonth leaves each hospital with ten more rows.
func (d *workday) workOneMonth() {
	d.months++
	for hospital, other := range map[string]string{"H1": "H2", "H2": "H3", "H3": "H1"} {
		path := d.deliver(hospital, 10, 201)
		d.expect(hospital, "GET "+path+"/rejects", 200, "canary,high")
		d.expect(hospital, "GET /v1/coverage?table=labs&limit=1000", 200, `"source":"`+hospital)
		d.expect(other, "GET "+path, 404, "unknown-delivery")
		d.expect(other, "POST "+path+"/revert", 404, "unknown-delivery")
		d.expect("ben", "GET "+path+"/rejects", 404, "unknown-delivery")
	}

	d.expect("H1", "POST "+d.deliver("H1", 11, 201)+"/revert", 200, "")
	if d.months > 1 {
		held := d.deliver("H2", 100, 202)
		d.expect("H2", "POST "+held+"/approve", 403, "lacks the APPROVE right")
		d.expect("stella", "POST "+held+"/approve", 200, "")
		d.expect("H2", "POST "+held+"/revert", 200, "")
	}

	for user, want := range map[string][2]int{"H1": {10, 10}, "H2": {10, 10}, "ana": {30, 30}, "ben": {30, 0}} {
		d.expect(user, "POST /v1/sql?format=csv SELECT CONCAT('[', SUM(crp), '/', COUNT(patient), ']') FROM labs", 200,
			fmt.Sprintf("[%d/%d]", want[0]*d.months, want[1]*d.months))
	}
	d.expect("stella", "POST /v1/sql DELETE FROM labs WHERE patient = 'canary'", 200, "")
	d.expect("olga", "GET /metrics", 200, "assay_")
	d.expect("audrey", "POST /v1/sql EXPLAIN ACCESS FOR ben ON labs", 200, "MASK")
}

func (d *workday) tryForbidden() {
	d.expect("H1", "PUT /v1/tables/labs/load?source=H2 crp\n1\n", 403, "granted only for source 'H1'")
	d.expect("H1", "PUT /v1/tables/labs/load?source=H1 site,crp\nH2,1\n", 403, "foreign-source")
	d.expect("H3", "POST /v1/sql INSERT INTO labs VALUES ('H1', 'canary', 1)", 403, "lacks the LOAD right")
	d.expect("ana", "POST /v1/sql DELETE FROM labs WHERE crp = 1", 403, "lacks the DELETE right")
	d.expect("ben", "GET /v1/tables/labs/segments", 403, "only a part")
	d.expect("stella", "POST /v1/raft/transfer", 403, "lacks the OPERATE right")
	d.expect("olga", "POST /v1/sql SELECT * FROM labs", 404, "unknown-table")
	d.expect("audrey", "POST /v1/sql GRANT steward TO audrey", 403, "lacks the ADMINISTER right")
	d.expect("", "GET /v1/tables", 401, "no-token")
}

// expect sends "METHOD PATH [BODY]" to the next node that has applied all earlier changes. Like a client, it goes on to
// another node if one is down or unavailable. The first real answer counts.
func (d *workday) expect(user, request string, status int, part string) workdayReply {
	d.t.Helper()
	var a workdayReply
	d.poll(request, func() bool {
		d.turn++
		m, repeated := d.members[d.turn%3], a.repeated
		if d.months > 0 && d.send(m, "H1", "GET /v1/sql?q=SELECT+1&min_index=0").status != 200 {
			return false
		}
		a = d.send(m, user, request)
		failed := a.status == 0 || a.status == 503 || a.status == 504
		a.repeated = repeated || failed
		return !failed
	})

	doneBefore := a.repeated && status < 300 && (a.status == 409 || strings.Contains(a.body, `"duplicate":true`))
	if !doneBefore && (a.status != status || !strings.Contains(a.body, part)) {
		d.fail("%s: %.200q: %d %s; want %d with %s", user, request, a.status, a.body, status, part)
	}
	d.answers++
	return a
}

func (d *workday) awaitAll(user, request, part string) {
	d.t.Helper()
	for _, m := range d.members {
		d.poll(request, func() bool { return strings.Contains(d.send(m, user, request).body, part) })
	}
}

func (d *workday) poll(request string, done func() bool) {
	d.t.Helper()
	for deadline := time.Now().Add(healthyFor); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			d.fail("%.200q never got the expected answer", request)
		}
	}
}

// send returns status 0 if there is no complete response.
func (d *workday) send(m *member, user, request string) (a workdayReply) {
	words := append(strings.SplitN(request, " ", 3), "")
	r, err := http.NewRequestWithContext(d.t.Context(), words[0], m.url+words[1], strings.NewReader(words[2]))
	if err != nil {
		d.t.Fatal(err)
	}
	if user != "" {
		r.Header.Set("Authorization", "Bearer "+d.tokens[user])
	}
	if words[1] == "/v1/uploads" {
		r.Header.Set("Tus-Resumable", api.TusVersion)
		r.Header.Set("Upload-Length", strconv.Itoa(len(words[2])))
		r.Header.Set("Content-Type", api.TusChunkMedia)
	}

	resp, err := (&http.Client{Timeout: time.Minute}).Do(r)
	if err != nil {
		return a
	}
	defer resp.Body.Close()

	if body, err := io.ReadAll(resp.Body); err == nil {
		a.status, a.body, a.location = resp.StatusCode, string(body), resp.Header.Get("Location")
		_ = json.Unmarshal(body, &a) // not every response is JSON
	}
	return a
}
