package blueprint_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/tables"
)

func TestExchangedPatientsAndTestsAreHeld(t *testing.T) {
	exchange := []string{"patient;taken;test", "test;taken;patient"}
	ownCodes := []string{";NA;(.*)mmol/L", ";SOD;${1}mEq/L", ";K;", ";POT;"}
	for reason, edits := range map[string][]string{
		"known to the table as tests": nil,
		"depends on the patient":      ownCodes,
	} {
		t.Run(reason, func(t *testing.T) {
			p := setUp(t, month(1))
			p.send(month(1), january, "")
			p.send(month(2, edits...), february+"&source=B", "")

			r := ingesttest.Must(p.try(month(1, append(edits, exchange...)...), january+"&source=C"))
			held, isHeld := p.Log.Snapshot().Held(r.DeliveryID)
			if !isHeld || !strings.Contains(r.HeldFor, reason) {
				t.Fatalf("state %q, warnings %q", r.State, r.Warnings)
			}
			if told := fmt.Sprint(held.Segments, r.HeldFor, r.Warnings); strings.Contains(told, "5000300") {
				t.Errorf("a patient's number is in %s", told)
			}

			// The steward may know better, and is then not asked again.
			ingesttest.Must(p.Approve(t.Context(), r.DeliveryID, "steward", txn.Choices{}))
			p.wantRows("results", "", 3*56)
			p.send(month(2, append(edits, exchange...)...), february+"&source=C", "")
		})
	}
}

func TestExchangedFileNamesNoPartition(t *testing.T) {
	b := propose(t, month(1))
	if err := b.Resolve(); err != nil {
		t.Fatal(err)
	}
	p, def := &platform{ingesttest.New(t), t}, b.Definition()
	def.PartitionBy = []string{"test"}
	ingesttest.Must(tables.Put(t.Context(), p.Committer(), "results", def))
	table, _ := p.Log.Snapshot().Table("results")
	if err := b.Settle(t.Context(), p.Committer(), table); err != nil {
		t.Fatal(err)
	}
	p.send(month(1), january, "")

	exchanged := month(1, "patient;taken;test", "test;taken;patient")
	if _, err := p.try(exchanged, january+"&source=C"); !strings.Contains(fmt.Sprint(err), "partitioned by it") {
		t.Fatalf("the file is not refused: %v", err)
	}
	r := ingesttest.Must(p.try(exchanged, january+"&source=C&force=1"))
	if _, isHeld := p.Log.Snapshot().Held(r.DeliveryID); !isHeld {
		t.Errorf("a forced file is %s", r.State)
	}
}

// visits returns a month in which each of some patients has ten results, on different days.
func visits(m, patients int) string {
	file := header
	for i := range 10 * patients {
		file += fmt.Sprintf("%d%05d;7%05d;2025-%02d-%02d 08:00;K;4,%d;mmol/L;3,5;5,1;final\n",
			m, i, i/10, m, 1+i%28, i%10)
	}
	return file
}

func TestSmallSourceVariesByChance(t *testing.T) {
	for _, c := range []struct {
		before, now     int
		checks, warning string
	}{
		{before: 14, now: 6},
		{before: 6, now: 14},
		{before: 20, now: 3, warning: "30 rows, 200 before"},
		{before: 70, now: 30, warning: "300 rows, 700 before"},
		{14, 6, `{"rows_change":0.4}`, "60 rows, 140 before"},
		{14, 6, `{"rows_change":0.5}`, "60 rows, 140 before"},
	} {
		p := setUp(t, month(1))
		if c.checks != "" {
			p.setChecks(c.checks)
		}
		p.send(visits(1, c.before), january, "")
		p.hold(visits(2, c.now), february, c.warning)
	}
}
