package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/receipt"
)

// loadAfter loads or rehearses a part that follows those of a split, and adds it to them.
func (s *splitting) loadAfter(ctx context.Context, p *part, out *Split) PartOutcome {
	p.after = slices.Concat(s.opts.After, out.rehearsed)
	outcome := s.load(ctx, p)
	out.add(outcome)
	if r := outcome.Receipt; r != nil && r.State != receipt.StateHeld && p.rehearsed != nil { // a held one is no basis
		out.rehearsed = append(out.rehearsed, *p.rehearsed)
		out.rehearsed = slices.Delete(out.rehearsed, 0, max(len(out.rehearsed)-check.MaxPeriodsBack, 0))
	}
	p.after, p.rehearsed = nil, nil
	return outcome
}

// Rehearsed returns the latest parts of a rehearsal, for SplitOptions.After.
func (s *Split) Rehearsed() []check.Rehearsed { return s.rehearsed }
