package mirror

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A pass deletes the surplus copies of a segment at once, under one name.
func TestDetachedStepsOfOneName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &stalls{due: func() {}}
		var pass sync.WaitGroup
		for _, d := range []time.Duration{time.Minute, time.Hour} {
			pass.Go(func() {
				err := s.attempt(t.Context(), "segment", 0, func(context.Context) error { time.Sleep(d); return nil })
				if !errors.Is(err, errInProgress) {
					t.Error(err)
				}
			})
		}
		pass.Wait()

		time.Sleep(2 * time.Minute)
		if s.outcome("segment") == nil {
			t.Error("another step may start while one still runs")
		}
		s.close()
		if s.detached > 0 {
			t.Error("a finished step still counts as detached")
		}
	})
}
