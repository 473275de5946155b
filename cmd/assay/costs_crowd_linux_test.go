package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
)

// The nodes are killed while 32 clients share commits. One node runs the last release, and leads for a while.
func TestCrowdIsAuditedAndChargedThroughKills(t *testing.T) {
	notShort(t)
	flags := []string{"--result-cache", "on", "--mirror", "none"}
	f := newFleet(t, 3, site{release: lastRelease().binary(t), flags: flags})
	for _, m := range f.members[:2] {
		m.bin = f.bin
		f.restart(m.id)
		f.healthy()
	}
	c := &tenants{t: t, urls: strings.Split(f.urls(), ","), tokens: map[string]string{}}
	c.addUsersWithoutGrants("ada DEFAULT ROLE steward WITH MAX_SCAN_BYTES_PER_MONTH '1TB'")
	f.signInAs(c.tokens["root"])
	c.sql(strings.TrimSuffix(createMonthlyLabs, " SUBJECT NONE")) // which the old node does not know
	c.deliver(1, 1, 1000, 0)

	var answered sync.Map // by the ID of the query
	var count, read atomic.Int64
	var clients sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	defer clients.Wait()
	defer stop()
	for i := range 32 {
		clients.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if r := c.send(i%3, "ada", "POST /v1/sql?cache=bypass", tinyQuery); r.status == http.StatusOK {
					answered.Store(r.header.Get(api.QueryIDHeader), true)
					read.Add(r.Stats.BytesScanned)
					count.Add(1)
				}
			}
		})
	}
	awaitAnswers := func() {
		before := count.Load()
		pollUntil(t, "more answers", func() bool { return count.Load() > before+200 })
	}

	for _, leader := range f.members[1:] {
		pollUntil(t, leader.id+" leads", func() bool {
			f.try("raft", "transfer", leader.id)
			return f.leader() == leader
		})
		awaitAnswers()
		leader.p.kill()
		leader.start()
	}
	awaitAnswers()
	for _, m := range f.members {
		m.p.kill()
	}
	stop()
	for _, m := range f.members {
		clients.Go(func() {
			if err := m.launch(); err != nil {
				t.Error(err)
			}
		})
	}
	clients.Wait()
	f.wantLevel(lastRelease().level)

	for _, row := range c.sql("SELECT request_id FROM assay.audit WHERE outcome = 'started' AND user_name = 'ada' " +
		"AND sources = 'H1' AND column_names = 'labs.patient,labs.value' GROUP BY 1 HAVING COUNT(*) = 1").Rows {
		answered.Delete(row[0])
	}
	for id := range answered.Range {
		t.Errorf("query %s was answered, but is not logged exactly once", id)
	}
	f.run("audit", "verify", "--url", f.members[2].url)
	charged := c.sql("SELECT SUM(bytes_scanned + bytes_reserved) FROM assay.usage WHERE user_name = 'ada'").Rows[0][0]
	if charged.(float64) < float64(read.Load()) {
		t.Errorf("clients saw %d bytes read, but only %v are charged", read.Load(), charged)
	}

	// A shared commit that counted twice would hide one load from the result cache.
	for hospital := 1; hospital < 4; hospital++ {
		for node := range c.urls {
			r := c.send(node, "root", "POST /v1/sql", "SELECT COUNT(DISTINCT _source) FROM labs")
			if fmt.Sprint(r.Rows) != fmt.Sprintf("[[%d]]", hospital) {
				t.Errorf("node %d after the load of hospital %d: %s", node+1, hospital, r.body)
			}
		}
		c.send(0, "ada", "POST /v1/sql?cache=bypass", tinyQuery)
		c.deliver(hospital+1, 1, 10, hospital)
	}
}
