package ingest

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// The months of a rolling export are ordinary loads into a preview of the catalog. One command then commits them all.

// previewCatalog applies commands to a private copy, and collects them.
type previewCatalog struct {
	snap      atomic.Pointer[catalog.Snapshot]
	commits   []catalog.Command
	documents []catalog.Command // what the loads remember for their source
}

func (c *previewCatalog) Snapshot() *catalog.Snapshot { return c.snap.Load() }

func (c *previewCatalog) Propose(_ context.Context, cmd catalog.Command) (catalog.Result, error) {
	res, err := c.Snapshot().DryRun(cmd)
	if err != nil || res.Duplicate {
		return res, err
	}
	next, err := c.Snapshot().After(cmd)
	c.snap.Store(next)
	if _, isDocument := cmd.(*catalog.PutDocument); isDocument {
		c.documents = append(c.documents, cmd)
	} else {
		c.commits = append(c.commits, cmd)
	}
	return res, err
}

// previewing returns a loader that writes and replicates files as l does, but only proposes to cat.
func (l *Loader) previewing(cat Catalog) *Loader {
	loader := &Loader{cfg: l.cfg, worker: l.worker}
	loader.cfg.Catalog, loader.cfg.Logger = cat, slog.New(slog.DiscardHandler)
	if loader.cfg.Mirror != nil {
		loader.cfg.Mirror = stagingMirror{loader.cfg.Mirror}
	}
	return loader
}

// loadMonths loads all parts of a rolling export, or none.
func (s *splitting) loadMonths(ctx context.Context, notRead []string) (*Split, error) {
	if !s.req.Rehearse {
		release, err := s.loader.awaitTurn(ctx, &s.req)
		if err != nil {
			return nil, err
		}
		defer release()
	}

	for attempt := 1; ; attempt++ {
		out, err := s.tryMonths(ctx, &Split{NotRead: notRead})
		if again := tableChanged(err) && attempt < maxAttempts; !again && !awaitNextAttempt(ctx, err, attempt) {
			return out, classify(ctx, err)
		}
	}
}

func (s *splitting) tryMonths(ctx context.Context, out *Split) (*Split, error) {
	ld, err := s.newLoad(ctx)
	if err != nil {
		return nil, err
	}
	before := ld.snapshot()
	t, _ := before.Table(s.req.Table)
	if !t.HasKey() {
		return nil, tables.ErrNoKey(s.req.Table, "a rolling export")
	}
	s.planRolling(before, t)
	for _, sv := range s.surveys {
		if err := sv.findLastLines(ctx, before, s.opts.Unit); err != nil {
			return nil, err
		}
	}

	preview := &previewCatalog{}
	preview.snap.Store(before)
	months := *s
	months.loader = s.loader.previewing(preview)
	months.loader.cfg.AuditLog = nil // the file has one entry
	months.loader.cfg.Catalog = &mappingGuard{Catalog: preview, loader: months.loader}

	for _, p := range s.parts {
		outcome := months.loadAfter(ctx, p, out)
		if e := errs.As(outcome.Err); e != nil && e.Code == "too-many-rejects" {
			e.Detail = fmt.Sprintf("in the rows of %s: %s", p.Period, e.Detail)
		}
		if outcome.Err != nil {
			return nil, s.loader.unlessOvertaken(before, t.ID, outcome.Err)
		}
		if out.add(outcome); outcome.Receipt != nil {
			p.survey.rejectLines += outcome.Receipt.RejectLines
			if !outcome.Receipt.Duplicate {
				ld.id = outcome.Receipt.DeliveryID
			}
		}
	}

	if s.holdTogether(out) {
		for _, f := range out.Files {
			if f.Receipt != nil && !f.Receipt.Duplicate {
				s.loader.discard(t.ID, f.Receipt.DeliveryID)
			}
		}
		return s.tryMonths(ctx, &Split{NotRead: out.NotRead})
	}

	read := []keyOutcome{{Source: s.req.Source, Version: before.SourceVersions(t.ID)[s.req.Source]}}
	if len(preview.commits) > 0 {
		err = ld.commitMonths(ctx, s.loader.supersession(ctx, t, ld.started, read, preview.commits...), out)
	}
	for i := 0; i < len(preview.documents) && err == nil; i++ {
		_, _ = s.loader.cfg.Catalog.Propose(ctx, preview.documents[i]) // or the source's next file does it
	}
	for _, f := range out.Files {
		if f.Receipt == nil || err != nil {
			continue
		}
		if d, committed := ld.snapshot().Delivery(f.Receipt.DeliveryID); committed {
			err = ld.awaitDurableCommit(ctx, d)
		}
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// findLastLines converts the whole file once, since a rejected line repeats nothing.
func (sv *survey) findLastLines(ctx context.Context, snap *catalog.Snapshot, unit calendar.Unit) error {
	sv.lastLines.Close()
	sv.lastLines = nil
	if sv.err != nil || sv.groups == nil || len(sv.groups) == 2 && sv.groups[0].records == 0 {
		return nil
	}
	file, target, err := sv.ld.openTarget(ctx, snap, &sv.evidence)
	if err != nil {
		return err
	}
	defer file.Close()

	t := target.Table
	keyHasPeriod := slices.Contains(t.KeyOrdinals(), t.Column(sv.ld.req.Options.PeriodColumn))
	if date := t.Column(sv.column); date < 0 || keyHasPeriod || slices.Contains(t.KeyOrdinals(), date) {
		return nil
	}
	c, err := sv.ld.newConversion(file, target)
	if err != nil {
		return err
	}
	dater := slots.Dater{Unit: unit, Zone: c.config.Plan.Rules.Zone}
	sv.lastLines = supersede.NewLastLines(sv.ld.loader.cfg.sort(), sv.column, dater)
	if err := c.dryRun(ctx, func(b *batch.Batch) error { return sv.lastLines.Add(t, b) }); err != nil {
		return err
	}
	return sv.lastLines.Finish(ctx)
}

// holdTogether reports whether only some months were held. It then has all held when they are loaded again, so that
// nothing of a rejected file counts.
func (s *splitting) holdTogether(out *Split) bool {
	reason, someLive := "", false
	for _, f := range out.Files {
		switch r := f.Receipt; {
		case r == nil || r.Duplicate && r.State != receipt.StateHeld:
		case r.State == receipt.StateHeld:
			reason = source.Truncate("in the rows of "+r.Period+": "+r.HeldFor, catalog.MaxReasonBytes)
		default:
			someLive = true
		}
	}
	if reason == "" || !someLive || s.parts[0].heldFor != "" {
		return false
	}
	for _, p := range s.parts {
		p.heldFor = reason
	}
	return true
}

// commitMonths proposes the command, and completes the receipts. ld.id must be that of one of the months.
func (ld *load) commitMonths(ctx context.Context, whole *catalog.Supersede, out *Split) error {
	l := ld.loader
	l.awaitRetype(ctx, whole.Moves.Rows.Change.Table)
	if err := l.authorize(ctx, ld); err != nil {
		return err
	}
	res, err := l.cfg.Catalog.Propose(ctx, whole)
	if err != nil {
		d, committed := ld.findCommitted(err)
		if !committed {
			return ld.explain(err)
		}
		res.Index = d.Added
	}

	for _, f := range out.Files {
		if r := f.Receipt; r != nil && !r.Duplicate {
			r.CatalogIndex = ld.sender.Index(res.Index)
		}
	}
	l.cfg.Logger.Info("rolling export loaded", "delivery", ld.id, "table", ld.req.Table, "months", out.Loaded)
	return nil
}
