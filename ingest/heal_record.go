package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// recallLostRecord goes back to the record with which a lost delivery was read, since its source may have declared
// another zone later. If it reports true, the file must be examined again.
func (ld *load) recallLostRecord(ctx context.Context, t *schema.Table) bool {
	if !ld.healsByRecord() {
		return false
	}
	before, err := ld.writer.Receipts().Decode(ctx, ld.heals)
	if err != nil {
		return false // checkHealingOptions warns
	}
	ld.memory.Record, ld.memory.Previous, ld.memory.Notes = before.RecordFor(ld.heals, t), before, nil
	ld.input = ld.input.Reread(ld.req.Options.Options, before.Dialect.Charset)
	ld.applyRecord()
	return true
}

// checkHealingOptions warns if a file may not have been read as its lost delivery was.
func (c *conversion) checkHealingOptions(ctx context.Context) error {
	ld, now := c.ld, &c.file.Dialect
	before, err := ld.writer.Receipts().Decode(ctx, ld.heals)
	switch {
	case err == nil && before.Dialect.TimeZone == now.TimeZone && slices.Equal(before.Dialect.Null, now.Null):
	case err == nil && c.hasRowsOf(before):
	case len(ld.memory.Notes) > 0:
		c.target.Warnings = append(c.target.Warnings, "the file was "+strings.Join(ld.memory.Notes, ", and ")+
			"; if its first load had other options, send it again with those")
	}
	return nil
}

func (ld *load) healsByRecord() bool {
	return ld.heals != nil && ld.req.Source != "" && ld.amended == nil && ld.req.part == nil
}
