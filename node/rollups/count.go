package rollups

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

var errSavesLittle = errors.New("a rollup would save too little")

// count builds the rollup of a group from its rows. It returns nil if another goroutine has just done so.
func (s *survey) count(ctx context.Context, g *group) (*catalog.Rollup, error) {
	unlock, err := s.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	change := catalog.RollupChange{RollupRef: g.ref()}
	for _, seg := range s.segmentsOf(g) {
		change.Segments = append(change.Segments, seg.ID)
	}
	if isDue, err := s.isStillDue(g, change); !isDue {
		return nil, err
	}

	r := &catalog.Rollup{Cover: g.cover, Columns: s.layout.Columns, Words: s.layout.Words}
	r.NextColumn, change.Rollup = s.table.NextColumn, r
	counter, limit := rollup.NewCounter(s.table, s.layout), min(g.rows()/minSaving, maxCombinations)
	if s.cfg.Mode == Always || g.rows() < rollup.MinRows {
		limit = maxCombinations
	}
	err = s.read(ctx, s.layout, g.segments, nil, func(b *batch.Batch) error {
		if counter.Add(b, 1); int64(counter.Len()) > limit || counter.Entries() > maxEntries {
			return errSavesLittle
		}
		return nil
	})
	if errors.Is(err, errSavesLittle) {
		return r, s.propose(ctx, s.table.ID, []catalog.RollupChange{change})
	} else if err != nil {
		return nil, err
	}

	list, err := s.currentList(ctx)
	if err != nil {
		return nil, err
	}
	files, err := s.beginFiles(ctx, g)
	if err != nil {
		return nil, err
	}
	defer files.abort()
	if r.All, err = files.add(counter); err != nil {
		return nil, err
	}

	r.Shown, r.Stamp, r.ListedAt = r.All, list.wishes.StampOf(g.parts), list.index
	if r.Stamp != [16]byte{} {
		changed, err := s.applyList(ctx, g, s.layout, nil, func() (*rollup.Counter, error) { return counter, nil })
		if err == nil && changed != nil {
			r.Shown, err = files.add(changed)
		}
		if err != nil {
			return nil, err
		}
	}
	return r, files.commit(ctx, change)
}

// isStillDue spares the work for a group that has been counted, replaced or merged since the survey.
func (s *survey) isStillDue(g *group, change catalog.RollupChange) (bool, error) {
	now := s.cfg.Catalog.Snapshot()
	dryRun := &catalog.PutRollups{Table: s.table.ID, Changes: []catalog.RollupChange{change}}
	if _, err := now.DryRun(dryRun); err != nil {
		return false, err
	}
	for seg := range now.SegmentsOf(g.entry.ID) {
		if seg.ID == g.segments[0].ID {
			return seg.Removed == 0 && seg.LiveRows() > 0, nil
		}
	}
	return false, nil
}

// followList brings a group's rollup up to the newest opt-outs. If that changes no count, it returns the change for the
// caller to propose.
func (s *survey) followList(ctx context.Context, g *group) (*catalog.RollupChange, error) {
	list, err := s.currentList(ctx)
	if err != nil {
		return nil, err
	}
	r := *g.record
	r.Stamp, r.ListedAt = list.wishes.StampOf(g.parts), list.index
	if r.Stamp == g.record.Stamp {
		return nil, nil
	}
	change := &catalog.RollupChange{RollupRef: g.ref(), Rollup: &r}
	if r.Stamp == [16]byte{} {
		r.Shown = r.All
		return change, nil
	}

	unlock, err := s.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	var old *listVersion
	if g.record.Stamp != [16]byte{} {
		old = s.listOf(ctx, g)
	}
	if old == nil {
		r.Shown = r.All
	}

	// A column that has been dropped since the count can no longer be asked for.
	isDropped := func(id uint32) bool { return s.table.ColumnByID(id) < 0 }
	layout := rollup.Layout{
		Columns: slices.DeleteFunc(slices.Clone(r.Columns), isDropped),
		Words:   slices.DeleteFunc(slices.Clone(r.Words), isDropped),
	}
	if len(layout.Columns) < 2 {
		return nil, nil
	}
	changed, err := s.applyList(ctx, g, layout, old, func() (*rollup.Counter, error) {
		return s.load(ctx, g, layout, r.Shown)
	})
	if err != nil {
		return nil, err
	} else if changed == nil {
		return change, nil
	}

	files, err := s.beginFiles(ctx, g)
	if err != nil {
		return nil, err
	}
	defer files.abort()
	if r.Shown, err = files.add(changed); err != nil {
		return nil, err
	}
	return nil, files.commit(ctx, *change)
}

// applyList takes the rows of newly listed patients from some counts, and adds the rows of those who are no longer
// listed. old is the list that the counts have left out, or nil. It gets the counts only if there are such rows, and
// otherwise returns nil.
func (s *survey) applyList(
	ctx context.Context, g *group, layout rollup.Layout, old *listVersion, counts func() (*rollup.Counter, error),
) (changed *rollup.Counter, _ error) {
	segments, err := s.segmentsWithPatients(ctx, g, old)
	if err != nil || len(segments) == 0 {
		return nil, err
	}
	add := func(sign int64) func(*batch.Batch) error {
		return func(b *batch.Batch) (err error) {
			if changed == nil {
				if changed, err = counts(); err != nil {
					return err
				}
			}
			changed.Add(b, sign)
			return nil
		}
	}

	isHidden := s.isListed(s.list)
	if old == nil {
		err = s.read(ctx, layout, segments, isHidden, add(-1))
		return changed, err
	}
	wasHidden := s.isListed(old)
	if err := s.read(ctx, layout, segments, onlyFirst(isHidden, wasHidden), add(-1)); err != nil {
		return nil, err
	}
	err = s.read(ctx, layout, segments, onlyFirst(wasHidden, isHidden), add(1))
	return changed, err
}

// onlyFirst returns a AND NOT b in a form that a scan does not take for a reader's test, whose outcome it would save.
func onlyFirst(a, b expr.Expr) expr.Expr {
	no := &expr.Literal{Value: schema.BoolValue(false)}
	return &expr.Case{Whens: []expr.Expr{b}, Thens: []expr.Expr{no}, Else: a, Typ: schema.TypeBoolean}
}

// segmentsWithPatients asks the filters of a group's segments for the patients whose wishes have changed.
func (s *survey) segmentsWithPatients(ctx context.Context, g *group, old *listVersion) ([]*schema.Segment, error) {
	probes, known := s.probes(old, g)
	if !known || len(probes) > segment.MaxSubjectProbes {
		return s.segmentsOf(g), nil
	}

	var found []*schema.Segment
	for _, seg := range s.segmentsOf(g) {
		may, err := s.cfg.Store.MayHoldSubjects(ctx, seg, s.table.Subject.Column, probes)
		if err != nil {
			return nil, err
		}
		if may {
			found = append(found, seg)
		}
	}
	return found, nil
}

// load reads a file of a group's rollup back.
func (s *survey) load(
	ctx context.Context, g *group, layout rollup.Layout, f catalog.RollupFile,
) (*rollup.Counter, error) {
	seg, listed := g.entry.RollupSegment(f, g.partition, g.parts)
	if !listed {
		return nil, catalog.ErrSegmentsChanged(g.entry.ID)
	}
	counter := rollup.NewCounter(s.table, layout)
	return counter, s.read(ctx, layout, []*schema.Segment{&seg}, nil, func(b *batch.Batch) error {
		counter.Add(b, 1)
		return nil
	})
}

// read passes on the columns of a layout, and the weights of a rollup. It includes the rows of retired deliveries,
// which a revert brings back. filter refers to allColumns, and may be nil.
func (s *survey) read(
	ctx context.Context, layout rollup.Layout, segments []*schema.Segment, filter expr.Expr,
	consume func(*batch.Batch) error,
) error {
	req := &scan.Request{Table: s.table, Columns: layout.Scanned(), InPlace: true, Uncached: true}
	if segments[0].IsRollup {
		req.Columns = append(req.Columns, schema.RowWeightID)
	}
	req.Output = len(req.Columns)
	for _, seg := range segments {
		whole := *seg
		whole.Parts = stored.AllParts(seg.Parts)
		req.Segments = append(req.Segments, whole)
	}
	if filter != nil {
		ids := allColumns(s.table)
		req.Filter = expr.Remap(filter, func(ordinal int) int {
			if !slices.Contains(req.Columns, ids[ordinal]) {
				req.Columns = append(req.Columns, ids[ordinal])
			}
			return slices.Index(req.Columns, ids[ordinal])
		})
	}

	running, err := s.cfg.Store.Scan(ctx, req)
	if err != nil {
		return err
	}
	for reader := running.Reader(); ; {
		b, err := reader.Next(ctx)
		if b != nil && b.NumSelected() > 0 {
			err = consume(b)
		}
		if b == nil || err != nil {
			return cmp.Or(err, running.Close())
		}
	}
}
