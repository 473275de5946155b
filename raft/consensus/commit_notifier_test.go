package consensus_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// Followers learn of a commit well before Raft's CommitTimeout.
func TestFollowersLearnCommitsPromptly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		for i := range 12 {
			time.Sleep(time.Duration(i) * 300 * time.Millisecond)
			started, id := time.Now(), fmt.Sprintf("m%d", i)
			w.put(w.up()[i%3], id)
			for _, node := range w.up() {
				for {
					if _, ok := w.log(node).Snapshot().Member(id); ok {
						break
					}
					time.Sleep(time.Millisecond)
				}
			}

			if took := time.Since(started); took > 50*time.Millisecond {
				t.Errorf("command %d was known everywhere after %v", i, took)
			}
		}
	})
}
