package ingest_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/scan"
)

const resultsHeader = "result_id,patient,test,collected,value,unit,flag,status\n"

func (r *rig) createResults(keyed bool, sort ...string) {
	t := *r.create("labs", []string{
		"result_id VARCHAR", "patient VARCHAR", "test VARCHAR", "collected TIMESTAMP", "value DECIMAL(9,2)",
		"unit VARCHAR", "flag VARCHAR", "status VARCHAR",
	}, nil, sort)
	def := &tables.Definition{Subject: &tables.Subject{Column: "patient"}}
	if keyed {
		withdrawn := &tables.Withdrawn{Column: "status", Values: []string{"X"}}
		def.Key = &tables.Key{Columns: []string{"result_id"}, Withdrawn: withdrawn}
	}
	if _, err := tables.Put(r.t.Context(), r.log, t.Name, def); err != nil {
		r.t.Fatal(err)
	}
}

func firstOfMonth(n int) time.Time { return time.Date(2010, time.Month(n), 1, 0, 0, 0, 0, time.UTC) }

func inMonth(source string, n int) func(*ingest.Request) {
	return slot(source, firstOfMonth(n).Format("2006-01"))
}

// monthOfResults has new results, and amends every hundredth of the month before.
func monthOfResults(month, rows int) string {
	text := []byte(resultsHeader)
	add := func(month, row int, status string) {
		h := xxh3.HashSeed(nil, uint64(month*rows+row))
		at := firstOfMonth(month).Add(27 * 24 * time.Hour / time.Duration(rows) * time.Duration(row))
		text = fmt.Appendf(text, "R%010d,P%06d,T%d,%s,%d.%02d,mmol/L,%s,%s\n", month*rows+row, h%50_000, h>>16%200,
			at.Format(time.DateTime), h>>24%300, h>>40%100, flags[h>>50%6], status)
	}
	for row := 0; row < rows && month > 1; row += 100 {
		add(month-1, row, "C")
	}
	for row := range rows {
		add(month, row, "F")
	}
	return string(text)
}

// scanLog notes the slots whose rows are read.
type scanLog struct {
	*storage.Store
	mu    sync.Mutex
	slots map[string]bool
}

func (s *scanLog) Scan(ctx context.Context, req *scan.Request) (scan.Scan, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, seg := range req.Segments {
		s.slots[seg.Parts[0].Source+" "+seg.Parts[0].Period] = true
	}
	return s.Store.Scan(ctx, req)
}

func (r *rig) anotherLoader(store write.Store) *rig {
	other := *r
	var err error
	if other.loader, err = ingest.New(ingest.Config{Store: store, Catalog: r.log, TempDir: r.t.TempDir()}); err != nil {
		r.t.Fatal(err)
	}
	return &other
}

func TestKeysAreReadOnlyWhereTheyCanBe(t *testing.T) {
	r := newSegmentedRig(t, 0, 100)
	r.createResults(true)
	for month := 1; month < 6; month++ {
		r.mustLoad("labs", monthOfResults(month, 300), inMonth("H1", month))
		r.mustLoad("labs", monthOfResults(month, 300), inMonth("H2", month))
	}

	store := &scanLog{Store: r.store, slots: map[string]bool{}}
	lines := strings.SplitAfter(monthOfResults(6, 300), "\n")
	got := r.anotherLoader(store).mustLoad("labs", resultsHeader+strings.Join(lines[3:], ""), inMonth("H1", 6))
	if !maps.Equal(store.slots, map[string]bool{"H1 2010-05": true}) || got.Results.Amended != 1 {
		t.Errorf("read %v for %+v", store.slots, got.Results)
	}
	table, _ := r.log.Snapshot().Table("labs")
	if may := r.log.Snapshot().Slot(table.ID, "H1", "2010-05")[0]; may.Segments != 2 || may.Rows != may.Accepted-1 {
		t.Errorf("May has %d new segments, and %d of %d rows", may.Segments, may.Rows, may.Accepted)
	}
}

func TestKeysBeyondMemory(t *testing.T) {
	const rows = 60_000
	r := newSegmentedRig(t, 256<<10, 25_000)
	r.createResults(true, "test")
	january := monthOfResults(1, rows)
	r.mustLoad("labs", january, inMonth("H1", 1))
	got := r.approved(r.mustLoad("labs", january+monthOfResults(2, rows)[len(resultsHeader):], inMonth("H1", 2)))
	want := supersede.Counts{New: rows, Unchanged: rows - rows/100, Amended: rows / 100, Repeated: rows / 100}
	if got.Results.Counts != want || len(r.rows("labs")) != 2*rows {
		t.Errorf("%+v", got.Results)
	}

	if _, err := r.loader.Revert(t.Context(), got.DeliveryID, txn.Choices{}); err != nil || len(r.rows("labs")) != rows {
		t.Errorf("after the revert: %d rows, %v", len(r.rows("labs")), err)
	}
	if left, _ := os.ReadDir(filepath.Join(r.dir, "ingest")); len(left) > 0 {
		t.Errorf("temporary files are left: %v", left)
	}
}

func TestShelvesOutlastTheHistory(t *testing.T) {
	r := newSegmentedRig(t, 0, 50)
	r.createResults(true)
	var receipts []*ingest.Receipt
	for month := 1; month <= 3; month++ {
		receipts = append(receipts, r.mustLoad("labs", monthOfResults(month, 300), inMonth("H1", month)))
	}

	for i, receipt := range slices.Backward(receipts) {
		res, err := r.log.Propose(t.Context(), &catalog.PurgeExpired{Now: time.Now().AddDate(3-i, 0, 0).UnixMicro()})
		if err != nil || len(res.Purged) == 0 {
			t.Fatal(res, err)
		}
		if _, err := r.loader.Revert(t.Context(), receipt.DeliveryID, txn.Choices{}); err != nil || len(r.rows("labs")) != 300*i {
			t.Fatalf("%d months have %d rows: %v", i, len(r.rows("labs")), err)
		}
	}
}

func rolling(q *ingest.Request) { q.Options.Exports = "rolling" }

func TestOvertakenLoadComparesAgain(t *testing.T) {
	for _, exports := range []func(*ingest.Request){lenient, rolling} {
		r := newRig(t, 0)
		r.createResults(true)
		other := r.anotherLoader(r.store)
		r.log.before = func(catalog.Command) {
			r.log.before = nil
			other.mustLoad("labs", monthOfResults(1, 300), inMonth("H1", 1))
		}
		got := r.mustLoad("labs", monthOfResults(2, 300)+",P1,T1,2010-02-01,1,,,F\n", inMonth("H1", 2), exports)
		if got.Results.Amended != 3 || got.Rejected != 1 || len(r.rows("labs")) != 600 {
			t.Errorf("%+v, %d rows", got.Results, len(r.rows("labs")))
		}
		for d := range r.log.Snapshot().AllDeliveries() {
			if err := r.loader.Audit(t.Context(), d); err != nil {
				t.Error(err)
			}
		}

		var saved bytes.Buffer
		loaded, snap := catalog.New(), r.log.Snapshot()
		if err := cmp.Or(snap.Save(&saved), loaded.Load(&saved)); err != nil {
			t.Fatal(err)
		}
		if now := loaded.Snapshot(); now.StateHash() != snap.StateHash() || now.Counts() != snap.Counts() {
			t.Errorf("a saved catalog has %+v, want %+v", now.Counts(), snap.Counts())
		}
	}
}

func TestRollingExportIsOneStep(t *testing.T) {
	r := newRig(t, 0)
	r.createResults(true)
	const faulty = ",P1,T1,2010-03-01,1,,,F\n"
	before, file := r.log.Snapshot().Index(), monthOfResults(2, 300)
	if _, err := r.load("labs", file+strings.Repeat(faulty, 9), slot("H1", ""), rolling); err == nil {
		t.Fatal("too many rejects were accepted")
	}

	got := r.mustLoad("labs", file+faulty, slot("H1", ""), rolling) // the limit is for the file, not for March
	if got.CatalogIndex != before+1 || len(got.Months) != 3 {
		t.Errorf("from index %d to %d: %+v", before, got.CatalogIndex, got.Months)
	}
	if again := r.mustLoad("labs", file+faulty, slot("H1", "")); !again.Duplicate || again.Accepted != 303 {
		t.Errorf("sent again: duplicate %t, %d rows", again.Duplicate, again.Accepted)
	}
}

func TestOnlyRepeatedResultsProposeAKey(t *testing.T) {
	const header = "id,patient,taken,test,value\n"
	for february, want := range map[string]string{
		"2,P2,2025-02-01,K,5\n3,P3,2025-02-02,K,4\n":   "id",
		"2,P2,2025-02-01,K,4\n2,P2,2025-02-01,CRP,4\n": "id test",
		"7,P2,2025-02-01,K,4\n8,P3,2025-02-02,K,4\n":   "", // another sample
		"1,P5,2025-02-01,K,4\n2,P6,2025-02-01,K,4\n":   "", // numbers of lines
	} {
		r := newRig(t, 0)
		r.mustLoad("labs", header+"1,P1,2025-01-05,K,4\n2,P2,2025-02-01,K,4\n", slot("H1", "2025-01"))
		got := r.mustLoad("labs", header+february, slot("H1", "2025-02"))
		if strings.Join(got.ProposedKey, " ") != want {
			t.Errorf("%q: proposed %q, want %q", february, got.ProposedKey, want)
		}
	}
}

// timeMonth loads a month, and returns the elapsed seconds and those of the CPU.
func (r *rig) timeMonth(source string, month int, file string) (elapsed, cpu float64) {
	used := func() float64 {
		var u syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
	}
	began, before := time.Now(), used()
	r.mustLoad("labs", file, inMonth(source, month))
	return time.Since(began).Seconds(), used() - before
}

// BenchmarkAmendingMonth compares a month of a million results, which amends 1 % of the one before, with and without a
// key. The target is a ratio of at most 2.5.
func BenchmarkAmendingMonth(b *testing.B) {
	january, february := monthOfResults(1, 1_000_000), monthOfResults(2, 1_000_000)
	for name, sort := range map[string][]string{"unsorted": nil, "sorted": {"test", "collected"}} {
		b.Run(name, func(b *testing.B) {
			var elapsed, cpu [2]float64
			for b.Loop() {
				for i, keyed := range []bool{false, true} {
					r := newRig(b, 0)
					r.createResults(keyed, sort...)
					r.mustLoad("labs", january, inMonth("H1", 1))
					e, c := r.timeMonth("H1", 2, february)
					elapsed[i], cpu[i] = elapsed[i]+e, cpu[i]+c
				}
			}
			b.ReportMetric(1e9*elapsed[1]/float64(b.N), "ns/op")
			b.ReportMetric(elapsed[1]/elapsed[0], "key/none")
			b.ReportMetric(cpu[1]/cpu[0], "cpu-key/none")
		})
	}
}

// BenchmarkTenYears compares the months around the 120th with those around the 12th.
func BenchmarkTenYears(b *testing.B) {
	var elapsed, cpu [2]float64
	for b.Loop() {
		r := newRig(b, 0)
		r.createResults(true)
		for month := 1; month <= 124; month++ {
			e, c := r.timeMonth("H1", month, monthOfResults(month, 50_000))
			for i, middle := range []int{12, 120} {
				if middle-4 <= month && month <= middle+4 {
					elapsed[i], cpu[i] = elapsed[i]+e, cpu[i]+c
				}
			}
		}
	}
	b.ReportMetric(elapsed[1]/elapsed[0], "120th/12th")
	b.ReportMetric(cpu[1]/cpu[0], "cpu-120th/12th")
}
