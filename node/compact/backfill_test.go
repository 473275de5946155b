package compact_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/vfs"
)

// newPlatform returns a rig whose table has a key and patients by source, and a function that runs a background pass.
func newPlatform(t *testing.T) (_ *rig, _ *compact.Compactor, pass func()) {
	r := newRig(t, vfs.OS{}, t.TempDir())
	t.Cleanup(r.close)
	if _, err := r.ask("CREATE TABLE labs (id TEXT, patient TEXT, note TEXT, PRIMARY KEY (id)) "+
		"SUBJECT (patient) PER SOURCE", 0); err != nil {
		t.Fatal(err)
	}

	c := compact.New(compact.Config{Store: r.store, Catalog: r.log, TempDir: t.TempDir(), Every: time.Millisecond})
	ctx, stop := context.WithCancel(t.Context())
	turns := make(chan bool)
	var running sync.WaitGroup
	running.Go(func() { c.Run(ctx, func() bool { return <-turns }) })
	t.Cleanup(func() {
		stop()
		close(turns)
		running.Wait()
	})
	return r, c, func() {
		turns <- false // this turn has read the catalog's index too early
		turns <- true
		turns <- false // taken once the pass has ended
	}
}

// loadMonth loads results that hardly compress, and amends one of the month before.
func (r *rig) loadMonth(source string, month, rows int) {
	r.t.Helper()
	var text strings.Builder
	text.WriteString("id,patient,note\n")
	for i := range rows {
		fmt.Fprintf(&text, "R%d-%d,P%d,x%x\n", month, i, i, sha256.Sum256(fmt.Append(nil, month, i)))
	}
	if month > 0 {
		fmt.Fprintf(&text, "R%d-0,P0,amended\n", month-1)
	}
	_, err := r.loader.Load(r.t.Context(), &ingest.Request{
		Table: "labs", Source: source, Period: fmt.Sprintf("%d-%02d", 2020+month/12, 1+month%12),
		Body: strings.NewReader(text.String()),
	})
	if err != nil {
		r.t.Fatal(err)
	}
}

func TestPastYearsAreMergedOnceWithinRetention(t *testing.T) {
	r, c, pass := newPlatform(t)
	const months, rows = 20, 2200
	for month := range months {
		r.loadMonth("H1", month, rows)
		pass()
	}

	// Each month is stored as it was sent and as it was amended, and the first sixteen are merged.
	snap, stored := r.log.Snapshot(), int64(0)
	for seg := range snap.AllSegments() {
		stored += seg.Bytes
	}
	if live := snap.Totals(r.table().ID).Bytes; stored > 3*live || c.Stats().Jobs != 1 {
		t.Errorf("%d bytes are stored for %d live ones, after %+v", stored, live, c.Stats())
	}
}

func TestAMonthIsMergedOnlyAfterItsAmendments(t *testing.T) {
	r, c, pass := newPlatform(t)
	const months, rows = 13, 1100 // too small to be spared as rewritten
	for month := range months {
		r.loadMonth("H1", month, rows)
		pass()
		for seg := range r.log.Snapshot().Segments(r.table().ID) {
			if seg.HasRetiredRows() {
				t.Fatalf("month %d has amended a merged segment", month)
			}
		}
	}
	if c.Stats().Jobs == 0 {
		t.Error("nothing was merged")
	}
}

func TestRewrittenGroupsWaitForRetention(t *testing.T) {
	stale := catalog.SegmentGroup{
		Compaction: true, Stale: 1, Rewritten: true, Live: catalog.GroupSize{Segments: 1, Rows: 40_000, Bytes: 1 << 20},
	}
	expired, purged := stale, stale
	expired.Rewritten = false
	purged.HasPurged = true
	for name, c := range map[string]struct {
		group    catalog.SegmentGroup
		onDemand bool
		want     int
	}{
		"its inputs are retained": {stale, false, 0},
		"on demand":               {stale, true, 1},
		"its inputs are gone":     {expired, false, 1},
		"it has expired rows":     {purged, false, 1},
	} {
		if got := (compact.Policy{}).Choose([]catalog.SegmentGroup{c.group}, c.onDemand); len(got) != c.want {
			t.Errorf("%s: chose %d groups, want %d", name, len(got), c.want)
		}
	}
}

func TestJobsOfSmallSourcesDoNotEachListAll(t *testing.T) {
	r, c, pass := newPlatform(t)
	const sources = 160
	for i := range sources {
		r.loadMonth(fmt.Sprintf("H%03d", i), 0, 4000)
	}
	before := r.log.Snapshot().Decoded()
	pass()
	jobs, decoded := c.Stats().Jobs, r.log.Snapshot().Decoded()-before
	if jobs < sources/10 || decoded > 22*sources {
		t.Errorf("%d jobs have decoded %d records of %d sources", jobs, decoded, sources)
	}
}

func TestPassLooksOnlyAtChangedSources(t *testing.T) {
	r, c, pass := newPlatform(t)
	const others = 500
	all := &catalog.Supersede{}
	all.Moves.Rows.Change.Table = r.table().ID
	for i := range others {
		d := catalog.Delivery{ID: schema.NewID(), Table: r.table().ID, Named: true, Source: fmt.Sprint("X", i)}
		d.Accepted = 10_000
		all.Commands = append(all.Commands, &catalog.CommitDelivery{
			Delivery: d, Expect: r.table().Version, StartedAt: time.Now().UnixMicro(),
			Segments: []schema.Segment{{ID: schema.NewID(), Rows: d.Accepted, Bytes: 100_000}},
		})
	}
	if _, err := r.log.Propose(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	pass()

	for _, source := range []string{"A", "B", "C", "D"} { // small ones are merged with each other
		r.loadMonth(source, 0, 10)
		before := r.log.Snapshot().Decoded()
		pass()
		if n := r.log.Snapshot().Decoded() - before; n >= others/2 {
			t.Errorf("the pass after the load of %s decoded %d records", source, n)
		}
	}
	if stats := c.Stats(); stats.Jobs != 1 || stats.Rows != 40 {
		t.Errorf("%+v", stats)
	}
}
