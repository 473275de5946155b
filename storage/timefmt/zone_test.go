package timefmt

import (
	"archive/zip"
	"cmp"
	"io/fs"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/timezone"
)

// TestInstantAroundClockChanges compares with a search for the first moment at which the clock shows a time or later.
func TestInstantAroundClockChanges(t *testing.T) {
	const step = 15 * MicrosPerMinute
	for _, name := range []string{
		"Europe/Vienna", "Europe/Dublin", "America/New_York", "America/Sao_Paulo", "America/Havana", "America/St_Johns",
		"Australia/Sydney", "Australia/Lord_Howe", "Pacific/Apia", "Pacific/Chatham", "Africa/Casablanca",
		"Asia/Tehran",
	} {
		loc, err := timezone.Load(name)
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
		loc, err := timezone.Load(name)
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

// Ciudad Juárez changed its offset on 30 November 2022, and has followed a yearly rule since. Go's own zone files list
// no later change.
func TestWallsDescendingPastTheLastListedChange(t *testing.T) {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	files, err := zip.OpenReader(filepath.Join(strings.TrimSpace(string(root)), "lib", "time", "zoneinfo.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	data, readErr := fs.ReadFile(files, "America/Ciudad_Juarez")
	loc, err := time.LoadLocationFromTZData("America/Ciudad_Juarez", data)
	if err := cmp.Or(readErr, err); err != nil {
		t.Fatal(err)
	}
	z := NewZone(loc)
	for at := time.Date(2022, 12, 31, 0, 0, 0, 0, loc); at.Month() > time.September; at = at.Add(-6 * time.Hour) {
		if _, offset := at.Zone(); z.Wall(at.UnixMicro()) != at.UnixMicro()+int64(offset)*MicrosPerSecond {
			t.Fatalf("%v is shown as %v", at, time.UnixMicro(z.Wall(at.UnixMicro())).UTC())
		}
	}
}
