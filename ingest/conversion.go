package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/advise"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
)

// conversion is one pass that converts a file to a target. It is set up by newConversion, start and, except in a
// rehearsal, beginDraft.
type conversion struct {
	ld     *load
	file   *dialect.File
	target *infer.Target
	config rows.Config

	reader *rows.Reader
	intake *write.Intake
	draft  *write.Draft

	// These are for a table with a key.
	unshelved *supersede.Spool       // the rows, until their keys are compared
	erased    *supersede.ErasedLines // the lines that were left out; may be nil
	generated *keyGenerator          // nil unless the file lacks a column of the key
	keys      *keys.FileComparison   // during an attempt to commit
	moves     keys.Outcome           // of the same attempt

	constants constants
	sources   sourceCheck
	lines     *exclude.Lines // nil if no erased person can be in the file
	list      *roster.Change // nil unless the table is a list of people
	totals    *sink.Totals   // of intake
	measured  drift.Columns
	roles     *check.Roles      // may be nil
	repeats   *supersede.Sample // may be nil
	tests     *drift.Summary    // set by judge
	exposed   uint32            // set by judge: the ID of another column that may hold the patients
	complete  bool              // the whole file was read

	// These are for a file whose period may have other files; see replace.go.
	hasReadPeriod bool
	overlap       *check.Overlap      // may be nil
	replaced      []*catalog.Delivery // set by judge
	outcome       outcome             // likewise

	rejects   reject.Log
	diagnosis *advise.Diagnosis
	diagnosed int64 // rejects that the diagnosis covers

	corrections *reject.Corrections // nil unless the load amends a delivery
	corrected   reject.Lines        // of that delivery; set by validate
}

// convert converts a file under its final target and commits it.
func (ld *load) convert(ctx context.Context, file *dialect.File, target *infer.Target) (*Receipt, error) {
	c, err := ld.newConversion(file, target)
	if err != nil {
		return nil, err
	}
	if err := c.selectPart(ctx); err != nil {
		return nil, err
	}
	return c.run(ctx)
}

func (c *conversion) run(ctx context.Context) (*Receipt, error) {
	c.start(ctx)
	defer c.close()
	if c.ld.req.Rehearse {
		return c.rehearse(ctx)
	}

	if err := c.beginDraft(ctx, false); err != nil {
		return nil, err
	}
	if err := c.write(ctx); err != nil {
		return nil, err
	}
	return c.commit(ctx)
}

func (ld *load) newConversion(file *dialect.File, target *infer.Target) (*conversion, error) {
	plan, err := target.Plan(file)
	if err != nil {
		return nil, err
	}

	constants, err := ld.constants(target)
	if err != nil {
		return nil, err
	}
	sources, err := ld.sender.newSourceCheck(ld.snapshot(), target.Table, ld.req.Source)
	if err != nil {
		return nil, err
	}
	intake, err := ld.writer.NewIntake(target.Table, ld.req.Source)
	if err != nil {
		return nil, err
	}

	c := &conversion{
		ld: ld, file: file, target: target,
		config:    rows.Config{Plan: plan, Debug: ld.loader.cfg.Debug.Debug},
		intake:    intake,
		totals:    intake.Totals,
		constants: constants,
		sources:   sources,
		list:      ld.followList(target.Table),
		diagnosis: advise.NewDiagnosis(file, target.Table, plan),
		rejects:   reject.Log{Dir: ld.loader.cfg.TempDir},
	}
	c.totals.Dates = slots.NewDateCheck(ld.req.Period, target.Table, plan.Fields, plan.Rules.Zone)
	c.measured = drift.ColumnsOf(ld.snapshot(), target.Table)
	c.totals.Tests = drift.NewProfile(target.Table, c.measured)
	c.roles = check.NewRoles(ld.snapshot(), target.Table, ld.req.Source, file, plan.Fields)
	if c.intake.Screen != nil {
		c.lines = c.intake.Screen.Lines(c.editor())
	}
	if ld.amended != nil {
		c.corrections = reject.NewCorrections(file, target.Table, plan, ld.amended.RejectedLines())
	}
	if err := c.resolveMissingKey(); err != nil {
		return nil, err
	}
	if c.repeats = c.sampleForRepeats(); target.Table.HasKey() {
		c.unshelved = supersede.NewSpool(ld.loader.cfg.TempDir, target.Table)
	}
	if c.intake.Screen != nil {
		c.erased = supersede.NewErasedLines(ld.loader.cfg.TempDir, target.Table)
	}
	return c, nil
}

// beginDraft creates the draft; see write.Spec for speculative. If it fails, an earlier draft stays in place.
func (c *conversion) beginDraft(ctx context.Context, speculative bool) error {
	ld := c.ld
	draft, err := ld.writer.Begin(ctx, write.Spec{
		Table: c.target.Table, ID: ld.id, Source: ld.req.Source, Period: ld.req.Period,
		Intake: c.intake, Quota: ld.quota(), Durability: ld.durability, Speculative: speculative,
	})
	if err == nil {
		c.draft = draft
	}
	return err
}

// start starts scanning and converting.
func (c *conversion) start(ctx context.Context) { c.reader = rows.Convert(ctx, c.file, c.config) }

// abort discards all output unless it is sealed. The reader keeps scanning.
func (c *conversion) abort() {
	c.reader.StopConverting()
	if c.draft != nil {
		c.draft.Abort()
	}
	c.rejects.Close()
	c.unshelved.Close()
	c.erased.Close()
}

func (c *conversion) close() {
	c.reader.Close()
	c.abort()
}

// write fills the draft with all rows, or the spool if their keys must be compared first.
func (c *conversion) write(ctx context.Context) error {
	if c.unshelved != nil {
		return c.eachBatch(ctx, c.keepRows)
	}
	t := c.target.Table
	return sink.Write(ctx, c.ld.writer.Sort, c.draft.Files, t, sink.Numbered(t, c.nextBatch))
}

func (c *conversion) keepRows(b *batch.Batch) error {
	return c.unshelved.Keep(b, c.ld.writer.Sort.Shared)
}

// eachBatch passes all converted rows to consume.
func (c *conversion) eachBatch(ctx context.Context, consume func(*batch.Batch) error) error {
	for {
		b, err := c.nextBatch(ctx)
		if b == nil {
			return err
		}
		if err := consume(b); err != nil {
			return err
		}
	}
}

// nextBatch is the storage.Stream of the converted rows.
func (c *conversion) nextBatch(ctx context.Context) (*batch.Batch, error) {
	if !c.hasReadPeriod {
		c.hasReadPeriod = true
		c.readPeriod(ctx)
	}
	for ctx.Err() == nil {
		chunk, err := c.reader.Next()
		if err != nil {
			return nil, err
		}
		if chunk == nil {
			return nil, c.endInput(ctx)
		}

		if err := c.observeChunk(ctx, chunk); err != nil {
			return nil, err
		}
		c.constants.fill(chunk.Result)
		c.generated.fill(chunk.Result)
		if err := c.sources.verify(chunk.Result.Batch); err != nil {
			return nil, err
		}
		outside := c.totals.Dates.CellsOutside()
		if err := c.screen(chunk.Result); err != nil {
			return nil, err
		}
		c.describeChunk(chunk, c.totals.Dates.CellsOutside() > outside)
		if c.corrections != nil {
			c.corrections.Observe(chunk.AsSent())
		}
		if err := c.logRejects(chunk); err != nil {
			return nil, err
		}
		if b := chunk.Batch(sink.Sorts(c.target.Table) || c.unshelved != nil); b.Len > 0 {
			return b, nil
		}
	}
	return nil, ctx.Err()
}

// observeChunk is called before a chunk is counted.
func (c *conversion) observeChunk(ctx context.Context, chunk *rows.Chunk) error {
	if s := c.ld.speculation; s != nil {
		return s.observeChunk(ctx, chunk)
	}
	c.ld.progress.update(Progress{
		Phase:   PhaseConvert,
		Bytes:   c.reader.Counts.Bytes,
		Rows:    c.totals.Rows + int64(chunk.Result.Batch.Len),
		Rejects: c.rejects.Count + int64(len(chunk.Result.Rejects)),
	})
	return nil
}

// describeChunk shows the accepted rows to the checks, each of which needs them in their order.
func (c *conversion) describeChunk(chunk *rows.Chunk, hasOutside bool) {
	b := chunk.Result.Batch
	spread.All(b.Len, func() { c.roles.Add(&chunk.Chunk, chunk.Result) }, func() {
		c.repeats.Add(b, hasOutside)
		c.overlap.Add(b)
		c.list.Add(b)
	})
}

func (c *conversion) endInput(ctx context.Context) error {
	c.complete = true
	if s := c.ld.speculation; s != nil && s.check(ctx) != nil { // before sorting and writing useless rows
		return errRefuted
	}
	if sink.Sorts(c.target.Table) && !c.ld.req.Rehearse {
		return c.checkRejects() // before paying for the sort
	}
	return nil
}

// logRejects stores a chunk's rejects. It stops at an absolute limit, except in a rehearsal, which lists them all.
func (c *conversion) logRejects(chunk *rows.Chunk) error {
	c.diagnose(chunk)
	for _, r := range chunk.Result.Rejects {
		record := reject.Describe(&chunk.Chunk, r, c.target.Table, c.file, reject.MaxRawBytes)
		c.lines.Blank(&record)
		if err := c.rejects.Add(record); err != nil {
			return err
		}
		if c.ld.req.onReject != nil {
			c.ld.req.onReject(&record)
		}
	}

	req := c.ld.req
	absolute := req.Options.BadRow == RejectFile || req.Options.MaxRejects.Counted
	if absolute && !req.Rehearse && c.reader.Counts.Bytes > failFastBytes {
		return c.checkRejects()
	}
	return nil
}

func (c *conversion) reportPhase(phase Phase) {
	c.ld.progress.current = Progress{Bytes: c.reader.Counts.Bytes, Rows: c.totals.Rows, Rejects: c.rejects.Count}
	c.ld.progress.enter(phase)
}

// failFastBytes is how much of a doomed file is read anyway, so that the refusal of a small one is complete.
const failFastBytes = 1 << 20
