package catalog_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

func limit(q catalog.Quota, maxBytes int64) catalog.Command {
	return &catalog.WriteRecords{Put: []catalog.Record{q.Record(maxBytes)}}
}

func TestQuotaCountsWhatIsOnDisk(t *testing.T) {
	m := held(t)
	used := func() catalog.Usage { return m.Snapshot().Usage("", 3*day)["H1"] }
	before := used()
	if before.Live == 0 || before.Held == 0 || before.Retained != 0 {
		t.Fatalf("%+v", before)
	}

	apply(t, m, limit(catalog.SourceQuota("H1"), before.Total()))
	next := commit(1, 30, "H1", "2025-02", 3*day)
	refuse(t, m, next, errs.Limit, catalog.CodeOverQuota)
	refuse(t, m, &catalog.HoldDelivery{Commit: *next, At: 3 * day}, errs.Limit, catalog.CodeOverQuota)
	apply(t, m, commit(1, 10, "H1", "2025-01", 3*day)) // a duplicate
	apply(t, m, commit(1, 40, "H2", "2025-01", 3*day))

	apply(t, m, &catalog.DecideDelivery{Delivery: id(20), Approve: true, At: 3 * day})
	apply(t, m, &catalog.RevertDelivery{Delivery: id(20), At: 3 * day})
	refuse(t, m, next, errs.Limit, catalog.CodeOverQuota)
	apply(t, m, &catalog.PurgeExpired{Now: 20 * day})
	if got := used(); got != (catalog.Usage{Live: before.Live}) {
		t.Errorf("after retention: %+v", got)
	}

	apply(t, m, &catalog.DropTable{Name: "labs", At: 20 * day})
	if got := used(); got != (catalog.Usage{Retained: before.Live}) {
		t.Errorf("after the drop: %+v", got)
	}
}

func TestOutdatedHeldFilesCountForADay(t *testing.T) {
	m := held(t)
	apply(t, m, &catalog.HoldDelivery{Commit: *commit(1, 30, "H1", "2025-01", 3*day), At: 3 * day})
	now, later := m.Snapshot().Usage("", 3*day)["H1"], m.Snapshot().Usage("", 5*day)["H1"]
	if now.Retained == 0 || later.Retained != 0 {
		t.Errorf("now %+v, later %+v", now, later)
	}
}

func TestCompactionFreesNoQuota(t *testing.T) {
	m := three(t)
	apply(t, m, limit(catalog.DatabaseQuota("assay"), 1))
	apply(t, m, merge())
	apply(t, m, &catalog.PurgeExpired{Now: 99 * day})

	const columnsAndReceipt = 10 + 300 + 812
	if got := m.Snapshot().Usage("", 0); len(got) != 1 || got["H1"].Live != 3*columnsAndReceipt {
		t.Errorf("%+v", got)
	}
}

// BenchmarkCheckQuotas shows that the cost for 200 hospitals does not grow with their months.
func BenchmarkCheckQuotas(b *testing.B) {
	for _, months := range []int{1, 120} {
		b.Run(fmt.Sprint("months=", months), func(b *testing.B) {
			m := withTable(b)
			for i := range 200 * months {
				apply(b, m, commit(1, i+1, fmt.Sprint("H", i%200), fmt.Sprint(i/200), day))
			}
			apply(b, m, limit(catalog.SourceQuota("H1"), 1<<40))
			for b.Loop() {
				if err := m.Snapshot().CheckQuotas("", "H1", 1, day); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
