package timefmt

import (
	"math/rand/v2"
	"testing"
	"time"
)

// TestInstantAroundClockChanges compares with a search for the first moment at which the clock shows a time or later.
func TestInstantAroundClockChanges(t *testing.T) {
	const step = 15 * MicrosPerMinute
	for _, name := range []string{
		"Europe/Vienna", "Europe/Dublin", "America/New_York", "America/Sao_Paulo", "America/Havana", "America/St_Johns",
		"Australia/Sydney", "Australia/Lord_Howe", "Pacific/Apia", "Pacific/Chatham", "Africa/Casablanca",
		"Asia/Tehran",
	} {
		loc, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}

		shows := func(us int64) int64 {
			_, offset := time.UnixMicro(us).In(loc).Zone()
			return us + int64(offset)*MicrosPerSecond
		}
		z := NewZone(loc)
		first := time.Date(2011, 12, 1, 0, 0, 0, 0, time.UTC).UnixMicro() // Apia skipped a day in that month
		for wall, want := first, first-MicrosPerDay; wall < first+800*MicrosPerDay; wall += step {
			for shows(want) < wall {
				want += step
			}
			if got := z.Instant(wall); got != want {
				t.Fatalf("%s in %s is %s UTC, want %s", AppendWall(nil, wall), name, AppendWall(nil, got),
					AppendWall(nil, want))
			}
		}
	}
}

// Instants in any order get their own offset, also where clocks change twice in a month and centuries share a slot.
func TestWallsInAnyOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 31))
	for _, name := range []string{"Europe/Berlin", "Africa/Casablanca", "Africa/Cairo", "Asia/Tokyo"} {
		loc, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		instants := make([]int64, 50_000)
		for i := range instants {
			instants[i] = time.Date([]int{2010, 1880 + r.IntN(300)}[r.IntN(2)], 1, 1, r.IntN(366*24), 0, 0, 0, loc).UnixMicro()
		}
		for i, wall := range NewZone(loc).Walls(new([]int64), instants) {
			at := time.UnixMicro(instants[i]).In(loc)
			if _, offset := at.Zone(); wall != instants[i]+int64(offset)*MicrosPerSecond {
				t.Fatalf("%v is shown as %v", at, time.UnixMicro(wall).UTC())
			}
		}
	}
}
