package auth

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access/password"
	"github.com/assaydb/assay/storage/errs"
)

func TestThrottleSlowsWithoutLockingOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var th throttle
		guesses := 0
		wrong := func() error { guesses++; return context.Canceled }
		signIn := func(key string) time.Duration {
			start := time.Now()
			if err := th.do(t.Context(), key, func() error { return nil }); err != nil {
				t.Errorf("%s is locked out: %v", key, err)
			}
			return time.Since(start)
		}

		var guessers sync.WaitGroup
		end := time.Now().Add(10 * time.Minute)
		for range 50 {
			guessers.Go(func() {
				for time.Now().Before(end) {
					if errs.Is(th.do(t.Context(), "target", wrong), errs.Busy) {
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

func TestOnlyCorrectPasswordsAreRemembered(t *testing.T) {
	hash, err := password.Hash(t.Context(), "correct horse")
	if err != nil {
		t.Fatal(err)
	}

	var p passwordChecker
	for plain, want := range map[string]bool{"correct horse": true, "wrong horse": false} {
		before := p.remembers(hash, plain)
		err := p.check(t.Context(), hash, plain, Origin{})
		if before || (err == nil) != want || p.remembers(hash, plain) != want || p.remembers("new hash", plain) {
			t.Errorf("%s: %v", plain, err)
		}
	}
}
