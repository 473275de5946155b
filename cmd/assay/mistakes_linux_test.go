package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/testtier"
)

// mistakeRig is a cluster with cold months, and a model of its table. Each mistake follows the way back that
// docs/troubleshooting.md gives for its message.
type mistakeRig struct {
	*fleet
	t      *testing.T
	random *rand.Rand
	root   string // the directory that holds the stores
	urlOf  func(store string) string
	store  string
	rows   [][]int // the patients of each month, as its file has them
	erased map[int]bool
	ahead  time.Duration
	beside int // files that the table of that name has acknowledged
}

const mistakeQuestion = "SELECT COUNT(*) AS n, SUM(v * v) AS s FROM labs WHERE patient LIKE 'P%'"

func newMistakeRig(t *testing.T, nodes int, bucket bool, seed uint64) *mistakeRig {
	r := &mistakeRig{t: t, random: rand.New(rand.NewPCG(seed, 0)), root: t.TempDir(), store: "m", erased: map[int]bool{}}
	r.urlOf = func(store string) string { return "file://" + filepath.Join(r.root, store) }
	if bucket {
		g := objecttest.NewGateway(t)
		r.root = g.Dir
		r.urlOf = func(store string) string { return "s3://" + g.Bucket + "/" + store + "?endpoint=" + g.Endpoint }
	}
	r.start(nodes, r.urlOf(r.store))
	return r
}

func (r *mistakeRig) start(nodes int, mirror string) {
	t := r.t
	at := site{flags: []string{"--mirror", mirror, "--cache-size", "0"}, env: s3Environment()}
	r.fleet = &fleet{site: at, t: t, bin: cmp.Or(os.Getenv("ASSAY_MISTAKES_BINARY"), binary(t)), dir: t.TempDir()}
	for range nodes {
		r.newMember()
	}
	r.certify(r.members...)
	for _, m := range r.members {
		noError(t, r.launch(m))
	}
	r.healthy()

	r.sql("CREATE TABLE labs (patient VARCHAR, v BIGINT)")
	r.sql("ALTER TABLE labs SET SUBJECT (patient)")
	r.run("table", "publish", "labs", "--in-clear", "--yes")
	r.run("table", "lifecycle", "labs", "--local-periods", "1")
	r.sql("CREATE TABLE beside LIKE labs")
	r.run("table", "lifecycle", "beside", "--local-periods", "1")
	for range 3 {
		r.loadNext()
	}
}

func (r *mistakeRig) launch(m *member) (err error) {
	if len(r.members) > 1 {
		return m.launch()
	}
	m.p, err = launchIn(r.t, append(s3Environment(), m.clock.environment()), r.bin, m.data,
		append([]string{"--http", m.http}, r.flags...)...)
	return err
}

// restart ends all nodes, and starts them together.
func (r *mistakeRig) restart(end func(*process), between func()) {
	for _, m := range r.members {
		end(m.p)
	}
	between()
	failures := make(chan error)
	for _, m := range r.members {
		go func() { failures <- r.launch(m) }()
	}
	for range r.members {
		noError(r.t, <-failures)
	}
}

func (r *mistakeRig) base() string           { return r.members[0].url }
func (r *mistakeRig) sql(text string) string { return queryCSV(r.t, r.base(), text) }

// shows checks that an output has a message, and that the manual explains it.
func (r *mistakeRig) shows(output, message string) {
	r.t.Helper()
	page, err := os.ReadFile("../../docs/troubleshooting.md")
	if err != nil || !strings.Contains(output, message) || !bytes.Contains(page, []byte(message)) {
		r.fail("want %q in the manual and in: %s", message, output)
	}
}

func (r *mistakeRig) send(n int, options string) string {
	body := "patient,v\n"
	for _, p := range r.rows[n] {
		body += fmt.Sprintf("P%d,%d\n", p, p)
	}
	target := r.base() + "/v1/tables/labs/load?ack=mirror&mode=replace&source=H1&period=" + month(n) + options
	req, err := http.NewRequest(http.MethodPut, target, strings.NewReader(body))
	noError(r.t, err)
	_, text := do(r.t, req)
	return text
}

func (r *mistakeRig) loadNext() {
	n := len(r.rows)
	r.rows = append(r.rows, []int{7000 + 10*n, 7001 + 10*n, 7002 + 10*n})
	if text := r.send(n, ""); !strings.Contains(text, `"accepted":3`) {
		r.members[0].p.stop() // which completes its log
		r.fail("%s", text)
	}
}

// sendBeside sends the next file of the second table. After a failure that is the same one again.
func (r *mistakeRig) sendBeside() error {
	target := r.members[r.beside%len(r.members)].url + "/v1/tables/beside/load?ack=mirror&source=H1&period="
	req, err := http.NewRequestWithContext(r.t.Context(), http.MethodPut, target+month(r.beside),
		strings.NewReader(fmt.Sprintf("patient,v\nB,%d\n", r.beside)))
	if err != nil {
		return err
	}
	res, err := (&http.Client{Timeout: healthyFor}).Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if text, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK && res.StatusCode != http.StatusCreated {
		return fmt.Errorf("%s: %s", res.Status, text)
	}
	r.beside++
	return nil
}

// besideLoads makes a mistake while files arrive. They go to a second table, since they would create a dropped one
// anew, and become rarer, so that the mirror drains on a slow machine too.
func (r *mistakeRig) besideLoads(mistake func()) {
	ctx, stop := context.WithCancel(r.t.Context())
	defer stop()
	var sender sync.WaitGroup
	sender.Go(func() {
		for pause := 20 * time.Millisecond; loop.Sleep(ctx, pause); {
			if r.sendBeside() == nil {
				pause += pause / 2
			}
		}
	})
	mistake()
	stop()
	sender.Wait()
	eventually(r.t, r.sendBeside)
}

func (r *mistakeRig) want() string {
	count, sum := 0, 0
	for _, p := range slices.Concat(r.rows...) {
		if !r.erased[p] {
			count, sum = count+1, sum+p*p
		}
	}
	return fmt.Sprintf("n,s\n%d,%d\n", count, sum)
}

func (r *mistakeRig) await(question, want string) {
	r.t.Helper()
	eventually(r.t, func() error {
		if _, got := query(r.t, r.base(), question); got != want {
			return fmt.Errorf("%s: %s, want %s", question, got, want)
		}
		return nil
	})
}

// check has the mirror listed, and compares the cluster and a restore with the model.
func (r *mistakeRig) check() {
	r.run("backup", "create", "--wait")
	drained(r.t, r.base())
	data := filepath.Join(r.t.TempDir(), "drill")
	r.run("restore", "--from", r.flags[1], "--data", data)
	drill, err := launchIn(r.t, r.env, r.bin, data, "--mirror", "none")
	noError(r.t, err)
	defer drill.kill()
	for _, base := range []string{drill.url, r.base()} {
		checkQuery(r.t, base, mistakeQuestion, r.want())
		checkQuery(r.t, base, "SELECT COUNT(*) AS n, COUNT(DISTINCT v) AS d FROM beside",
			fmt.Sprintf("n,d\n%d,%[1]d\n", r.beside))
	}
	r.healthy()
}

func (r *mistakeRig) erase(n int) {
	r.erased[r.rows[n][0]] = true
	r.run("erase", fmt.Sprint("P", r.rows[n][0]), "--yes")
}

// awaitCold returns the file name of a month's segment, once no node has it.
func (r *mistakeRig) awaitCold(n int) string {
	name := strings.Fields(r.sql("SELECT s.segment_id FROM assay.segments s JOIN assay.deliveries d " +
		"USING (delivery_id) WHERE d.table_name = 'labs' AND d.period = '" + month(n) + "'"))[1] + ".parquet"
	eventually(r.t, func() error {
		return filepath.WalkDir(r.dir, func(path string, _ fs.DirEntry, _ error) error {
			if filepath.Base(path) == name {
				return errors.New(path + " is still there")
			}
			return nil
		})
	})
	drained(r.t, r.base())
	return name
}

// coldObject returns a cold month's object and its Iceberg copy.
func (r *mistakeRig) coldObject(n int) (live, iceberg string) {
	name := r.awaitCold(n)
	return filepath.Join(r.root, r.store, "kept/1", name),
		filepath.Join(r.root, r.store, "protected-iceberg/labs/data", name)
}

func (r *mistakeRig) copyOf(dir string) string {
	to := filepath.Join(r.t.TempDir(), "copy")
	noError(r.t, os.CopyFS(to, os.DirFS(dir)))
	return to
}

func (r *mistakeRig) setClocks(ahead time.Duration) {
	for _, m := range r.members {
		m.clock.set(r.t, ahead)
	}
}

func (r *mistakeRig) deleteObject() {
	live, _ := r.coldObject(r.random.IntN(len(r.rows) - 1))
	noError(r.t, os.Remove(live))
}

func (r *mistakeRig) damageAllCopies() {
	n := r.random.IntN(len(r.rows) - 1)
	r.erase(n)
	r.sql("UPDATE labs SET v = -v WHERE _period = '" + month(n) + "'")
	live, iceberg := r.coldObject(n)
	info, err := os.Stat(live)
	noError(r.t, err)
	for _, name := range []string{live, iceberg} {
		noError(r.t, os.WriteFile(name, make([]byte, info.Size()), 0o600))
	}
	if out, err := r.try("repair", "--wait"); err == nil || !strings.Contains(out, month(n)) {
		r.fail("repair does not name the month: %s", out)
	}

	r.restart((*process).kill, func() {})
	status := r.run("cluster", "status")
	if r.shows(status, "are lost, and queries that need them fail"); !strings.Contains(status, "labs H1 "+month(n)) {
		r.fail("the month is not named: %s", status)
	}
	out, _ := r.try("backup", "create", "--wait")
	r.shows(out, "is stored, but lacks")
	r.shows(r.send(n, ""), "lost-and-changed")
	if text := r.send(n, "&force=1"); !strings.Contains(text, "the UPDATE of") {
		r.fail("the lost change is not named: %s", text)
	}
}

func (r *mistakeRig) destroyAndUndo(statement string) {
	r.sql(statement)
	r.erase(r.random.IntN(len(r.rows)))
	r.run("table", "undo", "labs")
	r.run("table", "publish", "labs", "--in-clear", "--yes") // an undo gives out no identifiers by itself
	if out := r.run("table", "lifecycle", "labs"); !strings.Contains(out, "on disk: 1 month") {
		r.fail("the settings are gone: %s", out)
	}
}

func (r *mistakeRig) keepTooFew() {
	r.run("table", "lifecycle", "labs", "--keep-periods", strconv.Itoa(len(r.rows)))
	put(r.t, r.base(), "labs", "H2", month(len(r.rows)+60), []byte("patient,v\nX,0\n"))
	if out := r.run("table", "lifecycle", "labs"); strings.Contains(out, "expired") || !strings.Contains(out, month(0)) {
		r.fail("a mistyped year retires a month: %s", out)
	}
	r.sql("DELETE FROM labs WHERE _source = 'H2'")
	r.loadNext()
	r.await("SELECT MIN(_period) AS p FROM labs", "p\n"+month(1)+"\n")
	r.run("table", "lifecycle", "labs", "--keep-periods", "all")
	r.await(mistakeQuestion, r.want())
}

func (r *mistakeRig) startYearsAhead() {
	r.sql("DROP TABLE labs")
	r.restart((*process).stop, func() { r.setClocks(3 * 365 * 24 * time.Hour) })
	r.run("repair", "--wait")
	r.shows(r.run("cluster", "status"), "which purges nothing yet")
	r.restart((*process).stop, func() { r.setClocks(r.ahead) })
	r.sql("UNDO DROP TABLE labs")
}

func (r *mistakeRig) startOldSnapshot() {
	others := map[*member]string{}
	r.restart((*process).stop, func() {
		for _, m := range r.members {
			others[m] = r.copyOf(m.data)
		}
	})
	r.healthy()
	r.loadNext()
	swap := func() {
		for m := range others {
			m.data, others[m] = others[m], m.data
		}
	}
	r.restart((*process).kill, swap)
	for _, m := range r.members {
		_, text := query(r.t, m.url, mistakeQuestion)
		r.shows(text, "this data directory is an old copy")
	}
	r.restart((*process).kill, swap)
}

func (r *mistakeRig) moveMirror() {
	r.coldObject(0)
	old, backups := r.store, r.backups()
	r.store += "m"
	r.restart((*process).stop, func() {
		r.shows(r.run("mirror", "move", "--from", r.urlOf(old), "--to", r.urlOf(r.store)), "has moved")
		r.flags[1] = r.urlOf(r.store)
	})
	r.run("verify", "--wait")
	noError(r.t, os.RemoveAll(filepath.Join(r.root, old)))
	if !slices.Contains(r.backups(), backups[0]) {
		r.fail("backup %s has not moved", backups[0])
	}
}

func TestWalkOfMistakes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		nodes  int
		bucket bool
		steps  string
	}{
		{"one", 1, false, "delete drop truncate replace retention clock snapshot move"},
		{"one-loss", 1, false, "damage"}, // an Iceberg table that starts over after a loss takes a minute
		{"three", 3, false, "delete drop"},
		{"s3-one", 1, true, "delete damage replace snapshot move"},
		{"s3-three", 3, true, "delete damage truncate retention snapshot"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			seed, _ := strconv.ParseUint(os.Getenv("ASSAY_MISTAKES_SEED"), 10, 64)
			r := newMistakeRig(t, c.nodes, c.bucket, seed)
			mistakes := map[string]func(){
				"delete": r.deleteObject, "damage": r.damageAllCopies, "retention": r.keepTooFew,
				"clock": r.startYearsAhead, "snapshot": r.startOldSnapshot, "move": r.moveMirror,
				"drop":     func() { r.destroyAndUndo("DROP TABLE labs") },
				"truncate": func() { r.destroyAndUndo("TRUNCATE labs") },
				"replace":  func() { r.destroyAndUndo("CREATE OR REPLACE TABLE labs AS SELECT 1 AS a") },
			}
			steps := strings.Fields(cmp.Or(os.Getenv("ASSAY_MISTAKES"), c.steps))
			steps = testtier.OneIn(t, 4, steps)
			for _, i := range r.random.Perm(len(steps)) {
				if t.Log(steps[i]); steps[i] == "clock" && !fakeClocks {
					continue
				}
				r.besideLoads(mistakes[steps[i]])
				r.healthy()
				r.loadNext()
				r.check()
				if r.ahead += time.Minute; !c.bucket { // a bucket refuses a clock that is far off
					r.ahead += 2 * time.Hour // less than a day in all, since the times of files do not follow
				}
				r.setClocks(r.ahead)
			}
		})
	}
}

// A copy serves nothing until it is started as a drill, or takes over.
func TestCopiedDirectory(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	r.awaitCold(0)
	r.awaitCold(1) // or the original goes on by itself, and the copy is refused for being old
	var copied string
	r.restart((*process).stop, func() { copied = r.copyOf(r.members[0].data) })
	refused := func(data, message string) {
		p := serve(t, r.bin, data, r.flags...)
		defer p.kill()
		_, text := query(t, p.url, "DROP TABLE labs")
		r.shows(text, message)
	}
	refused(copied, "another copy of this data directory")
	drill := serve(t, r.bin, copied, "--mirror", "none")
	checkQuery(t, drill.url, mistakeQuestion, r.want())
	drill.stop()
	_, err := launch(t, r.bin, copied, "--mirror", r.urlOf("typo"))
	r.shows(fmt.Sprint(err), "some segments are cold")

	r.erase(0)
	r.check()
	r.members[0].p.stop()
	refused(copied, "another copy of this data directory")
	r.run("mirror", "take-over", "--data", copied)
	checkQuery(t, serve(t, r.bin, copied, r.flags...).url, mistakeQuestion, r.want())
	refused(r.members[0].data, "has taken the mirror over")
}

func TestUndoKeepsRulesRevocationsAndErasures(t *testing.T) {
	t.Parallel()
	bin := binary(t)
	p := serve(t, bin, t.TempDir())
	c := tenantsOf(t, p)
	c.addUsers("ada", "bob", "eve")
	run := func(args ...string) {
		cmd := exec.Command(bin, args...)
		cmd.Env = append(cmd.Environ(), "ASSAY_URL="+p.url, "ASSAY_TOKEN="+c.tokens["root"])
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
	}
	c.sql("CREATE TABLE labs (patient VARCHAR, v BIGINT)", "ALTER TABLE labs SET SUBJECT (patient)",
		"INSERT INTO labs VALUES ('P1', 1), ('P2', 2)", "INSERT INTO labs VALUES ('P3', 3), ('P4', 4)",
		"GRANT SELECT (patient, v, _source, _period) ON labs TO ada, bob, eve",
		"CREATE ROW POLICY few ON labs TO ada, bob USING (v < 4)")
	run("table", "compact", "labs", "--wait")
	c.sql("DROP TABLE labs", "REVOKE SELECT ON labs FROM bob", "REVOKE ALL ON labs FROM eve",
		"DROP ROW POLICY few ON labs")
	run("erase", "P1", "--yes")
	if r := c.send(0, "ada", "POST /v1/sql", "UNDO TABLE labs"); r.status != http.StatusNotFound {
		t.Errorf("a reader undoes it: %s", r.body)
	}
	c.sql("UNDROP TABLE labs")

	const question = "SELECT v FROM labs ORDER BY 1"
	if r := c.send(0, "ada", "POST /v1/sql?format=csv", question); r.body != "v\n2\n3\n" {
		t.Errorf("ada sees %s", r.body)
	}
	for _, user := range []string{"bob", "eve"} {
		if r := c.send(0, user, "POST /v1/sql", question); r.status == http.StatusOK {
			t.Errorf("%s sees %s", user, r.body)
		}
	}
	run("verify", "--wait")
}
