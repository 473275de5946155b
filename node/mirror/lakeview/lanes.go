package lakeview

import (
	"context"
	"time"
)

// lanePatience is how long a round waits for the work that it has started.
const lanePatience = 250 * time.Millisecond

// lanes has the work in progress, at most one goroutine for each table's directory. Only Run uses it.
type lanes map[string]*lane

type lane struct {
	began  time.Time
	cancel context.CancelFunc
	ended  chan error
	finish func(error) // runs in Run's goroutine
}

func (all lanes) start(ctx context.Context, prefix string, work func(context.Context) error, finish func(error)) {
	ctx, cancel := context.WithCancel(ctx)
	l := &lane{began: time.Now(), cancel: cancel, ended: make(chan error, 1), finish: finish}
	all[prefix] = l
	go func() {
		defer cancel()
		l.ended <- work(ctx)
	}()
}

// collect finishes the lanes that end before they reach an age.
func (all lanes) collect(age time.Duration) {
	for prefix, l := range all {
		var late <-chan time.Time
		if len(l.ended) == 0 {
			late = time.After(age - time.Since(l.began))
		}
		select {
		case err := <-l.ended:
			delete(all, prefix)
			l.finish(err)
		case <-late:
		}
	}
}

// stop cancels a lane and waits for it, without finishing it.
func (all lanes) stop(prefix string) {
	if l := all[prefix]; l != nil {
		l.cancel()
		<-l.ended //nolint:errcheck // it was cancelled
		delete(all, prefix)
	}
}

func (all lanes) close() {
	for prefix := range all {
		all.stop(prefix)
	}
}
