package node_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

const countByTest = "SELECT test, COUNT(*) FROM labs GROUP BY 1"

// rollupFiles lists the rollups below a directory.
func rollupFiles(dir string) (names []string) {
	_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
		if schema.IsRollupFile(name) {
			names = append(names, name)
		}
		return nil
	})
	return names
}

// newSmallCountedLabs has two months of two hospitals, of which the second has an opt-out.
func newSmallCountedLabs(s site) *countedLabs {
	l := newSmallLabsWithoutOptOut(s)
	l.optOut("'H1'", 0)
	return l
}

func newSmallLabsWithoutOptOut(s site) *countedLabs {
	l := newCountedLabs(s, 1, labsShape{})
	for _, source := range []string{"H0", "H1"} {
		l.send(source, 1, 1200, 0)
		l.send(source, 2, 1200, 10)
	}
	return l
}

func (l *countedLabs) expectLines(sql, want string) {
	l.Helper()
	if got := l.rollupLines(sql); !strings.Contains(got, want) {
		l.Errorf("EXPLAIN %s\n has %q\nwant %q", sql, got, want)
	}
}

// awaitCold sends all rows to the mirror alone.
func (l *countedLabs) awaitCold(dirs ...string) {
	l.putDocument("labs", catalog.LifecycleKind, `{"local_periods":0,"unit":"month"}`)
	l.eventually("cold rows", func() bool {
		for _, dir := range dirs {
			local, _ := filepath.Glob(filepath.Join(dir, "segments", fmt.Sprint(l.table("labs").ID), "*", "*.parquet"))
			if len(local) > 0 {
				return false
			}
		}
		return true
	})
}

// expectPageWithoutStore asks for the whole page as an analyst, and counts what that has fetched.
func (l *countedLabs) expectPageWithoutStore(when string) {
	l.Helper()
	for _, req := range l.page() {
		before := l.node.Store().FetchedBytes()
		_, err := l.as("ana").try(req)
		l.must(err)
		if fetched := l.node.Store().FetchedBytes() - before; fetched > 0 {
			l.Errorf("%s, %d bytes were fetched for %s", when, fetched, req.SQL)
		}
	}
}

func TestRollupIsBuiltOnlyWhereItSaves(t *testing.T) {
	l := newCountedLabs(openSite(t, nil), 1, labsShape{})
	l.send("H0", 1, 60_000, 0)
	l.send("H1", 1, 3000, 0)
	csv := []byte("id,patient,test,value\n")
	for row := range 60_000 {
		csv = fmt.Appendf(csv, "%d,P%d,K,%d.%04d\n", 1_000_000+row, row%50, row%7, row/7)
	}
	l.deliver("labs", "H2", "2025-01", string(csv))

	l.eventually("the background", func() bool { return l.status().PendingRows == 0 })
	status := l.status()
	if status.CountedRows != 60_000 || status.RollupRows > 6000 || status.Rows != 123_000 {
		t.Errorf("the status is %+v", status)
	}
	l.expectLines(countByTest, "rollup of labs: 1 read; groups of segments read as rows: 2 too small or not yet counted")
	for _, req := range l.page() {
		l.expectAsFromRows("the loads", req)
	}
}

func TestCorrectionsOfALargeHospitalAreCounted(t *testing.T) {
	l := newCountedLabs(openSite(t, map[string]string{"compact": "off"}), 1, labsShape{})
	l.send("H0", 1, 60_000, 0)
	for month := range 3 {
		l.send("H0", 2+month, 20, 0)
	}
	expectAllCounted := func() {
		t.Helper()
		l.eventually("all rows to be counted", func() bool { return l.status().CountedRows == 60_060 })
		if lines := l.rollupLines(countByTest); !strings.HasSuffix(lines, " read") {
			t.Errorf("EXPLAIN has %q", lines)
		}
	}
	expectAllCounted()

	_, err := l.node.Compact(l.ctx, l.table("labs").ID, nil)
	l.must(err)
	expectAllCounted()
	l.sql("TRUNCATE labs")
	if lines := l.rollupLines(countByTest); strings.Contains(lines, "as rows") {
		t.Errorf("an empty table has %q", lines)
	}
}

func TestRollupsCountRowsWithoutAnyColumn(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	for _, reader := range []string{"h1", "ana", "stella"} {
		for _, sql := range []string{
			"SELECT COUNT(*) FROM labs", "SELECT SUM(1) FROM labs WHERE _period = '2025-01'",
			"SELECT COUNT(*) FROM labs WHERE _source = 'H1'", "SELECT MAX(1) FROM labs WHERE _source = 'H1'",
		} {
			_, err := l.as(reader).try(planner.Request{SQL: sql})
			l.must(err)
			l.as(reader).expectAsFromRows(reader, planner.Request{SQL: sql})
		}
	}
}

func TestEarlierDefinitionsReadTheRows(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	sql := fmt.Sprintf("SELECT test, SUM(value) FROM labs FOR VERSION AS OF %d GROUP BY 1", l.node.Catalog().Snapshot().Index())
	l.expectLines(sql, "4 read")

	l.sql("ALTER TABLE labs MODIFY COLUMN value DECIMAL(30,6)")
	l.optOut("'H0'", 5)
	l.count()
	l.expectLines(sql, "definition has changed")
	l.expectLines(countByTest, "4 read")
	_, err := l.as("ana").accepting().try(planner.Request{SQL: sql})
	l.must(err)
	l.as("ana").expectAsFromRows("a wider column", planner.Request{SQL: sql})
}

func TestExplainSaysWhyRollupsAreNotRead(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	for sql, want := range map[string]string{
		countByTest: "rollup of labs: 4 read",
		"SELECT STDDEV(value_std) FROM labs_standard WHERE code_std = 'glucose'": "rollup of labs: 4 read",
		"SELECT COUNT(value__text) FROM labs WHERE _source = 'H0'":               "rollup of labs: 2 read",
		"SELECT COUNT(*) FROM labs WHERE value__text LIKE 'call%'":               "not have the words in value__text",
		"SELECT COUNT(DISTINCT _subject) FROM labs":                              "not have the column patient",
		"SELECT test, BIT_XOR(high) FROM labs GROUP BY 1":                        "bit_xor needs every row",
	} {
		l.expectLines(sql, want)
	}

	restricted := *l
	restricted.site = l.as("ana")
	restricted.expectLines(countByTest, "rollup: used where there is one")
	restricted.expectLines("SELECT MAX(taken) FROM labs", "rollup: not used; the query or your rules")
	if got := l.rollupLines("SELECT test FROM labs"); got != "" {
		t.Errorf("a query without an aggregate has %q", got)
	}
}

func TestRollupsKnowWhichWordsHaveDigits(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	l.expectLines(`SELECT COUNT(*) FROM labs WHERE REGEXP_LIKE(value__text, '\\p{Nd}|^word$')`, "4 read")

	const mean = "SELECT AVG(value) FROM labs WHERE test = 'K'"
	l.warnsOf("words-as-null", map[string]bool{mean: false})
	const rows = "900001,P1,K,2025-06-01,2+,mg/dL\n900002,P1,K,2025-06-01,4,mg/dL\n"
	l.deliver("labs", "H0", "2025-06", mappedResults+rows)
	l.count()
	l.warnsOf("words-as-null", map[string]bool{mean: true})
}

func TestOptOutsApplyBeforeRollupsFollow(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	const rare = "SELECT _source, COUNT(*) > 0 FROM labs WHERE test = 'RARE' GROUP BY 1"
	l.as("ana").expect(rare, "H0,true", "")
	l.as("both").expect(rare, "H0,true | H1,true", "") // a hospital keeps its own rows

	l.node.StopBackground()
	l.optOut("NULL", 0)
	l.as("ana").expect(rare, "", "")
	l.sql("DELETE FROM opt_outs WHERE patient = 'P0'")
	l.as("ana").expect(rare, "H0,true | H1,true", "")
}

func TestRollupsHoldNoWordsAndLeaveWithAnErasure(t *testing.T) {
	dir := t.TempDir()
	s := openSite(t, map[string]string{"data": dir, "rollups": "always", "compact": "off"})
	l := newCountedLabs(s, 1, labsShape{})
	plain := &catalog.PutTable{Table: *l.table("labs"), Expect: l.table("labs").Version, At: time.Now().UnixMicro()}
	plain.Table.Codec = schema.CodecNone // so that texts can be searched in the files
	_, err := l.node.Catalog().Propose(l.ctx, plain)
	l.must(err)
	l.send("H0", 1, 1200, 0)
	l.optOut("'H0'", 5)
	l.count()
	l.optOut("'H0'", 6) // which leaves an earlier state
	l.count()

	holders := func(text string) (n int) {
		for _, name := range rollupFiles(dir) {
			if data, _ := os.ReadFile(name); bytes.Contains(data, []byte(text)) {
				n++
			}
		}
		return n
	}
	if holders("RARE") != 3 || holders("Secret")+holders("hemolyzed")+holders("P17") > 0 {
		t.Fatalf("of %d files, %d have the rare test, and %d a word", len(rollupFiles(dir)), holders("RARE"), holders("Secret"))
	}

	id := l.startErasure("P0@H0")
	l.eventually("the node's sweep", func() bool {
		report, err := l.node.Erasures().Report(l.ctx, id)
		l.must(err)
		return report.State == "done"
	})
	if n := holders("RARE"); n > 0 {
		t.Errorf("%d rollups still count the erased patient's test", n)
	}
	l.count()
	l.expectLines(countByTest, "1 read")
	l.expectAsFromRows("an erasure", planner.Request{SQL: countByTest})
}

// awaitSimilarCheck waits until the leader has compared the present opt-out list with the stored numbers.
func (l *countedLabs) awaitSimilarCheck() {
	l.eventually("the check of the opt-out list", func() bool {
		snap := l.node.Catalog().Snapshot()
		list, _ := snap.OptOutList()
		body, _ := snap.Records(catalog.SimilarKind).Get("checked")
		return strings.Contains(body, fmt.Sprintf(`"epoch":%d,"list":%d,`, snap.Epoch(), snap.RowsVersion(list.ID)))
	})
}

func TestColdRowsAreNotReadForAPage(t *testing.T) {
	mirror := "file://" + t.TempDir()
	flags := map[string]string{"data": t.TempDir(), "mirror": mirror, "rollups": "always", "compact": "off"}
	l := newSmallCountedLabs(openSite(t, flags))
	l.count()
	l.awaitCold(flags["data"])
	reopen := func() {
		l.must(l.node.Close())
		l.site = openSite(t, flags)
		l.awaitSimilarCheck() // which reads the patients' numbers once
		l.must(l.node.Close())
		l.must(os.RemoveAll(filepath.Join(flags["data"], "cache")))
		l.site = openSite(t, flags)
	}
	reopen()
	l.expectPageWithoutStore("after a restart")

	// A patient whom no hospital has costs the filters of the segments, and none of their rows.
	files := rollupFiles(flags["data"])
	l.optOut("NULL", 9999)
	l.count()
	if now := rollupFiles(flags["data"]); !slices.Equal(now, files) {
		t.Errorf("an entry that hides nobody has changed the files from %v to %v", files, now)
	}
	l.optOut("NULL", 7)
	l.eventually("the background", func() bool { return len(rollupFiles(flags["data"])) == len(files)+4 })
	l.count()
	reopen()
	l.expectPageWithoutStore("after an opt-out")

	l.must(l.node.Close())
	flags["data"] = filepath.Join(t.TempDir(), "data")
	_, err := node.Restore(l.ctx, node.RestoreOptions{
		From: mirror, Data: flags["data"], Logger: slog.New(slog.DiscardHandler), Progress: func(int64, int64) {},
	})
	l.must(err)
	l.site = openSite(t, flags)
	reopen()
	l.count()
	l.expectPageWithoutStore("after a restore")
	if fetched := l.node.Store().FetchedBytes(); fetched > 0 {
		t.Errorf("%d bytes of cold rows were read after a restore", fetched)
	}
	for _, req := range l.page() {
		l.as("ana").expectAsFromRows("a restore", req)
	}
}

func TestRowsThatAreColdAlreadyAreCountedOnRequest(t *testing.T) {
	flags := map[string]string{"data": t.TempDir(), "mirror": "file://" + t.TempDir(), "rollups": "off", "compact": "off"}
	l := newSmallCountedLabs(openSite(t, flags))
	l.awaitCold(flags["data"])
	reopen := func(mode string) {
		l.must(l.node.Close())
		flags["rollups"] = mode
		l.site = openSite(t, flags)
	}
	reopen("always")
	l.eventually("the start of rollups", func() bool {
		return l.node.Catalog().Snapshot().Records(catalog.RollupStartKind).Version() > 0
	})
	l.send("H2", 1, 500, 0)
	status := func() (rows [2]int64) {
		s := l.status()
		if (s.ColdRows > 0) != (s.ColdBytes > 0 && s.ColdRequests > 0) {
			t.Errorf("the status is %+v", s)
		}
		return [2]int64{s.CountedRows, s.ColdRows}
	}
	l.eventually("the new delivery alone", func() bool { return status() == [2]int64{500, 4780} })

	l.count()
	if got := status(); got != [2]int64{5280, 0} {
		t.Errorf("the job leaves %v", got)
	}
	reopen("off")
	l.eventually("the rollups to go", func() bool { return !l.node.Catalog().Snapshot().HasRollups(l.table("labs").ID) })
	_, err := l.node.RollupSpec(l.ctx, l.table("labs"))
	l.expectCode(err, "no-rollups")
}

func TestLostRollupIsReplacedByRows(t *testing.T) {
	for _, damage := range []func(name string) error{
		os.Remove,
		func(name string) error {
			data, err := os.ReadFile(name)
			clear(data[4:40])
			return cmp.Or(err, os.WriteFile(name, data, 0o600))
		},
	} {
		flags := map[string]string{"data": t.TempDir(), "rollups": "always", "compact": "off"}
		l := newSmallCountedLabs(openSite(t, flags))
		l.count()
		l.must(l.node.Close())
		lost := rollupFiles(flags["data"])
		for _, name := range lost {
			l.must(damage(name))
		}

		l.site = openSite(t, flags)
		l.eventually("new rollups", func() bool {
			for _, reader := range []site{l.site, l.as("ana")} {
				reader.expectAsFromRows("a loss", planner.Request{SQL: countByTest, Cache: "bypass"})
			}
			isOld := func(name string) bool { return slices.Contains(lost, name) }
			return len(slices.DeleteFunc(rollupFiles(flags["data"]), isOld)) >= 6
		})
	}
}

func TestRollupsOutliveANode(t *testing.T) {
	sites := openThreeSitesWith(t, map[string]string{
		"mirror": "file://" + t.TempDir(), "rollups": "always", "compact": "off",
	})
	l := newSmallLabsWithoutOptOut(sites[0]) // a new leader would compare a recent entry with the cold rows
	l.count()
	l.putDocument("labs", catalog.LifecycleKind, `{"local_periods":0,"unit":"month"}`)
	l.eventually("cold rows", func() bool {
		snap := l.node.Catalog().Snapshot()
		isLocal := func(s *schema.Segment) bool { return !snap.IsCold(s.Delivery, s.ID) }
		return !slices.ContainsFunc(slices.Collect(snap.Segments(l.table("labs").ID)), isLocal)
	})

	fetched := func() int64 { return sites[0].node.Store().FetchedBytes() + sites[1].node.Store().FetchedBytes() }
	before := fetched()
	l.must(sites[2].close())
	l.eventually("a leader", func() bool { return l.node.Catalog().Barrier(l.ctx) == nil })
	l.count()
	l.expectPageWithoutStore("without a node")
	if fetched() != before {
		t.Errorf("%d bytes of cold rows were read", fetched()-before)
	}
}

func TestRollupsFollowAnotherSubject(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	const rare = "SELECT DISTINCT _source FROM labs WHERE test = 'RARE'"
	for _, step := range [][2]string{{" PER SOURCE", "H0"}, {"", ""}, {" PER SOURCE", "H0"}} {
		l.sql("ALTER TABLE labs SET SUBJECT (patient)" + step[0])
		l.optOut("'H0'", 9999) // after which the background has the list in memory
		l.eventually("the background", func() bool { return l.status().PendingRows == 0 })
		l.as("ana").expect(rare, step[1], "")
		l.as("ana").expectAsFromRows("a new subject", planner.Request{SQL: countByTest})
	}
}
