package schedule

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/platform"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// View is a schedule with its status. Only its owner and administrators see it.
type View struct {
	Name string `json:"name"`
	Spec
	Owner     string    `json:"owner"`
	Study     string    `json:"study,omitempty"` // through which it reads
	Version   uint64    `json:"version"`
	UpdatedAt time.Time `json:"updated_at"`
	ETag      string    `json:"-"`

	State     string    `json:"state"` // active, paused or failing
	Error     *Failure  `json:"error,omitempty"`
	NextRunAt time.Time `json:"next_run_at,omitzero"`
	OpenRuns  int       `json:"open_runs"`          // queued, running or retrying
	LastRun   *Run      `json:"last_run,omitempty"` // the one that ended last
}

func (s *Scheduler) viewOf(d *definition) View {
	p, _, err := loadProgress(s.cfg.Catalog.Snapshot(), d.ID)
	v := View{
		Name: d.Name, Spec: d.Body, Owner: d.Owner.Name, Version: d.Version, UpdatedAt: d.UpdatedAt, ETag: d.ETag(),
		Study: d.Owner.Study.Name(), State: "active", Error: cmp.Or(failureOf(err), p.failure()),
		NextRunAt: p.Cursor.Next, OpenRuns: len(p.Open), LastRun: p.Last,
	}
	switch {
	case v.Paused:
		v.State = "paused"
	case v.Error != nil:
		v.State = "failing"
	}
	return v
}

// find returns a schedule that the caller manages. Another node may just have made it.
func (s *Scheduler) find(ctx context.Context, name string) (definition, error) {
	d, err := s.definitions.Lookup(name)
	if errs.Is(err, errs.NotFound) && s.cfg.Catalog.Barrier(ctx) == nil {
		d, err = s.definitions.Lookup(name)
	}
	if !d.ManagedBy(s.access.Rights(ctx)) {
		return definition{}, definitionKind.ErrUnknown(name)
	}
	return d, err
}

// Put creates or replaces a schedule. What happens after it returns can start a run.
func (s *Scheduler) Put(
	ctx context.Context, name string, spec Spec, options saved.PutOptions,
) (_ View, created bool, err error) {
	if err := saved.CheckName(name); err != nil {
		return View{}, false, err
	}
	old, missing := s.definitions.Lookup(name)
	spec.TimeZone, err = platform.ZoneToSave(s.cfg.Catalog.Snapshot(), spec.TimeZone, old.Body.TimeZone, missing == nil)
	if err != nil {
		return View{}, false, err
	}

	var existing *seenRows
	isSameQuery := missing == nil && old.Body.queryChecksum() == spec.queryChecksum()
	check := func(ctx context.Context) (access.StudyRef, error) {
		study, err := s.Check(ctx, &spec)
		if err == nil && spec.SkipExisting && !isSameQuery {
			existing, err = s.existingRows(ctx, &spec)
		}
		return study, err
	}
	options.Study, err = s.definitions.TryAsOwner(ctx, name, options, check)
	if err != nil {
		return View{}, false, err
	}
	if err := s.raiseLevelFor(ctx, &spec); err != nil {
		return View{}, false, err
	}

	d, created, err := s.definitions.Put(ctx, name, spec, options)
	if err != nil {
		return s.viewOf(&d), created, err
	}
	err = s.update(ctx, d.DefinitionRef, func(_ *definition, p *progress) error {
		if existing != nil {
			p.also = []catalog.Record{existing.record(d.ID)}
		}
		return nil
	})
	return s.viewOf(&d), created, err
}

// raiseLevelFor keeps a node of version 0.6 from meeting a spec that it cannot decode.
func (s *Scheduler) raiseLevelFor(ctx context.Context, spec *Spec) error {
	if spec.OncePer == "" && spec.Layout == nil || storesSeen(s.cfg.Catalog.Snapshot()) {
		return nil
	}
	return s.access.Write(ctx, &catalog.WriteRecords{Put: []catalog.Record{new(seenRows).record("level")}})
}

// Get returns a schedule.
func (s *Scheduler) Get(ctx context.Context, name string) (View, error) {
	d, err := s.find(ctx, name)
	return s.viewOf(&d), err
}

// List lists the caller's schedules by name, and everybody's for an administrator.
func (s *Scheduler) List(ctx context.Context) (list []View) {
	rights := s.access.Rights(ctx)
	for _, d := range s.definitions.All() {
		if d.ManagedBy(rights) {
			list = append(list, s.viewOf(&d))
		}
	}
	return list
}

// Delete removes a schedule with its history. The leader cancels an attempt that is under way.
func (s *Scheduler) Delete(ctx context.Context, name string, pre saved.Precondition) error {
	d, _ := s.definitions.Lookup(name)
	if err := s.definitions.Delete(ctx, name, pre); err != nil {
		return err
	}
	_ = s.forget(ctx, d.ID) // the leader does it otherwise
	return nil
}

// SetPaused pauses or resumes a schedule.
func (s *Scheduler) SetPaused(ctx context.Context, name string, paused bool) (View, error) {
	d, err := s.definitions.Amend(ctx, name, func(spec *Spec) error {
		spec.Paused = paused
		return nil
	})
	if err == nil {
		err = s.advance(ctx, d.DefinitionRef)
	}
	return s.viewOf(&d), err
}

// RunNow queues a run, even during a pause. source and period stand in for what the trigger would provide.
func (s *Scheduler) RunNow(ctx context.Context, name, source, period string) (Run, error) {
	d, err := s.find(ctx, name)
	if err != nil {
		return Run{}, err
	}
	if err := cmp.Or(d.Body.checkValue("source", source), d.Body.checkValue("period", period)); err != nil {
		return Run{}, err
	}
	if err := s.checkHeld(); err != nil {
		return Run{}, err
	}

	run := Run{
		ID: schema.NewID().String(), Trigger: byHand, DueAt: s.now(),
		Source: source, Period: calendar.Canonical(period),
	}
	defer s.wake()
	err = s.update(ctx, d.DefinitionRef, func(_ *definition, p *progress) error {
		if len(p.Open) >= 2*maxOpenRuns { // the trigger may have filled its half
			return errs.New(errs.Busy, "too-many-runs", "%d runs of %q are waiting", len(p.Open), d.Name)
		}
		p.hurry()
		p.enqueue(run)
		run = p.Open[len(p.Open)-1].Run
		return nil
	})
	return run, err
}

func (s *Spec) checkValue(name, value string) error {
	if len(value) > ingest.MaxSlotNameBytes || value == "" && s.Cron == "" && s.uses(name) {
		return errs.New(errs.Invalid, "bad-parameter", "this run needs a %s of 1 to %d bytes",
			name, ingest.MaxSlotNameBytes)
	}
	return nil
}

// Runs lists a schedule's open runs and its history, newest first.
func (s *Scheduler) Runs(ctx context.Context, name string) (runs []Run, _ error) {
	d, err := s.find(ctx, name)
	if err != nil {
		return nil, err
	}

	snap := s.cfg.Catalog.Snapshot()
	p, _, err := loadProgress(snap, d.ID)
	blocker := ""
	for _, r := range p.Open {
		r.WaitsFor = blocker
		runs = append(runs, r.Run)
		if blocker == "" && !p.holds(&r) && !r.Executed && !r.RetryAt.IsZero() {
			blocker = r.ID
		}
	}
	for _, body := range snap.Records(historyKind).Prefix(d.ID + "/") {
		var r Run
		err = cmp.Or(err, storedjson.Decode(body, &r, "a run of schedule %q", name))
		runs = append(runs, r)
	}
	slices.SortFunc(runs, func(a, b Run) int { return cmp.Compare(b.Number, a.Number) })
	return runs, err
}
