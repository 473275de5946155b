package prefetch_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/priority"
)

// askAll sends that many requests at once, and waits for their answers.
func askAll(ctx context.Context, link *prefetch.Link, requests int, answer func()) {
	var all sync.WaitGroup
	for range requests {
		all.Go(func() {
			_, _ = link.Read(ctx, nil, func(context.Context, []byte) (int, error) { // it cannot fail
				answer()
				return 0, nil
			})
		})
	}
	all.Wait()
}

func TestRequestsInFlightFollowTheLink(t *testing.T) {
	for _, width := range []int64{100, 400} {
		synctest.Test(t, func(t *testing.T) {
			const requests = 7000
			var sent, inFlight, sum atomic.Int64
			askAll(t.Context(), prefetch.NewLink(prefetch.MaxRequests), requests, func() {
				others := inFlight.Add(1)
				defer inFlight.Add(-1)
				if sent.Add(1) > requests/2 {
					sum.Add(others)
				}
				time.Sleep(latency * time.Duration(max(others, width)) / time.Duration(width))
			})
			if mean := sum.Load() / (requests / 2); mean < width || mean > 4*width {
				t.Errorf("%d requests were in flight on a link for %d", mean, width)
			}
		})
	}
}

func TestQueriesShareALink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link, wait := prefetch.NewLink(64), func() { time.Sleep(latency) }
		var first sync.WaitGroup
		first.Go(func() { askAll(priority.With(t.Context(), new(priority.Ticket)), link, 2000, wait) })
		synctest.Wait()

		began := time.Now()
		askAll(priority.With(t.Context(), new(priority.Ticket)), link, 64, wait)
		if waits := time.Since(began) / latency; waits > 4 {
			t.Errorf("the second query has taken %d round trips", waits)
		}
		first.Wait()
	})
}

func TestSlowRequestIsSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		link := prefetch.NewLink(64)
		askAll(t.Context(), link, 20, func() { time.Sleep(latency) })

		var sent atomic.Int64
		got := make([]byte, 5)
		n, err := link.Read(t.Context(), got, func(ctx context.Context, p []byte) (int, error) {
			if sent.Add(1) == 1 {
				<-ctx.Done()
				return copy(p, "xx"), ctx.Err()
			}
			return copy(p, "whole"), nil
		})
		if string(got[:n]) != "whole" || err != nil {
			t.Errorf("read %q, %v", got[:n], err)
		}

		sent.Store(0)
		askAll(t.Context(), link, 200, func() {
			sent.Add(1)
			time.Sleep(time.Minute)
		})
		if sent.Load() > 220 {
			t.Errorf("a store that is slow for all got %d requests instead of 200", sent.Load())
		}
	})
}
