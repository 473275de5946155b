package forecast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/assaydb/assay/bench/contest"
	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/bench/scale"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/storage/loop"
)

// Trial is a run of three processes with a real S3 server. Every query is spread over them, first from their disks and
// then from the bucket. The jobs follow, on the cold table.
type Trial struct {
	Rows     int64   `json:"rows"`
	Segments int64   `json:"segments"`
	Bytes    int64   `json:"bytes"`
	Load     float64 `json:"load_average"`

	Local []Comparison `json:"local"`
	Cold  []Comparison `json:"cold"`
	Work  []Comparison `json:"work"`
}

// Comparison is one run beside its forecast.
type Comparison struct {
	Name     string `json:"name"`
	Measured Spent  `json:"measured"`
	Forecast Spent  `json:"forecast"`
}

// Spent is what all nodes have used.
type Spent struct {
	Seconds    float64 `json:"seconds,omitempty"`
	CPUSeconds float64 `json:"cpu_seconds,omitempty"`
	Requests   float64 `json:"requests,omitempty"`
	Bytes      float64 `json:"bytes,omitempty"`   // to and from the store
	Busiest    float64 `json:"busiest,omitempty"` // one node's share of the CPU time
}

const trialNodes, trialHospitals, trialMonths = 3, 3, 4

func (t *Trial) secondsPerRow() map[string]float64 {
	costs := map[string]float64{}
	for _, w := range t.Work {
		costs[w.Name] = w.Measured.CPUSeconds / float64(t.Rows)
	}
	return costs
}

// trialRun is a Trial in progress. After its first error, its steps do nothing.
type trialRun struct {
	Trial
	cfg     *Config
	bucket  *bucket
	cluster *demoProcess
	client  *client.Client
	session string
	idle    float64 // CPU seconds a second
	err     error
}

// RunTrial adds a trial to a result. It also forecasts anew, for a saved result that lacks some figures.
func (r *Result) RunTrial(ctx context.Context, cfg Config) (err error) {
	cfg.Deployment = r.Survey.Deployment
	if r.Model.Cold == nil {
		if err := r.forecastCold(ctx); err != nil {
			return err
		}
	}

	t, dir := &trialRun{cfg: &cfg}, filepath.Join(cfg.Work, "trial")
	defer os.RemoveAll(dir)
	if t.bucket, err = startBucket(ctx, cfg.S3Server, dir); err != nil {
		return err
	}
	defer t.bucket.close()
	env := append(t.bucket.env, "ASSAY_CACHE_SIZE=1", "ASSAY_COMPACT=off")
	t.cluster, err = startDemo(ctx, cfg.Binary, filepath.Join(dir, "nodes"), trialNodes, env, "--mirror",
		t.bucket.location())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.cluster.stop()) }()
	if t.client, err = client.New(t.cluster.url, ""); err != nil {
		return err
	}

	spec := measured(cfg.Rows, cfg.Deployment.Seed)
	spec.Hospitals, spec.Months = trialHospitals, trialMonths
	t.load(ctx, spec)
	t.query(ctx, r.Model.Store)
	t.maintain(ctx)
	if t.err != nil {
		return fmt.Errorf("trial: %w", t.err)
	}
	r.Trial, t.Load = &t.Trial, contest.Machine().LoadBefore
	return t.forecast(ctx, r, spec)
}

func (r *Result) forecastCold(ctx context.Context) error {
	machine, err := scale.Build(ctx, r.Survey.Deployment)
	if err != nil {
		return err
	}
	scans, err := planScans(ctx, machine, false)
	r.Model.addCold(cluster{r.Survey.Deployment, r.Model.Hardware, r.Model.Store, r.Measurement}, machine, scans)
	return err
}

// sql returns the rows of a statement as CSV, without the header.
func (t *trialRun) sql(ctx context.Context, text string) string {
	var out strings.Builder
	if t.err != nil {
		return ""
	}
	summary, err := t.client.Run(ctx, client.Statement{SQL: text, Format: "csv", Cache: "bypass", Session: t.session},
		&out)
	if t.err = err; err == nil {
		t.session = cmp.Or(summary.Session, t.session)
	}
	_, rows, _ := strings.Cut(out.String(), "\n")
	return strings.TrimSpace(rows)
}

func (t *trialRun) command(ctx context.Context, args ...string) {
	if t.err != nil {
		return
	}
	out, err := exec.CommandContext(ctx, t.cfg.Binary, append(args, "--url", t.cluster.url)...).CombinedOutput()
	if err != nil {
		t.err = fmt.Errorf("assay %s: %w: %s", args[0], err, out)
	}
}

// settle waits until the nodes have left the bucket alone for a while.
func (t *trialRun) settle(ctx context.Context) {
	for seen := int64(-1); t.err == nil && seen != t.bucket.requests.Load(); loop.Sleep(ctx, 2500*time.Millisecond) {
		seen = t.bucket.requests.Load()
	}
}

func (t *trialRun) measure(name string, run func()) Comparison {
	began, before := time.Now(), t.cluster.cpuByNode()
	requests, bytes := t.bucket.requests.Load(), t.bucket.bytes.Load()
	run()

	s := Spent{
		Seconds:  time.Since(began).Seconds(),
		Requests: float64(t.bucket.requests.Load() - requests), Bytes: float64(t.bucket.bytes.Load() - bytes),
	}
	for node, after := range t.cluster.cpuByNode() {
		used := max((after-before[node]).Seconds()-t.idle/trialNodes*s.Seconds, 0)
		s.CPUSeconds, s.Busiest = s.CPUSeconds+used, max(s.Busiest, used)
	}
	s.Busiest /= max(s.CPUSeconds, 1e-9)
	return Comparison{Name: name, Measured: s}
}

// work includes what the mirror does afterwards.
func (t *trialRun) work(ctx context.Context, name string, run func()) {
	t.cfg.Say("trial: %s", name)
	t.Work = append(t.Work, t.measure(name, func() { run(); t.settle(ctx) }))
}

func (t *trialRun) load(ctx context.Context, spec datagen.Spec) {
	t.settle(ctx)
	rest := t.measure("", func() { t.settle(ctx) }).Measured
	t.idle = rest.CPUSeconds / rest.Seconds

	t.work(ctx, loadWork, func() {
		var target *drive.Cluster
		if target, t.err = drive.Dial(t.cluster.url, "", false); t.err == nil {
			_, t.err = drive.Load(ctx, target, drive.LoadConfig{Spec: spec, Parallel: 2, Logf: t.cfg.Say})
		}
	})
	sizes := t.sql(ctx, "SELECT TABLE_ROWS, DATA_LENGTH FROM information_schema.tables WHERE TABLE_NAME = 'labs'")
	sizes += "," + t.sql(ctx, "SELECT COUNT(DISTINCT _segment) FROM labs")
	if t.err == nil {
		_, t.err = fmt.Sscanf(sizes, "%d,%d,%d", &t.Rows, &t.Bytes, &t.Segments)
	}
}

func (t *trialRun) query(ctx context.Context, st ObjectStore) {
	runAll := func() (all []Comparison) {
		t.sql(ctx, "SELECT MAX(LENGTH(patient_id)) FROM labs") // the forecast leaves the opening of segments out
		for _, q := range workload.LabBench() {
			all = append(all, t.measure(q.Name, func() { t.sql(ctx, q.SQL) }))
		}
		return all
	}
	t.cfg.Say("trial: queries")
	t.sql(ctx, "SET assay_disable = 'fusion,page_cache'") // at this size, one node would answer
	t.Local = runAll()

	t.command(ctx, "table", "lifecycle", "labs", "--local-periods", "0")
	t.settle(ctx)
	t.bucket.delay.Store(int64(st.FirstByteMS * 1e6))
	t.Cold = runAll()
	t.bucket.delay.Store(0)
	t.sql(ctx, "SET assay_disable = 'page_cache'")
}

func (t *trialRun) maintain(ctx context.Context) {
	statement := func(name, text string) { t.work(ctx, name, func() { t.sql(ctx, text) }) }
	command := func(name string, args ...string) { t.work(ctx, name, func() { t.command(ctx, args...) }) }

	patients := strings.Fields(t.sql(ctx, fmt.Sprint("SELECT patient_id FROM labs WHERE hospital_id = 'H0001' ",
		"GROUP BY 1 ORDER BY COUNT(*) DESC, 1 LIMIT ", cohortSize)))
	if len(patients) == 0 {
		t.err = cmp.Or(t.err, errors.New("the table has no patients"))
		return
	}
	one := " WHERE patient_id = '" + patients[0] + "'"
	command(verifyWork, "verify", "--wait")
	t.sql(ctx, "ALTER TABLE labs SET SUBJECT (patient_id)")
	command(filterWork, "table", "filter-subjects", "labs", "--wait")
	statement(patientWork, "SELECT collected_at, test_code, value, unit FROM labs"+one)
	statement(cohortWork, "SELECT AVG(value) FROM labs WHERE patient_id IN ('"+strings.Join(patients, "','")+"')")
	first := t.sql(ctx, "SELECT MIN(_segment) FROM labs"+one)
	statement(updateWork, "UPDATE labs SET value = 1"+one+" AND _segment = '"+first+"'")
	command(eraseWork, "erase", patients[0], "--yes")
	statement(refreshWork, "CREATE MATERIALIZED VIEW monthly AS "+
		"SELECT _period, test_code, AVG(value) AS mean FROM labs GROUP BY 1, 2")
	t.sql(ctx, "DROP MATERIALIZED VIEW monthly")
	t.settle(ctx)
	statement(copyWork, "CREATE TABLE copied AS SELECT * FROM labs")
	command(retypeWork, "table", "retype", "labs", "value", "DECIMAL(18,6)", "--job")
	statement(renameWork, "RENAME TABLE labs TO results")
	statement(icebergWork, "ALTER TABLE results DROP COLUMN unit")
}
