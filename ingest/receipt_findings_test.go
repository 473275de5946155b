package ingest_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/raft/catalog"
)

func (r *rig) deleteRowsOf(of *ingest.Receipt) {
	table, _ := r.log.Snapshot().Table(of.Table)
	part := rewrite.AlteredPart{Delivery: of.DeliveryID, Gone: of.Accepted}
	must(r.loader.Rewriter().Change(r.t.Context(), &rewrite.Alteration{
		Table: table, Kind: "delete", Parts: []rewrite.AlteredPart{part},
	}))
}

// However a file is deleted, repeated and forced, its rows count at most once, and the receipt says if they are gone.
func TestDuplicateOfDeletedRows(t *testing.T) {
	const file = "k,n\na,1\nb,2\n"
	for seed := range uint64(8) {
		r, rng := newRig(t, 0), rand.New(rand.NewPCG(seed, 5))
		if seed%2 == 0 {
			r.create("t", []string{"k VARCHAR", "n INT"}, nil, nil)
		}
		slot := []string{"", "source=A"}[seed/2%2]
		live := r.mustSend("t", file, slot)
		for range 16 {
			if live != nil && rng.IntN(3) == 0 {
				r.deleteRowsOf(live)
				live = nil
			}

			force := []string{"", "&force=1&mode=append"}[rng.IntN(2)]
			got := r.mustSend("t", file, slot+force+[]string{"", "&header=1"}[rng.IntN(2)])
			if live == nil && force != "" {
				live = got
			}
			gone := strings.Contains(fmt.Sprint(got.Warnings), "2 of its 2 rows were deleted")
			if got.Duplicate != (live != got) || gone != (live == nil) || len(r.rows("t")) != int(got.Accepted) {
				t.Fatalf("seed %d: %d rows after %+v", seed, len(r.rows("t")), got)
			}
		}
	}
}

func TestShareOutsideThePeriod(t *testing.T) {
	for seed := range uint64(12) {
		r, rng := newRig(t, 0), rand.New(rand.NewPCG(seed, 6))
		rows := 40 + rng.IntN(5000)
		if seed < 2 {
			rows = 60_000
		}

		var file strings.Builder
		file.WriteString("k,born,admitted,taken\n")
		var outside, dated int64
		layout, hours := []string{time.DateOnly, time.DateTime}[seed%2], []int{1000, 730, 720}[seed%3]
		for range rows {
			taken := ""
			if hour := rng.IntN(hours); rng.IntN(10) > 0 {
				taken = time.Date(2024, 6, 1, hour, 0, 0, 0, time.UTC).Format(layout)
				outside += int64(hour / 720)
				dated++
			}
			fmt.Fprintf(&file, "a,2024-06-01,2024-05-20,%s\n", taken)
		}

		zone := []string{"UTC", "Asia/Tokyo", "America/Denver"}[rng.IntN(3)]
		got := r.mustSend("t", file.String(), "period=2024-06&tz="+zone)
		warned := strings.Contains(fmt.Sprint(got.Warnings), "outside period 2024-06")
		if o := got.Outside; o.Column != "taken" || o.Rows != outside || o.Dated != dated ||
			warned != (20*outside > dated) {
			t.Errorf("seed %d: %+v, want %d of %d; warnings %q", seed, o, outside, dated, got.Warnings)
		}
	}
}

func TestSwappedDaysLeaveThePeriod(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("t", "k,day\na,2024-04-05\n", "period=2024-04")
	got := r.mustSend("t", "k,day\na,2024-01-05\nb,2024-02-05\nc,13/05/2024\nd,14/05/2024\n", "period=2024-05")
	wantMention(t, got.Warnings, "2 of 4 rows (50.0 %) are dated outside period 2024-05")
}

func TestDeclaredRangeFindsAnotherUnit(t *testing.T) {
	for factor, breaches := range map[float64]int{1.0 / 18: 1, 0.25: 1, 0.6: 0, 1.3: 0, 4: 1, 18: 1} {
		r := newRig(t, 0)
		var got *ingest.Receipt
		for month, scale := range []float64{1, factor} {
			file := "k,glucose\n"
			for i := range 30 {
				file += fmt.Sprintf("a,%.1f\n", scale*float64(50+10*i))
			}
			got = r.mustSend("t", file, fmt.Sprint("source=A&period=2024-0", month+1))
			r.putDocument(catalog.Document{Kind: catalog.ChecksKind, Body: `{"ranges":true}`})
		}
		if len(got.Comparison.Differences) != breaches {
			t.Errorf("factor %g: %+v", factor, got.Comparison)
		}
	}
}
