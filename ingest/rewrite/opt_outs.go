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
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// An opt-out is carried over just before the commit that renumbers its rows. If that commit fails, the new entry stays
// and hides too much. The other order could show the patient.

// carryThroughUpdate carries opt-outs and cohorts over to the numbers that a statement assigns.
func (rw *Rewriter) carryThroughUpdate(ctx context.Context, a *Alteration) error {
	if a.Renumbering == nil {
		return nil
	}
	lists := rw.writer.Lists(rw.writer.Snapshot())
	carries, err := lists.Carries(ctx, a.Table)
	if err != nil {
		return err
	}
	cohorts, err := lists.CohortCarries(ctx, a.Table)
	if err != nil || len(carries)+len(cohorts) == 0 {
		return err
	}

	columns := renumber.PatientColumns(a.Table)
	err = a.Renumbering(columns, func(b *batch.Batch) {
		for row := range b.Len {
			m := renumber.Move{From: renumber.PatientAt(b.Cols, row)}
			if after := b.Cols[len(columns):]; len(after) > 0 {
				m.To = renumber.PatientAt(after, row)
			}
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
			err = rw.appendEntries(ctx, c.List, entries)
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

// ListMergedNumbers follows a delivery to any table. If that is the platform's opt-out list, it adds the numbers that
// were merged with the new entries, and returns what the sender should know, or "". The opt-outs themselves are stored
// first, so that they never wait for the hospitals' rows.
func (rw *Rewriter) ListMergedNumbers(ctx context.Context, delivery schema.ID) (note string) {
	snap := rw.writer.Snapshot()
	list, hasList := snap.OptOutList()
	if d, ok := snap.Delivery(delivery); !hasList || !ok || d.Table != list.ID || d.Removed != 0 {
		return ""
	}
	entries, err := rw.writer.Lists(snap).MergedNumbers(ctx, list, delivery)
	if err == nil && entries != nil {
		err = rw.appendEntries(ctx, list, entries)
	}
	switch {
	case err != nil:
		return "the entries hold, but these patients' other numbers could not be listed; add the entries again"
	case entries != nil && rw.writer.Caller(ctx).Holds(access.Select, list):
		return describeCarried(entries.Len, list)
	}
	return ""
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
		if err := rw.appendEntries(ctx, c.List, entries[i]); err != nil {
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
func (rw *Rewriter) appendEntries(ctx context.Context, list *schema.Table, entries *batch.Batch) error {
	started := time.Now()
	durability, err := rw.writer.Durability(write.AckDefault)
	if err != nil {
		return err
	}
	rows := func(context.Context) (*batch.Batch, error) {
		next := entries
		entries = nil
		return next, nil
	}

	spec := write.Spec{Table: list, ID: schema.NewID(), Period: roster.CarriedPeriod, Durability: durability}
	d, err := rw.writer.WriteDelivery(ctx, spec, rows, func(r *receipt.Receipt, _ *write.Draft) error {
		r.SHA256 = new(Statement).identity()
		r.Statement = receipt.NewNote("carried over from another number", rw.writer.Caller(ctx).Principal().Name)
		return nil
	})
	if err != nil {
		return err
	}

	cmd := commandFor(d)
	cmd.Expect = list.Version
	cmd.Delivery.Append = true
	_, err = rw.commitDelivery(ctx, d, durability, txn.Delivery{Command: cmd, Started: started})
	return err
}
