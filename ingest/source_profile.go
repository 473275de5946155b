package ingest

import (
	"cmp"
	"context"
	"time"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// This file connects the Loader and its loads to package profile.

func (l *Loader) records() profile.Records {
	return profile.Records{
		Receipts: l.writer.Receipts(), Propose: l.committer.Propose, CheckOptions: checkOptions, Logger: l.cfg.Logger,
	}
}

// records is Loader.records as the load sees them.
func (ld *load) records() profile.Records {
	records := ld.loader.records()
	if tx := ld.req.within; tx != nil {
		records.Receipts = ld.writer.Receipts()
		records.Propose = func(_ context.Context, cmd catalog.Command) (catalog.Result, error) {
			return tx.FollowUp(cmd)
		}
	}
	return records
}

func checkOptions(options map[string]string) error {
	_, err := ParseOptions(func(name string) string { return options[name] })
	return err
}

// ParseMapping parses and validates a mapping sent by a client.
func ParseMapping(text []byte) (*profile.Mapping, error) {
	return profile.ParseMapping(text, checkOptions)
}

// SourceRecord returns what is known of a source. The caller checks who may see it.
func (l *Loader) SourceRecord(ctx context.Context, t *schema.Table, source string) (profile.SourceRecord, error) {
	return l.records().Get(ctx, l.cfg.Catalog.Snapshot(), t, source)
}

// EditSourceRecord checks all of an edit, and then saves it. The caller checks who may handle the record.
func (l *Loader) EditSourceRecord(ctx context.Context, e profile.RecordEdit) error {
	if err := validateSlotName("source", e.Source); err != nil {
		return err
	}
	return l.records().Edit(ctx, e)
}

// DoubtfulDeliveries lists the deliveries that the caller sees and that may have been misread.
func (l *Loader) DoubtfulDeliveries(ctx context.Context, t *schema.Table) ([]profile.Doubtful, error) {
	all, err := l.records().DoubtfulDeliveries(ctx, t, l.writer.Caller(ctx).DeliveryFilter(t))
	return all, write.Classify(ctx, err)
}

// recallSource reads the record. Loads without a source may come from anyone, and have none.
func (ld *load) recallSource(ctx context.Context) (err error) {
	declared := ld.req.Options.Parameters()
	declared["exports"] = ld.req.Options.Exports
	ld.memory.Declared = declared

	table, exists := ld.snapshot().Table(ld.req.Table)
	if !exists || ld.req.Source == "" || !ld.req.Amends.IsZero() {
		return nil
	}
	ld.memory, err = ld.records().Recall(ctx, table, ld.req.Source, declared)
	return err
}

// applyRecord completes how the file is opened, from the source's record and then from the table's time zone.
func (ld *load) applyRecord() {
	input := &ld.input
	ld.memory.Apply(input, ld.req.FromInbox)
	if input.Results.Value != "" {
		input.Options.Flags = cmp.Or(input.Options.Flags, "cut")
	}
	if ld.amended == nil {
		input.Options.TimeZone = cmp.Or(input.Options.TimeZone, ld.tableZone)
	}
}

func (ld *load) priors() map[string]infer.Prior {
	if ld.amended != nil {
		return profile.PriorsOfCorrections(ld.amended)
	}
	return ld.memory.Priors()
}

// rememberedFor returns the reading that is remembered for the file's header, unless the request explains some of its
// fields itself.
func (ld *load) rememberedFor(snap *catalog.Snapshot, file *dialect.File) (_ profile.Reading, empty []string) {
	table, exists := snap.Table(ld.req.Table)
	if !exists || !ld.req.Options.Within(file.Headings).IsEmpty() || ld.amended != nil || ld.req.answer != nil {
		return profile.Reading{}, nil
	}
	return ld.memory.ConfirmedReading(table, file.Headings)
}

// remember stores the reading of a successful load. The load stands whatever happens here.
func (ld *load) remember(ctx context.Context, r *Receipt) {
	req, snap := ld.req, ld.snapshot()
	table, exists := snap.Table(req.Table)
	reading := req.Options.Reading
	if len(ld.headings) > 0 {
		reading = reading.Within(ld.headings)
	}
	if req.Rehearse || !exists || ld.header.recalled || ld.amended != nil || reading.IsEmpty() || r.Question != nil {
		return
	}
	if !req.isCut() && req.within == nil {
		ld.loader.closeKept(ctx, table, r, ld.sha)
	}

	isLasting := ld.header.isNew || !isNamedLikeColumn(table, reading.Columns)
	canLast := profile.ObstacleToRemembering(req.Source, ld.headings, reading.Columns) == ""
	if !req.Remember && (!isLasting || !canLast) {
		return
	}
	confirmed := profile.Remembered{
		Header: ld.headings, Reading: reading, By: ld.sender.Principal().Name,
		At: time.Now().UTC().Truncate(time.Second),
	}
	if obstacle := ld.records().Remember(ctx, table, req.Source, confirmed, ld.header.empty); obstacle != "" {
		r.Notes = append(r.Notes, "the columns were not remembered, because "+obstacle)
	}
}

// isNamedLikeColumn reports whether a reading gives another meaning to a heading that needs none. That mends one
// faulty file, so it must not apply to the next one unasked.
func isNamedLikeColumn(t *schema.Table, columns profile.ColumnMap) bool {
	for heading, to := range columns {
		if t.Column(heading) >= 0 && (to == nil || !dialect.SameName(heading, *to)) {
			return true
		}
	}
	return false
}

// keepHabits copies the record of a committed load to the catalog.
func (ld *load) keepHabits(ctx context.Context, r *Receipt) {
	snap := ld.snapshot()
	t, exists := snap.Table(ld.req.Table)
	isLive := !ld.req.Rehearse && r.State == ""
	isNew := !r.Duplicate && ld.heals == nil
	if exists && isLive && isNew && r.Record != nil {
		ld.records().KeepHabits(ctx, t, ld.req.Source, *r.Record)
	}
}
