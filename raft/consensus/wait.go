package consensus

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// remaining returns the time until ctx's deadline. It is never 0, which Raft treats as no timeout.
func remaining(ctx context.Context) time.Duration {
	deadline, _ := ctx.Deadline()
	return max(time.Until(deadline), time.Millisecond)
}

// wait waits for a future or for ctx. Its goroutine exits with the future, at the latest when Raft stops.
func wait(ctx context.Context, f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- f.Error() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sleep waits for d or until done is closed.
func sleep(d time.Duration, done <-chan struct{}) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-done:
	}
}
