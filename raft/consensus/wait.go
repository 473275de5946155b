package consensus

import (
	"context"
	"reflect"
	"time"

	"github.com/hashicorp/raft"
)

// remaining returns the time until ctx's deadline. It is never 0, which Raft treats as no timeout.
func remaining(ctx context.Context) time.Duration {
	deadline, _ := ctx.Deadline()
	return max(time.Until(deadline), time.Millisecond)
}

// wait waits for a future or for ctx. The future must not be used again after an error.
func wait(ctx context.Context, f raft.Future) error {
	returned := make(chan struct{})
	defer close(returned)
	abandonOn(f, returned)

	done := make(chan error, 1)
	go func() { done <- f.Error() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// abandonOn makes f.Error return once c is closed. Raft never answers the requests that are still queued when it stops.
// Its futures have a channel for this case, but it sets it only on internal ones and exports none of their types.
func abandonOn(f raft.Future, c chan struct{}) {
	if field := reflect.Indirect(reflect.ValueOf(f)).FieldByName("ShutdownCh"); field.CanSet() {
		field.Set(reflect.ValueOf(c))
	}
}
