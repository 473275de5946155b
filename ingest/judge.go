package ingest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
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
		Table: table, Period: req.Period, Totals: c.totals, Tests: c.tests, Roles: c.roles,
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

// judge adds the findings to a receipt and returns the reason to hold the delivery, if any.
func (c *conversion) judge(ctx context.Context, r *Receipt) (hold string, _ error) {
	c.warnOfMaskedColumns(r)
	if err := c.checkList(ctx, r); err != nil {
		return "", err
	}

	snap, part := c.ld.snapshot(), c.ld.req.part
	checks, _, err := check.Of(snap, c.target.Table.ID)
	if err != nil { // without them, a file would get through that the table's own checks hold
		return "", err
	}

	c.tests = c.totals.Tests.Summary()
	file := c.fileToCheck(snap)
	if !file.Corrects { // corrected lines are no sample of their file
		c.judgeShares(r, file.Approvals)
	}
	c.findInRemarks(r)
	if c.exposed = file.FindExposed(ctx, r); c.exposed == 0 { // otherwise the differences would quote patients
		r.Comparison = file.Compare(ctx, checks, r)
	}
	if file.Rolling {
		// When an export's months are loaded again to be held together, they no longer see one another.
		if part.heldFor == "" {
			part.compared = r.Comparison
		}
		r.Comparison = part.compared
	}
	check.ReportDifferences(r)
	if part != nil && r.Rehearsal {
		part.rehearsed = file.AsRehearsed(r)
	}

	c.judgeReplacement(ctx, file, r)
	file.WarnOfRoles(r)
	file.FindEmpty(r)
	c.warnOfRepeats(ctx, snap, r)
	reusedKeys := c.describeResults(r)
	c.warnOfSharedKeys(file, r)
	if !c.canWait() {
		r.Findings = nil
	}
	if reusedKeys != "" { // nobody but a steward can tell whose result it is, even in a correction
		r.Find(finding.CollidingKeys, "%s", reusedKeys)
	}

	hold = reasonToHold(r)
	if hold == "" && file.Rolling {
		hold = part.heldFor
	}
	if hold != "" && r.Record != nil {
		c.recordApprovals(r.Record, file.Approvals)
	}
	if hold != "" && c.target.Version == 0 {
		return "", c.askOfFirstFile(r)
	}
	return hold, nil
}

// canWait reports whether findings hold the file. A held correction would leave its lines open, so that a second one
// could double them. A list of people must hide its patients at once.
func (c *conversion) canWait() bool {
	req := c.ld.req
	return req.Amends.IsZero() && c.ld.heals == nil && !c.target.Table.OptOutList && c.list == nil &&
		req.consume == nil
}

// reasonToHold sorts the findings of a receipt, the most harmful first, and sums them up. More people see the reason
// than the file's lines, so it quotes no cell.
func reasonToHold(r *Receipt) string {
	kinds := finding.Kinds()
	slices.SortStableFunc(r.Findings, func(a, b finding.Finding) int {
		return slices.Index(kinds, a.Kind) - slices.Index(kinds, b.Kind)
	})
	var reasons []string
	for _, f := range r.Findings {
		reasons = append(reasons, r.WithoutCells(f.Text))
	}
	return source.Truncate(strings.Join(slices.Compact(reasons), "; "), catalog.MaxReasonBytes)
}

// askOfFirstFile refuses a file with findings that would create its table, which has no steward yet to hold it for. The
// sender answers in the steward's place.
func (c *conversion) askOfFirstFile(r *Receipt) error {
	if c.ld.req.Force {
		return nil
	}
	var texts []string
	for _, f := range r.Findings {
		texts = append(texts, f.Text)
	}
	asItIs := infer.Reading{Option: "force", Value: "1", Effect: "the file is right, and creates the table"}
	return infer.Ask(strings.Join(texts, "; "), asItIs).
		WithHint("correct the file, or send it again with force=1 if it is right")
}

// recordApprovals adds to the record of a held file what its approval will confirm.
func (c *conversion) recordApprovals(record *receipt.StoredRecord, approvals *check.Approvals) {
	usual := slices.Concat(approvals.Asked, record.Usual)
	record.Usual = usual[:min(len(usual), maxUsual)]
	t := c.target
	for _, u := range t.Unconfirmed {
		i := t.Table.Column(u.Column)
		record.Notation[u.Column] = receipt.NotationFrom(t.Forms[i], t.Table.Columns[i].Type, receipt.BasisDeclared)
	}
}
