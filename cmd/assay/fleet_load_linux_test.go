package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

// traffic is a set of clients that load and query a fleet, failing over between nodes.
type traffic struct {
	fleet   *fleet
	nodes   []*member // the nodes known to clients
	seen    *ledger
	steady  string // the expected result of steadyQuery
	stop    chan struct{}
	running sync.WaitGroup

	mu      sync.Mutex
	gaps    map[string]time.Duration // worst latency including retries, since the last report
	answers int
	wrong   []string
}

const (
	steadyQuery = "SELECT _source, COUNT(*), SUM(value), BIT_XOR(CRC32(note)) FROM steady GROUP BY _source ORDER " +
		"BY _source"
	clientWaits = 4 * time.Second // for one node
	giveUpAfter = 2 * time.Minute // when a client gives up on all nodes
)

// newTraffic loads the table for steadyQuery and starts the clients.
func newTraffic(f *fleet) *traffic {
	c := &traffic{
		fleet: f, nodes: slices.Clone(f.members), seen: newLedger(), stop: make(chan struct{}),
		gaps: map[string]time.Duration{},
	}
	c.seen.failing = true
	for i := range 8 {
		body, p := file(c.seen.next(), 2000)
		source := fmt.Sprint("s", i)
		c.do(rand.New(rand.NewPCG(1, 1)), &operation{slotKey{"steady", source}, slotValues(source), body, showing(p)})
	}

	f.healthy() // a lagging node would return a consistent but older result
	result, err := f.members[0].query(steadyQuery)
	if err != nil {
		f.fail("first query: %v", err)
	}

	c.steady = result
	for i, work := range []func(*rand.Rand){c.replaces, c.appends, c.queryLoop, c.queryLoop} {
		c.running.Go(func() { work(rand.New(rand.NewPCG(uint64(i), 7))) })
	}
	return c
}

// end stops the clients.
func (c *traffic) end() {
	close(c.stop)
	c.running.Wait()
}

func (c *traffic) stopped() bool {
	select {
	case <-c.stop:
		return true
	default:
		return false
	}
}

// do sends an operation until it is acknowledged.
func (c *traffic) do(rng *rand.Rand, op *operation) {
	c.withFailover("loads", rng, func(ctx context.Context, m *member) bool {
		_, ok, err := c.seen.runWithin(ctx, m.url, op)
		if err != nil {
			c.complain("node %s: %v", m.id, err)
		}
		return ok
	})
}

// withFailover tries one node after another.
func (c *traffic) withFailover(what string, rng *rand.Rand, try func(context.Context, *member) bool) {
	began := time.Now()
	for at := rng.IntN(len(c.nodes)); ; at++ {
		ctx, cancel := context.WithTimeout(context.Background(), clientWaits)
		ok := try(ctx, c.nodes[at%len(c.nodes)])
		cancel()
		took := time.Since(began)
		switch {
		case ok:
			c.mu.Lock()
			c.gaps[what] = max(c.gaps[what], took)
			c.answers++
			c.mu.Unlock()
			return
		case took > giveUpAfter:
			c.complain("%s: no node has responded for %v", what, took)
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func (c *traffic) complain(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.wrong = append(c.wrong, time.Now().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// replaces corrects the same few slots repeatedly.
func (c *traffic) replaces(rng *rand.Rand) {
	for n := 0; !c.stopped(); n++ {
		source := fmt.Sprint("replaced-", n%3)
		body, p := file(c.seen.next(), 50+rng.IntN(400))
		c.do(rng, &operation{slotKey{"kills", source}, slotValues(source), body, showing(p)})
	}
}

// appends fills slots with several deliveries.
func (c *traffic) appends(rng *rand.Rand) {
	for n := 0; !c.stopped(); n++ {
		source := fmt.Sprint("appended-", n%200)
		var prints []fingerprint
		table := fmt.Sprint("appended", n/200)
		for range 3 {
			body, p := file(c.seen.next(), 30)
			prints = append(prints, p)
			c.do(rng, &operation{
				slotKey{table, source}, slotValues(source, "mode", "append"), body, showing(prints...),
			})
		}
	}
}

// queryLoop repeats one query, whose result would change if any rows were missing.
func (c *traffic) queryLoop(rng *rand.Rand) {
	for !c.stopped() {
		c.withFailover("queries", rng, func(_ context.Context, m *member) bool {
			result, err := m.query(steadyQuery)
			if err == nil && result != c.steady {
				c.complain("node %s returned %q, want %q", m.id, result, c.steady)
			}
			return err == nil
		})
		time.Sleep(10 * time.Millisecond)
	}
}

// report gives the longest waits since the last report.
func (c *traffic) report() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := fmt.Sprintf("longest wait: loads %v, queries %v",
		c.gaps["loads"].Round(time.Millisecond), c.gaps["queries"].Round(time.Millisecond))
	clear(c.gaps)
	return out
}

// violations returns the invariant violations so far.
func (c *traffic) violations() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Join(c.wrong, "\n")
}
