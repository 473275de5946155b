package mirror

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
)

// A restored catalog has the identity of its original, so the owner does not tell their clusters apart. The writer
// record does, and the heartbeat shows that its cluster lives.

// writerRecord is catalog/writer. Only the first claim and a takeover write it.
type writerRecord struct {
	Cluster string `json:"cluster"`
	Epoch   uint64 `json:"epoch"` // the highest of any writer so far

	TakingOver bool   `json:"taking_over,omitempty"` // the log may still be the predecessor's, or partly deleted
	SetAside   string `json:"set_aside,omitempty"`   // meanwhile: the key of a snapshot of the predecessor's last state
}

// heartbeat is catalog/heartbeat. Readers compare its bytes, never its clock with theirs.
type heartbeat struct {
	Cluster string    `json:"cluster"`
	Time    time.Time `json:"time"`
	Stopped bool      `json:"stopped,omitempty"` // its only node has shut down
}

const (
	heartbeatInterval = 4 * time.Second
	// silenceLimit is how long a living cluster may miss its heartbeat, which includes electing a leader.
	silenceLimit = 15 * time.Second
)

// readWriter returns the zero record if there is none.
func readWriter(ctx context.Context, s object.Store) (w writerRecord, err error) {
	text, err := readObject(ctx, s, writerKey)
	if errs.Is(err, errs.NotFound) {
		return w, nil
	}
	if err == nil && json.Unmarshal(text, &w) != nil {
		return writerRecord{}, nil //nolint:nilerr // damaged: the checks of the history still apply
	}
	return w, err
}

func putJSON(ctx context.Context, s object.Store, key string, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return s.Put(ctx, key, bytes.NewReader(text))
}

// checkWriter fails if another cluster writes to the mirror, and records this one if none does.
func (m *Mirror) checkWriter(ctx context.Context) error {
	if m.cfg.Writer == "" {
		return nil
	}
	s, epoch := m.cfg.Objects, m.cfg.Catalog.Snapshot().Epoch()
	w, err := readWriter(ctx, s)
	if err != nil || w.Cluster == m.cfg.Writer {
		return err
	}

	if w.Cluster != "" {
		if err := m.succeedEarlierRelease(ctx, w, epoch); err != nil {
			return err
		}
	}
	return putJSON(ctx, s, writerKey, writerRecord{Cluster: m.cfg.Writer, Epoch: epoch})
}

// succeedEarlierRelease fails unless this catalog was restored, and has been mirrored since, by a release that knows no
// writer record. That release did not see the batches of the history that it replaced.
func (m *Mirror) succeedEarlierRelease(ctx context.Context, w writerRecord, epoch uint64) error {
	s := m.cfg.Objects
	sh, err := listShipped(ctx, s)
	if err != nil {
		return err
	}
	mirrored, err := sh.epoch(ctx, s)
	if err != nil {
		return err
	}
	if epoch <= w.Epoch || mirrored != epoch {
		m.ownership.replaced.Store(true)
		return errReplaced(s)
	}

	batches := slices.DeleteFunc(sh.keysAfter(0), func(key string) bool { return !strings.HasSuffix(key, ".cmds") })
	return forEachParallel(ctx, m.cfg.Parallel, slices.Values(batches), s.Delete)
}

// runHeartbeat beats while this node leads. It is independent of the passes, so it also finds a store that hangs.
func (m *Mirror) runHeartbeat(ctx context.Context) {
	for pause := time.Duration(0); loop.Sleep(ctx, pause); {
		began := time.Now()
		if c := m.cfg.Cluster; c != nil {
			if _, leads := c.Lead(); !leads {
				m.setLastResponse(time.Time{}, true)
				pause = leaderPollInterval
				continue
			}
		}

		m.setLastResponse(began, false)
		err := m.beat(ctx, heartbeatInterval, false)
		if pause = heartbeatInterval - time.Since(began); err == nil {
			m.setLastResponse(time.Now(), true)
		} else if isForeign(err) {
			m.notify() // the next pass ends Run
		}
	}

	if m.peers == nil || !m.peers.hasOtherMembers() {
		_ = m.beat(context.WithoutCancel(ctx), time.Second, true) // it only spares a successor the wait
	}
}

func (m *Mirror) beat(ctx context.Context, timeout time.Duration, stopped bool) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := m.Claim(ctx); err != nil {
		return err
	}
	return putJSON(ctx, m.cfg.Objects, heartbeatKey, heartbeat{m.cfg.Writer, time.Now().UTC(), stopped})
}

func (m *Mirror) setLastResponse(at time.Time, replace bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if replace || m.lastResponse.IsZero() {
		m.lastResponse = at
	}
}

// Sighting is a mirror's heartbeat as it was at some time of the local clock.
type Sighting struct {
	Heartbeat string    `json:"heartbeat"` // empty if it had none
	At        time.Time `json:"at"`
}

// Sight reads the heartbeat.
func Sight(ctx context.Context, s object.Store) (Sighting, error) {
	text, err := readObject(ctx, s, heartbeatKey)
	if err != nil && !errs.Is(err, errs.NotFound) {
		return Sighting{}, fmt.Errorf("read the mirror's heartbeat: %w", err)
	}
	return Sighting{string(text), time.Now()}, nil
}

// HasEnded reports whether no cluster needs to be waited for.
func (s Sighting) HasEnded() bool {
	var h heartbeat
	return s.Heartbeat == "" || json.Unmarshal([]byte(s.Heartbeat), &h) == nil && h.Stopped
}

// AwaitSilence returns once the mirror's writer has stopped or has been silent for silenceLimit, and fails if it beats.
// The time since an earlier sighting counts if the heartbeat is still the same. It only reads.
func AwaitSilence(ctx context.Context, s object.Store, earlier Sighting, waiting func(time.Duration)) error {
	first, err := Sight(ctx, s)
	if err != nil || first.HasEnded() {
		return err
	}
	if earlier.Heartbeat == first.Heartbeat && earlier.At.Before(first.At) {
		first = earlier
	}
	if left := silenceLimit - time.Since(first.At); left > 0 {
		waiting(left)
	}

	for time.Since(first.At) < silenceLimit {
		if !loop.Sleep(ctx, heartbeatInterval/8) {
			return context.Cause(ctx)
		}
		now, err := Sight(ctx, s)
		if err != nil || now.HasEnded() {
			return err
		}
		if now.Heartbeat != first.Heartbeat {
			return errs.New(errs.Conflict, "mirror-in-use", "another cluster is still writing to the mirror %s", s).
				WithHint("stop all its nodes first; for a drill beside it, start this node with --mirror none")
		}
	}
	return nil
}
