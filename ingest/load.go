package ingest

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/respell"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// load is one file on its way to a delivery.
type load struct {
	loader     *Loader
	writer     *write.Writer // it sees the enclosing transaction, if there is one
	req        *Request
	id         schema.ID
	started    time.Time
	sender     sender
	durability write.Durability

	body    *unpack.Body
	spool   *tempfile.File // created by the first pass
	input   dialect.Config // how to open the body
	amended *Receipt       // of Request.Amends
	tableID uint32         // reserved for a new table
	stale   []catalog.Slot // other spellings of the slot that have live data
	history *history       // of the table, cached per snapshot
	memory  profile.Memory // of the source
	wide    wideReading

	warnings, notes []string // about the request and the header, for the receipt

	patients *respell.Choice // nil unless the file is FHIR

	// The content's identity; sha is known once the body has been read.
	sha     schema.Digest
	options schema.Digest
	heals   *catalog.Delivery // the live delivery of this content, if its files are lost
	reloads bool              // the rows differ from those of heals

	tableZone string // in which the table reads times that name no zone

	progress    progressReporter
	evidence    *infer.Evidence // of the whole spool
	speculation *speculation    // nil unless the first pass has converted the file too

	headings []string // the file's own names for its fields
	header   headerState

	readOtherwise bool // see distinguishReading
	answered      bool // see answerFromPeriod
}

func (l *Loader) runLoad(ctx context.Context, req *Request) (*Receipt, error) {
	if err := req.validate(); err != nil {
		return nil, err
	}
	ld, err := l.newLoad(*req)
	if err == nil {
		ld.req.Amends = ld.writer.Receipts().AfterMoves(ld.writer.Caller(ctx), req.Amends)
		err = ld.authorize(ctx)
	}
	if err == nil {
		err = ld.checkOnlyNew(ld.snapshot())
	}
	if err != nil {
		return nil, err
	}
	if l.lacksPeriod(ctx, req) {
		ld.warnings = append(ld.warnings, "the file names no period, so it counts as no month's delivery; revert "+
			"it, and send it with period=")
	}
	if req.part != nil {
		ld.body = req.part.survey.ld.body
	} else if ld.body, err = ld.unpack(ctx); err != nil {
		return nil, write.Classify(ctx, err)
	}
	if req.part == nil { // a split chooses the sheets itself
		ld.memory.Declared["sheet"] = req.Options.Sheet
	}
	defer ld.close()

	r, err := ld.runWithQuorum(ctx)
	if err == nil {
		ld.reconcileSlots(ctx, r)
		ld.remember(ctx, r)
		ld.keepHabits(ctx, r)
		ld.recordServersOfNewTable(ctx, r)
	}
	ld.body.Explain(err)
	ld.sender.conclude(r, err)
	return r, write.Classify(ctx, err)
}

// newLoad takes the request by value, because the load fills in its defaults.
func (l *Loader) newLoad(req Request) (*load, error) {
	durability, err := l.writer.ReceiptDurability(req.Ack, req.Table)
	if req.Rehearse || req.recoversRejects() { // neither brings new records
		durability, err = l.writer.Durability(req.Ack)
	}
	if err != nil {
		return nil, err
	}

	ld := &load{
		loader: l, writer: l.writerFor(&req), req: &req,
		id: schema.NewID(), started: time.Now(), durability: durability,
	}
	ld.progress.callback = req.Progress
	return ld, nil
}

func (ld *load) unpack(ctx context.Context) (*unpack.Body, error) {
	reserve := ld.loader.cfg.Reserve
	if isUrgent := ld.loader.cfg.IsUrgent; isUrgent != nil && isUrgent(ld.req.Table) {
		reserve = reserve.Urgent()
	}

	// The first read of a queued body waits for the load's turn. The source's record is recalled after that.
	body := bufio.NewReader(reserve.Reader(ld.req.Body))
	if _, err := body.Peek(1); err != nil && err != io.EOF {
		return nil, fmt.Errorf("receive the upload: %w", err)
	}
	if err := ld.recallSource(ctx); err != nil {
		return nil, err
	}
	cfg, err := ld.unpackConfig()
	if err != nil {
		return nil, err
	}
	return unpack.Open(ctx, body, cfg)
}

// unpackConfig says how to open the upload. The source's mapping may name the member or sheet.
func (ld *load) unpackConfig() (unpack.Config, error) {
	snap, opts := ld.snapshot(), ld.req.Options
	table, _ := snap.Table(ld.req.Table)
	mapping, err := profile.MappingFor(snap, table, ld.req.Source)
	if mapping != nil {
		err = opts.applyMapping(mapping.Options)
	}
	if err != nil {
		return unpack.Config{}, err
	}

	cfg := opts.unpackConfig()
	cfg.Table, cfg.TextLimits = table, ld.loader.cfg.Text
	if answer := ld.req.answer; answer != nil {
		cfg.Extracted = &answer.extraction
	}
	cfg.List = ld.asList(table)
	cfg.UsualSheet, cfg.UsualCharset = ld.memory.Record.Options["sheet"], ld.memory.Record.Options["encoding"]
	if mapping != nil {
		cfg.Rename = opts.Columns.Over(mapping.Columns)
	}
	if table == nil && ld.req.Template != "" {
		if cfg.Table, err = ld.sender.templateOf(snap, ld.req); err != nil {
			return cfg, err
		}
	}
	cfg.Encoding, cfg.Limits, cfg.TempDir = ld.req.Encoding, ld.loader.cfg.Limits, ld.loader.cfg.TempDir
	return cfg, nil
}

func (ld *load) close() {
	ld.discardSpeculation()
	if ld.req.part == nil { // the spool of a part belongs to its survey
		ld.spool.Close()
	}
	ld.body.Close()
	ld.loader.tableIDs.Release(ld.tableID)
}

// run reads the body once, if the types that its head suggests hold for all of it:
//
//	receive, examine and convert --(guess confirmed)--------------------------> commit
//	    | (guess refuted, or none)
//	    +--> receive and examine the rest ----------> convert from the spool --> commit
func (ld *load) run(ctx context.Context) (*Receipt, error) {
	if ld.req.part != nil {
		return ld.runPart(ctx)
	}
	if err := ld.prepare(ctx); err != nil {
		return nil, err
	}
	if err := ld.inspect(ctx); err != nil {
		return nil, err
	}
	failpoint.Hit("load/spooled")
	return ld.commitSpool(ctx)
}

// prepare completes the request, and makes the checks that need no row.
func (ld *load) prepare(ctx context.Context) (err error) {
	if ld.input.Format, err = ld.body.PickFormat(&ld.req.Options.Options); err != nil {
		return err
	}
	ld.input.Container = ld.body.Container

	snap := ld.snapshot()
	table, exists := snap.Table(ld.req.Table)
	if exists {
		err = cmp.Or(table.CheckNotAttached("nothing can be loaded into it"), catalog.CheckNotSummary(table))
	} else {
		err = schema.CheckReserved(ld.req.Table)
	}
	if err != nil {
		return err
	}
	if err := ld.applyDefaults(ctx, snap, table); err != nil {
		return err
	}
	if err := ld.writer.CheckSource(ld.req.Source); err != nil {
		return err
	}
	if err := ld.writer.CheckQuota(ld.quota(), 1); err != nil || !exists {
		return err
	}
	return lifecycle.CheckKept(snap, table, ld.req.Period)
}

// commitSpool converts and commits the spool, again if the table changes meanwhile.
func (ld *load) commitSpool(ctx context.Context) (*Receipt, error) {
	for attempt := 1; ; attempt++ {
		r, err := ld.attempt(ctx)
		if attempt == maxAttempts || !tableChanged(err) {
			return r, err
		}
		ld.loader.cfg.Logger.Info("the table was altered during the load; converting again",
			"delivery", ld.id, "table", ld.req.Table)
		ld.discardSpeculation()
		ld.id = schema.NewID() // the failed attempt's files keep the old ID until repair removes them
	}
}

// attempt derives the target from the evidence and the current table, and commits the file under it.
func (ld *load) attempt(ctx context.Context) (*Receipt, error) {
	snap := ld.snapshot()
	if err := ld.authorize(ctx); err != nil { // a private table may have taken the name during the upload
		return nil, err
	}

	table, exists := snap.Table(ld.req.Table)
	if exists {
		if r, err := ld.findDuplicate(ctx, snap, table); r != nil || err != nil {
			return r, err
		}
	}

	ld.input.Table = cmp.Or(table, ld.input.Table)
	if exists && ld.recallLostRecord(ctx, table) {
		ld.discardSpeculation()
		if err := ld.reexamine(ctx); err != nil {
			return nil, err
		}
	}
	if err := ld.choosePatients(ctx, snap, table); err != nil {
		return nil, err
	}
	if typesMayChange := !exists || evolves(table); typesMayChange && ld.patients != nil && ld.patients.ChangesNumbers {
		if err := ld.reexamine(ctx); err != nil {
			return nil, err
		}
	}
	file, target, err := ld.openTarget(ctx, snap)
	if unclear, isUnclear := errors.AsType[*unclearHeader](err); isUnclear {
		return ld.keep(ctx, unclear)
	} else if err != nil {
		return ld.duplicateDespite(ctx, table, err)
	}
	defer file.Close()
	target.Warnings = append(target.Warnings, ld.evidence.Warnings...)
	target.Weigh(convert.Unusual, ld.evidence.Warnings...)
	ld.remarkOnPatients(target)

	if ld.speculation != nil && !ld.patients.Respells() && ld.speculation.matches(file, target) {
		return ld.speculation.commit(ctx, file, target)
	}
	ld.discardSpeculation()
	return ld.convert(ctx, file, target)
}

// openTarget opens the spool and derives its target. It replaces the evidence if that does not suffice.
func (ld *load) openTarget(ctx context.Context, snap *catalog.Snapshot) (*dialect.File, *infer.Target, error) {
	file, err := ld.openSpool(ctx)
	if err != nil {
		return nil, nil, err
	}
	target, insufficient, err := ld.deriveTarget(ctx, snap, file)
	if target != nil {
		return file, target, nil
	}

	file.Close()
	if err == nil && insufficient {
		err = ld.reexamine(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	return ld.openTarget(ctx, snap)
}

// deriveTarget returns no target if it has changed how the file is read. The file must then be opened again.
func (ld *load) deriveTarget(
	ctx context.Context, snap *catalog.Snapshot, file *dialect.File,
) (_ *infer.Target, needsEvidence bool, _ error) {
	ld.headings = file.AsSent().Headings
	if changed, err := ld.settleHeader(ctx, snap, file); changed || err != nil {
		// The columns decide which values may be nested, which are merged or split, and which have a known format.
		movesCells := dialect.HasMerges(ld.input.Rename) || dialect.HasRanges(ld.input.Rename, ld.input.Table)
		return nil, file.IsJSON() || movesCells || len(ld.input.Usual.DateFormats) > 0, err
	}
	if ld.wide.tests != nil && !ld.wide.begun {
		ld.beginUnpivot(file)
		return nil, true, nil
	}

	target, err := ld.inferredTarget(ctx, snap, file, ld.evidence)
	if err != nil {
		return nil, false, err
	}
	if target.Partial || ld.answerFromPeriod(target) || ld.answerFromRecord(target) || ld.beginRounding(target) {
		return nil, true, nil
	}
	if err := ld.firstQuestion(file, target); err != nil {
		return nil, false, err
	}
	return target, false, nil
}

// tableChanged reports whether a commit lost a race against a change to its table.
func tableChanged(err error) bool {
	return errs.Is(err, errs.Conflict) && errcode.Is(err, errcode.TableChanged, "table-exists", errcode.TableIDTaken)
}
