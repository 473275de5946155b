package main

import (
	"context"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/http/client"
)

// BenchmarkSmallBesideHeavy compares the times of a small query beside twelve endless ones with its times alone.
func BenchmarkSmallBesideHeavy(b *testing.B) {
	node := &engine.Assay{Binary: binary(b), Dir: b.TempDir()}
	noError(b, node.Start(b.Context()))
	defer func() { noError(b, node.Stop()) }()
	server, err := client.New(node.URL(), "")
	noError(b, err)
	defer server.Close()
	run := func(ctx context.Context, sql string) error {
		_, err := server.Run(ctx, client.Statement{SQL: sql, Format: "csv", Cache: "bypass"}, io.Discard)
		return err
	}
	noError(b, run(b.Context(), "CREATE TABLE labs AS SELECT n, n % 600 AS test FROM GENERATE_SERIES(1, 500000) s (n)"))

	askInTurn := func(times []time.Duration) []time.Duration {
		for range 300 {
			time.Sleep(10 * time.Millisecond) // lets the heavy queries take the processors back
			begin := time.Now()
			noError(b, run(b.Context(), "SELECT test, AVG(n) FROM labs WHERE n % 7 = 1 GROUP BY test"))
			times = append(times, time.Since(begin))
		}
		slices.Sort(times)
		return times
	}
	var alone, beside []time.Duration
	for b.Loop() {
		alone = askInTurn(alone)
		ctx, cancel := context.WithCancel(b.Context())
		var heavy sync.WaitGroup
		for range 12 {
			heavy.Go(func() {
				if err := run(ctx, "SELECT MAX(a.n * b.n % 1009) FROM labs a, labs b"); ctx.Err() == nil {
					b.Errorf("a heavy query has ended early: %v", err)
				}
			})
		}
		time.Sleep(10 * time.Second) // each counts as small for its first second of work
		beside = askInTurn(beside)
		cancel()
		heavy.Wait()
	}

	b.ReportMetric(0, "ns/op")
	for name, at := range map[string]int{"median": len(alone) / 2, "p99": len(alone) * 99 / 100} {
		b.ReportMetric(alone[at].Seconds()*1000, name+"-alone-ms")
		b.ReportMetric(float64(beside[at])/float64(alone[at]), name+"-ratio")
	}
}
