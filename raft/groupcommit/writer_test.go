package groupcommit_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/groupcommit"
	"github.com/assaydb/assay/raft/usage"
)

// cluster is a catalog with one user. If it is flaky, it loses commands and replies, and applies some commands late.
type cluster struct {
	*catalogtest.Log
	t     *testing.T
	flaky bool
}

func withCluster(t *testing.T, flaky bool, test func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{catalogtest.New(), t, flaky}
		user := catalog.Record{Kind: catalog.AccessKind, Name: "user/ada", Body: `{"id":"1","name":"ada"}`}
		c.Log.Propose(t.Context(), &catalog.WriteRecords{Put: []catalog.Record{user}})
		test(t, c)
	})
}

func (c *cluster) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	time.Sleep(time.Millisecond)
	switch fate := rand.N(12); {
	case !c.flaky || fate > 2:
		return c.Log.Propose(ctx, cmd)
	case fate == 0:
		c.Log.Propose(ctx, cmd)
	case fate == 1:
		time.AfterFunc(rand.N(100*time.Millisecond), func() { c.Log.Propose(ctx, cmd) })
	}
	return catalog.Result{}, errors.New("the leader has changed")
}

type node struct {
	*cluster
	log    *audit.Log
	ledger *usage.Ledger
}

func (c *cluster) start(name string, fileBytes int64) node {
	w := groupcommit.Start(c, nil)
	log := audit.Open(audit.Config{Node: name, Catalog: c, Writer: w, FileBytes: fileBytes})
	n := node{c, log, usage.Open(name, c, w)}
	c.t.Cleanup(func() {
		n.ledger.Close()
		n.log.Close()
		w.Close()
	})
	return n
}

func today() usage.Key { return usage.Key{Day: usage.DayOf(time.Now()), Owner: "user:1", User: "ada"} }

// query reserves and reads 100 bytes.
func (n node) query(budget int64) error {
	ctx := n.t.Context()
	action := n.log.Enqueue(ctx, audit.Entry{User: "ada", Action: "select"})
	if err := n.ledger.Reserve(ctx, today(), access.Limits{ScanBytesPerDay: budget}, 100); err != nil {
		action.End(err)
		return err
	}

	err := action.Wait(ctx)
	if err == nil && !n.hasEntry(action.ID) {
		n.t.Error("rows would leave before their entry is committed")
	}
	n.ledger.Settle(ctx, today(), usage.Counts{Queries: 1, Scanned: 100}, 100)
	action.End(err)
	return err
}

func (c *cluster) hasEntry(id string) bool {
	for _, body := range c.Snapshot().Records(catalog.AuditKind).Prefix("entries/") {
		if strings.Contains(body, id) {
			return true
		}
	}
	return false
}

func (n node) wantCharged(queries int64) {
	n.t.Helper()
	rows, err := n.ledger.Rows(n.t.Context(), "")
	var sum usage.Counts
	for _, row := range rows {
		sum = sum.Plus(row.Counts)
	}
	if err != nil || sum != (usage.Counts{Queries: queries, Scanned: 100 * queries}) {
		n.t.Errorf("%d queries have run, but %+v are counted: %v", queries, sum, err)
	}
}

func TestQueriesShareCommits(t *testing.T) {
	for clients, most := range map[int]uint64{1: 20, 32: 45} {
		withCluster(t, false, func(t *testing.T, c *cluster) {
			n := c.start("n1", 0)
			var running sync.WaitGroup
			for range clients {
				running.Go(func() {
					for range 10 {
						n.query(1 << 30)
					}
				})
			}
			running.Wait()
			if commits := c.Snapshot().Index() - 1; commits > most {
				t.Errorf("ten queries of each of %d clients took %d commits", clients, commits)
			}
			n.wantCharged(10 * int64(clients))
		})
	}
}

func TestEverythingIsCommittedOnceThroughFailures(t *testing.T) {
	withCluster(t, true, func(t *testing.T, c *cluster) {
		const affordable, clients = 500, 48
		var nodes []node
		for i := range 3 {
			nodes = append(nodes, c.start(fmt.Sprint("n", i), 0))
		}

		var answered atomic.Int64
		spend := func(n node) {
			for n.query(100*affordable+50) == nil {
				answered.Add(1)
			}
		}
		var running sync.WaitGroup
		for i := range clients - 1 {
			running.Go(func() { spend(nodes[i%3]) })
		}
		running.Wait()
		time.Sleep(time.Minute)
		spend(nodes[0]) // what colliding reservations have given back
		time.Sleep(time.Minute)

		nodes[0].wantCharged(affordable)
		report, err := nodes[1].log.Verify(t.Context(), nil)
		if err != nil || len(report.Problems) > 0 || report.Entries != 2*(affordable+clients) {
			t.Errorf("%d queries were answered, and the log has %+v: %v", answered.Load(), report, err)
		}
		if version := audit.DataVersion(c.Snapshot()) - usage.Commands(c.Snapshot()); version != 1 {
			t.Errorf("caches would see version %d", version)
		}
	})
}

func TestCrowdGetsAllOfASmallBudget(t *testing.T) {
	withCluster(t, false, func(t *testing.T, c *cluster) {
		n := c.start("n1", 0)
		var running sync.WaitGroup
		for range 300 {
			running.Go(func() { n.query(700) })
		}
		running.Wait()
		n.wantCharged(7)
	})
}

func TestFullAuditLogHoldsUpNoRefund(t *testing.T) {
	withCluster(t, false, func(t *testing.T, c *cluster) {
		n := c.start("n1", 1)
		if first, second := n.query(1000), n.query(1000); first != nil || second == nil {
			t.Errorf("the log should have room for one entry: %v, %v", first, second)
		}
		n.wantCharged(2)
	})
}
