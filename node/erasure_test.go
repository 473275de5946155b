package node_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/schema"
)

// people parses "P1@H1 P2".
func people(list string) (subjects []erasure.Subject) {
	for word := range strings.FieldsSeq(list) {
		identifier, source, _ := strings.Cut(word, "@")
		subjects = append(subjects, erasure.Subject{Identifier: identifier, Source: source})
	}
	return subjects
}

func (s site) startErasure(list string) schema.ID {
	s.Helper()
	r, err := s.node.Erasures().Start(s.ctx, people(list))
	s.must(err)
	return r.ID
}

func (s site) awaitErasure(id schema.ID) (r *erasure.Report) {
	s.Helper()
	s.eventually("the erasure", func() bool {
		var err error
		r, err = s.node.Erasures().Report(s.ctx, id)
		s.must(err)
		return r.State != erasure.Running
	})
	return r
}

func (s site) erase(list string) *erasure.Report { return s.awaitErasure(s.startErasure(list)) }

func (s site) expectTables(r *erasure.Report, want ...erasure.Table) {
	s.Helper()
	if !slices.Equal(r.Tables, want) {
		s.Errorf("the report has %+v, want %+v", r.Tables, want)
	}
}

func (s site) expectBeyondReach(r *erasure.Report, place, detail string) {
	s.Helper()
	if !slices.ContainsFunc(r.Places, func(p erasure.Place) bool {
		return p.Name == place && p.State == erasure.BeyondReach && strings.Contains(p.Detail, detail)
	}) {
		s.Errorf("%s does not name %s: %+v", place, detail, r.Places)
	}
}

func TestErasureSparesEverybodyElse(t *testing.T) {
	s := openSite(t, nil).withLabs()
	_, err := s.node.Erasures().Plan(s.ctx, people("P1@H1"))
	s.expectCode(err, "no-subject")

	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE", "CREATE TABLE other AS SELECT 1 AS n")
	s.deliver("labs", "H2", "2025-02", labColumns+"P1,K,1\n")
	s.deliver("labs", "H1", "2025-03", labColumns+"P10,K,2\n")
	spared := s.deliver("labs", "H1", "2025-03", labColumns+"P10,K,3\np1,K,3\nP4,P1,3\n")
	past, pastTime := s.node.Catalog().Snapshot().Index(), time.Now()
	asOf := fmt.Sprint("SELECT COUNT(*) FROM labs FOR VERSION AS OF ", past)
	s.expect(asOf, "8", "")

	_, err = s.node.Erasures().Start(s.ctx, people("P1"))
	s.expectCode(err, "source-required")
	want := erasure.Table{Name: "labs", Rows: 2, Deliveries: 2}
	plan, err := s.node.Erasures().Plan(s.ctx, people("P3@H1 P1@H1 P@H1"))
	s.must(err)
	s.expectTables(plan, want)
	if !slices.Equal(plan.Unmatched, []int{1, 3}) || erasure.Requested(s.node.Catalog().Snapshot()) != 0 {
		t.Errorf("the dry run: %+v", plan)
	}

	first, second := s.startErasure("P1@H1"), s.startErasure("P3@H2")
	s.expectTables(s.awaitErasure(second), erasure.Table{Name: "labs", Rows: 1, Deliveries: 1})
	s.expectTables(s.awaitErasure(first), want)
	s.expectBeyondReach(s.awaitErasure(first), "tables without a subject", "other")
	s.expect("SELECT _source, patient FROM labs", "H1,P10 | H1,P2 | H1,P4 | H1,p1 | H2,P1", "")

	s.sql(asOf)
	earlier, err := s.try(planner.Request{SQL: "SELECT _source FROM labs WHERE patient = 'P1'", AtTime: pastTime})
	if err != nil || earlier.rows != "H2" {
		t.Errorf("history has P1 of %q: %v", earlier.rows, err)
	}
	s.expect(fmt.Sprint("SELECT n FROM other FOR VERSION AS OF ", past), "1", "")

	// Every file keeps its ID and its predecessor, and can still be withdrawn.
	labs, _ := s.node.Catalog().Snapshot().Table("labs")
	rewritten := s.node.Catalog().Snapshot().Slot(labs.ID, "H1", "2025-01")[0]
	_, err = s.node.Rewriter().RevertChange(s.ctx, s.node.Catalog().Snapshot().Changes(labs.ID)[0].ID, txn.Choices{})
	s.expectCode(err, "history-expired")
	for _, id := range []schema.ID{spared.DeliveryID, rewritten.ID} {
		_, err = s.node.Loader().Revert(s.ctx, id, txn.Choices{})
		s.must(err)
	}
	s.expect("SELECT _source, patient, value FROM labs", "H1,P10,2 | H2,P1,1", "")
}

func TestErasureClearsHiddenRowsAndReasons(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"data": dir}).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE")

	// This is the file of a segment that the erasure leaves alone.
	s.deliver("labs", "H2", "2025-02", labColumns+strings.Repeat("P9,K,1\n", 2000))
	snap := s.node.Catalog().Snapshot()
	labs, _ := snap.Table("labs")
	untouched := snap.RowsOf(snap.Slot(labs.ID, "H2", "2025-02")[0].ID)[0]
	saved := filepath.Join(dir, "cache", "hidden", untouched.Delivery.String()+"_"+untouched.ID.String())
	s.must(os.MkdirAll(filepath.Dir(saved), 0o700))
	s.must(os.WriteFile(saved, []byte("marks"), 0o600))

	var declared []schema.ID
	for _, period := range []string{"2025-07", "2025-08"} {
		empty := ingest.EmptyPeriod{Source: "H1", Period: period, Reason: "only P-4711 was tested"}
		r, err := s.node.Loader().DeclareEmpty(s.ctx, "labs", empty)
		s.must(err)
		declared = append(declared, r.DeliveryID)
	}
	_, err := s.node.Loader().Approve(s.ctx, declared[0], "root", txn.Choices{})
	s.must(err)

	id := s.startErasure("P-4711@H1")
	s.eventually("the sweep", func() bool { return s.awaitErasure(id).State == erasure.Done })
	if _, err := os.Stat(saved); !os.IsNotExist(err) {
		t.Errorf("the hidden rows of an untouched segment are left: %v", err)
	}
	r, err := s.node.Loader().Approve(s.ctx, declared[1], "root", txn.Choices{})
	s.must(err)
	for _, id := range []schema.ID{declared[0], r.DeliveryID} {
		r, err := s.node.Loader().Receipt(s.ctx, id)
		s.must(err)
		if !strings.HasPrefix(r.NothingToSend, "only ") || strings.Contains(r.NothingToSend, "4711") {
			t.Errorf("the reason for %s is %q", r.Period, r.NothingToSend)
		}
	}
}

func TestErasureCountsTheRowsOfADroppedTable(t *testing.T) {
	s := openSite(t, nil)
	s.sql("CREATE TABLE t (patient TEXT, value INT)", "ALTER TABLE t SET SUBJECT (patient)")
	s.deliver("t", "H1", "2025-01", "patient,value\nP1,1\nP2,2\n")
	s.deliver("t", "H1", "2025-01", "patient,value\nP1,3\nP1,4\nP2,5\n")
	s.sql("DROP TABLE t")

	want := erasure.Table{Name: "t (dropped)", Rows: 2, Versions: 2}
	plan, err := s.node.Erasures().Plan(s.ctx, people("P1"))
	s.must(err)
	s.expectTables(plan, want)
	s.expectTables(s.erase("P1"), want)
}

func TestErasureOfNumbersAndRejects(t *testing.T) {
	s := openSite(t, nil)
	s.sql("CREATE TABLE t (age INT, patient INT, value INT)", "ALTER TABLE t SET SUBJECT (patient)",
		"CREATE TABLE texts (patient TEXT)", "ALTER TABLE texts SET SUBJECT (patient)",
		"INSERT INTO texts VALUES ('42'), ('042')")
	file := "age;patient;value\n1;42;1\n2;\"42\";x\n42;7;x\n3;42;3;3\n42;420;4\n" + strings.Repeat("5;5;5\n", 20)
	s.deliver("t", "H1", "2025-01", file)

	s.expectTables(s.erase("042"), erasure.Table{Name: "t", Rows: 1, Rejects: 2, Deliveries: 1},
		erasure.Table{Name: "texts", Rows: 1, Deliveries: 1})
	s.expect("SELECT * FROM texts", "42", "")
	next := s.deliver("t", "H1", "2025-02", file+"5;5;5\n")
	if next.Excluded != 1 || next.Rejected != 3 || next.Columns[1].Max != "" {
		t.Errorf("the next month: %+v", next)
	}
	if !slices.Contains(next.Notes, "1 record of erased people is left out") {
		t.Errorf("a warning would hold each file that has the patient: %q", next.Warnings)
	}
	s.expect("SELECT line, LENGTH(raw), COUNT(*) FROM assay.rejects GROUP BY 1, 2", "3,0,2 | 4,6,2 | 5,0,2", "")

	resend, err := s.node.Loader().Resend(s.ctx, next.DeliveryID, reject.Technical)
	s.must(err)
	defer resend.Close()
	open, err := io.ReadAll(resend)
	s.must(err)
	fixed := strings.NewReader(strings.Replace(string(open), "7;x", "7;7", 1))
	_, err = s.node.Loader().Load(s.ctx, &ingest.Request{Table: "t", Amends: next.DeliveryID, Body: fixed})
	s.must(err)

	if a := s.sql("INSERT INTO t VALUES (1, 42, 1), (1, 8, 1)"); !strings.Contains(a.warnings, "erased-rows-excluded") {
		t.Errorf("the insert warns %q", a.warnings)
	}
	s.refuses("UPDATE t SET patient = 42 WHERE patient = 420", "erased-subject")
	s.expect("SELECT DISTINCT patient FROM t", "420 | 5 | 7 | 8", "")
	for d := range s.node.Catalog().Snapshot().AllDeliveries() {
		s.must(s.node.Loader().Audit(s.ctx, d))
	}
}

func TestErasureFollowsCopies(t *testing.T) {
	s := openSite(t, nil).withLabs().withUsers()
	s.deliver("labs", "H1", "2025-03", labColumns+"\"P1  \",K,100\n")
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE", "CREATE DATABASE study", "GRANT ALL ON study.* TO ana",
		"CREATE MASK m ON labs (patient) TO ana USING HASH('a')", "GRANT SELECT ON labs TO ana",
		"CREATE MATERIALIZED VIEW total AS SELECT SUM(value) AS v FROM labs",
		"CREATE MATERIALIZED VIEW doubled AS SELECT 2 * v AS v FROM total",
		"CREATE TABLE sourceless AS SELECT patient FROM labs",
		"INSERT INTO sourceless SELECT CONCAT(patient, '') FROM labs",
		"CREATE TABLE altered AS SELECT CONCAT('x', patient) AS p FROM labs")
	s.as("ana").sql("CREATE TABLE study.rows AS SELECT _source AS site, patient, value FROM labs")
	s.sql("DROP MASK m ON labs (patient)")
	past := s.node.Catalog().Snapshot().Index()

	r := s.erase("P1@H1")
	s.expect("SELECT value FROM study.rows", "7 | 9", "")
	s.expect("SELECT v FROM doubled", "32", "")
	s.refuses(fmt.Sprint("SELECT v FROM doubled FOR VERSION AS OF ", past), "history-expired")
	s.expectBeyondReach(r, "untraced copies", "altered, sourceless")
}

func TestErasureReportsWhatItCannotAttribute(t *testing.T) {
	s := openSite(t, nil)
	s.deliver("labs", "H1", "2025-01", labColumns+"555,K,1\nP2,K,2\nP2,555,\x00\n")
	if r := s.offer("labs", "H1", "2025-02", "ward,test,value\nW5,K,3\n"); r.Question == nil {
		t.Errorf("a ward is taken for the patient without a question: %v", r.Mapping)
	}
	s.deliver("labs", "H1", "2025-03", "test,value\nK,3\n")
	s.sql("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE", "ALTER TABLE labs RENAME COLUMN patient TO who",
		"CREATE REFERENCE TABLE optout (patient TEXT) SUBJECT (patient)", "INSERT INTO optout VALUES ('555')")

	_, err := s.node.Erasures().Start(s.ctx, people("P2@h1"))
	s.expectCode(err, "similar-number")
	r := s.erase("555@H1 P2@H9")
	s.expectTables(r, erasure.Table{Name: "labs", Rows: 1, Deliveries: 1})
	s.expect("SELECT LEFT(raw, 6) FROM assay.rejects", "P2,555", "")
	s.expect("SELECT * FROM optout", "555", "")
	s.expectBeyondReach(r, "rows without a source", "optout (1 row)")
	s.expectBeyondReach(r, "rows without an identifier", "labs (1 row)")
	s.expectBeyondReach(r, "unknown sources", "1 identifier")
}

func TestErasureOvertakesALoad(t *testing.T) {
	s := openSite(t, nil).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	load := func(patient, erased string, spool bool) (*ingest.Receipt, error) {
		req := &ingest.Request{Table: "labs", Spool: spool, Body: strings.NewReader(labColumns + patient + ",NA,1\n")}
		req.Progress = func(p ingest.Progress) {
			if p.Phase == ingest.PhaseCommit && erased != "" {
				s.erase(erased)
				erased = ""
			}
		}
		return s.node.Loader().Load(s.ctx, req)
	}

	_, err := load("Q1", "Q2", false)
	s.must(err)
	for patient, spool := range map[string]bool{"Q3": false, "Q4": true} {
		if r, err := load(patient, patient, spool); err != nil || r.Excluded != 1 {
			t.Errorf("%s: %+v, %v", patient, r, err)
		}
	}

	// After the load's own check, only the catalog can stop it. It then converts its file again.
	req := &ingest.Request{Table: "labs", Body: strings.NewReader(labColumns + "Q5,NA,1\n")}
	erase := sync.OnceFunc(func() { s.erase("Q5") })
	req.Intent = func(schema.ID) error {
		erase()
		return nil
	}
	if r, err := s.node.Loader().Load(s.ctx, req); err != nil || r.Excluded != 1 {
		t.Errorf("Q5: %+v, %v", r, err)
	}
	s.expect("SELECT patient FROM labs WHERE patient LIKE 'Q%'", "Q1", "")
}

func TestErasureOfManyDeliveries(t *testing.T) {
	s := openSite(t, nil).withLabs()
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	for i := range 70 { // more than one round takes
		s.deliver("labs", fmt.Sprint("S", i), "2025-01", fmt.Sprintf("%sP1,K,1\nP2,K,%d\n", labColumns, i))
	}
	s.expectTables(s.erase("P1"), erasure.Table{Name: "labs", Rows: 72, Deliveries: 72})
	s.expect("SELECT patient, COUNT(*) FROM labs GROUP BY 1", "P2,71 | P3,1", "")
}

// The backup is older than the subject, and nothing newer of the catalog can be read.
func TestErasureOutlastsTheCatalog(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"mirror": "file://" + dir, "backup-keep": "0"}).withLabs()
	_, err := s.node.Backups().Create(s.ctx)
	s.must(err)
	s.sql("ALTER TABLE labs SET SUBJECT (patient)")
	s.erase("P1")
	s.must(s.node.Close())
	s.must(os.RemoveAll(filepath.Join(dir, "catalog", "log")))
	s.must(os.RemoveAll(filepath.Join(dir, "catalog", "snapshots")))

	data := t.TempDir()
	_, err = node.Restore(s.ctx, node.RestoreOptions{
		From: "file://" + dir, Data: data, Backup: "latest", OldAccess: true, Progress: func(int64, int64) {},
	})
	s.must(err)
	openQuietSite(t, map[string]string{"data": data}).expect("SELECT patient FROM labs", "P2 | P3", "")
}

// BenchmarkErasure erases a patient who is in 4 deliveries of 100,000 rows, beside others that do not hold them. The
// dry run measures the search, and rewrite-ms is the rest.
func BenchmarkErasure(b *testing.B) {
	for _, others := range []int{20, 200} {
		b.Run(fmt.Sprint("others=", others), func(b *testing.B) {
			s := openQuietSite(b, nil)
			s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value INT)", "ALTER TABLE labs SET SUBJECT (patient)")
			for i := range 4 + others {
				file := []byte(labColumns)
				for row := range 100_000 {
					file = fmt.Appendf(file, "H%dP%d,T%d,%d\n", i/4, row/10, row%37, row*7919%1000+i)
				}
				s.deliver("labs", fmt.Sprint("H", i/4), fmt.Sprint("2025-0", 1+i%4), string(file))
			}

			var search, whole time.Duration
			for i := 0; b.Loop(); i++ {
				patient, began := fmt.Sprint("H0P", i), time.Now()
				_, err := s.node.Erasures().Plan(s.ctx, people(patient))
				s.must(err)
				search += time.Since(began)

				began = time.Now()
				id := s.startErasure(patient)
				s.must(s.node.Erasures().CatchUp(s.ctx))
				whole += time.Since(began)
				s.expectTables(s.awaitErasure(id), erasure.Table{Name: "labs", Rows: 40, Deliveries: 4})
			}
			b.ReportMetric(float64(search.Milliseconds())/float64(b.N), "search-ms")
			b.ReportMetric(float64((whole-search).Milliseconds())/float64(b.N), "rewrite-ms")
		})
	}
}
