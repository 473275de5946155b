package schedule

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The kinds of catalog record. Progress and seen rows are stored by the definition's ID, and ended runs by historyKey.
const (
	definitionKind access.DefinitionKind = "schedule"

	progressKind = catalog.ScheduleStateKind
	historyKind  = catalog.ScheduleRunKind
	seenKind     = catalog.ScheduleSeenKind
)

// Limits for each schedule. Every node holds the records in memory.
const (
	maxOpenRuns = 50 // beyond it the trigger's cursor waits, which loses nothing
	maxHistory  = 100
)

// progress is the durable state of one schedule.
type progress struct {
	Name    string    `json:"name"`
	Version uint64    `json:"version"` // of the definition, when it was last seen
	Paused  bool      `json:"paused,omitempty"`
	Cursor  cursor    `json:"cursor"`
	Problem *Failure  `json:"problem,omitempty"` // why the trigger cannot be followed
	Count   int64     `json:"count"`             // runs so far
	Open    []openRun `json:"open,omitempty"`    // oldest first
	Last    *Run      `json:"last,omitempty"`    // the one that ended last
	Files   []string  `json:"files,omitempty"`   // digests of the names that it may replace, oldest first

	also []catalog.Record // are written with it
}

// openRun is a run with what its next attempt must know of the earlier ones.
type openRun struct {
	Run
	Owner    saved.Owner `json:"owner,omitzero"`
	Failures int         `json:"failures,omitempty"` // an interrupted attempt is none
	Replaces string      `json:"replaces,omitempty"` // the version of File that an earlier run wrote
	Executed bool        `json:"executed,omitempty"` // only the notices remain
	Sent     []uint32    `json:"sent,omitempty"`     // checksums of the destinations that have them
}

func (p *progress) hasRoom() bool { return len(p.Open) < maxOpenRuns }

func (p *progress) enqueue(r Run) {
	p.Count++
	r.Number, r.State = p.Count, Queued
	if r.ID == "" {
		r.ID = schema.NewID().String()
	}
	p.Open = append(p.Open, openRun{Run: r})
}

// holds reports whether a pause holds a run back. It lets those pass that somebody has asked for.
func (p *progress) holds(r *openRun) bool { return p.Paused && r.Trigger != byHand }

// ready returns the run to attempt now, or nil. Statements run in order, but none waits for an earlier notice.
func (p *progress) ready(now time.Time) *openRun {
	for i := range p.Open {
		switch r := &p.Open[i]; {
		case p.holds(r):
		case !r.RetryAt.After(now):
			return r
		case !r.Executed:
			return nil
		}
	}
	return nil
}

// hurry ends the wait for retries, because somebody may have removed the cause.
func (p *progress) hurry() {
	for i := range p.Open {
		p.Open[i].RetryAt = time.Time{}
	}
}

// failure returns why the schedule needs attention, or nil.
func (p *progress) failure() *Failure {
	for _, r := range p.Open {
		if r.Error != nil {
			return r.Error
		}
	}
	if p.Problem == nil && p.Last != nil {
		return p.Last.Error
	}
	return p.Problem
}

func loadProgress(snap *catalog.Snapshot, id string) (p progress, stored string, _ error) {
	stored, exists := snap.Records(progressKind).Get(id)
	if !exists {
		return p, "", nil
	}
	if err := access.DecodeRecord(stored, &p); err != nil {
		return p, stored, errs.New(errs.Corrupt, "corrupt-definition", "a schedule's runs cannot be read: %w", err)
	}
	return p, stored, nil
}

// update changes a schedule's progress, and again if another writer comes first. change gets the present definition,
// which is known to be still in force when the write commits.
func (s *Scheduler) update(
	ctx context.Context, ref access.DefinitionRef, change func(*definition, *progress) error,
) error {
	return catalog.RetryOnConflict(func() error { return s.tryUpdate(ctx, ref, change) })
}

func (s *Scheduler) tryUpdate(
	ctx context.Context, ref access.DefinitionRef, change func(*definition, *progress) error,
) error {
	snap := s.cfg.Catalog.Snapshot()
	d, err := s.definitions.Lookup(ref.Name)
	if err != nil || d.ID != ref.ID {
		return definitionKind.ErrUnknown(ref.Name)
	}
	p, stored, err := loadProgress(snap, d.ID)
	if err != nil {
		return err
	}

	s.follow(snap, &d, &p)
	if err := change(&d, &p); err != nil {
		return err
	}
	others := append(p.archive(snap, d.ID), p.also...)
	body := encodeRecord(p)
	if body == stored && len(p.also) == 0 {
		return nil
	}

	kind := definitionKind.RecordKind()
	return s.access.Write(ctx, &catalog.WriteRecords{
		Put:      append(others, catalog.Record{Kind: progressKind, Name: d.ID, Body: body}),
		Expect:   []catalog.Record{{Kind: progressKind, Name: d.ID, Body: stored}},
		Versions: []catalog.KindVersion{{Kind: kind, Version: snap.Records(kind).Version()}},
	})
}

// advance stores the runs that have become due.
func (s *Scheduler) advance(ctx context.Context, ref access.DefinitionRef) error {
	return s.update(ctx, ref, func(*definition, *progress) error { return nil })
}

func historyKey(id string, number int64) string { return fmt.Sprintf("%s/%016x", id, number) }

// archive removes the runs that have ended, and returns the writes that add them to the history and trim it.
func (p *progress) archive(snap *catalog.Snapshot, id string) (writes []catalog.Record) {
	for _, r := range p.Open {
		if !r.Ended() {
			continue
		}
		p.Last = &r.Run
		writes = append(writes,
			catalog.Record{Kind: historyKind, Name: historyKey(id, r.Number), Body: encodeRecord(r.Run)})

		newestExpired := historyKey(id, max(r.Number-maxHistory, 0))
		for key := range snap.Records(historyKind).Prefix(id + "/") {
			if key <= newestExpired {
				writes = append(writes, catalog.Record{Kind: historyKind, Name: key})
			}
		}
	}
	p.Open = slices.DeleteFunc(p.Open, func(r openRun) bool { return r.Ended() })
	return writes
}

// forget deletes the records of a schedule that was deleted.
func (s *Scheduler) forget(ctx context.Context, id string) error {
	cmd := &catalog.WriteRecords{Put: []catalog.Record{{Kind: progressKind, Name: id}}}
	snap := s.cfg.Catalog.Snapshot()
	if _, exists := snap.Records(seenKind).Get(id); exists {
		cmd.Put = append(cmd.Put, catalog.Record{Kind: seenKind, Name: id})
	}
	for key := range snap.Records(historyKind).Prefix(id + "/") {
		cmd.Put = append(cmd.Put, catalog.Record{Kind: historyKind, Name: key})
	}
	return s.access.Write(ctx, cmd)
}

func encodeRecord(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic("BUG: schedule: " + err.Error())
	}
	return string(text)
}

func checksum(text string) uint32 { return crc32.ChecksumIEEE([]byte(text)) }
