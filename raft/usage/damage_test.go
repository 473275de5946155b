package usage_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/errs"
)

func TestDamagedRowRenewsNoBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withUser(t).Log
		l := open(t, "n1", c)
		use := func() {
			l.Settle(t.Context(), today(), usage.Counts{Queries: 1, Scanned: 100}, 0)
			time.Sleep(time.Minute)
		}
		use()
		name, _, _ := c.Snapshot().Records(usage.RecordKind).Last("day/")
		damage := &catalog.WriteRecords{Put: []catalog.Record{{Kind: usage.RecordKind, Name: name, Body: "{"}}}
		if _, err := c.Propose(t.Context(), damage); err != nil {
			t.Fatal(err)
		}
		use()

		if err := l.Check(today(), access.Limits{ScanBytesPerDay: 150}, 1); !errs.Is(err, errs.Corrupt) {
			t.Errorf("with a budget: %v", err)
		}
		if err := l.Check(today(), access.Limits{}, 1); err != nil {
			t.Errorf("without a budget: %v", err)
		}
		if rows, err := l.Rows(t.Context(), ""); len(rows) != 1 || rows[0].User != "(damaged record)" {
			t.Errorf("listed as %+v: %v", rows, err)
		}
	})
}
