package ingest

import (
	"context"
	"errors"
	"reflect"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
)

// speculation converts a file under the types that its head suggests, while the rest is still being examined.
//
// Suppose the first MiB of a 300 MB file suggests DECIMAL(18,1). If every later cell fits, the draft is exactly what a
// second pass would write, and is committed. If 4.25 appears after 80 MB, the draft is discarded there, the other 220
// MB are only examined, and the spool is converted as DECIMAL(18,2). Nothing is widened in place, so the stored bytes
// do not depend on where that cell was.
type speculation struct {
	conversion  *conversion
	collector   *infer.Collector
	snap        *catalog.Snapshot
	headRecords int64 // until these are examined, the evidence may be narrower than the guess
}

// errRefuted ends a speculative conversion.
var errRefuted = errors.New("the file's types differ from those of its head")

// maxSpeculativeColumns bounds the width, because every change in the evidence copies the state of all columns.
const maxSpeculativeColumns = 256

func (ld *load) maySpeculate() bool {
	isFirstPass := ld.input.Charset == ""
	return isFirstPass && ld.wide.tests == nil && !ld.req.Rehearse && !ld.req.Spool && !ld.loader.cfg.Debug.TwoPasses
}

// startSpeculation reports whether it has set ld.speculation. It ignores errors: the second pass reports real ones.
func (ld *load) startSpeculation(ctx context.Context, file *dialect.File, collector *infer.Collector) bool {
	if !ld.maySpeculate() || file.Width == 0 || file.Width > maxSpeculativeColumns {
		return false
	}
	snap := ld.snapshot()
	head, err := infer.Examine(ctx, ld.sampleForGuess(snap, file))
	if err != nil || head.Counts.Records == 0 || ld.needsReading(snap, file) {
		return false
	}

	target, err := ld.inferredTarget(ctx, snap, file, head)
	if err != nil {
		return false
	}
	c, err := ld.newConversion(file, target)
	if err != nil || c.beginDraft(ctx, !sink.Defers(target.Table)) != nil {
		return false
	}

	c.config.Watch = collector.StartWatch()
	ld.speculation = &speculation{conversion: c, collector: collector, snap: snap, headRecords: head.Counts.Records}
	return true
}

// shortSampleBytes is enough of a small file to guess how it fits a declared table.
const shortSampleBytes = 32 << 10

// sampleForGuess returns the part of a file from which its target is guessed. If the head is all of the file, examining
// it costs more than converting it. A declared table leaves little to guess, and a wrong guess only means that the
// small file is converted again.
func (ld *load) sampleForGuess(snap *catalog.Snapshot, file *dialect.File) *dialect.File {
	if t, exists := snap.Table(ld.req.Table); exists && !t.Inferred && file.EndsInHead() {
		return file.Start(shortSampleBytes)
	}
	return file.Head()
}

// runSpeculation examines the file to its end. The examination continues if the conversion stops for any reason.
func (ld *load) runSpeculation(ctx context.Context) (*infer.Evidence, error) {
	s, c := ld.speculation, ld.speculation.conversion
	c.start(ctx)
	defer c.reader.Close()

	if err := c.write(ctx); err != nil {
		ld.loader.cfg.Logger.Debug("speculative conversion abandoned", "delivery", ld.id,
			"reason", permit.Loggable(err))
		c.abort()
		defer ld.discardSpeculation() // not earlier: its reader must still be drained
		if write.IsOverQuota(err) {
			return nil, err // wider types would need no less room
		}
		if err := s.collector.Drain(c.reader, func() { ld.reportInspection(c.reader, s.collector) }); err != nil {
			return nil, err
		}
	}

	return s.collector.Finish(c.reader), nil
}

// discardSpeculation removes the speculative draft, unless it is sealed.
func (ld *load) discardSpeculation() {
	if ld.speculation != nil {
		ld.speculation.conversion.close()
		ld.speculation = nil
	}
}

// observeChunk adds a converted chunk to the evidence, and stops the conversion if that refutes the guess.
func (s *speculation) observeChunk(ctx context.Context, chunk *rows.Chunk) error {
	c := s.conversion
	changed := s.collector.ObserveConverted(chunk)
	c.ld.reportInspection(c.reader, s.collector)

	if changed && c.reader.Counts.Records >= s.headRecords {
		return s.check(ctx)
	}
	return nil
}

// check returns errRefuted if the evidence so far yields a different target from the guessed one.
func (s *speculation) check(ctx context.Context) error {
	c := s.conversion
	target, err := c.ld.inferredTarget(ctx, s.snap, c.file, s.collector.Interim(c.reader.Counts))
	if err != nil || !target.Equal(c.target) {
		return errRefuted
	}
	return nil
}

// matches reports whether converting file to target would reproduce the draft. Correctness rests on this test alone;
// check only fails early.
func (s *speculation) matches(file *dialect.File, target *infer.Target) bool {
	c := s.conversion
	if !target.Equal(c.target) || !file.SameLayout(c.file) {
		return false
	}
	plan, err := target.Plan(file)
	return err == nil && reflect.DeepEqual(plan, c.config.Plan)
}

// commit commits the draft, with the warnings of the final file and target.
func (s *speculation) commit(ctx context.Context, file *dialect.File, target *infer.Target) (*Receipt, error) {
	c := s.conversion
	c.file, c.target = file, target
	c.reportPhase(PhaseConvert)
	return c.commit(ctx)
}
