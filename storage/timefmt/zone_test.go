package timefmt

import (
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
