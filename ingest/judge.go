package ingest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
)

// fileToCheck describes a finished conversion to package check.
func (c *conversion) fileToCheck(snap *catalog.Snapshot) *check.File {
	ld, req, table := c.ld, c.ld.req, c.target.Table
	f := &check.File{
		Table: table, Period: req.Period, SHA256: ld.sha, Zone: c.config.Plan.Rules.Zone,
		Totals: c.totals, Sample: &c.sample, Tests: c.tests, Roles: c.roles,
		Record: ld.memory.Record, Approvals: c.approvals(),
		Replaces: req.replaces(), Corrects: !req.Amends.IsZero(), Rolling: req.isRolling(),
		IsFirst:    ld.memory.Previous == nil && req.Amends.IsZero(),
		MayApprove: ld.sender.CanSource(access.Approve, table, req.Source) == nil,
		Snapshot:   snap, Receipts: ld.writer.Receipts(), Logger: ld.loader.cfg.Logger,
	}
	f.SlotOf = func(period string) catalog.Slot {
		slot, _ := ld.periods().Resolve(snap, table.ID, req.Source, period, ld.sender.loadableSources(table))
		return slot
	}
	if req.part != nil {
		f.Rehearsed = req.part.after
	}
	if f.Rolling {
		f.EndsExport = req.part.export == calendar.Canonical(req.Period)
	}
	return f
}

// approvals returns what a steward has approved for the source.
func (c *conversion) approvals() *check.Approvals {
	own := &check.Approvals{Given: c.ld.memory.Record.Usual}
	if !c.ld.req.isRolling() {
		return own
	}
	// An export's months are approved together, and only the record of the last one is read.
	survey := c.ld.req.part.survey
	survey.approvals = cmp.Or(survey.approvals, own)
	return survey.approvals
}

// judge adds the comparisons to a receipt and returns the reason to hold the delivery, if any.
func (c *conversion) judge(ctx context.Context, r *Receipt) (hold string, _ error) {
	snap, part := c.ld.snapshot(), c.ld.req.part
	checks, _, err := check.Of(snap, c.target.Table.ID)
	if err != nil { // the defaults would let a file through that the table's own checks hold
		return "", err
	}

	c.tests = c.totals.Tests.Summary()
	file := c.fileToCheck(snap)
	if checks.HoldWarnings && !file.Corrects { // corrected lines are no sample of their file
		c.judgeShares(r, file.Approvals)
	}
	r.Comparison = file.Compare(ctx, checks, r)
	if file.Rolling {
		// When an export's months are loaded again to be held together, they no longer see one another.
		if part.heldFor == "" {
			part.compared = r.Comparison
		}
		r.Comparison = part.compared
	}
	check.WarnOfDifferences(r)
	if part != nil && r.Rehearsal {
		part.rehearsed = file.AsRehearsed(r)
	}

	c.warnOfLosses(ctx, file, checks, c.replacedDeliveries(snap), r)
	file.WarnOfRoles(ctx, checks, r)
	c.exchanged = file.SeemsExchanged()
	c.warnOfRepeats(ctx, snap, r)
	reusedKeys := c.describeResults(r)
	c.warnOfSharedKeys(file, r)

	reasons := c.reasonsToHold(checks, r)
	if reusedKeys != "" && !slices.Contains(reasons, reusedKeys) {
		reasons = slices.Insert(reasons, 0, reusedKeys)
	}
	hold = source.Truncate(strings.Join(reasons, "; "), catalog.MaxReasonBytes)
	if hold == "" && file.Rolling {
		hold = part.heldFor
	}
	if hold != "" && r.Record != nil {
		c.recordApprovals(r.Record, file.Approvals, checks)
	}
	return hold, nil
}

// recordApprovals adds to the record of a held file what its approval will confirm.
func (c *conversion) recordApprovals(record *receipt.StoredRecord, approvals *check.Approvals, checks check.Checks) {
	if !checks.HoldWarnings { // the steward is not asked about them
		return
	}
	usual := slices.Concat(approvals.Asked, record.Usual)
	record.Usual = usual[:min(len(usual), maxUsual)]
	t := c.target
	for _, u := range t.Unconfirmed {
		i := t.Table.Column(u.Column)
		record.Notation[u.Column] = receipt.NotationFrom(t.Forms[i], t.Table.Columns[i].Type, receipt.BasisDeclared)
	}
}

func (c *conversion) reasonsToHold(checks check.Checks, r *Receipt) []string {
	if !c.ld.req.Amends.IsZero() { // a held correction would leave its lines open, and a second one could double them
		return nil
	}

	reasons := checks.ReasonsToHold(r, c.target.Table)
	for _, f := range r.Findings {
		if reason := r.WithoutCells(f.Text); !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	hasNoResults := c.ld.wide.unmapped != "" && c.measured.Value != 0
	if hasNoResults && checks.OnBreach == "hold" && !checks.HoldWarnings { // HoldWarnings has listed it already
		reasons = slices.Insert(reasons, 0, c.ld.wide.unmapped)
	}
	return reasons
}

// replacedDeliveries lists the live deliveries whose place this load takes.
func (c *conversion) replacedDeliveries(snap *catalog.Snapshot) (all []*catalog.Delivery) {
	req, table := c.ld.req, c.target.Table
	switch {
	case !req.replaces() || c.ld.heals != nil:
	case req.named():
		for _, slot := range append([]catalog.Slot{req.slot()}, c.ld.stale...) {
			all = append(all, snap.Slot(table.ID, slot.Source, slot.Period)...)
		}
	case table.Reference:
		for d := range snap.Deliveries(table.ID) {
			if d.Removed == 0 {
				all = append(all, new(*d))
			}
		}
	}
	return all
}
