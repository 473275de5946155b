package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

func (r *Request) slot() catalog.Slot {
	return catalog.Slot{Source: r.Source, Period: r.Period, Named: r.named()}
}

// tense picks the wording for a load, or for a rehearsal, which has done nothing.
func (r *Request) tense(done, rehearsed string) string {
	if r.Rehearse {
		return rehearsed
	}
	return done
}

// resolveSlot replaces the request's period with the name under which it is, or will be, stored.
func (ld *load) resolveSlot(snap *catalog.Snapshot, table *schema.Table) {
	req := ld.req
	_, calendrical := calendar.Parse(req.Period)
	switch {
	case !req.Amends.IsZero(): // the amended delivery decides
	case !calendrical && calendar.Resembles(req.Period):
		ld.warnings = append(ld.warnings, fmt.Sprintf("period %q is not an unambiguous calendar period, so only the "+
			"same spelling replaces this delivery; write it like 2025-01", req.Period))
	case calendrical:
		id := cmp.Or(table, &schema.Table{}).ID
		slot, stale := ld.periods().Resolve(snap, id, req.Source, req.Period, ld.sender.loadableSources(table))
		req.Source, req.Period = slot.Source, slot.Period
		ld.stale = stale
	}
}

// checkSlot refuses, or warns about, a load that would count rows twice.
func (c *conversion) checkSlot(snap *catalog.Snapshot) error {
	req, table := c.ld.req, c.target.Table
	if !req.Amends.IsZero() {
		return nil
	}
	if err := c.ld.writer.CheckSource(req.Source); err != nil { // a twin may have delivered during the conversion
		return err
	}
	if table.Reference && !req.named() {
		c.warnOfLongerList(snap)
		return nil
	}
	if !table.Reference {
		c.target.Warnings = append(c.target.Warnings, sources.Question(snap, req.Source)...)
	}
	if req.part != nil {
		if err := c.checkPart(snap); err != nil || req.isRolling() {
			return err
		}
	}
	visible := c.ld.sender.DeliveryFilter(table)
	warning, err := slots.CheckContent(snap, table.ID, req.slot(), c.ld.sha, req.Force, visible)
	if warning != "" {
		c.target.Warnings = append(c.target.Warnings, warning)
		// Two hospitals may send the same list of codes, or the same few lines, but not the same month of patients.
		const manyRows = 20
		hasResults := table.HasSubject() && c.measured.Value != 0 && c.totals.Rows >= manyRows
		if hasResults && !req.Force && strings.HasSuffix(warning, slots.CountsTwice) {
			c.target.Classify(finding.DoubledMonth, warning)
		}
	}
	if overlap := slots.CheckOverlap(snap, table.ID, req.slot()); overlap != "" && !c.recognizesResults() {
		c.target.Warnings = append(c.target.Warnings, overlap)
		if !req.Force {
			c.target.Classify(finding.DoubledMonth, overlap)
		}
	}
	if req.named() || req.Mode == ModeAppend || c.recognizesResults() || snap.Totals(table.ID).Rows == 0 {
		return err
	}

	c.target.Warnings = append(c.target.Warnings,
		fmt.Sprintf("no source and period were given, so this file %s added to the table's %s and replaces nothing; "+
			"if it corrects an earlier file, revert that delivery and use source= and period= from now on "+
			"(mode=append silences this warning)", req.tense("was", "would be"),
			plural.Count(snap.Totals(table.ID).Rows, "row")))
	return err
}

// reconcileSlots handles what one command cannot, after a successful load. The load stands whatever happens here, so
// the outcome is reported as warnings.
func (ld *load) reconcileSlots(ctx context.Context, r *Receipt) {
	snap := ld.snapshot()
	table, ok := snap.Table(r.Table)
	if !ok || r.Rehearsal || !ld.req.Amends.IsZero() || table.Reference && !ld.req.named() {
		return
	}

	if ld.durability.Clustered && !r.Duplicate { // another node may have committed the same bytes since checkSlot
		warning, _ := slots.CheckContent(snap, table.ID, ld.req.slot(), ld.sha, true, ld.sender.DeliveryFilter(table))
		if warning != "" && !slices.Contains(r.Warnings, warning) {
			r.Warnings = append(r.Warnings, warning)
		}
	}

	for _, slot := range ld.stale {
		prefix := fmt.Sprintf("the same period was also loaded as source %q, period %q", slot.Source, slot.Period)
		isLive := r.State == "" && ld.req.within == nil
		if !ld.req.replaces() || !isLive {
			r.Warn("%s; both count until a load replaces the period", prefix)
		} else if id, err := ld.loader.rewriter.EmptySlot(ctx, table, slot, ld.req.Period, ld.durability); err != nil {
			r.Warn("%s, and could not be replaced (%v); send the file again", prefix, err)
		} else {
			r.Warn("%s; the empty delivery %s replaced those rows", prefix, id)
		}
	}
}
