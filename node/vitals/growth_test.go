package vitals

import (
	"path/filepath"
	"testing"
	"time"
)

func TestGrowthOutlastsRestartsAndIgnoresSpills(t *testing.T) {
	path, start := filepath.Join(t.TempDir(), "growth"), time.Date(2025, 1, 1, 3, 0, 0, 0, time.UTC)
	for _, step := range []struct{ day, used, perDay, days int64 }{
		{0, 1000, 0, 0},
		{0, 9000, 0, 0},
		{10, 2000, 100, 10},
		{10, 9000, 100, 10},
		{70, 2600, 10, 60},
		{20, 2500, 50, 10}, // the clock was wrong
	} {
		g := OpenGrowth(path)
		if err := g.Sample(start.AddDate(0, 0, int(step.day)), step.used); err != nil {
			t.Fatal(err)
		}
		if perDay, days := g.PerDay(); perDay != step.perDay || days != step.days {
			t.Errorf("%+v: %d bytes a day over %d days", step, perDay, days)
		}
	}
}
