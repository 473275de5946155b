package main

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// spending is what the clients of one user have been told.
type spending struct {
	bytes atomic.Int64
	half  func() // called once half of the budget is spent
}

// spend asks one node until the budget is exhausted.
func (s *spending) spend(c *tenants, node int, sql string, budget int64) {
	for deadline := time.Now().Add(healthyFor); time.Now().Before(deadline) && c.t.Context().Err() == nil; {
		switch r := c.send(node, "ada", "POST /v1/sql?cache=bypass", sql); {
		case r.status == http.StatusOK:
			if r.overran() {
				c.t.Errorf("%s read %d bytes, more than it reserved: %v", sql, r.Stats.BytesScanned, r.header)
			}
			if s.bytes.Add(r.Stats.BytesScanned) > budget/2 {
				s.half()
			}
		case r.Quota != nil:
			if r.Quota.Remaining == nil || r.Quota.RenewsAt.IsZero() || r.header.Get("Retry-After") == "" {
				c.t.Errorf("the refusal is incomplete: %s", r.body)
			}
			return
		default:
			time.Sleep(50 * time.Millisecond)
		}
	}
	c.t.Errorf("node %d never refused %s", node+1, sql)
}

func TestBudgetHoldsOnThreeNodesThroughKills(t *testing.T) {
	notShort(t)
	c, f := tenantsOfCluster(t)
	leader := f.leader()
	c.addUsers("ada DEFAULT ROLE analyst")
	c.sql(createMonthlyLabs)
	for i := range 6 {
		c.deliver(i%2, 1+i/2, 3000, i)
	}

	queries := []string{
		"SELECT MAX(CONCAT(patient, day, value)) FROM labs",
		"SELECT a.value FROM labs a JOIN labs b USING (patient, day) WHERE b.patient = 'P77'",
		"WITH RECURSIVE r (m) AS (SELECT 1 UNION SELECT m + 1 FROM r JOIN labs ON value + 0 = m AND m < 3) " +
			"SELECT * FROM r",
	}
	budget := 60 * c.sql(queries[0]).Stats.BytesScanned
	c.sql(fmt.Sprint("ALTER ROLE analyst WITH MAX_SCAN_BYTES_PER_MONTH ", budget))

	month := time.Now().UTC().Month()
	halfSpent, signal := context.WithTimeout(t.Context(), healthyFor)
	defer signal()
	told := &spending{half: signal}
	var clients sync.WaitGroup
	t.Cleanup(clients.Wait)
	spendAll := func() {
		for i := range 9 {
			clients.Go(func() { told.spend(c, i%3, queries[i/3], budget) })
		}
	}

	spendAll()
	<-halfSpent.Done()
	leader.p.kill()
	leader.start()
	clients.Wait()

	// A restart of all nodes renews nothing.
	for _, m := range f.members {
		m.p.kill()
	}
	for _, m := range f.members {
		clients.Go(func() {
			if err := m.launch(); err != nil {
				t.Error(err)
			}
		})
	}
	clients.Wait()
	spendAll()
	clients.Wait()
	if time.Now().UTC().Month() != month {
		t.Skip("the budget renewed meanwhile")
	}

	row := c.sql("SELECT SUM(bytes_scanned), SUM(bytes_reserved) FROM assay.usage WHERE user_name = 'ada'").Rows[0]
	read, scanned, reserved := told.bytes.Load(), int64(row[0].(float64)), int64(row[1].(float64))
	t.Logf("budget %d; clients saw %d read; %d are charged and %d still reserved", budget, read, scanned, reserved)
	if read > budget || read < budget/2 || scanned > budget || scanned+reserved < read {
		t.Error("these do not add up")
	}
}
