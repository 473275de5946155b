package node_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/testtier"
)

const (
	indexedHospitals = 20
	meanOfOneTest    = "SELECT AVG(value), COUNT(DISTINCT _subject) FROM labs WHERE test = 'K' AND taken >= '2025-01-10'"
)

// sendSmall delivers a month of each of some hospitals.
func (l *countedLabs) sendSmall(hospitals, month, rows int) (ids []schema.ID) {
	for h := range hospitals {
		ids = append(ids, l.send(fmt.Sprint("H", h), month, rows, rows/20))
	}
	return ids
}

// newIndexedLabs has two months of small hospitals, an opt-out, and a complete index.
func newIndexedLabs(s site) *countedLabs {
	l := newCountedLabs(s, 1, labsShape{})
	l.sendSmall(indexedHospitals, 1, 150)
	l.sendSmall(indexedHospitals, 2, 150)
	l.optOut("'H1'", 3)
	l.index()
	return l
}

func (s site) index() {
	s.Helper()
	s.must(s.node.UpdateIndexes(s.ctx))
}

func (s site) indexFiles() []string {
	names, err := filepath.Glob(filepath.Join(s.node.Store().IndexDir(), "*.parquet"))
	s.must(err)
	return names
}

// readsIndex asks as the operator.
func (s site) readsIndex(sql string) bool {
	s.Helper()
	return strings.Contains(s.sql("EXPLAIN "+sql).rows, "index by test of labs")
}

// costOf returns the files that a query reads, and the records of the catalog that it decodes.
func (s site) costOf(sql string) (files, records int64) {
	s.Helper()
	before := s.node.Catalog().Snapshot().Decoded()
	res, err := s.node.Engine().Query(s.ctx, &planner.Request{SQL: sql, Cache: "bypass", Accept: planner.AcceptAll})
	s.must(err)
	defer res.Close()
	for b, err := res.Next(s.ctx); b != nil || err != nil; b, err = res.Next(s.ctx) {
		s.must(err)
	}
	return res.Estimate.Segments, s.node.Catalog().Snapshot().Decoded() - before
}

// indexedCells returns every cell of a column in the finished files on the disk.
func (s site) indexedCells(column string) (cells []string) {
	s.Helper()
	t, _ := s.node.Catalog().Snapshot().Table("labs")
	for _, name := range s.indexFiles() {
		if _, err := os.Stat(strings.TrimSuffix(name, "parquet") + "manifest"); err != nil { // it is being written
			continue
		}
		data, err := os.ReadFile(name)
		if os.IsNotExist(err) { // it has just been merged
			continue
		}
		s.must(err)
		f, err := segment.Open(s.ctx, bytes.NewReader(data), int64(len(data)), name)
		s.must(err)
		for group := range f.RowGroups() {
			var chunk segment.ChunkReader
			chunk.Reset(f, group, f.Column(t.Columns[t.Column(column)].ID))
			for page := range f.Pages(group) {
				v, err := chunk.Page(page)
				s.must(err)
				for row := range v.Len {
					cells = append(cells, v.Value(row).String())
				}
			}
		}
	}
	return cells
}

func TestIndexMakesOneTestCostTheSameForManyHospitals(t *testing.T) {
	for _, hospitals := range []int{indexedHospitals, testtier.Size(t, 100, 2000)} {
		l := newCountedLabs(openQuietSite(t, nil), 1, labsShape{})
		l.sendSmall(hospitals, 1, 20)
		l.optOut("'H1'", 3)
		l.index()
		ana := l.as("ana")
		ana.expectAsFromRows("the loads", planner.Request{SQL: meanOfOneTest})

		for i, when := range []string{"at rest", "after a further load"} {
			_, records := ana.costOf(meanOfOneTest)
			files, _ := l.costOf(meanOfOneTest) // an analyst is not told
			if files != int64(1+i) || records > int64(40*i) {
				t.Errorf("with %d hospitals %s, a query reads %d files and decodes %d records", hospitals, when, files, records)
			}
			l.send("H2", 2, 20, 0)
		}
	}
}

// The partition of a test has only its rows, so a lazy scan of the segments needs no filter. One of the index does.
func TestIndexOfAPartitionedTableIsFiltered(t *testing.T) {
	shape := labsShape{valueType: "DOUBLE", patientType: "TEXT", layout: "PARTITION BY (test) ORDER BY (test, taken)"}
	l := newCountedLabs(openQuietSite(t, nil), 1, shape)
	l.sendSmall(indexedHospitals, 1, 30)
	l.index()
	l.sendSmall(6, 2, 30)
	const sql = "SELECT id FROM labs WHERE test = 'K'"
	if l.expectAsFromRows("the loads", planner.Request{SQL: sql, Debug: planner.Debug{LazySegments: 1}}); !l.readsIndex(sql) {
		t.Error("the index is not read")
	}
}

func TestIndexIsReadOnlyWhereItSaves(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	for where, want := range map[string]bool{
		"COUNT(DISTINCT patient) FROM labs WHERE test IN ('K', 'NA')":             true,
		"SUM(value) FROM labs WHERE test = 'K' OR test = 'NA' AND value > 3":      true,
		"SUM(value) FROM labs WHERE taken < '2025-01-05' GROUP BY test":           true,
		"SUM(value) FROM labs WHERE test = 'K' AND _period = '2025-01'":           true,
		"SUM(value) FROM labs WHERE test = 'K' AND _source = 'H3'":                false,
		"SUM(value) FROM labs WHERE patient = 'P7'":                               false,
		"SUM(value) FROM labs WHERE id = 7":                                       false,
		"SUM(value) FROM labs WHERE test <> 'K' GROUP BY patient":                 false,
		"SUM(value) FROM labs WHERE test = 'K' GROUP BY _segment":                 false,
		"value FROM labs WHERE test = 'K' LIMIT 5 OFFSET 5":                       false,
		"SUM(value) FROM labs WHERE test = 'K' OR value > 3 GROUP BY patient, id": false,
	} {
		if got := l.readsIndex("SELECT " + where); got != want {
			t.Errorf("SELECT %s reads the index: %t", where, got)
		}
		l.expectAsFromRows("the loads", planner.Request{SQL: "SELECT " + where})
	}
}

func TestIndexShowsNoOrderOfHiddenTimes(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	l.sql("CREATE MASK ON labs (taken) TO few USING NULL", "CREATE USER guest",
		"CREATE SQL SECURITY DEFINER VIEW undated AS SELECT test, value FROM labs", "GRANT SELECT ON undated TO guest")
	for _, c := range []struct {
		reader, sql string
		reads       bool
	}{
		{"few", "SELECT value FROM labs WHERE test = 'K'", false},
		{"guest", "SELECT value FROM undated WHERE test = 'K'", false},
		{"few", "SELECT value FROM labs WHERE test = 'K' ORDER BY unit", true},
		{"few", "SELECT unit, COUNT(*) FROM labs WHERE test = 'K' GROUP BY 1", true},
	} {
		ask := func() { l.as(c.reader).expectAsFromRows("the mask", planner.Request{SQL: c.sql, Cache: "bypass"}) }
		ask() // the probes of its warnings are then remembered
		if got := l.noticesDamage(ask); got != c.reads {
			t.Errorf("as %s, %s reads the index: %t", c.reader, c.sql, got)
		}
	}
}

// noticesDamage deletes the files of the index, and reports whether a function has run into that.
func (s site) noticesDamage(run func()) bool {
	s.Helper()
	names := s.indexFiles()
	for _, name := range names {
		id, err := schema.ParseID(strings.TrimSuffix(filepath.Base(name), ".parquet"))
		s.must(err)
		s.must(s.node.Store().RemoveIndexFile(id))
	}
	run()
	noticed := !s.readsIndex(meanOfOneTest)
	s.index() // which finds that the files are gone
	if s.index(); !s.readsIndex(meanOfOneTest) {
		s.Fatal("the index has not been built again")
	}
	return noticed
}

func TestIndexCausesNoRefusal(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	req := planner.Request{SQL: "SELECT COUNT(value) FROM labs WHERE test = 'K' AND _period = '2025-01'", DryRun: true}
	estimate := func(debug planner.Debug) int64 {
		req.Debug = debug
		res, err := l.node.Engine().Query(l.ctx, &req)
		l.must(err)
		defer res.Close()
		return res.Estimate.Bytes
	}
	ofSegments, ofIndex := estimate(planner.Debug{NoIndex: true}), estimate(planner.Debug{})
	if ofIndex <= ofSegments {
		t.Fatalf("the index has the lower estimate, %d against %d, so this test shows nothing", ofIndex, ofSegments)
	}
	_, err := l.try(planner.Request{SQL: req.SQL, MaxBytes: ofSegments})
	l.must(err)
}

func TestIndexFileIsClosedOnceSomebodyHasDeletedIt(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	l.accepting().sql(meanOfOneTest)
	dir := l.node.Store().IndexDir()
	l.must(os.RemoveAll(dir))
	l.index()
	l.index()
	handles, _ := filepath.Glob("/proc/self/fd/*")
	for _, handle := range handles {
		if name, _ := os.Readlink(handle); strings.HasPrefix(name, dir) && strings.HasSuffix(name, "(deleted)") {
			t.Errorf("%s is still open", name)
		}
	}
	if len(l.indexFiles()) == 0 || !l.readsIndex(meanOfOneTest) {
		t.Error("the index has not been built again")
	}
}

func TestNoIndexForOtherTables(t *testing.T) {
	for name, c := range map[string]struct {
		layout    string
		hospitals int
	}{
		"few hospitals":     {"ORDER BY (test, taken)", 15},
		"unsorted":          {"", indexedHospitals},
		"sorted by time":    {"ORDER BY (taken, test)", indexedHospitals},
		"sorted by patient": {"ORDER BY (test, patient)", indexedHospitals},
	} {
		t.Run(name, func(t *testing.T) {
			shape := labsShape{valueType: "DOUBLE", patientType: "TEXT", layout: c.layout}
			l := newCountedLabs(openQuietSite(t, nil), 1, shape)
			l.sendSmall(c.hospitals, 1, 10)
			if l.index(); len(l.indexFiles()) > 0 || l.readsIndex(meanOfOneTest) {
				t.Error("the table has an index")
			}
		})
	}
}

func TestIndexFollowsChangesAtOnce(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	files, before := l.indexFiles(), l.node.Catalog().Snapshot().Index()
	var amending schema.ID
	for _, c := range []struct {
		name   string
		change func()
	}{
		{"amendments", func() { amending = l.send("H3", 3, 100, 60) }},
		{"an opt-out", func() { l.optOut("NULL", 5) }},
		{"a revert", func() {
			_, err := l.node.Loader().Revert(l.ctx, amending, txn.Choices{})
			l.must(err)
		}},
		{"a replacement", func() { l.send("H4", 2, 30, 0) }},
		{"a compaction", func() {
			_, err := l.node.Compact(l.ctx, l.table("labs").ID, nil)
			l.must(err)
		}},
		{"a correction", func() { l.sql("UPDATE labs SET value = 99 WHERE _source = 'H5'") }},
		{"a large file", func() { l.send("H6", 4, 50_000, 10) }},
	} {
		c.change()
		for _, sql := range []string{
			meanOfOneTest, countByTest, "SELECT _source, _period, _delivery, SUM(value) FROM labs GROUP BY 1, 2, 3",
			fmt.Sprintf("SELECT SUM(value) FROM labs FOR VERSION AS OF %d WHERE test = 'K'", before),
		} {
			l.as("ana").expectAsFromRows(c.name, planner.Request{SQL: sql})
			if !l.readsIndex(sql) {
				t.Errorf("after %s, the index is not read by %s", c.name, sql)
			}
		}
	}
	if !slices.Equal(l.indexFiles(), files) {
		t.Error("the files have changed, so the test has shown nothing")
	}
}

func TestErasureReachesTheIndexOfEveryNode(t *testing.T) {
	sites := openThreeSites(t)
	l := newIndexedLabs(sites[0])
	const header = "id,patient,test,taken,value\n"
	l.deliver("labs", "H1", "2025-03", header+"900001,ERASED,K,2025-03-01,1\n900002,KEPT,K,2025-03-01,1\n")
	l.deliver("labs", "H2", "2025-03", header+"900003,PURGED,K,2025-03-01,1\n")
	for _, s := range sites {
		s.must(s.node.Catalog().Barrier(s.ctx))
		s.index()
		if cells := s.indexedCells("patient"); !slices.Contains(cells, "ERASED") || !slices.Contains(cells, "PURGED") {
			t.Fatal("the index lacks the patients")
		}
	}

	// The second patient is then in no segment, so that the erasure patches nothing of theirs.
	l.deliver("labs", "H2", "2025-03", header+"900004,OTHER,K,2025-03-01,1\n")
	_, err := l.node.Catalog().Propose(l.ctx, &catalog.PurgeExpired{Now: time.Now().Add(720 * time.Hour).UnixMicro()})
	l.must(err)
	for _, patient := range []string{"PURGED@H2", "ERASED@H1"} {
		id := l.startErasure(patient)
		l.eventually("every node's sweep", func() bool { return l.awaitErasure(id).State == erasure.Done })
		for _, s := range sites {
			if name, _, _ := strings.Cut(patient, "@"); slices.Contains(s.indexedCells("patient"), name) {
				t.Errorf("an index still has %s", name)
			}
		}
	}
	for _, s := range sites {
		s.eventually("the index", func() bool { s.index(); return slices.Contains(s.indexedCells("patient"), "KEPT") })
		s.as("ana").expectAsFromRows("the erasures", planner.Request{SQL: meanOfOneTest})
	}
}

func TestIndexOutlastsARestartAndDamage(t *testing.T) {
	flags := map[string]string{"data": t.TempDir()}
	l := newIndexedLabs(openQuietSite(t, flags))
	restart := func() {
		l.must(l.close())
		l.site = openQuietSite(t, flags)
		l.index()
	}
	files := l.indexFiles()
	if restart(); !slices.Equal(l.indexFiles(), files) || !l.readsIndex(meanOfOneTest) {
		t.Fatalf("after a restart, the index has %v instead of %v", l.indexFiles(), files)
	}

	for name, damage := range map[string]func(file string, data []byte) error{
		"a lost file":  func(file string, _ []byte) error { return os.Remove(file) },
		"a short file": func(file string, data []byte) error { return os.WriteFile(file, data[:len(data)/2], 0o600) },
		"damaged pages": func(file string, data []byte) error {
			clear(data[4 : len(data)/2])
			return os.WriteFile(file, data, 0o600)
		},
		"a damaged manifest": func(file string, _ []byte) error {
			return os.WriteFile(strings.TrimSuffix(file, "parquet")+"manifest", []byte("assay index 1 0\n"), 0o600)
		},
	} {
		file := l.indexFiles()[0]
		data, err := os.ReadFile(file)
		l.must(err)
		l.must(damage(file, data))
		restart()
		l.as("ana").expectAsFromRows(name, planner.Request{SQL: meanOfOneTest})
		if l.index(); slices.Contains(l.indexFiles(), file) || !l.readsIndex(meanOfOneTest) {
			t.Errorf("after %s, the index has not been built again", name)
		}
	}

	flags["rollups"] = "off"
	restart()
	if left, _ := os.ReadDir(l.node.Store().IndexDir()); len(left) > 0 {
		t.Errorf("without rollups, %v are left", left)
	}
}

func TestIndexGoesWithItsRows(t *testing.T) {
	for name, remove := range map[string]func(*countedLabs){
		"dropped":   func(l *countedLabs) { l.sql("DROP VIEW labs_standard", "DROP TABLE labs") },
		"truncated": func(l *countedLabs) { l.sql("TRUNCATE labs") },
		"cold": func(l *countedLabs) {
			l.putDocument("labs", catalog.LifecycleKind, `{"local_periods":0,"unit":"month"}`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newIndexedLabs(openSite(t, map[string]string{"mirror": "file://" + t.TempDir()}))
			if len(l.indexFiles()) == 0 {
				t.Fatal("there is no index")
			}
			remove(l)
			l.eventually("the files to go", func() bool { l.index(); return len(l.indexFiles()) == 0 })
		})
	}
}

func TestIndexOfSingleLoadsHasFewFiles(t *testing.T) {
	l := newIndexedLabs(openQuietSite(t, nil))
	for month := range 3 {
		for h := range indexedHospitals {
			l.send(fmt.Sprint("H", h), 3+month, 150, 0)
			if l.index(); len(l.indexFiles()) > 6 {
				t.Fatalf("the index has %d files", len(l.indexFiles()))
			}
		}
	}
	if cells := len(l.indexedCells("id")); fmt.Sprint(cells) != l.sql("SELECT COUNT(*) FROM labs").rows {
		t.Errorf("the index has %d rows", cells)
	}
}
