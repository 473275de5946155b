package node

import (
	"runtime"
	"slices"
	"testing"
	"time"
)

const mib = 1 << 20

func TestHeapPace(t *testing.T) {
	var said []int
	h := &gcTuner{limit: 16 << 30, setPercent: func(p int) { said = append(said, p) }}
	for _, live := range []uint64{
		0, 4 * mib, 256 * mib, 266 * mib, 512 * mib, 1024 * mib, 1070 * mib, 4096 * mib, 160 * mib,
	} {
		h.pace(heapStats{live: live})
	}

	if want := []int{400, 100, 50, 160}; !slices.Equal(said, want) {
		t.Errorf("percentages %v, want %v", said, want)
	}

	said = nil
	for _, pages := range []uint64{2000 * mib, 3200 * mib, 4000 * mib} {
		h.pace(heapStats{live: 4000 * mib, pages: pages})
	}

	if want := []int{25, 10}; !slices.Equal(said, want) {
		t.Errorf("percentages %v beside decoded pages, want %v", said, want)
	}

	said, h.limit = nil, 256*mib
	if h.pace(heapStats{live: 16 * mib}); !slices.Equal(said, []int{100}) {
		t.Errorf("with a limit of 256 MiB: percentages %v, want as much as a sixteenth of it", said)
	}
	h.setPercent = nil
	h.pace(heapStats{live: 1}) // an explicit GOGC is left alone
}

// Memory is released once per idle period, and never while the node is busy.
func TestReleaseIfIdle(t *testing.T) {
	var use heapStats
	busy, freed := false, 0
	h := &gcTuner{
		stats: func() heapStats { return use }, busy: func() bool { return busy },
		free: func() { freed++; use.retained = 50 * mib },
	}
	now := time.Unix(0, 0)
	seconds := func(n int) int {
		before := freed
		for range n {
			now = now.Add(time.Second)
			h.releaseIfIdle(now)
		}
		return freed - before
	}
	use.retained = 50 * mib
	if n := seconds(60); n != 0 {
		t.Errorf("freed %d times with little held", n)
	}

	busy, use.retained = true, 900*mib
	if n := seconds(60); n != 0 {
		t.Errorf("freed %d times while a query ran", n)
	}

	busy = false
	if n := seconds(5); n != 0 {
		t.Errorf("freed %d times before it was quiet for %v", n, releaseDelay)
	}
	if n := seconds(600); n != 1 {
		t.Errorf("freed %d times after a query, want 1", n)
	}

	use.retained = 900 * mib
	if n := seconds(600); n != 0 {
		t.Errorf("freed %d times with nothing run since", n)
	}

	for range 60 { // queries that finish between two polls
		use.allocated += 2 * busyAllocBytes
		if n := seconds(1); n != 0 {
			t.Errorf("freed while much was allocated")
		}
	}

	if n := seconds(600); n != 1 {
		t.Errorf("freed %d times after short questions, want 1", n)
	}
}

// Each call yields exactly one notification.
func TestNotifyAfterGC(t *testing.T) {
	collected := make(chan struct{}, 1)
	for range 3 {
		notifyAfterGC(collected)
		runtime.GC()
		select {
		case <-collected:
		case <-time.After(10 * time.Second):
			t.Fatal("no word of a collection")
		}
	}

	if use := readHeapStats(); use.live == 0 || use.retained < use.live/2 || use.allocated == 0 {
		t.Errorf("the runtime tells %+v", use)
	}
}
