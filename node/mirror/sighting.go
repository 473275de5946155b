package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/storedjson"
)

// Sighting is a mirror's heartbeat as it was at some time of the local clock.
type Sighting struct {
	// Heartbeat is empty if it had none. If an earlier release has written since, its heartbeat is a second line.
	Heartbeat string    `json:"heartbeat"`
	At        time.Time `json:"at"`

	generation uint64
}

// Sight reads the heartbeat.
func Sight(ctx context.Context, s object.Store) (seen Sighting, _ error) {
	err := retry(ctx, func() error { return seen.readNewest(ctx, s) })
	var text []byte
	if err == nil {
		text, err = readObject(ctx, s, legacyHeartbeatKey)
	}
	if err != nil && !errs.Is(err, errs.NotFound) {
		return Sighting{}, fmt.Errorf("read the mirror's heartbeat: %w", err)
	}

	var legacy heartbeat
	if json.Unmarshal(text, &legacy) == nil && legacy.Process == "" && !legacy.Time.Equal(seen.last().Follows) {
		seen.Heartbeat = strings.TrimSpace(seen.Heartbeat + "\n" + string(text))
	}
	seen.At = time.Now()
	return seen, nil
}

func (s *Sighting) readNewest(ctx context.Context, objects object.Store) error {
	listed, err := listHeartbeats(ctx, objects)
	if err != nil || len(listed) == 0 {
		return err
	}
	newest := listed[len(listed)-1]
	text, err := readObject(ctx, objects, newest.key())
	if errs.Is(err, errs.NotFound) {
		return errs.New(errs.Unavailable, "object-store", "the heartbeat has just moved to another key")
	}
	s.Heartbeat, s.generation = string(text), newest.Generation
	return err
}

// last returns the latest writer's heartbeat. A damaged one says nothing, not even that it has stopped.
func (s Sighting) last() (h heartbeat) {
	lastLine := s.Heartbeat[strings.LastIndexByte(s.Heartbeat, '\n')+1:]
	if storedjson.Decode(lastLine, &h, "the heartbeat") != nil {
		return heartbeat{}
	}
	return h
}

// HasEnded reports whether no cluster needs to be waited for.
func (s Sighting) HasEnded() bool { return s.Heartbeat == "" || s.last().Stopped }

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

	now, err := first.watch(ctx, s, silenceLimit)
	if err != nil || now.HasEnded() || now.Heartbeat == first.Heartbeat {
		return err
	}
	return errs.New(errs.Conflict, "mirror-in-use", "another cluster is still writing to the mirror %s", s).
		WithHint("stop all its nodes first; for a drill beside it, start this node with --mirror none")
}

// watch returns the next heartbeat, or the same one once it has lasted for a limit.
func (s Sighting) watch(ctx context.Context, objects object.Store, limit time.Duration) (now Sighting, err error) {
	for now = s; err == nil && now.Heartbeat == s.Heartbeat && time.Since(s.At) < limit; {
		if !loop.Sleep(ctx, heartbeatInterval/8) {
			return now, context.Cause(ctx)
		}
		now, err = Sight(ctx, objects)
	}
	return now, err
}
