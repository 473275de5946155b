package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// A rolling or cumulative export is split by month, and each part is appended to its month, where its keys supersede
// the earlier versions. All parts have the digest of the whole file, by which they are found together.

// isRolling reports whether a request or its source's record calls the file a rolling export.
func (l *Loader) isRolling(ctx context.Context, req *Request) bool {
	if req.part != nil || !req.Amends.IsZero() {
		return false
	}
	snap := l.cfg.Catalog.Snapshot()
	t, _ := snap.Table(req.Table)
	if req.Options.Exports != "" || req.Source == "" || !t.HasKey() {
		return profile.Rolls(req.Options.Exports)
	}
	record, _, _ := l.records().Learned(ctx, snap, t, req.Source) // the load warns if it cannot be read
	return profile.Rolls(record.Options["exports"]) &&
		l.writer.Caller(ctx).Load(req.Table, req.Source, req.Amends) == nil
}

// loadRolling returns the receipt of the latest month with the totals of the file, and those of all months.
func (l *Loader) loadRolling(ctx context.Context, req *Request, opts *SplitOptions) (*Receipt, *Split, error) {
	split, err := l.split(ctx, req, opts, true)
	if err != nil {
		return nil, nil, err
	}

	var months []*Receipt
	var retired int64
	for _, f := range split.Files {
		if f.Receipt != nil {
			months = append(months, f.Receipt)
		} else {
			retired += f.Part.Records
		}
	}
	if len(months) == 0 {
		return nil, nil, errs.New(errs.Conflict, "period-retired", "table %q keeps no month of the file", req.Table)
	}
	if months[0].Question != nil {
		return months[0], split, nil
	}
	r := receipt.SumOfMonths(months)
	if retired > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("left out %s of months that the table no longer keeps",
			plural.Count(retired, "record")))
	}
	last := months[len(months)-1].Period
	isLater := func(period string) bool { return supersede.ComparePeriods(period, last) > 0 }
	amendsLater := r.Results != nil && r.Results.Amended > 0 && slices.ContainsFunc(r.Results.Periods, isLater)
	if req.Period == "" && amendsLater {
		r.Warn("this export ends in %s, before others of its source, yet its values count as the newest; if it is an "+
			"old one, revert it and send it with period=%[1]s", last)
	}
	if len(split.NotRead) > 0 {
		r.Notes = append(r.Notes, "not read: "+naming.Abridge(split.NotRead))
	}
	return r, split, nil
}

// beginRolling keeps the request's period as that of the export. The parts replace nothing.
func (s *splitting) beginRolling() error {
	if _, dated := calendar.Parse(s.req.Period); !dated && s.req.Period != "" {
		return loadoption.BadValue("period", s.req.Period, "the month or day of a rolling export, such as 2025-01")
	}
	s.rolling, s.export = true, calendar.Canonical(s.req.Period)
	s.req.appendsAnyway = s.req.Mode != ModeAppend
	s.req.Period, s.req.Mode = "", ModeAppend
	return nil
}

// undatedPeriod returns where the rows of an export go that have no date, or "".
func (s *splitting) undatedPeriod(sv *survey) (period string) {
	if p, ok := calendar.Parse(s.export); ok {
		return calendar.Containing(p.End().Add(-time.Second), s.opts.Unit).String()
	}
	for _, g := range sv.groups {
		period = max(period, g.period)
	}
	return period
}

// planRolling leaves out the months that the table has retired, and gives the others the period of their export. One
// that names none counts as the newest so far.
func (s *splitting) planRolling(snap *catalog.Snapshot, t *schema.Table) {
	var newest string
	for _, d := range snap.LiveDeliveries(t.ID, s.req.Source) {
		if period := cmp.Or(d.Export, d.Period); !d.KeepsDeletions() && supersede.ComparePeriods(period, newest) > 0 {
			newest = period
		}
	}
	var months []string
	for _, p := range s.parts {
		month, dated := calendar.Parse(p.Period)
		if dated {
			months = append(months, p.Period)
		}
		plausible := dated && (month.First().Before(time.Now()) || newest == "") // a year may be mistyped
		if plausible && supersede.ComparePeriods(p.Period, newest) > 0 {
			newest = p.Period
		}
	}
	for _, p := range s.parts {
		p.export, p.months = cmp.Or(s.export, newest), months
		p.LeftOut = p.LeftOut || errs.Is(lifecycle.CheckKept(snap, t, p.Period), errs.Conflict)
		if p.survey != nil {
			p.survey.rejectLines = 0
		}
	}
}

func (r *Request) isRolling() bool { return r.part != nil && r.part.export != "" }

// exportPeriod returns catalog.Upkeep.Export. A correction has that of its delivery.
func (ld *load) exportPeriod() string {
	if amended, ok := ld.snapshot().Delivery(ld.req.Amends); ok {
		return amended.Export
	}
	if ld.req.isRolling() {
		return ld.req.part.export
	}
	return ""
}

func isOtherMonth(d, of *catalog.Delivery) bool {
	return d.ID != of.ID && d.Export != "" && of.Export != "" && d.Source == of.Source && d.SHA256 == of.SHA256 &&
		d.Options == of.Options
}

// otherHeldMonths lists the other deliveries of a rolling export that await approval.
func (l *Loader) otherHeldMonths(d *catalog.Delivery) (ids []schema.ID) {
	if d.Export == "" {
		return nil
	}
	for _, h := range l.cfg.Catalog.Snapshot().HeldOf(d.Table) {
		if !h.Rejected && isOtherMonth(&h.Delivery, d) {
			ids = append(ids, h.Delivery.ID)
		}
	}
	return ids
}

// proposeDecision decides on a held delivery together with the other held months of its file, or with the held files
// that it replaces.
func (l *Loader) proposeDecision(
	ctx context.Context, cmd *catalog.DecideDelivery, choices txn.Choices,
) (catalog.Result, error) {
	snap := l.cfg.Catalog.Snapshot()
	h, held := snap.Held(cmd.Delivery)
	if !held || h.Rejected || h.Delivery.Export == "" && !cmd.Replace {
		return l.committer.With(choices).Propose(ctx, cmd)
	}

	commands := []catalog.Command{cmd}
	for _, id := range l.otherHeldMonths(&h.Delivery) {
		if cmd.Approve {
			if err := l.checkApproval(ctx, id); err != nil {
				return catalog.Result{}, err
			}
		}
		other := *cmd
		other.Delivery = id
		commands = append(commands, &other)
	}
	if cmd.Replace {
		commands = append(commands, declineReplaced(snap, &h.Delivery, cmd)...)
	}

	tx := l.committer.With(choices).Begin()
	tx.CompareKeysOf(h.Definition())
	return tx.Commit(ctx, commands...)
}
