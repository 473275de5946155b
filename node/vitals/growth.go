package vitals

import (
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/durable"
)

const (
	day = 24 * time.Hour
	// growthDays covers two rounds of monthly deliveries.
	growthDays = 61
	fileKind   = "disk-growth"
)

// Growth follows the used space of a disk from day to day. It is safe for concurrent use.
type Growth struct {
	path string

	mu   sync.Mutex
	days []usedOnDay
}

// usedOnDay has the least that was used on a day, since spill files and uploads come and go.
type usedOnDay struct {
	Day   time.Time `json:"day"`
	Bytes int64     `json:"bytes"`
}

// OpenGrowth continues the series in a file. If that is missing or damaged, a new series begins.
func OpenGrowth(path string) *Growth {
	g := &Growth{path: path}
	if _, body, err := durable.Read(path, fileKind); err == nil && json.Unmarshal(body, &g.days) != nil {
		g.days = nil
	}
	return g
}

// Sample notes the used bytes. It writes the file once a day.
func (g *Growth) Sample(now time.Time, used int64) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	today := now.UTC().Truncate(day)
	if last := len(g.days) - 1; last >= 0 && g.days[last].Day.Equal(today) {
		g.days[last].Bytes = min(g.days[last].Bytes, used)
		return nil
	}

	g.days = slices.DeleteFunc(g.days, func(d usedOnDay) bool {
		return !d.Day.Before(today) || today.Sub(d.Day) > growthDays*day // the clock may have been set back
	})
	g.days = append(g.days, usedOnDay{today, used})
	body, err := json.Marshal(g.days)
	if err != nil {
		return err
	}
	return durable.Write(g.path, fileKind, 1, body)
}

// PerDay returns the mean growth, and the number of days over which it was measured. Both are 0 on the first day.
func (g *Growth) PerDay() (bytes, days int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.days) < 2 {
		return 0, 0
	}
	first, last := g.days[0], g.days[len(g.days)-1]
	days = max(int64(last.Day.Sub(first.Day)/day), 1)
	return (last.Bytes - first.Bytes) / days, days
}
