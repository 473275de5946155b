package ingest

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// One rule says whether a file without a mode replaces what its period has, by whichever way it came:
//
//	it has nine tenths of the period's results       it replaces them
//	it lacks more, or that cannot be found out       it is held undecided, until somebody says "add" or "replace"
//	it is clearly another part than a held file      it is added, and that file goes on waiting
//
// A table without a key and without patients cannot recognize a result. There, a sender asks for the replacement by
// naming the period. The file waits only if it lacks most of a month's rows or dates. A smaller loss is a warning.

// outcome is what a file without a mode does to its period.
type outcome uint8

const (
	replacesPeriod outcome = iota
	addsToPeriod
	undecided
)

// liveInPeriod lists the live deliveries of the load's period, under all its spellings.
func (c *conversion) liveInPeriod(snap *catalog.Snapshot) (live []*catalog.Delivery) {
	if c.ld.req.named() {
		for _, slot := range append([]catalog.Slot{c.ld.req.slot()}, c.ld.stale...) {
			live = append(live, snap.Slot(c.target.Table.ID, slot.Source, slot.Period)...)
		}
	}
	return live
}

func (c *conversion) heldInPeriod(snap *catalog.Snapshot) []*catalog.Delivery {
	return heldInSlot(snap, c.target.Table.ID, c.ld.req.slot())
}

// heldInSlot lists the deliveries that await approval in a slot, and that a replacement would decline.
func heldInSlot(snap *catalog.Snapshot, table uint32, slot catalog.Slot) (held []*catalog.Delivery) {
	for w := range snap.Waiting(table) {
		if w.Slot.Named && w.Slot == slot && !w.Undecided && !w.Question {
			h, _ := snap.Held(w.ID)
			held = append(held, &h.Delivery)
		}
	}
	return held
}

// otherFiles leaves out the deliveries that nobody would miss: earlier readings of this file, and empty ones.
func (c *conversion) otherFiles(deliveries []*catalog.Delivery) []*catalog.Delivery {
	return slices.DeleteFunc(deliveries, func(d *catalog.Delivery) bool {
		return d.SHA256 == c.ld.sha || stored.DeclaresEmptyPeriod(d)
	})
}

// replacedDeliveries lists the live deliveries whose place this load takes.
func (c *conversion) replacedDeliveries(snap *catalog.Snapshot) (all []*catalog.Delivery) {
	req, table := c.ld.req, c.target.Table
	switch {
	case !req.replaces() || c.ld.heals != nil:
	case req.named():
		return c.liveInPeriod(snap)
	case table.Reference:
		for d := range snap.Deliveries(table.ID) {
			if d.Removed == 0 {
				all = append(all, new(*d))
			}
		}
	}
	return all
}

// isJudgedByResults reports whether the load replaces a period of a table that can recognize its results.
func (c *conversion) isJudgedByResults() bool {
	return c.replacesResults() && (c.target.Table.HasSubject() || c.recognizesResults())
}

func (c *conversion) replacesResults() bool {
	req, t := c.ld.req, c.target.Table
	_, offline := c.ld.loader.cfg.Store.(noStore)
	isList := t.Reference || t.OptOutList || c.list != nil // it has rules of its own; see checkList
	return req.replaces() && req.named() && !isList && !offline
}

// resultIdentities returns the sets of columns by which a result is recognized. A corrected export may number its lines
// anew, so the patient, time and test count even beside a key.
func (c *conversion) resultIdentities(snap *catalog.Snapshot) (identities [][]int) {
	t := c.target.Table
	roles := meaning.OfTable(snap, t)
	columnOf := func(role meaning.Role) int { return t.Column(roles.Heading(role)) }
	patient, time, test := columnOf(meaning.Patient), columnOf(meaning.Time), columnOf(meaning.Test)
	if dates := slots.DatingColumns(t, c.target.Fields); time < 0 && len(dates) > 0 {
		time = dates[0]
	}
	result := slices.DeleteFunc([]int{patient, time, test}, func(at int) bool { return at < 0 })

	switch {
	case !c.isJudgedByResults() && time < 0:
		return nil
	case !c.isJudgedByResults():
		return [][]int{{time}}
	case c.recognizesResults():
		if len(result) == 3 {
			identities = append(identities, result)
		}
		return append(identities, t.KeyOrdinals())
	}
	for at, column := range t.Columns {
		mayNameTest := column.Type.IsText() && c.target.Fields[at] >= 0 && !t.IsCompanion(column)
		if test < 0 && mayNameTest && at != columnOf(meaning.Value) {
			result = append(result, at)
		}
	}
	return [][]int{result}
}

// readPeriod prepares the comparison of the file's rows with those that its period has. It reads nothing for a new
// period. A delivery that cannot be read only causes the question, since a damaged one must stay replaceable.
func (c *conversion) readPeriod(ctx context.Context) {
	snap, t := c.ld.snapshot(), c.target.Table
	warn := func(d *catalog.Delivery, err error) {
		if err != nil {
			c.ld.loader.cfg.Logger.Warn("cannot compare a file with an earlier one", "delivery", d.ID, "error", err)
		}
	}
	for _, d := range c.deliveriesToRecognize(snap) {
		warn(d, c.generated.recall(ctx, c.ld.writer.Rows(), snap, t, d))
	}

	if !c.replacesResults() {
		return
	}
	earlier := slices.Concat(c.liveInPeriod(snap), c.heldInPeriod(snap))
	if len(earlier) == 0 {
		return
	}
	if c.overlap = check.NewOverlap(c.resultIdentities(snap)); c.overlap == nil {
		return
	}
	for _, d := range earlier {
		warn(d, c.overlap.Sample(ctx, c.ld.writer.Rows(), snap, t, d))
	}
}

// judgeReplacement sets c.outcome, and tells on the receipt what the period would lose.
func (c *conversion) judgeReplacement(ctx context.Context, file *check.File, r *Receipt) {
	req, snap := c.ld.req, file.Snapshot
	c.outcome, c.replaced = replacesPeriod, c.replacedDeliveries(snap)
	if !req.replaces() || c.ld.heals != nil {
		return
	}
	old := slices.DeleteFunc(slices.Clone(c.replaced), func(d *catalog.Delivery) bool {
		// No file has these entries, and they stay as long as their causes do.
		return file.Table.OptOutList && d.Period == protection.SimilarPeriod
	})
	if c.losesStatements(ctx, old) {
		file.WarnOfUndoneStatements(ctx, old, r)
	}

	live := c.otherFiles(slices.Clone(old))
	held := slices.DeleteFunc(c.otherFiles(c.heldInPeriod(snap)), func(d *catalog.Delivery) bool {
		return c.mendsIdentifiers(ctx, d, r)
	})
	loss, isAboutHeld := c.describeLoss(live, held, r)
	mayMend := func(d *catalog.Delivery) bool { return c.mayMend(ctx, d) }
	isOtherPart := isAboutHeld && len(old) == 0 && !slices.ContainsFunc(held, mayMend)
	switch {
	case loss == "" && !c.isJudgedByResults():
		c.warnOfLostRows(old, live, r)
	case loss == "":
		if lacking, of, _ := c.overlap.Lacking(live...); lacking > 0 {
			r.Notes = append(r.Notes, describeLacking(lacking, of)+", which no longer count")
		}
	case req.Mode == ModeReplace:
		r.NeedsMode = r.Rehearsal
		r.Notes = append(r.Notes, loss)
	case isOtherPart:
		c.outcome = addsToPeriod
		r.Notes = append(r.Notes, loss+"; that file goes on waiting, and both count once it is approved")
	default:
		c.outcome, r.NeedsMode = undecided, r.Rehearsal
		r.Find(finding.DroppedResults, "add or replace? %s; send it again with mode=append or mode=replace, or have a "+
			"steward approve it with one of them", loss)
	}
}

// mendsIdentifiers reports whether the file is the corrected version of a held one whose results cannot be recognized,
// because their patients, tests or times are at fault. It must have the same values, since the month's second
// part may well have as many rows.
func (c *conversion) mendsIdentifiers(ctx context.Context, held *catalog.Delivery, r *Receipt) bool {
	at := c.target.Table.ColumnByID(c.measured.Value)
	if at < 0 || held.Accepted != r.Accepted {
		return false
	}
	before, err := c.ld.writer.Receipts().Decode(ctx, held)
	hasSameValues := err == nil && at < len(before.Columns) && before.Columns[at].Hash == r.Columns[at].Hash
	return hasSameValues && slices.ContainsFunc(before.Findings, hidesResults)
}

// mayMend reports whether the file could be a corrected version of a held one, although it lacks many of its results.
// If such a file were added, approving the faulty one would count their common results twice.
func (c *conversion) mayMend(ctx context.Context, held *catalog.Delivery) bool {
	if lacking, of, _ := c.overlap.Lacking(held); check.LosesMany(of-lacking, of) { // it repeats over a tenth
		return true
	}
	before, err := c.ld.writer.Receipts().Decode(ctx, held)
	return err != nil || slices.ContainsFunc(before.Findings, hidesResults)
}

// hidesResults reports whether a finding is about the cells by which a result is recognized.
func hidesResults(f finding.Finding) bool {
	return f.Kind == finding.ExchangedIdentifiers || f.Kind == finding.DamagedIdentifiers ||
		f.Kind == finding.MissingIdentifiers || f.Kind == finding.MisreadDate
}

func describeLacking(lacking, of int64) string {
	return fmt.Sprintf("this file lacks %d of the period's %s", lacking, plural.Count(of, "result"))
}

// describeLoss says why the file is no corrected version of its period's live and held files, or returns "".
func (c *conversion) describeLoss(live, held []*catalog.Delivery, r *Receipt) (loss string, isAboutHeld bool) {
	req, all := c.ld.req, slices.Concat(live, held)
	occupied := "the period already has another file, with " + plural.Count(stored.AcceptedRows(all), "row")
	switch {
	case len(all) == 0 || !c.canWait():
		return "", false
	case req.HasRival || req.part != nil && !c.isJudgedByResults():
		return occupied, false
	case !c.isJudgedByResults():
		return c.describeLostHalf(live, r), false
	}

	lacking, of, isKnown := c.overlap.Lacking(live...)
	if !isKnown { // it has arrived during this load, or is damaged
		return occupied, false
	}
	if check.LosesMany(lacking, of) {
		return describeLacking(lacking, of), false
	}
	for _, d := range held {
		if lacking, of, isKnown := c.overlap.Lacking(d); !isKnown || check.LosesMany(lacking, of) {
			return fmt.Sprintf("this file lacks results of the held delivery %s", d.ID), true
		}
	}
	return "", false
}

// describeLostHalf is describeLoss for a table that cannot recognize its results. A period that is only a label, such
// as "latest", may hold other rows each time.
func (c *conversion) describeLostHalf(live []*catalog.Delivery, r *Receipt) string {
	const minLostRows = 20
	if _, isDated := calendar.Parse(r.Period); !isDated && r.Period != "" || !c.replacesResults() {
		return ""
	}
	was := stored.AcceptedRows(live)
	byDate, _, _ := c.overlap.Lacking(live...)
	if lacking := max(was-r.Accepted-r.Excluded, byDate); lacking >= minLostRows && 2*lacking > was {
		return fmt.Sprintf("this file lacks at least %d of the period's %d rows", lacking, was)
	}
	return ""
}

// warnOfLostRows is all that a list, or a table that cannot recognize its results, says of a replacement.
func (c *conversion) warnOfLostRows(old, others []*catalog.Delivery, r *Receipt) {
	advice := "; to add rows instead, send only the new ones with mode=append"
	if was := stored.AcceptedRows(old); check.LosesMany(was-r.Accepted, was) {
		r.WarnOfLoss("replaced_rows", was-r.Accepted, "this file has %s, and replaces %d%s",
			plural.Count(r.Accepted, "row"), was, advice)
	} else if lacking, of, _ := c.overlap.Lacking(others...); check.LosesMany(lacking, of) {
		r.WarnOfLoss("replaced_days", lacking, "this file lacks the dates of %d of the %s that it replaces%s",
			lacking, plural.Count(of, "row"), advice)
	}
}

// losesStatements reports whether a statement's effect ends with the deliveries that the file replaces. A DELETE
// outlasts its file only by its keys, so neither side's may be generated.
func (c *conversion) losesStatements(ctx context.Context, old []*catalog.Delivery) bool {
	wasEditedUnderGeneratedKeys := func(d *catalog.Delivery) bool {
		if d.Changed.IsZero() {
			return false
		}
		before, err := c.ld.writer.Receipts().Decode(ctx, d)
		return err == nil && hasGeneratedKeys(before)
	}
	return !c.recognizesResults() || c.target.Table.Reference || slices.ContainsFunc(old, wasEditedUnderGeneratedKeys)
}

// declineReplaced returns the commands that decline the held files whose place an undecided one takes by its approval.
// They could no longer be approved, and every answer would go on warning of them.
func declineReplaced(snap *catalog.Snapshot, by *catalog.Delivery, of *catalog.DecideDelivery) (all []catalog.Command) {
	for _, d := range heldInSlot(snap, by.Table, by.Slot()) {
		if d.LoadedAt < by.LoadedAt {
			reason := fmt.Sprintf("delivery %s was approved in its place", by.ID)
			all = append(all, &catalog.DecideDelivery{Delivery: d.ID, Reason: reason, By: of.By, At: of.At})
		}
	}
	return all
}

// dependsOnPeriod reports whether the load may replace only the deliveries that judgeReplacement has seen.
func (c *conversion) dependsOnPeriod() bool {
	req := c.ld.req
	isJudged := c.isJudgedByResults() || req.HasRival || req.part != nil
	return req.Mode == ModeDefault && req.replaces() && isJudged
}

// periodKey is the key that such loads lock.
func (r *Request) periodKey() schema.Digest { return turnOf(r.Source + "\x00" + r.Period) }
