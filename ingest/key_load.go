package ingest

import (
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// A load into a table with a key converts into a spool. Only when its turn has come does it compare the keys with
// those of its source, write each row to its shelf, and write new versions of the deliveries that lose or regain rows.

// screen passes a chunk through the intake, and keeps the keys of the lines that it leaves out.
func (c *conversion) screen(chunk *convert.Result) error {
	lines, kept := chunk.Batch, c.totals.Rows
	c.intake.AddConverted(chunk)
	if c.erased == nil {
		return nil
	}
	return c.erased.Add(lines, c.intake.Screen.Removed, kept)
}

// turnOf is the key that the loads of one source lock, so that those on this node do not overtake each other.
func turnOf(source string) schema.Digest {
	return sha256.Sum256([]byte("keys of\x00" + source))
}

// commitInTurn commits again from the spool if another node has changed the source meanwhile.
func (c *conversion) commitInTurn(ctx context.Context) (*Receipt, error) {
	ld := c.ld
	release, err := ld.lock(ctx, turnOf(ld.req.Source))
	if err != nil {
		return nil, err
	}
	defer release()

	warnings := slices.Clip(c.target.Warnings)
	for attempt := 1; ; attempt++ {
		r, err := c.commitDraft(ctx)
		c.endComparison(err)
		if !keys.AwaitNextAttempt(ctx, err, attempt) {
			return r, err
		}

		c.draft.Abort()
		ld.writer.Discard(c.target.Table.ID, ld.id)
		ld.id, c.target.Warnings = schema.NewID(), warnings
		if err := c.beginDraft(ctx, false); err != nil {
			return nil, err
		}
	}
}

// checkWideKey refuses a wide file whose results would supersede the others of their own line.
func (c *conversion) checkWideKey() error {
	t := c.target.Table
	test := t.Column("test")
	if c.measured.Test != 0 {
		test = t.ColumnByID(c.measured.Test)
	}
	oneKeyPerLine := c.totals.Rows-c.keys.Repeated <= c.reader.Counts.Lines() && c.keys.Repeated > 0
	if c.file.Wide == nil || !oneKeyPerLine || test < 0 || slices.Contains(t.KeyOrdinals(), test) {
		return nil
	}
	return errs.New(errs.Meaning, "bad-key", "the results of a line all have one key (%s), so only one would count",
		strings.Join(t.KeyNames(), ", ")).
		WithHint("have a steward run: ALTER TABLE %s DROP PRIMARY KEY, ADD PRIMARY KEY (`%s`, `%s`)",
			naming.QuoteTable(t), strings.Join(t.KeyNames(), "`, `"), t.Columns[test].Name)
}

// adviseOnDates takes the warning about rows outside the period. Known results keep their dates, and need none.
func (c *conversion) adviseOnDates(outside *slots.Outside, warning string) string {
	if c.keys == nil || c.generated != nil || warning == "" || outside.Rows == outside.Dated {
		return warning
	}
	unknown := max(outside.Rows-(c.totals.Rows-c.keys.New), 0)
	if slots.IsTolerated(unknown, outside.Dated) && 2*outside.Rows < outside.Dated {
		return ""
	}
	warning, _, _ = strings.Cut(warning, ", or send each period")
	return warning + "; if the source's files cover several months, send this one with exports=rolling"
}

// compareKeys sets c.keys and fills the draft, if there is one. It does nothing for a table without a key.
func (c *conversion) compareKeys(ctx context.Context) (err error) {
	if c.unshelved == nil {
		return nil
	}
	t, snap := c.target.Table, c.ld.snapshot()
	if now, ok := snap.TableByID(t.ID); ok && now.Version != c.target.Version { // its rows may have other columns
		return errs.New(errs.Conflict, errcode.TableChanged, "table %q was altered during the load", t.Name).
			WithHint("send the file again")
	}

	comparer := c.ld.loader.committer.Keys().With(c.ld.writer)
	if c.ld.req.recoversRejects() {
		if err := c.checkNoApprovalIsNeeded(ctx, comparer, snap); err != nil {
			return err
		}
	}
	if c.keys, err = comparer.CompareFile(ctx, snap, c.fileToCompare()); err != nil {
		if e := errs.As(err); e != nil && e.Code == scan.CodeColdUnavailable {
			ofLoad := *e
			ofLoad.Detail = "the file must be compared with earlier results, but " + e.Detail
			return ofLoad.WithHint("send it again when the store is back; nothing was loaded")
		}
		return err
	}
	if err := c.checkWideKey(); err != nil || c.draft == nil {
		return err
	}
	return c.keys.WriteRows(ctx, c.draft)
}

// checkNoApprovalIsNeeded refuses rejects that would give a result to another patient. A retype cannot hold them for a
// steward, so they stay open.
func (c *conversion) checkNoApprovalIsNeeded(
	ctx context.Context, comparer *keys.Comparer, snap *catalog.Snapshot,
) error {
	file := c.fileToCompare()
	file.Alone = false
	comparison, err := comparer.CompareFile(ctx, snap, file)
	if err != nil {
		return err
	}
	defer comparison.Close()

	if reason := comparison.ReasonToHold(); reason != "" {
		return errs.New(errs.Meaning, "reused-keys", "%s", reason).WithHint("load the rejects with amends=")
	}
	return nil
}

// fileToCompare describes a finished conversion to package keys.
func (c *conversion) fileToCompare() *keys.File {
	ld, req, t := c.ld, c.ld.req, c.target.Table
	_, offline := ld.writer.Store.(noStore)
	f := &keys.File{
		Table: t, Rows: c.unshelved, Erased: c.erased, Ignored: slices.Collect(maps.Keys(c.constants)),
		Delivery: catalog.Delivery{
			ID: ld.id, Source: req.Source, Period: req.Period, SHA256: ld.sha,
			Upkeep: catalog.Upkeep{Export: ld.exportPeriod(), Reinstates: req.reinstates()},
		},
		Alone:      ld.isRepair() || offline,
		SenderSees: func(source string) bool { return ld.sender.SeesDelivery(t, source) },
		Replaces: func(d *catalog.Delivery) bool {
			inSlot := d.Named && d.Slot() == req.slot()
			isWholeList := t.Reference && !req.named()
			return req.replaces() && (inSlot || isWholeList)
		},
	}
	if req.isRolling() {
		f.Export = append([]string{f.Delivery.Export}, req.part.months...)
		f.LastLines = req.part.survey.lastLines
	}
	return f
}

// isRepair reports whether the file has been sent before, and only brings back its lost rows or its rejects.
func (ld *load) isRepair() bool { return ld.heals != nil || ld.req.recoversRejects() }

// describeResults completes a receipt, and returns the reason to hold its delivery, if any.
func (c *conversion) describeResults(r *Receipt) (hold string) {
	if c.keys == nil {
		return ""
	}
	c.keys.Describe(r)

	if c.ld.isRepair() {
		return ""
	}
	return c.keys.ReasonToHold()
}

// moveStoredRows writes the versions of the deliveries that lose or regain rows, and adds them to tx.
func (c *conversion) moveStoredRows(ctx context.Context, tx *txn.Tx) (err error) {
	if c.keys == nil || c.keys.File.Alone {
		return nil
	}
	if c.moves, err = c.keys.WriteMoves(ctx, c.ld.durability.Ack); err != nil {
		return err
	}
	tx.SetCompared(c.target.Table, c.ld.started, c.moves)
	return nil
}

// endComparison cleans up after an attempt to commit that has ended with err.
func (c *conversion) endComparison(err error) {
	if keys.IsOvertaken(err) {
		for _, m := range c.moves.Moved {
			c.ld.writer.Discard(c.target.Table.ID, m.ID)
		}
	}
	if c.keys != nil {
		c.keys.Close()
	}
	c.keys, c.moves = nil, keys.Outcome{}
}
