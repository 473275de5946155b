package liveness

import (
	"context"
	"slices"
	"sync"
	"time"
)

// reachTimeout leaves room to refuse a request within a second.
const reachTimeout = 750 * time.Millisecond

// Reach pings nodes and returns as soon as need of them have responded. Otherwise it returns those that did not.
func (d *Detector) Reach(ctx context.Context, nodes []string, need int) (silent []string, ok bool) {
	if need <= 0 {
		return nil, true
	}

	// Pings outlive the call, because canceling one closes its connection.
	pings, cancel := withRunningTimeout(context.WithoutCancel(ctx), reachTimeout)
	responded := make(chan string, len(nodes))
	go func() {
		defer cancel()
		defer close(responded)
		var all sync.WaitGroup
		for _, node := range nodes {
			all.Go(func() {
				if d.ping(pings, node) {
					responded <- node
				}
			})
		}
		all.Wait()
	}()

	silent = slices.Clone(nodes)
	for node := range responded {
		if need--; need == 0 {
			return nil, true
		}
		silent = slices.DeleteFunc(silent, func(id string) bool { return id == node })
	}
	return silent, false
}
