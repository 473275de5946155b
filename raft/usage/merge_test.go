package usage_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/usage"
)

// workDay has each of 5 users scan 30 bytes through each of 12 nodes, all at once.
func workDay(t *testing.T, c access.Catalog) {
	var ledgers []*usage.Ledger
	for node := range 12 {
		ledgers = append(ledgers, usage.Open(fmt.Sprint("n", node), c, writer(t, c)))
		time.Sleep(3 * time.Millisecond) // so that some commands collide, but not all
	}
	for range 30 {
		for _, l := range ledgers {
			for user := range 5 {
				key := today()
				key.Owner = fmt.Sprint("user:", user)
				l.Settle(t.Context(), key, usage.Counts{Queries: 1, Scanned: 1}, 0)
			}
		}
		time.Sleep(time.Minute)
	}
	for _, l := range ledgers {
		l.Close()
	}
}

func TestPastDaysAreMerged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const days = 4
		c := withUser(t)
		time.Sleep(9 * time.Hour)
		for range days {
			time.Sleep(24 * time.Hour)
			workDay(t, c)
		}

		l := open(t, "n0", c)
		if rows, err := l.Rows(t.Context(), ""); err != nil || len(rows) != 5*(days-1)+5*12 {
			t.Errorf("%d rows, %v", len(rows), err)
		}
		if sum := total(t, l); sum != (usage.Counts{Queries: days * 1800, Scanned: days * 1800}) {
			t.Errorf("total %+v", sum)
		}
		limits := access.Limits{ScanBytesPerMonth: days*360 + 1}
		if l.Check(today(), limits, 1) != nil || l.Check(today(), limits, 2) == nil {
			t.Error("the month's budget must have one byte left")
		}
		if snap := c.Snapshot(); snap.Index()-usage.Commands(snap) != 1 {
			t.Error("merging has changed the version of the data")
		}
	})
}

// laggingCluster is the catalog of a node whose clock is a year ahead of the others.
type laggingCluster struct{ access.Catalog }

func (laggingCluster) SafeNow() time.Time { return time.Now().AddDate(-1, 0, 0) }

func TestWrongClockExpiresNoMergedRow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withUser(t)
		workDay(t, c)
		time.Sleep(36 * time.Hour)
		workDay(t, c)

		time.Sleep(366 * 24 * time.Hour)
		l := open(t, "n0", laggingCluster{c})
		l.Settle(t.Context(), today(), usage.Counts{Queries: 1}, 0)
		if sum := total(t, l); sum.Scanned != 3600 {
			t.Errorf("total %+v", sum)
		}
	})
}
