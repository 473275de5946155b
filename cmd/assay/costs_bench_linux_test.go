package main

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
)

const tinyQuery = "SELECT COUNT(*), AVG(value) FROM labs WHERE patient = 'P7'"

// catalogIndex counts the commits so far.
func (c *tenants) catalogIndex() int {
	index, _ := strconv.Atoi(c.sql("SELECT 1").header.Get(api.CatalogIndexHeader))
	return index
}

// BenchmarkTinyQuery compares the CPU time of a tiny query for a user, without and with a budget, to that on a node
// without users. The clients are in the same process, and count too.
func BenchmarkTinyQuery(b *testing.B) {
	const round = 320 // queries
	open, guarded := tenantsOfNode(b), tenantsOfNode(b)
	guarded.addUsers("user DEFAULT ROLE analyst", "budget DEFAULT ROLE analyst WITH MAX_SCAN_BYTES_PER_MONTH '1TB'")
	for _, c := range []*tenants{open, guarded} {
		c.sql(createMonthlyLabs)
		c.deliver(1, 1, 1000, 0)
	}

	// rounds returns a function that times one round.
	rounds := func(b *testing.B, c *tenants, user string, clients int) func() time.Duration {
		var asks []func()
		for range clients {
			server, err := client.New(c.urls[0], c.tokens[user])
			if err != nil {
				b.Fatal(err)
			}
			b.Cleanup(func() { server.Close() })
			asks = append(asks, func() {
				for range round / clients {
					query := client.Statement{SQL: tinyQuery, Format: "csv", Cache: "bypass"}
					if _, err := server.Run(b.Context(), query, io.Discard); err != nil {
						b.Error(err)
					}
				}
			})
		}
		return func() time.Duration {
			begin := engine.ProcessCPU(os.Getpid())
			var running sync.WaitGroup
			for _, ask := range asks {
				running.Go(ask)
			}
			running.Wait()
			return engine.ProcessCPU(os.Getpid()) - begin
		}
	}

	for _, user := range []string{"user", "budget"} {
		for _, clients := range []int{1, 32} {
			b.Run(fmt.Sprint(user, "/clients=", clients), func(b *testing.B) {
				askOpen, askGuarded := rounds(b, open, "", clients), rounds(b, guarded, user, clients)
				index := guarded.catalogIndex()
				var without, with time.Duration
				for b.Loop() { // in turns, so that background noise affects both
					without += askOpen()
					with += askGuarded()
				}

				queries := float64(b.N * round)
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(float64(with.Microseconds())/queries, "cpu-µs/query")
				b.ReportMetric(float64(guarded.catalogIndex()-index)/queries, "commits/query")
				b.ReportMetric(float64(with)/float64(without), "ratio")
			})
		}
	}
}
