package ingest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// A load into a table with a key converts into a spool. Only when its turn has come does it compare the keys with
// those of its source, write each row to its shelf, and write new versions of the deliveries that lose or regain rows.

// keyCheck is one comparison of a load's keys.
type keyCheck struct {
	*supersede.Comparison
	snap     *catalog.Snapshot
	loadedAt int64
	alone    bool // it was compared with no other delivery; see Loader.Intercept
	outcome  keyOutcome

	replaces    bool // a live file, or one that was reverted after a DELETE
	rolls       bool
	lacksSource bool // other files of the table have one
}

// checkKeyColumns refuses a file all of whose rows would be rejected.
func (c *conversion) checkKeyColumns() error {
	t := c.target.Table
	for _, at := range t.KeyOrdinals() {
		if _, filled := c.constants[at]; !filled && c.target.Fields[at] < 0 {
			return errs.New(errs.Meaning, "missing-key", "the file has no column %q, which the key of table %q needs",
				t.Columns[at].Name, t.Name).
				WithHint("if it has another heading, name that with columns=HEADING:%s", t.Columns[at].Name)
		}
	}
	return nil
}

// spoolRows takes the place of sink.Write.
func (c *conversion) spoolRows(ctx context.Context) error {
	for {
		b, err := c.nextBatch(ctx)
		if b == nil {
			return err
		}
		if err := c.unshelved.Add(b); err != nil {
			return err
		}
	}
}

// awaitTurn spares the loads of one source on this node from overtaking each other.
func (l *Loader) awaitTurn(ctx context.Context, req *Request) (release func(), _ error) {
	return l.commits.Acquire(ctx, req.Table, sha256.Sum256([]byte("keys of\x00"+req.Source)))
}

// commitInTurn commits again from the spool if another node has changed the source meanwhile.
func (c *conversion) commitInTurn(ctx context.Context) (*Receipt, error) {
	ld := c.ld
	release, err := ld.loader.awaitTurn(ctx, ld.req)
	if err != nil {
		return nil, err
	}
	defer release()

	warnings := slices.Clip(c.target.Warnings)
	for attempt := 1; ; attempt++ {
		r, err := c.commitDraft(ctx)
		ld.endKeyCheck()
		if !awaitNextAttempt(ctx, err, attempt) {
			return r, err
		}

		c.draft.Abort()
		ld.loader.discard(c.target.Table.ID, ld.id)
		ld.id, c.target.Warnings = schema.NewID(), warnings
		draft, err := ld.loader.cfg.Store.Begin(ctx, ld.id, c.target.Table, ld.draftOptions())
		if err != nil {
			return nil, err
		}
		c.draft = draft
	}
}

func (ld *load) endKeyCheck() {
	if ld.keys != nil {
		ld.keys.Close()
		ld.keys = nil
	}
}

// compareKeys sets ld.keys and fills the draft, if there is one.
func (c *conversion) compareKeys(ctx context.Context) (err error) {
	if c.unshelved == nil {
		return nil
	}
	ld, t, snap := c.ld, c.target.Table, c.ld.snapshot()
	if now, ok := snap.TableByID(t.ID); ok && now.Version != c.target.Version { // its rows may have other columns
		return errs.New(errs.Conflict, "table-changed", "table %q was altered during the load", t.Name).
			WithHint("send the file again")
	}
	_, offline := ld.loader.cfg.Store.(noStore)
	check := &keyCheck{snap: snap, alone: ld.heals != nil || ld.loader.recovering || offline}
	bySource := snap.LiveDeliveries(t.ID)
	live := bySource[ld.req.Source]
	check.loadedAt = laterThan(live)

	req := ld.loader.keyRequest(snap, t, supersede.Load)
	req.Ignored = slices.Collect(maps.Keys(c.constants))
	own := &catalog.Delivery{ID: ld.id, Source: ld.req.Source, Period: ld.req.Period, LoadedAt: check.loadedAt}
	own.Export, own.SHA256 = ld.exportPeriod(), ld.sha
	own.Reinstates = ld.req.reinstates()
	if ld.req.isRolling() {
		req.LastLines = ld.req.part.survey.lastLines
		req.Export = append([]string{own.Export}, ld.req.part.months...)
	}
	req.Arriving = []supersede.Rows{{Delivery: own, Spool: c.unshelved}}
	for _, d := range live {
		switch {
		case check.alone:
		case ld.req.replaces() && (d.Named && d.Slot() == ld.req.slot() || t.Reference && !ld.req.named()):
			req.Leaving = append(req.Leaving, leavingRows(snap, t, d))
		default:
			req.Staying = append(req.Staying, d)
		}
	}

	if ld.req.Source != "" && !check.alone {
		req.Foreign = rowsOfAll(snap, foreignTo(ld.req.Source, bySource))
		req.ForeignIsHidden = len(req.Foreign) > 0 && !ld.sender.SeesDelivery(t, "")
	}
	for source := range bySource {
		if ld.req.Source == "" && source != "" && ld.sender.SeesDelivery(t, source) {
			check.lacksSource = true
		}
	}
	check.replaces = len(req.Leaving) > 0 || slices.ContainsFunc(live, func(d *catalog.Delivery) bool {
		return d.KeepsDeletions() && d.Period == own.Period && d.Export == own.Export
	})
	check.rolls = ld.req.isRolling()

	if check.Comparison, err = supersede.Compare(ctx, req); err != nil {
		return ld.loader.unlessOvertaken(snap, t.ID, err)
	}
	ld.keys = check
	if err := c.checkWideKey(); err != nil || c.draft == nil {
		return err
	}
	return check.WriteSpool(ctx, c.draft)
}

// checkWideKey refuses a wide file whose results would supersede the others of their own line.
func (c *conversion) checkWideKey() error {
	t := c.target.Table
	test := t.Column("test")
	if c.measured.Test != 0 {
		test = t.ColumnByID(c.measured.Test)
	}
	oneKeyPerLine := c.totals.Rows-c.ld.keys.Repeated <= c.reader.Counts.Lines() && c.ld.keys.Repeated > 0
	if c.file.Wide == nil || !oneKeyPerLine || test < 0 || slices.Contains(t.KeyOrdinals(), test) {
		return nil
	}
	return errs.New(errs.Meaning, "bad-key", "the results of a line all have one key (%s), so only one would count",
		strings.Join(t.KeyNames(), ", ")).
		WithHint("have a steward run: ALTER TABLE %s DROP PRIMARY KEY, ADD PRIMARY KEY (`%s`, `%s`)",
			naming.QuoteTable(t), strings.Join(t.KeyNames(), "`, `"), t.Columns[test].Name)
}

// laterThan returns the time of a load, which must follow that of its predecessors even if a clock is wrong.
func laterThan(deliveries []*catalog.Delivery) int64 {
	at := time.Now().UnixMicro()
	for _, d := range deliveries {
		at = max(at, d.LoadedAt+1)
	}
	return at
}

// describeResults completes a receipt, and returns the reason to hold its delivery, if any.
func (c *conversion) describeResults(r *Receipt) (hold string) {
	keys, t := c.ld.keys, c.target.Table
	if keys == nil {
		return ""
	}
	r.LoadedAt = time.UnixMicro(keys.loadedAt).UTC()
	r.Results = &receipt.Results{Counts: keys.Counts, Reach: schema.ReachAll, Periods: append([]string{}, keys.Periods...)}
	if p, ok := calendar.Parse(r.Period); ok && t.Key.Reach != schema.ReachAll {
		r.Results.Reach = t.Key.Reach
		r.Results.From, r.Results.To = p.Add(-t.Key.Reach).String(), p.Add(t.Key.Reach).String()
	}

	key := strings.Join(t.KeyNames(), ", ")
	if n := keys.Repeated - keys.Divided; check.LosesMany(n, r.Accepted) {
		r.AddLoss("repeated_keys", n, "%d of %d rows do not count, because later rows of "+
			"this file have the same key (%s); if they are other results, the key needs more columns",
			n, r.Accepted, key)
	}
	keys.describeStatements(r)
	if n := keys.Divided; n > 0 {
		r.AddLoss("repeated_keys", n, "this export has results under dates of several "+
			"months; the last line of each counts, which leaves out %s here; if they are other results, the key (%s) "+
			"needs more columns", plural.Count(n, "row"), key)
	}
	if keys.lacksSource {
		r.Warn("this file names no source, so its keys were not compared with any source's; if it has the results " +
			"of one, revert it and send it with source=")
	}
	if _, dated := calendar.Parse(r.Period); keys.Outdated > 0 && !dated {
		r.Warn("files with a calendar period come first, and have other versions of %s; to amend them, send this "+
			"file with period= and mode=append", plural.Count(keys.Outdated, "result"))
	}
	if keys.Reused == 0 || c.ld.heals != nil || c.ld.loader.recovering {
		return ""
	}
	hold = fmt.Sprintf("the key (%s) of %s names another patient than before; approve the delivery if it corrects "+
		"the patient, and reject it and add a column to the key if the laboratory reuses its numbers",
		key, plural.Count(keys.Reused, "result"))
	if keys.Revived == keys.Reused {
		hold = fmt.Sprintf("this file brings back %s that may have been erased or deleted under another patient or "+
			"key; approve the delivery if that is right", plural.Count(keys.Revived, "result"))
	}
	r.Warn("%s", hold)
	return hold
}

// describeStatements tells where the file meets the work of a DELETE, UPDATE or INSERT.
func (check *keyCheck) describeStatements(r *Receipt) {
	if n := check.StillDeleted; n > 0 {
		text := receipt.DescribeStillDeleted(n)
		if check.replaces || !check.rolls && 2*n > r.Accepted { // the sender may mean to start afresh
			r.Warn("%s", text)
		} else { // a cumulative source repeats it for ever
			r.Notes = append(r.Notes, text)
		}
	}
	if d := check.OutrankedBy; d != nil {
		r.Warn("%s of this file stayed out, because of a DELETE in a file for %s that has since been reverted or "+
			"replaced; if that DELETE only cleared a wrong period, have a steward revert delivery %s",
			plural.Count(check.Outranked, "result"), cmp.Or(d.Export, d.Period), d.ID)
	}
	if n := check.Undeleted; n > 0 {
		r.AddLoss("undeleted", n, "this file brings back %s that a DELETE had removed; if "+
			"that still applies, run the statement again", plural.Count(n, "result"))
	}
	if n := check.Overwritten; n > 0 {
		r.AddLoss("overwritten", n, "this file overwrites %s that an UPDATE has changed; "+
			"if that still applies, run the statement again", plural.Count(n, "result"))
	}
	if n := check.AlsoInserted; n > 0 {
		r.AddLoss("also_inserted", n, "this file has %s that an INSERT has added too, and "+
			"both rows count; %s", plural.Count(n, "result"), adviceOnInserted)
	}
}

// adviseOnDates takes the warning about rows outside the period. Known results keep their dates, and need none.
func (c *conversion) adviseOnDates(outside *slots.Outside, warning string) string {
	check := c.ld.keys
	if check == nil || warning == "" || outside.Rows == outside.Dated {
		return warning
	}
	unknown := max(outside.Rows-(c.totals.Rows-check.New), 0)
	if slots.IsTolerated(unknown, outside.Dated) && 2*outside.Rows < outside.Dated {
		return ""
	}
	warning, _, _ = strings.Cut(warning, ", or send each period")
	return warning + "; if the source's files cover several months, revert this one and send it with exports=rolling"
}

// moveOthers writes the versions of the other deliveries.
func (ld *load) moveOthers(ctx context.Context, t *schema.Table) (err error) {
	if check := ld.keys; check != nil && !check.alone {
		task := &keyTask{Table: catalog.TableText{Def: t}, Source: ld.req.Source, Ack: ld.ack}
		check.outcome, err = ld.loader.writeMoves(ctx, check.snap, task, check.Comparison)
		check.outcome.Version = check.snap.SourceVersions(t.ID)[ld.req.Source]
		err = ld.loader.unlessOvertaken(check.snap, t.ID, err)
	}
	return err
}

// proposeWithMoves commits a load together with the outcome of moveOthers.
func (ld *load) proposeWithMoves(ctx context.Context, cmd *catalog.CommitDelivery) (catalog.Result, error) {
	l := ld.loader
	if ld.keys == nil || ld.keys.alone {
		return l.cfg.Catalog.Propose(ctx, cmd)
	}
	t := cmp.Or(cmd.Table, &schema.Table{ID: cmd.Delivery.Table, Version: cmd.Expect})
	whole := l.supersession(ctx, t, ld.started, []keyOutcome{ld.keys.outcome}, cmd)
	res, err := l.cfg.Catalog.Propose(ctx, whole)
	if isOvertaken(err) {
		for _, r := range whole.Moves.Rows.Rewrites {
			l.discard(t.ID, r.ID)
		}
	}
	return res, err
}

// discard removes this node's files of a delivery that the catalog has refused.
func (l *Loader) discard(table uint32, delivery schema.ID) {
	_ = l.cfg.Store.RemoveDelivery(table, delivery) // what stays is removed as an orphan
}
