package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
)

// validate decides whether a finished conversion may be committed. It returns a receipt if the content is a duplicate.
func (c *conversion) validate(ctx context.Context) (*Receipt, error) {
	if err := c.checkRejects(); err != nil {
		return nil, err
	}
	if err := c.checkConservation(); err != nil {
		return nil, err
	}
	c.ld.sha = c.ld.digest()
	if c.target.Version == 0 {
		return nil, nil // a new table; if another load created it meanwhile, the commit fails and is retried
	}

	snap := c.ld.snapshot()
	table, ok := snap.TableByID(c.target.Table.ID)
	if !ok {
		return nil, nil
	}
	if err := c.ld.checkOnlyNew(snap); err != nil {
		return nil, err
	}
	if err := c.ld.distinguishReading(ctx, snap, table); err != nil {
		return nil, err
	}
	if err := c.adoptEquivalent(ctx, snap); err != nil {
		return nil, err
	}
	if r, err := c.ld.findIdentical(ctx, snap, table); err != nil {
		return nil, err
	} else if r != nil {
		c.adviseRetypes(r)
		return r, nil
	}
	if c.ld.heals != nil {
		if err := c.checkHealingOptions(ctx); err != nil {
			return nil, err
		}
		if err := c.checkHealing(snap); err != nil || c.ld.heals == nil {
			return nil, err
		}
	} else if err := c.checkSlot(snap); err != nil {
		return nil, err
	}
	return nil, c.checkAmended(ctx, snap)
}

// checkRejects enforces on_bad_row and max_rejects. A broken quote can join thousands of lines into one record; each
// line counts, since each may be a row.
func (c *conversion) checkRejects() error {
	o, s, records := &c.ld.req.Options, &c.rejects.Summary, c.reader.Counts.Lines()
	lines := s.Lines
	if req := c.ld.req; req.isRolling() { // the limit is for the whole file
		lines, records = lines+req.part.survey.rejectLines, req.part.survey.ld.evidence.Counts.Lines()
	}
	if s.Count > 0 && o.BadRow == RejectFile || o.MaxRejects.Exceeded(lines, records+s.Lines-s.Count) {
		return c.tooManyRejects()
	}
	return nil
}

// checkConservation asserts that every record and every byte is accounted for.
func (c *conversion) checkConservation() error {
	bug := func(format string, args ...any) error {
		return errs.New(errs.Internal, "not-conserved", "BUG: "+format, args...)
	}
	switch records, b := c.reader.Counts.Records, c.byteLedger(); {
	case records != c.totals.Rows+c.totals.Excluded+c.rejects.Count:
		return bug("%d records in, %d accepted and %d rejected", records, c.totals.Rows, c.rejects.Count)
	case min(b.Accepted, b.Rejected, b.Skipped) < 0:
		return bug("%d bytes in, %d accepted, %d rejected and %d skipped", b.Text, b.Accepted, b.Rejected, b.Skipped)
	case c.file.Dialect.Charset == string(source.UTF8) && b.Text != c.ld.body.Bytes():
		return bug("%d bytes were received and %d scanned", c.ld.body.Bytes(), b.Text)
	}
	return nil
}

func (c *conversion) byteLedger() receipt.ByteLedger {
	text, records := c.file.BaseOffset+c.reader.Counts.Bytes, c.reader.Counts.RecordBytes
	return receipt.ByteLedger{
		Text:     text,
		Accepted: records - c.rejects.Bytes,
		Rejected: c.rejects.Bytes,
		Skipped:  text - records,
	}
}
