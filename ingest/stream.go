package ingest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// stream converts a large file for a declared table as it arrives, yet reads each cell as the whole file decides.
//
// The head has proved the default notation, and most cells mean the same under any other. So rows are written at once
// until a cell such as 1,234.5 or 17.03.2025 appears. From that chunk on, records wait in a backlog, and are converted
// when the file has ended. A file without such a cell is never written to disk.
type stream struct {
	conversion *conversion
	snap       *catalog.Snapshot
	collector  *infer.Collector

	spool        *tempfile.File // of the backlog
	backlog      *csvscan.Backlog
	firstWaiting int64 // the scanner's line at which the backlog begins
	converter    *convert.Converter
	chunk        rows.Chunk
}

// beginStream must precede start. snap is the catalog from which the target was derived.
func (c *conversion) beginStream(snap *catalog.Snapshot) error {
	collector, err := infer.NewCollector(c.file)
	if err != nil {
		return err
	}
	c.stream = &stream{conversion: c, snap: snap, collector: collector, firstWaiting: math.MaxInt64}
	c.config.Watch = collector.StartWatch()
	return nil
}

// next is rows.Reader.Next under the file's final forms.
func (s *stream) next(ctx context.Context) (*rows.Chunk, error) {
	if s.backlog != nil {
		return s.nextWaiting()
	}

	c := s.conversion
	chunk, err := c.reader.Next()
	switch {
	case err != nil:
		return nil, err
	case chunk == nil:
		return nil, s.decide(ctx)
	case !s.collector.ObserveConverted(chunk) || !s.collector.Interim(c.reader.Counts).DependsOnForms(c.target):
		return chunk, nil
	}

	if err := s.fillBacklog(chunk); err != nil {
		return nil, err
	}
	if err := s.decide(ctx); err != nil {
		return nil, err
	}
	s.converter = convert.NewConverter(c.config.Plan, nil, nil)
	return s.nextWaiting()
}

// fillBacklog stores an examined chunk, and examines and stores all that follow.
func (s *stream) fillBacklog(chunk *rows.Chunk) (err error) {
	c := s.conversion
	s.spool = tempfile.New(c.ld.loader.cfg.TempDir)
	s.backlog, s.firstWaiting = csvscan.NewBacklog(s.spool), chunk.Records[0].Line

	for {
		if err := s.backlog.Add(&chunk.Chunk); err != nil {
			return fmt.Errorf("spool the upload: %w", err)
		}
		if chunk, err = c.reader.Next(); chunk == nil {
			return err
		}
		s.collector.ObserveConverted(chunk)
		c.ld.progress.update(Progress{Phase: PhaseConvert, Bytes: c.reader.Counts.Bytes, Rows: c.totals.Rows})
	}
}

func (s *stream) nextWaiting() (*rows.Chunk, error) {
	if err := s.backlog.Next(&s.chunk.Chunk); errors.Is(err, io.EOF) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read the spool: %w", err)
	}
	s.chunk.Result = s.converter.Convert(&s.chunk.Chunk, s.chunk.Result)
	return &s.chunk, nil
}

// decide replaces the target of the head with that of the whole file. The scan must have ended.
func (s *stream) decide(ctx context.Context) error {
	c := s.conversion
	c.reader.Close() // its converters read the plan
	evidence := s.collector.Finish(c.reader)
	target, err := c.ld.inferredTarget(ctx, s.snap, c.file, evidence)
	if err != nil {
		return err
	}
	if err := c.ld.firstQuestion(c.file, target); err != nil {
		return err
	}
	if column := evidence.OutvotedPoints(target, s.firstWaiting); column != "" {
		return errOutvoted(column)
	}

	c.target, c.config.Plan.Forms = target, target.Forms
	return nil
}

// errOutvoted refuses a file whose first rows were written in a notation that the rest overrules. They would have to be
// rejected, and their text is gone.
func errOutvoted(column string) error {
	return errs.New(errs.Meaning, "mixed-notation",
		"column %q begins with decimal points, but most of its numbers have a decimal comma; nothing was loaded",
		column).
		WithHint("send each notation as a file of its own with mode=append; with spool=1, the commas are read and " +
			"the records with a decimal point are rejected")
}

func (s *stream) close() { s.spool.Close() }
