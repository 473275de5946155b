package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// maxSilence is how long a run may print nothing before progress says what it is waiting for.
	maxSilence   = 20 * time.Second
	runningShown = 3
)

// progress prints how far a run has come. It is safe for concurrent use.
type progress struct {
	out      io.Writer
	packages int // that have tests

	mu               sync.Mutex
	began, printedAt time.Time
	ended            int                  // packages
	running          map[string]time.Time // when each test began to run, without subtests
}

func newProgress(out io.Writer) *progress {
	now := time.Now()
	return &progress{out: out, began: now, printedAt: now, running: map[string]time.Time{}}
}

// follow keeps track of the tests that are running. A parallel test pauses until it gets its turn.
func (p *progress) follow(e event) {
	if e.Test == "" || strings.Contains(e.Test, "/") {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e.Action {
	case "run", "cont":
		p.running[e.name()] = time.Now()
	case "pause", "pass", "fail", "skip":
		delete(p.running, e.name())
	}
}

// endPackage counts a package, and prints its result.
func (p *progress) endPackage(e event, result string) {
	p.mu.Lock()
	p.ended++
	maps.DeleteFunc(p.running, func(name string, _ time.Time) bool { return strings.HasPrefix(name, e.name()) })
	p.mu.Unlock()
	p.print(result)
}

// print writes a line such as "[ 12/170  1:05] ok    raft/catalog 3.2s".
func (p *progress) print(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.printedAt = time.Now()
	seconds := int(p.printedAt.Sub(p.began).Seconds())
	fmt.Fprintf(p.out, "[%3d/%d %2d:%02d] %s\n", p.ended, p.packages, seconds/60, seconds%60, text)
}

// watch breaks each long silence until stop is called.
func (p *progress) watch() (stop func()) {
	done := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(time.Second):
				if activity, isSilent := p.activity(); isSilent {
					p.print(activity)
				}
			}
		}
	})
	return func() {
		close(done)
		watcher.Wait()
	}
}

// activity names the tests that have been running longest.
func (p *progress) activity() (_ string, isSilent bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	isSilent = time.Since(p.printedAt) >= maxSilence
	if len(p.running) == 0 {
		return "compiling", isSilent
	}

	names := slices.Sorted(maps.Keys(p.running))
	slices.SortStableFunc(names, func(a, b string) int { return p.running[a].Compare(p.running[b]) })
	return "running " + strings.Join(names[:min(runningShown, len(names))], ", "), isSilent
}
