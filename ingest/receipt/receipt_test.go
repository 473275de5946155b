package receipt_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
)

func TestWithoutCells(t *testing.T) {
	r := &receipt.Receipt{Table: "labs", Columns: []receipt.Column{{Name: "value"}}}
	for message, want := range map[string]string{
		`column "value" of "labs" has "p17"`: `column "value" of "labs" has "..."`,
		`found "say \"p17\"" twice`:          `found "..." twice`,
		`cut off at "p1`:                     `cut off at "..."`,
	} {
		if got := r.WithoutCells(message); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestSumOfMonths(t *testing.T) {
	for _, c := range []struct{ stateOfJanuary, period, warning string }{
		{"", "2025-02", "2025-01: odd"},
		{receipt.StateHeld, "2025-01", "odd"},
	} {
		sum := receipt.SumOfMonths([]*receipt.Receipt{
			{Period: "2025-01", Accepted: 2, Duplicate: true, State: c.stateOfJanuary, Warnings: []string{"odd"}},
			{Period: "2025-02", Accepted: 3},
		})
		if sum.Period != c.period || !slices.Equal(sum.Warnings, []string{c.warning}) {
			t.Errorf("%+v: period %s, warnings %q", c, sum.Period, sum.Warnings)
		}
		if sum.Accepted != 5 || sum.Duplicate || len(sum.Months) != 2 {
			t.Errorf("%+v: %+v", c, sum)
		}
	}
}

func TestMeasureAgreesWithTheLoad(t *testing.T) {
	s := ingesttest.New(t)
	loaded := s.Send("2025-01", "1,p1,5.0 2,p2, 3,p3,12.5")
	segments := s.Log.Snapshot().RowsOf(loaded.DeliveryID)
	measured, _, err := s.Writer().Receipts().Measure(t.Context(), &catalog.Delivery{}, s.Table(), segments)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"0 NULL []", "0 NULL []", "1 NULL [5.0 12.5]"} {
		c := measured.Columns[i]
		got := fmt.Sprintf("%d NULL %v", c.Nulls, strings.Fields(c.Min+" "+c.Max))
		if got != want || c.Hash != loaded.Columns[i].Hash {
			t.Errorf("got %+v, loaded %+v", c, loaded.Columns[i])
		}
	}
}

func TestAuditFindsMiscounts(t *testing.T) {
	s := ingesttest.New(t)
	id := s.Send("2025-01", "1,p1,5.0 2,p2,6.0 3,p3,x").DeliveryID
	for name, change := range map[string]func(*catalog.Delivery){
		"":                     func(*catalog.Delivery) {},
		"a lost record":        func(d *catalog.Delivery) { d.Accepted-- },
		"a reject that counts": func(d *catalog.Delivery) { d.Accepted, d.Rejected = 3, 0 },
		"another file":         func(d *catalog.Delivery) { d.SHA256[0]++ },
	} {
		d := *ingesttest.Must(stored.Find(s.Log.Snapshot(), id))
		change(&d)
		if err := s.Writer().Receipts().Audit(t.Context(), &d); (err == nil) != (name == "") {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestScrubRemovesOnlyTheErasedPatient(t *testing.T) {
	s := ingesttest.New(t)
	r := s.Send("2025-01", "1,p1,5.0 2,gone17,x 3,kept18,x", "max_rejects=2")
	d := ingesttest.Must(stored.Find(s.Log.Snapshot(), r.DeliveryID))
	screen := exclude.New(s.BeginErasure("gone17"), s.Table(), d.Source)
	if !r.Scrub(s.Writer().ScreenOfLines(screen, s.Table(), d, r), s.Table()) {
		t.Error("nothing was found")
	}
	text := string(ingesttest.Must(json.Marshal(r)))
	if strings.Contains(text, "gone17") || !strings.Contains(text, "kept18") {
		t.Error(text)
	}
}
