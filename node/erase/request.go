package erase

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The callers of these methods must have checked the right to erase.

func (e *Eraser) newJob(
	ctx context.Context, subjects []erasure.Subject, isDryRun bool,
) (*catalog.Snapshot, *erasure.Request, *erasure.Job, error) {
	if err := e.cfg.Catalog.Barrier(ctx); err != nil {
		return nil, nil, nil, err
	}
	snap := e.cfg.Catalog.Snapshot()
	req, err := erasure.NewRequest(snap, e.policies.Policy(snap), subjects)
	if err != nil {
		return nil, nil, nil, err
	}

	author, _ := access.PrincipalFrom(ctx)
	j := &erasure.Job{Labels: req.Labels, UnknownSources: req.UnknownSources, SparedTwins: req.SparedTwins}
	j.Report = erasure.Report{
		By: author.Name, RequestedAt: time.Now().UTC().Truncate(time.Second), Subjects: len(subjects),
		Tables: []erasure.Table{},
	}

	others, err := e.findOtherNumbers(ctx, snap, subjects)
	if err != nil {
		return nil, nil, nil, err
	}
	others.addTo(req, j)

	similar, err := e.findSimilar(ctx, snap, subjects, slices.Concat(others.all, others.versions))
	switch {
	case err != nil:
		return nil, nil, nil, err
	case isDryRun:
		j.OtherNumbers, j.Similar = others.all, similar
	case len(similar) > 0:
		return nil, nil, nil, errSimilar(similar)
	}
	return snap, req, j, nil
}

// Plan returns what an erasure would remove, and changes nothing.
func (e *Eraser) Plan(ctx context.Context, subjects []erasure.Subject) (*erasure.Report, error) {
	snap, req, j, err := e.newJob(ctx, subjects, true)
	if err != nil {
		return nil, err
	}

	c := &clearing{Eraser: e, list: req.List, surveys: map[uint32]*survey{}}
	var all []*findings
	spec := pieces.Spec{Kind: JobKind, Subject: map[string]string{"rehearse": "1"}, Private: true, Urgent: true}
	err = e.cfg.Pieces.Do(ctx, spec, func(ctx context.Context) (err error) {
		if all, err = c.lookAtAll(ctx, snap, req.Labels); err == nil && req.Spared != nil {
			j.OthersIn, err = e.tablesWith(ctx, snap, req.Spared)
			j.OthersLocated = true
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	matched := map[int]bool{}
	for _, f := range all {
		if f.unreadable != nil {
			j.Error = f.unreadable.Error()
		}
		f.addTo(j)
		for _, position := range f.positions {
			matched[position] = true
		}
	}
	for position := 1; position <= len(subjects); position++ {
		if !matched[position] {
			j.Unmatched = append(j.Unmatched, position)
		}
	}

	j.KeepsHistory = keepsHistory(snap, all)
	j.State = erasure.Planned
	j.Places = e.placesAhead(snap, j)
	return &j.Report, nil
}

// Start records an erasure. From then on no load accepts the people, and the leader removes them.
func (e *Eraser) Start(ctx context.Context, subjects []erasure.Subject) (report *erasure.Report, err error) {
	err = catalog.RetryOnConflict(func() error {
		snap, req, j, err := e.newJob(ctx, subjects, false)
		if err != nil {
			return err
		}
		j.ID, j.State = schema.NewID(), erasure.Running
		j.Places = e.placesAhead(snap, j)

		if _, err = e.cfg.Catalog.Propose(ctx, req.Submit(snap, j)); err == nil {
			report = &j.Report
		}
		return err
	})
	return report, err
}

// Reports returns the reports of all erasures, newest first.
func (e *Eraser) Reports(context.Context) ([]*erasure.Report, error) {
	jobs, err := erasure.Jobs(e.cfg.Catalog.Snapshot(), 0)
	reports := make([]*erasure.Report, 0, len(jobs))
	for _, j := range slices.Backward(jobs) {
		reports = append(reports, &j.Report)
	}
	return reports, err
}

// Report returns the report of one erasure.
func (e *Eraser) Report(ctx context.Context, id schema.ID) (*erasure.Report, error) {
	for caughtUp := false; ; caughtUp = true {
		all, err := e.Reports(ctx)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(all, func(r *erasure.Report) bool { return r.ID == id }); i >= 0 {
			return all[i], nil
		}
		if caughtUp {
			return nil, errs.New(errs.NotFound, "unknown-erasure", "there is no erasure %s", id)
		}
		if err := e.cfg.Catalog.Barrier(ctx); err != nil { // another node may just have accepted it
			return nil, err
		}
	}
}
