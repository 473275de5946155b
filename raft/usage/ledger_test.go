package usage_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/groupcommit"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/errs"
)

// flakyCatalog is slow, and loses some commands and some replies.
type flakyCatalog struct {
	*catalogtest.Log
	calls atomic.Int64
	down  atomic.Bool
}

func (c *flakyCatalog) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	time.Sleep(rand.N(5 * time.Millisecond))
	call := c.calls.Add(1)
	if call%7 == 0 || c.down.Load() {
		return catalog.Result{}, errors.New("no leader")
	}
	res, err := c.Log.Propose(ctx, cmd)
	time.Sleep(rand.N(5 * time.Millisecond))
	if call%5 == 0 {
		return res, errors.New("outcome unknown")
	}
	return res, err
}

func withUser(t *testing.T) *flakyCatalog {
	c := &flakyCatalog{Log: catalogtest.New()}
	user := catalog.Record{Kind: "access", Name: "user/ada", Body: `{"id":"1","name":"ada"}`}
	if _, err := c.Log.Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{user}}); err != nil {
		t.Fatal(err)
	}
	return c
}

func writer(t *testing.T, c access.Catalog) *groupcommit.Writer {
	w := groupcommit.Start(c, nil)
	t.Cleanup(w.Close)
	return w
}

func open(t *testing.T, node string, c access.Catalog) *usage.Ledger {
	l := usage.Open(node, c, writer(t, c))
	t.Cleanup(l.Close)
	return l
}

func today() usage.Key { return usage.Key{Day: usage.DayOf(time.Now()), Owner: "user:1", User: "ada"} }

func total(t *testing.T, l *usage.Ledger) (sum usage.Counts) {
	rows, err := l.Rows(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		sum = sum.Plus(row.Counts)
	}
	return sum
}

func TestNodesShareOneBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, limits := withUser(t), access.Limits{ScanBytesPerDay: 1050}
		var granted atomic.Int64
		var clients sync.WaitGroup
		for node := range 3 {
			l := open(t, fmt.Sprint("n", node), c)
			for range 10 {
				clients.Go(func() {
					if l.Reserve(t.Context(), today(), limits, 100) == nil {
						granted.Add(1)
						l.Settle(t.Context(), today(), usage.Counts{Queries: 1, Scanned: 100}, 100)
					}
				})
			}
		}
		clients.Wait()
		time.Sleep(time.Minute)

		sum, snap := total(t, open(t, "n4", c)), c.Snapshot()
		if granted.Load() != 10 || sum != (usage.Counts{Queries: 10, Scanned: 1000}) {
			t.Errorf("%d reservations were granted, and %+v counted", granted.Load(), sum)
		}
		if n := usage.Commands(snap); n != snap.Index()-1 {
			t.Errorf("%d commands are counted at index %d", n, snap.Index())
		}
	})
}

func TestBudgetsRenewAndRowsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock starts on 2000-01-01
		c, limits := withUser(t), access.Limits{ScanBytesPerDay: 100, ScanBytesPerMonth: 150}
		for _, step := range []struct {
			days, bytes int64
			want        string
		}{
			{0, 90, ""},
			{0, 20, "scan_bytes_per_day 10 2000-01-02"},
			{30, 50, ""},
			{0, 60, "scan_bytes_per_month 10 2000-02-01"},
			{1, 100, ""},
			{101, 7, ""},
		} {
			time.Sleep(time.Duration(step.days) * 24 * time.Hour)
			l := usage.Open("n1", c, writer(t, c)) // each step is a restart, and leaves its reservation behind
			got := ""
			if e, ok := errors.AsType[*usage.Exceeded](l.Reserve(t.Context(), today(), limits, step.bytes)); ok {
				got = fmt.Sprint(e.Limit, " ", e.Left, " ", usage.DayOf(e.Renews))
			}
			l.Close()
			if got != step.want {
				t.Errorf("%+v: got %q", step, got)
			}
		}
		if sum := total(t, open(t, "n1", c)); sum.Reserved != 7 {
			t.Errorf("old rows were kept: %+v", sum)
		}
	})
}

func TestOutageRefusesAndChargesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := withUser(t)
		l := open(t, "n1", c)
		c.down.Store(true)
		err := l.Reserve(t.Context(), today(), access.Limits{ScanBytesPerDay: 100}, 1)
		c.down.Store(false)
		if sum := total(t, l); !errs.Is(err, errs.Unavailable) || sum != (usage.Counts{}) {
			t.Errorf("got %v, and %+v counted", err, sum)
		}
	})
}

func TestCatalogIsUntouchedWithoutUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := catalogtest.New()
		l := open(t, "n1", c)
		l.Settle(t.Context(), today(), usage.Counts{Queries: 1}, 0)
		time.Sleep(time.Minute)
		if sum := total(t, l); sum.Queries != 1 || c.Snapshot().Index() != 0 {
			t.Errorf("%+v counted at index %d", sum, c.Snapshot().Index())
		}
	})
}
