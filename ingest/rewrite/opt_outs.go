package rewrite

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// An opt-out is carried over just before the commit that renumbers its rows. If that commit fails, the new entry stays
// and hides too much. The other order could show the patient.

// carryThroughUpdate carries opt-outs and cohorts over to the numbers that a statement assigns, and records them.
func (rw *Rewriter) carryThroughUpdate(ctx context.Context, a *Alteration, moves *renumber.Recorder) error {
	if a.Renumbering == nil {
		return nil
	}
	lists := rw.writer.Lists(rw.writer.Snapshot())
	carries, err := lists.Carries(ctx, a.Table)
	if err != nil {
		return err
	}
	cohorts, err := lists.CohortCarries(ctx, a.Table)
	if err != nil {
		return err
	}

	columns := renumber.PatientColumns(a.Table)
	err = a.Renumbering(columns, func(b *batch.Batch) {
		for row := range b.Len {
			m := renumber.Move{From: renumber.PatientAt(b.Cols, row)}
			if after := b.Cols[len(columns):]; len(after) > 0 {
				m.To = renumber.PatientAt(after, row)
			} else {
				moves.AddUnknown()
			}
			moves.Add(m)
			for _, c := range carries {
				c.Add(m)
			}
			for _, c := range cohorts {
				c.Add(m)
			}
		}
	})
	if err != nil {
		return err
	}
	if err := rw.carry(ctx, carries, a.MixUp); err != nil || a.MixUp {
		return err
	}
	return rw.carryCohorts(ctx, cohorts)
}

func (rw *Rewriter) carryCohorts(ctx context.Context, cohorts []roster.CohortCarry) error {
	for _, c := range cohorts {
		entries, follows, err := c.Plan(ctx)
		if err == nil && entries != nil {
			err = rw.appendEntries(ctx, c.List, roster.CarriedPeriod, entries)
		}
		if err != nil {
			return fmt.Errorf("carry the cohort of study %q over: %w", c.Study, err)
		}
		if !follows {
			expr.WarningsOf(ctx).Add(expr.Warning{Code: "cohort-outdated", Message: fmt.Sprintf("the cohort of "+
				"study %s still has the old patient numbers; approve the study again to renew it", c.Study)})
		}
	}
	return nil
}

// recordMoves follows the commit of a statement. If it fails, the first search that needs the record works it out.
func (rw *Rewriter) recordMoves(ctx context.Context, t *schema.Table, c *catalog.Change, moves *renumber.Recorder) {
	// A copy's row may gain a carried patient without any assignment.
	if c.Kind != "update" || !t.HasSubject() || t.OnlyCarries() {
		return
	}
	if err := moves.Save(ctx, rw.writer.Catalog, c); err != nil {
		rw.writer.Logger.Info("could not record which numbers an UPDATE has changed", "table", t.Name, "error", err)
	}
}

// FollowOptOuts follows a delivery to any table. If that is the platform's opt-out list, it adds the numbers that are
// similar to the new entries or were merged with them, and returns what the sender should know. The opt-outs themselves
// are stored first, so that they never wait for the hospitals' rows.
func (rw *Rewriter) FollowOptOuts(ctx context.Context, delivery schema.ID) (warnings []expr.Warning) {
	snap := rw.writer.Snapshot()
	list, hasList := snap.OptOutList()
	if d, ok := snap.Delivery(delivery); !hasList || !ok || d.Table != list.ID || d.Removed != 0 {
		return nil
	}

	var entries *batch.Batch
	given, err := rw.writer.Lists(snap).EntriesIn(ctx, delivery)
	if err == nil {
		entries, err = rw.writer.Lists(snap).MergedNumbers(ctx, list, given)
	}
	if err == nil && entries != nil {
		err = rw.appendEntries(ctx, list, roster.CarriedPeriod, entries)
	}
	switch {
	case err != nil:
		warnings = []expr.Warning{{Code: "opt-out-carried", Message: "the entries hold, but these patients' other " +
			"numbers could not be listed; add the entries again"}}
	case entries != nil && rw.writer.Caller(ctx).Holds(access.Select, list):
		warnings = []expr.Warning{{Code: "opt-out-carried", Message: describeCarried(entries.Len, list)}}
	}
	return append(warnings, rw.hideSimilarOfNew(ctx, list, given)...)
}

func describeCarried(entries int, list *schema.Table) string {
	return fmt.Sprintf("%s carried over to the patient's other number in %s; add the new entries to any file "+
		"from which you load that list", plural.Count(entries, "opt-out"), list.Name)
}

// CarryOptOuts is txn.Config.BeforeExchange. It carries opt-outs over to the numbers that results get when a delivery
// is approved or reverted.
func (rw *Rewriter) CarryOptOuts(ctx context.Context, t *schema.Table, cmd catalog.Command, mixUp bool) error {
	before := rw.writer.Snapshot()
	carries, err := rw.writer.Lists(before).Carries(ctx, t)
	if err != nil || len(carries) == 0 {
		return err
	}
	after, _, err := before.Preview(cmd)
	if err != nil {
		return err
	}

	for _, c := range carries {
		if err := c.Finder.Moves(ctx, after, c.Add); err != nil {
			return err
		}
	}
	return rw.carry(ctx, carries, mixUp)
}

// carry adds no entry unless every list can follow.
func (rw *Rewriter) carry(ctx context.Context, carries []*roster.Carry, mixUp bool) (err error) {
	entries := make([]*batch.Batch, len(carries))
	for i, c := range carries {
		if entries[i], err = c.Plan(ctx, mixUp); err != nil {
			return err
		}
	}

	for i, c := range carries {
		if entries[i] == nil {
			continue
		}
		if err := rw.appendEntries(ctx, c.List, roster.CarriedPeriod, entries[i]); err != nil {
			return fmt.Errorf("carry opt-outs over in %q: %w", c.List.Name, err)
		}
		if rw.writer.Caller(ctx).Holds(access.Select, c.List) {
			text := describeCarried(entries[i].Len, c.List)
			expr.WarningsOf(ctx).Add(expr.Warning{Code: "opt-out-carried", Message: text})
		}
	}
	return nil
}

// appendEntries needs no right on the list, since the list goes on meaning the same people.
func (rw *Rewriter) appendEntries(ctx context.Context, list *schema.Table, period string, entries *batch.Batch) error {
	w, err := rw.writeEntries(ctx, list, period, entries)
	if err == nil {
		_, err = rw.commitDelivery(ctx, w.delivery, w.durability, w.commit)
	}
	return err
}

// writtenEntries is a delivery of entries that is yet to be committed.
type writtenEntries struct {
	delivery   *write.Delivery
	durability write.Durability
	commit     txn.Delivery
}

func (rw *Rewriter) writeEntries(
	ctx context.Context, list *schema.Table, period string, entries *batch.Batch,
) (*writtenEntries, error) {
	started := time.Now()
	durability, err := rw.writer.Durability(write.AckDefault)
	if err != nil {
		return nil, err
	}
	rows := func(context.Context) (*batch.Batch, error) {
		next := entries
		entries = nil
		return next, nil
	}

	why := "carried over from another number"
	if period == protection.SimilarPeriod {
		why = "spelled like an entry that matches nobody"
	}
	spec := write.Spec{Table: list, ID: schema.NewID(), Period: period, Durability: durability}
	d, err := rw.writer.WriteDelivery(ctx, spec, rows, func(r *receipt.Receipt, _ *write.Draft) error {
		r.SHA256 = new(Statement).identity()
		r.Statement = receipt.NewNote(why, rw.writer.Caller(ctx).Principal().Name)
		return nil
	})
	if err != nil {
		return nil, err
	}

	cmd := commandFor(d)
	cmd.Expect = list.Version
	cmd.Delivery.Append = true
	return &writtenEntries{d, durability, txn.Delivery{Command: cmd, Started: started}}, nil
}
