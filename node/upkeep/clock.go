package upkeep

import (
	"encoding/json"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/durable"
)

const (
	// maxLeap is longer than a node is ever switched off in the ordinary course, and shorter than a mistyped year.
	maxLeap = 180 * 24 * time.Hour
	// A clock that has leapt is believed after the retention of history, within these bounds.
	minDoubt = 24 * time.Hour
	maxDoubt = 30 * 24 * time.Hour

	clockKind      = "clock"
	clockSaveEvery = time.Hour
)

// Clock is the time by which things expire. If the machine's clock leaps far ahead, even between two starts, it goes on
// from where it was until that is corrected or has lasted. It is safe for concurrent use.
type Clock struct {
	path      string
	machine   func() time.Time
	retention func() time.Duration

	mu           sync.Mutex
	state, saved clockState
}

type clockState struct {
	Trusted time.Time     `json:"trusted"`        // the latest time that was believed
	Lead    time.Duration `json:"lead,omitempty"` // of the machine's clock, while that is in doubt
	Since   time.Time     `json:"since,omitzero"` // the Trusted at which the doubt began
}

// OpenClock keeps its state in a file. Without that, it starts from the time of the catalog's last change.
func OpenClock(path string, machine func() time.Time, snapshot func() *catalog.Snapshot) *Clock {
	c := &Clock{path: path, machine: machine}
	c.retention = func() time.Duration { return time.Duration(snapshot().Retention()) * time.Microsecond }
	if _, body, err := durable.Read(path, clockKind); err == nil && json.Unmarshal(body, &c.saved) == nil {
		c.state = c.saved
	} else if last := snapshot().StartTime(time.UnixMicro(0), 0); last > 0 {
		c.state.Trusted = time.UnixMicro(min(last, machine().UnixMicro()))
	}
	return c
}

// Now returns a time that is not ahead of the true one by much.
func (c *Clock) Now() time.Time {
	now, _ := c.Read()
	return now
}

// Read also returns by how much the machine's clock is taken to be ahead.
func (c *Clock) Read() (now time.Time, lead time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, machine := &c.state, c.machine().Round(0)

	switch now = machine.Add(-s.Lead); {
	case s.Trusted.IsZero() || machine.Sub(s.Trusted) <= maxLeap:
		s.Lead = 0
	case s.Lead == 0 || now.Sub(s.Trusted).Abs() > maxLeap:
		s.Lead, s.Since = machine.Sub(s.Trusted), s.Trusted
	case now.Sub(s.Since) > min(max(c.retention(), minDoubt), maxDoubt):
		s.Lead = 0
	}
	if now = machine.Add(-s.Lead); now.After(s.Trusted) {
		s.Trusted = now
	}

	if s.Lead != c.saved.Lead || s.Trusted.Sub(c.saved.Trusted) > clockSaveEvery {
		c.saved = *s
		body, _ := json.Marshal(s)
		_ = durable.Write(c.path, clockKind, 1, body) // an older state only makes the next start more careful
	}
	return now, s.Lead
}
