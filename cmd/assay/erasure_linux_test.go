package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	signer "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/object/objecttest"
)

// forgotten is the patient to erase. The identifier sorts first, so it is the lower bound of every file that has it.
const forgotten = "AAQ7K2X9"

// clinic is a cluster with a real S3 server, in which one patient is in every place that can hold one.
type clinic struct {
	*fleet
	t      *testing.T
	bucket *objecttest.Gateway
	stall  atomic.Pointer[func(*http.Request) bool] // says which requests the store never answers
	via    *member

	replacing, held, result, backup string
	past                            uint64

	holdsBreaches string // the member of a table's checks without which an earlier release only warns
}

func newClinic(t *testing.T, release string) *clinic {
	if !fakeClocks {
		t.Skip("the clock cannot be advanced here")
	}
	c := &clinic{t: t, bucket: objecttest.NewGateway(t)}
	proxy := newFlaky(t, c.bucket.Endpoint, objecttest.Faults{})
	proxy.via = roundTrip(c.toStore)
	c.fleet = newFleet(t, 3, site{release: release, env: s3Environment(), flags: []string{
		"--mirror", "s3://" + c.bucket.Bucket + "/m?region=us-east-1&endpoint=" + proxy.address,
		"--backup-every", "3s", "--backup-keep", "1", "--compact", "off",
	}})
	c.via = c.members[0]

	c.sql("CREATE USER root IDENTIFIED BY '" + samplePassword + "' DEFAULT ROLE administrator")
	var root api.Credential
	awaitCode(t, func() (err error) {
		root, err = c.via.clientWith(t, "").Login(t.Context(), "root", samplePassword)
		return err
	}, "")
	c.signInAs(root.Token)
	c.signInAs(c.member("token", c.want(201, "POST", "/v1/tokens", `{"name":"lasting"}`)))
	c.healthy()
	return c
}

// toStore signs a request anew, since the store's clock does not advance with those of the nodes.
func (c *clinic) toStore(r *http.Request) (*http.Response, error) {
	if stall := c.stall.Load(); stall != nil && (*stall)(r) {
		return nil, http.ErrHandlerTimeout
	}
	keys := aws.Credentials{AccessKeyID: objecttest.AccessKey, SecretAccessKey: objecttest.SecretKey}
	s := signer.NewSigner(func(o *signer.SignerOptions) { o.DisableURIPathEscaping = true })
	err := s.SignHTTP(r.Context(), keys, r, r.Header.Get("X-Amz-Content-Sha256"), "s3", "us-east-1", time.Now())
	if err != nil {
		return nil, err
	}
	return http.DefaultTransport.RoundTrip(r)
}

func (c *clinic) want(status int, method, path, body string, header ...string) string {
	c.t.Helper()
	r, err := http.NewRequest(method, c.via.url+path, strings.NewReader(body))
	noError(c.t, err)
	if strings.HasPrefix(body, "{") {
		r.Header.Set("Content-Type", "application/json")
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	got, text := do(c.t, r)
	if got != status {
		c.fail("%s %s %.80q: status %d, want %d: %s", method, path, body, got, status, text)
	}
	return text
}

func (c *clinic) member(name, object string) string {
	c.t.Helper()
	var members map[string]any
	noError(c.t, json.Unmarshal([]byte(object), &members))
	return fmt.Sprint(members[name])
}

func (c *clinic) sql(statement string) string {
	c.t.Helper()
	return c.want(200, "POST", "/v1/sql?format=csv", statement)
}

// plantedFile has a line for the patient and for some others, and one of each that is rejected.
func plantedFile(version, others int) string {
	text := fmt.Sprintf("patient,test,value\n%s,GLU,%d\n%[1]s,K,1,surplus\nP0,K,2,surplus\n", forgotten, version)
	for i := range others {
		text += fmt.Sprintf("P%d,GLU,%d\n", i%4, 100*version+i)
	}
	return text
}

func (c *clinic) load(status int, slot, file string) (r ingest.Receipt) {
	c.t.Helper()
	text := c.want(status, "PUT", "/v1/tables/labs/load?header=true&max_rejects=9&"+slot, file)
	noError(c.t, json.Unmarshal([]byte(text), &r))
	return r
}

// upload returns the path of a complete upload that is not loaded yet.
func (c *clinic) upload(file string) string {
	r, err := http.NewRequest(http.MethodPost, c.via.url+"/v1/uploads", nil)
	noError(c.t, err)
	r.Header = http.Header{"Tus-Resumable": {"1.0.0"}, "Upload-Length": {fmt.Sprint(len(file))}}
	created, err := http.DefaultClient.Do(r)
	noError(c.t, err)
	created.Body.Close()

	path := "/v1/uploads/" + filepath.Base(created.Header.Get("Location"))
	c.want(204, "PATCH", path, file,
		"Tus-Resumable", "1.0.0", "Upload-Offset", "0", "Content-Type", "application/offset+octet-stream")
	return path
}

func (c *clinic) awaitSuccess(path string) {
	pollUntil(c.t, path+" has succeeded", func() bool {
		return c.member("state", c.want(200, "GET", path, "")) == "SUCCEEDED"
	})
}

// plant uses only what release 0.3 could do.
func (c *clinic) plant() {
	c.load(201, "source=H2&period=2025-01", "patient,test,value\nP1,GLU,1\nP7,K,2\n")
	c.load(201, "source=H1&period=2025-01", plantedFile(1, 20))
	c.load(201, "source=H1&period=2025-02&skip=1", "Addendum for "+forgotten+"\n"+plantedFile(2, 20))
	c.run("table", "compact", "labs", "--wait", "--url", c.via.url)
	c.past = clusterOf(c.t, c.via.url).Index
	c.replacing = c.load(201, "source=H1&period=2025-01", plantedFile(3, 20)).DeliveryID.String()

	commit := c.upload(plantedFile(4, 20)) + "/commit?table=labs&source=H1&period=2025-03&max_rejects=9"
	c.awaitSuccess("/v1/jobs/" + c.member("id", c.want(202, "POST", commit, "")))
	c.upload(plantedFile(5, 20))
	c.sql("DELETE FROM labs WHERE patient = '" + forgotten + "' AND _period = '2025-03'")

	c.want(200, "PUT", "/v1/tables/labs/checks", `{"rows_change":0.5`+c.holdsBreaches+`}`)
	rejected := c.load(202, "source=H1&period=2025-04", plantedFile(6, 90)).DeliveryID.String()
	c.run("delivery", "decline", rejected, "--reason", "too long", "--url", c.via.url)
	c.held = c.load(202, "source=H1&period=2025-04&ack=mirror", plantedFile(7, 90)).DeliveryID.String()
	c.want(200, "PUT", "/v1/tables/labs/checks", `{"rows_change":0}`)

	c.sql("CREATE TABLE copied AS SELECT _source AS site, patient, value FROM labs")
	c.result = "/v1/queries/" + c.member("id", c.want(202, "POST", "/v1/queries", "SELECT * FROM labs"))
	c.awaitSuccess(c.result)
	c.want(200, "HEAD", "/v1/sql?format=parquet&q="+url.QueryEscape("SELECT * FROM labs"), "")

	c.run("backup", "create", "--wait")
	scheduled := func(name string) bool { return strings.HasSuffix(name, "-scheduled") }
	c.backup = slices.DeleteFunc(c.backups(), scheduled)[0]
	c.healthy()
	drained(c.t, c.leader().url)
}

// plantMore adds what only this release has.
func (c *clinic) plantMore() {
	c.sql("/* assay_accept=bare-identifier */ " + // so the view has the number, but not its source
		"CREATE MATERIALIZED VIEW visits AS SELECT patient, COUNT(*) AS n FROM labs GROUP BY 1")
	c.sql("CREATE TABLE dropped AS SELECT _source AS site, patient FROM labs")
	c.sql("DROP TABLE dropped")
	c.plantUnfinishedBackup()
	c.healthy()
	drained(c.t, c.leader().url)
}

// plantUnfinishedBackup leaves what a node does that stops before it has written a backup's manifest.
func (c *clinic) plantUnfinishedBackup() {
	key := backup.SnapshotKey(time.Now().UTC().Format("20060102T150405Z") + "-1-scheduled")
	store := objecttest.ServerStore(c.t, c.bucket.Endpoint, c.bucket.Bucket, "m")
	noError(c.t, store.Put(c.t.Context(), key, strings.NewReader(forgotten)))
}

func (c *clinic) holding() []string { return filesWith(c.t, forgotten, c.dir, c.bucket.Dir) }

func (c *clinic) await(id, what string, holds func(*erasure.Report) bool) (r erasure.Report) {
	c.t.Helper()
	for deadline := time.Now().Add(healthyFor); ; time.Sleep(100 * time.Millisecond) {
		r = erasure.Report{}
		if err := c.via.get("/v1/erasures/"+id, &r); err == nil && holds(&r) {
			return r
		} else if time.Now().After(deadline) {
			c.fail("gave up waiting until %s: %v %+v", what, err, r)
		}
	}
}

func stateOf(r *erasure.Report, place string) erasure.PlaceState {
	for _, p := range r.Places {
		if p.Name == place {
			return p.State
		}
	}
	return ""
}

// eraseWithFaults erases while the node that has the uploads, jobs and results is down. It kills the leader when that
// has committed the rewrite of one table and is storing another.
func (c *clinic) eraseWithFaults() (id string) {
	absent := c.via
	absent.p.kill()
	pollUntil(c.t, "another node leads", func() bool { return c.leader() != absent })
	c.via = c.leader()

	var staged atomic.Int64
	stall := func(r *http.Request) bool {
		return r.Method == http.MethodPut && strings.Contains(r.URL.Path, "/kept/") && staged.Add(1) > 1
	}
	c.stall.Store(&stall)
	id = c.member("id", c.want(202, "POST", "/v1/erasures",
		`{"subjects":[{"identifier":"`+forgotten+`","source":"H1"}]}`))
	pollUntil(c.t, "the erasure is midway", func() bool { return staged.Load() > 1 })
	c.via.p.kill()
	c.stall.Store(nil)
	c.via.start()

	r := c.await(id, "the tables are cleared", func(r *erasure.Report) bool { return r.State == erasure.Waiting })
	if stateOf(&r, "node "+absent.id) != erasure.PlacePending {
		c.t.Errorf("the absent node is not pending: %+v", r.Places)
	}
	want := erasure.Table{Name: "labs", Rows: 3, Rejects: 4, Deliveries: 3, Held: 1, Versions: 2}
	if !slices.Contains(r.Tables, want) {
		c.t.Errorf("the report has %+v, want %+v", r.Tables, want)
	}

	absent.start()
	c.via = absent
	r = c.await(id, "nothing is pending", func(r *erasure.Report) bool {
		return !slices.ContainsFunc(r.Places, func(p erasure.Place) bool { return p.State == erasure.PlacePending })
	})
	if stateOf(&r, "uploads") != erasure.PlaceUntil || stateOf(&r, "kept backups") != erasure.BeyondReach {
		c.t.Errorf("the open upload or the backup is not reported: %+v", r.Places)
	}
	c.healthy()
	return id
}

func (c *clinic) tryWaysBack() {
	c.want(200, "POST", "/v1/deliveries/"+c.replacing+"/revert", "")
	past := c.want(200, "POST", fmt.Sprint("/v1/sql?format=csv&at=", c.past), "SELECT COUNT(*) AS n FROM labs")
	if past != "n\n42\n" {
		c.t.Errorf("history has %s", past)
	}
	if status := c.want(200, "GET", c.result, ""); c.member("expired", status) != "true" {
		c.t.Errorf("the stored result has not expired: %s", status)
	}

	var approved ingest.Receipt
	text := c.want(200, "POST", "/v1/deliveries/"+c.held+"/approve", "")
	noError(c.t, json.Unmarshal([]byte(text), &approved))
	for _, r := range []ingest.Receipt{
		approved,
		c.load(201, "source=H1&period=2025-02", plantedFile(8, 90)),
		c.load(201, "source=H1&period=2025-05", plantedFile(9, 90)),
	} {
		if r.RecordsIn != 93 || r.Accepted != 90 || r.Rejected != 2 || r.Excluded != 1 {
			c.t.Errorf("period %s: %+v", r.Period, r)
		}
	}
	checkQuery(c.t, c.via.url, "SELECT COUNT(*) AS n FROM labs WHERE patient = '"+forgotten+"'", "n\n0\n")
}

const (
	allLabs   = "SELECT _source, _period, patient, test, value FROM labs %s ORDER BY 1, 2, 3, 5"
	allCopied = "SELECT * FROM copied %s ORDER BY 1, 2, 3"
)

// checkErasure erases the patient, who may remain only in the files that remaining matches.
func (c *clinic) checkErasure(remaining string) *erasure.Report {
	t := c.t
	before := c.holding()
	for _, place := range []string{
		`segments/.*\.parquet`, `\.stats`, `rejects\.`, `receipt\.json`, `uploads/`, `result\.arrow`,
		`/m/kept/`, `/m/deliveries/`, `/protected-iceberg/labs/data/`, `/m/backups/`,
	} {
		if !slices.ContainsFunc(before, regexp.MustCompile(place).MatchString) {
			t.Errorf("the patient was not planted in %s", place)
		}
	}
	others := map[string]string{}
	for _, q := range []string{allLabs, allCopied} {
		others[fmt.Sprintf(q, "")] = c.sql(fmt.Sprintf(q, "WHERE patient <> '"+forgotten+"'"))
	}
	wantOnly := func(pattern string) {
		t.Helper()
		for _, name := range slices.DeleteFunc(c.holding(), regexp.MustCompile(pattern).MatchString) {
			t.Errorf("the patient is in %s", name)
		}
	}

	id := c.eraseWithFaults()
	wantOnly(remaining + `|/uploads/|/m/(kept|staging|deliveries|backups)/`) // an earlier release has written staging/

	data := filepath.Join(t.TempDir(), "data")
	c.run("restore", "--from", c.flags[1], "--data", data, "--backup", c.backup)
	restored, err := launchIn(t, c.env, c.bin, data, "--mirror", "none")
	noError(t, err)
	for q, rows := range others {
		checkQuery(t, strings.Replace(c.via.url, c.via.http, strings.TrimPrefix(restored.url, "http://"), 1), q, rows)
		checkQuery(t, c.via.url, q, rows)
	}
	restored.kill()
	c.tryWaysBack()

	c.run("backup", "discard", c.backup)
	drained(t, c.leader().url)
	for _, m := range c.members {
		m.clock.set(t, 25*time.Hour)
	}
	r := c.await(id, "it is done", func(r *erasure.Report) bool { return r.State == erasure.Done })
	wantOnly(remaining)
	for _, m := range c.members {
		if strings.Contains(m.p.log(), forgotten) {
			t.Errorf("the patient is in the log of %s", m.id)
		}
	}
	c.verified()
	c.run("audit", "verify")
	return &r
}

const createLabs = "CREATE TABLE labs (patient VARCHAR, test VARCHAR, value BIGINT) ORDER BY (patient)"

func TestErasureReachesEveryFile(t *testing.T) {
	notShort(t)
	c := newClinic(t, "")
	c.sql(createLabs)
	c.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")
	c.run("table", "publish", "labs", "--in-clear", "--yes")
	c.plant()
	c.plantMore()
	if jobs := filesWith(t, forgotten, filepath.Join(c.via.data, "jobs")); len(jobs) > 0 {
		t.Errorf("the patient is in job records: %v", jobs)
	}
	if r := c.checkErasure("^$"); stateOf(r, "catalog log") == "" || stateOf(r, "audit log") == "" {
		t.Errorf("the report does not name both logs: %+v", r.Places)
	}
}

func TestErasureOfALevel3Table(t *testing.T) {
	notShort(t)
	c := newClinic(t, level3Release().binary(t))
	c.holdsBreaches = `,"on_breach":"hold"`
	c.sql(createLabs)
	c.plant()
	c.upgradeAll()
	c.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")
	c.sql("ALTER TABLE copied SET SUBJECT (patient) PER SOURCE (site)")
	c.run("table", "publish", "labs", "--in-clear", "--yes")
	c.plantMore()
	if r := c.checkErasure(`/n\d/raft/|/m/catalog/(log|snapshots)/`); stateOf(r, "catalog log") != erasure.BeyondReach {
		t.Errorf("the report does not name the catalog's log: %+v", r.Places)
	}
}
