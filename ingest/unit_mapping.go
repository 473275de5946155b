package ingest

import (
	"context"
	"sync"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// mappingGuard is the catalog as the Loader sees it. It refuses a command that would break the rules of a mapping
// table (see measure.Problems). Loads, statements, approvals and reverts all end in a command, so none gets around it.
//
// Two nodes can each accept one of two overlapping rows at the same moment. The standard view then uses one of them,
// and the table takes only changes that leave it with fewer problems.
type mappingGuard struct {
	Catalog
	loader *Loader
	mu     sync.Mutex // held from the check of a mapping table to its commit
}

// Propose implements Catalog.
func (g *mappingGuard) Propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	return g.loader.Intercept(ctx, cmd, g.propose)
}

func (g *mappingGuard) propose(ctx context.Context, cmd catalog.Command) (catalog.Result, error) {
	snap := g.Snapshot()
	t, ok := snap.TableByID(changedTable(snap, cmd))
	if !ok || !measure.IsMapping(snap, t) {
		return g.Catalog.Propose(ctx, cmd)
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.check(ctx, t.ID, cmd); err != nil {
		return catalog.Result{}, err
	}
	return g.Catalog.Propose(ctx, cmd)
}

func (g *mappingGuard) check(ctx context.Context, table uint32, cmd catalog.Command) error {
	before := g.Snapshot()
	after, refusal := before.After(cmd)
	if refusal != nil {
		return nil //nolint:nilerr // the catalog refuses it too, and has the last word on why
	}

	problems, err := g.loader.mappingProblems(ctx, after, table)
	if err != nil || len(problems) == 0 {
		return err
	}
	if earlier, err := g.loader.mappingProblems(ctx, before, table); err != nil || len(problems) < len(earlier) {
		return err
	}
	return problems[0]
}

// changedTable returns the table whose live rows a command changes, or 0.
func changedTable(snap *catalog.Snapshot, cmd catalog.Command) uint32 {
	switch c := cmd.(type) {
	case *catalog.CommitDelivery:
		return c.Delivery.Table
	case *catalog.Supersede:
		return c.Moves.Rows.Change.Table
	case *catalog.ReloadDelivery:
		return c.Rows.Change.Table
	case *catalog.ChangeRows:
		return c.Change.Table
	case *catalog.ChangeSegments:
		return c.Rows.Change.Table
	case *catalog.RetypeColumn:
		return c.Table.ID
	case *catalog.DecideDelivery:
		if h, ok := snap.Held(c.Delivery); ok && c.Approve {
			return h.Delivery.Table
		}
	case *catalog.RevertDelivery:
		if d, ok := snap.Delivery(c.Delivery); ok {
			return d.Table
		}
		if change, ok := snap.Change(c.Delivery); ok {
			return change.Table
		}
	}
	return 0
}

// CheckMapping returns why an existing table cannot become a mapping table, or nil.
func (l *Loader) CheckMapping(ctx context.Context, t *schema.Table) error {
	if err := l.caller(ctx).Whole(t); err != nil {
		return err
	}
	problems, err := l.mappingProblems(ctx, l.cfg.Catalog.Snapshot(), t.ID)
	if len(problems) > 0 {
		return problems[0]
	}
	return err
}

func (l *Loader) mappingProblems(ctx context.Context, snap *catalog.Snapshot, table uint32) ([]error, error) {
	t, ok := snap.TableByID(table)
	if !ok {
		return nil, nil
	}
	columns, err := measure.MappingColumnIDs(t)
	if err != nil {
		return nil, err
	}
	if snap.Totals(table).Rows > measure.MaxRows {
		return nil, errs.New(errs.TooLarge, "bad-unit-mapping", "a mapping table has at most %d rows", measure.MaxRows).
			WithHint("a row without a source applies to all")
	}

	var segments []schema.Segment
	for s := range snap.Segments(table) {
		segments = append(segments, *s)
	}
	var rows []measure.Row
	values := make([]schema.Value, len(columns))
	err = l.rows().Read(ctx, t, columns, segments, func(b *batch.Batch) {
		for row := range b.Len {
			for i := range values {
				values[i] = b.Cols[i].Value(row)
			}
			rows = append(rows, measure.NewRow(values))
		}
	})
	if err != nil {
		return nil, err
	}
	return measure.Problems(rows, calendar.Canonical), nil
}
