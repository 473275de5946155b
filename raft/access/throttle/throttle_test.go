package throttle

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

func TestThrottleSlowsWithoutLockingOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var th Lanes
		guesses := 0
		wrong := func() error { guesses++; return context.Canceled }
		signIn := func(key string) time.Duration {
			start := time.Now()
			if err := th.Do(t.Context(), key, func() error { return nil }); err != nil {
				t.Errorf("%s is locked out: %v", key, err)
			}
			return time.Since(start)
		}

		var guessers sync.WaitGroup
		end := time.Now().Add(10 * time.Minute)
		for range 50 {
			guessers.Go(func() {
				for time.Now().Before(end) {
					if errs.Is(th.Do(t.Context(), "target", wrong), errs.Busy) {
						time.Sleep(time.Second)
					}
				}
			})
		}
		if time.Sleep(time.Minute); signIn("somebody else") != 0 {
			t.Error("somebody else was slowed down")
		}

		if guessers.Wait(); guesses > 170 {
			t.Errorf("%d guesses in ten minutes", guesses)
		}
		if first, second := signIn("target"), signIn("target"); first > maxPause || second != 0 {
			t.Errorf("the right password waited %s, then %s", first, second)
		}
	})
}
