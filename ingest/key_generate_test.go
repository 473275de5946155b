package ingest_test

import (
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/tables"
)

const unnumberedJanuary = "source=A&period=2010-01&missing_key=generate"

func withoutNumbers(file string) string {
	return regexp.MustCompile("(?m)^[^,\n]*,").ReplaceAllString(file, "")
}

func (r *rig) wantResults(want int) {
	r.t.Helper()
	if got := len(r.rows("labs")); got != want {
		r.t.Errorf("%d results count, want %d", got, want)
	}
}

func TestGeneratedKeysOfALargeFileDiffer(t *testing.T) {
	const rows = 30_000 // more than the head
	r := newRig(t, 0)
	r.createResults(true, "test")
	if got := r.mustSend("labs", withoutNumbers(monthOfResults(1, rows)), unnumberedJanuary).Results; got.New != rows {
		t.Errorf("the counts are %+v", got.Counts)
	}
	r.wantResults(rows)
}

func TestLostDeliveryWithGeneratedKeysHeals(t *testing.T) {
	r, file := newRig(t, 0), withoutNumbers(monthOfResults(1, 10))
	r.createResults(true)
	lost := r.mustSend("labs", file, unnumberedJanuary)
	for s := range r.log.Snapshot().SegmentsOf(lost.DeliveryID) {
		must(0, os.Remove(r.store.SegmentPath(s)))
	}
	wantMention(t, r.mustSend("labs", file, "source=A&period=2010-01").Warnings, "restores them")
	r.wantResults(10)
}

func TestReplacingGeneratedKeysWarnsOfUndoneStatements(t *testing.T) {
	numbered := monthOfResults(1, 11)
	for _, next := range []string{withoutNumbers(numbered), numbered} {
		r := newRig(t, 0)
		r.createResults(true)
		r.deleteRowsOf(r.mustSend("labs", withoutNumbers(monthOfResults(1, 10)), unnumberedJanuary))
		wantMention(t, r.mustSend("labs", next, unnumberedJanuary).Warnings, "undoes 1 statement")
	}
}

func TestGeneratedKeysDoNotHideOverlaps(t *testing.T) {
	r := newRig(t, 0)
	r.createResults(true)
	r.mustSend("labs", withoutNumbers(monthOfResults(1, 10)), unnumberedJanuary)
	wantMention(t, r.mustSend("labs", withoutNumbers(monthOfResults(1, 11)), "source=A&period=2010-Q1").Warnings, "overlap")
}

func TestSplitRemembersGeneratedKeys(t *testing.T) {
	r := newRig(t, 0)
	r.createResults(true)
	query := url.Values{"source": {"A"}, "split": {"month"}, "missing_key": {"generate"}}
	req := must(ingest.ParseRequest(query.Get))
	req.Table, req.Body = "labs", strings.NewReader(withoutNumbers(monthOfResults(2, 10)))
	query.Set("split_column", "collected")
	must(r.loader.LoadSplit(t.Context(), req, must(ingest.ParseSplit(req, query.Get))))
	r.mustSend("labs", withoutNumbers(monthOfResults(3, 10)), "source=A&period=2010-03")
	r.wantResults(22)
}

func TestNumericKeyIsNotGenerated(t *testing.T) {
	r := newRig(t, 0)
	r.create("t", []string{"id BIGINT", "n INT"}, nil, nil)
	must(tables.Put(t.Context(), r.log, "t", &tables.Definition{Key: &tables.Key{Columns: []string{"id"}}}))
	_, err := r.send("t", "n\n1\n", unnumberedJanuary)
	wantMention(t, err, "assay table retype t id VARCHAR")
}
