package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/receipt"
)

// loadAfter loads or rehearses a part that follows those of a split.
func (s *splitting) loadAfter(ctx context.Context, p *part, out *Split) PartOutcome {
	p.after = slices.Concat(s.opts.After, out.rehearsed)
	outcome := s.load(ctx, p)
	out.noteRehearsed(p, outcome.Receipt)
	p.after, p.rehearsed = nil, nil
	return outcome
}

// noteRehearsed leaves out a part that would be held, since that does not count.
func (s *Split) noteRehearsed(p *part, r *Receipt) {
	if r == nil || r.State == receipt.StateHeld || p.rehearsed == nil {
		return
	}
	s.rehearsed = append(s.rehearsed, *p.rehearsed)
	s.rehearsed = slices.Delete(s.rehearsed, 0, max(len(s.rehearsed)-check.MaxPeriodsBack, 0))
}

// Rehearsed returns the latest parts of a rehearsal, for SplitOptions.After.
func (s *Split) Rehearsed() []check.Rehearsed { return s.rehearsed }
